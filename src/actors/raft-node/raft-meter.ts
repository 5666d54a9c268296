// The Raft node's metrics: records appended and received, commit latency, time without a leader,
// and the current state.

import { HISTOGRAM_CELLS, observe } from "../../base/histogram.ts";
import type { Environment } from "../../runtime/actor.ts";
import type { RaftBatch } from "./core/messages.ts";
import type { RaftState } from "./core/state.ts";
import type { RaftReading } from "./messages.ts";

/** Maximum number of uncommitted batches to time. */
const WAITING_MAX = 1_000;

type Measured = Pick<
  RaftReading,
  "appendedRecords" | "fetchedRecords" | "leaders" | "commits" | "elections"
>;

export class RaftMeter {
  #appendedRecords = 0;
  #fetchedRecords = 0;
  readonly #commits = new Float64Array(HISTOGRAM_CELLS);
  readonly #elections = new Float64Array(HISTOGRAM_CELLS);
  #waiting: { readonly end: number; readonly sinceMs: number }[] = [];
  #leaders = 0;
  #ledIn = -1;
  #withoutSinceMs: number | undefined;
  readonly #raft: RaftState;
  readonly #environment: Pick<Environment, "monotonicMs">;

  constructor(raft: RaftState, environment: Pick<Environment, "monotonicMs">) {
    this.#raft = raft;
    this.#environment = environment;
  }

  appended({ baseOffset, nextOffset }: Pick<RaftBatch, "baseOffset" | "nextOffset">): void {
    const records = nextOffset - baseOffset;
    if (this.#raft.role.name !== "leader") {
      this.#fetchedRecords += records;
      return;
    }
    this.#appendedRecords += records;
    if (this.#waiting.length >= WAITING_MAX) return;
    this.#waiting.push({ end: nextOffset, sinceMs: this.#environment.monotonicMs() });
  }

  committed(end: number): void {
    if (this.#waiting.length === 0) return;
    const nowMs = this.#environment.monotonicMs();
    const next = this.#waiting.findIndex((each) => each.end > end);
    const done = this.#waiting.splice(0, next < 0 ? this.#waiting.length : next);
    for (const { sinceMs } of done) observe(this.#commits, 0, 1000 * (nowMs - sinceMs));
  }

  /** Called after each step. */
  heed(): void {
    const { leaderId, term, role } = this.#raft;
    if (role.name !== "leader" && this.#waiting.length > 0) this.#waiting = [];
    if (leaderId === null) {
      this.#withoutSinceMs ??= this.#environment.monotonicMs();
      return;
    }
    if (term !== this.#ledIn) this.#leaders += 1;
    this.#ledIn = term;
    if (this.#withoutSinceMs === undefined) return;
    const tookMs = this.#environment.monotonicMs() - this.#withoutSinceMs;
    observe(this.#elections, 0, 1000 * tookMs);
    this.#withoutSinceMs = undefined;
  }

  read(): Measured {
    return {
      appendedRecords: this.#appendedRecords,
      fetchedRecords: this.#fetchedRecords,
      leaders: this.#leaders,
      commits: new Uint8Array(this.#commits.slice().buffer),
      elections: new Uint8Array(this.#elections.slice().buffer),
    };
  }
}
