// The pauses that a broker asks for when its client has used up a quota (KIP-219). The broker answers at once, and reads
// nothing more until the pause is over; whoever sent something meanwhile would take it for lost, and send it twice.

import type { Clock, TimerHandle } from "../../../protocol/src/ports.ts";
import type { Range } from "./served-versions.ts";

const PRODUCE = 0;
/** A broker that knows this version of Produce asks for a pause that is to come; older ones have made it already. */
const FROM_PRODUCE_VERSION = 6;

export class Pause {
  readonly #clock: Clock;
  readonly #over: () => void;
  #untilMs = -Infinity;
  #timer: TimerHandle | undefined;
  /** Of all pauses so far: what was asked before one is answered so much later. */
  totalMs = 0;

  constructor(clock: Clock, over: () => void) {
    this.#clock = clock;
    this.#over = over;
  }

  get isOn(): boolean {
    return this.#timer !== undefined;
  }

  /** An answer may ask for one. */
  heed(answer: unknown, ranges: ReadonlyMap<number, Range> | undefined): void {
    if ((ranges?.get(PRODUCE)?.max ?? 0) < FROM_PRODUCE_VERSION) return;
    const { throttleTimeMs = 0 } = answer as { readonly throttleTimeMs?: number };
    if (throttleTimeMs <= 0) return;
    const nowMs = this.#clock.monotonicMs();
    const moreMs = nowMs + throttleTimeMs - Math.max(nowMs, this.#untilMs);
    if (moreMs <= 0) return;
    this.totalMs += moreMs;
    this.#untilMs = nowMs + throttleTimeMs;
    this.end();
    this.#timer = this.#clock.startTimer(throttleTimeMs, () => {
      this.#timer = undefined;
      this.#over();
    });
  }

  end(): void {
    if (this.#timer !== undefined) this.#clock.stopTimer(this.#timer);
    this.#timer = undefined;
  }
}
