// Partitions that could not follow, until they try again: after a moment first, as a leader may only just have
// been elected, then at growing intervals up to `replica.fetch.backoff.ms`.

import { MinHeap } from "../../../../protocol/src/base/heap.ts";
import type { Environment } from "../../../runtime/actor.ts";
import type { ReplicatorOutbox } from "../events.ts";
import type { Followed } from "./followed.ts";

const FIRST_PAUSE_MS = 20;

export class Retries {
  readonly #out: Pick<ReplicatorOutbox, "startTimer">;
  readonly #environment: Pick<Environment, "monotonicMs" | "uint32">;
  readonly #pauseMsMax: number;
  readonly #pausing = new MinHeap<Followed>();
  #timerAtMs = Infinity;

  constructor(
    out: Pick<ReplicatorOutbox, "startTimer">,
    environment: Pick<Environment, "monotonicMs" | "uint32">,
    pauseMsMax: number,
  ) {
    this.#out = out;
    this.#environment = environment;
    this.#pauseMsMax = pauseMsMax;
  }

  /** How long it pauses. */
  pause(followed: Followed): number {
    const pauseMs = Math.min(this.#pauseMsMax, FIRST_PAUSE_MS * 2 ** followed.failures);
    followed.failures = Math.min(followed.failures + 1, 30);
    followed.isPausing = true;
    const dueMs = this.#environment.monotonicMs() + pauseMs;
    this.#pausing.push(dueMs, followed);
    if (dueMs < this.#timerAtMs) this.#startTimer(dueMs);
    return pauseMs;
  }

  /** Those whose pause is over. */
  take(): Followed[] {
    const due: Followed[] = [];
    const nowMs = this.#environment.monotonicMs();
    while ((this.#pausing.peekKey() ?? Infinity) <= nowMs) {
      const followed = this.#pausing.pop()!;
      followed.isPausing = false;
      due.push(followed);
    }
    this.#timerAtMs = Infinity;
    const nextMs = this.#pausing.peekKey();
    if (nextMs !== undefined) this.#startTimer(nextMs);
    return due;
  }

  #startTimer(dueMs: number): void {
    this.#timerAtMs = dueMs;
    const delayMs = Math.max(0, dueMs - this.#environment.monotonicMs());
    this.#out.startTimer("retries", delayMs, "retriesDue", {});
  }
}
