// Client-side throttling after a quota is exceeded (KIP-219). The broker responds immediately, then
// stops reading for the throttle time. A request sent during that time could time out and be sent
// twice.

import type { Clock, TimerHandle } from "../../../protocol/src/ports.ts";
import type { Range } from "./served-versions.ts";

const PRODUCE = 0;
/**
 * Brokers that support this Produce version throttle after responding. Older ones delay the
 * response instead.
 */
const FROM_PRODUCE_VERSION = 6;

export class Pause {
  readonly #clock: Clock;
  readonly #over: () => void;
  #untilMs = -Infinity;
  #timer: TimerHandle | undefined;
  /** Total throttle time so far. Pending requests extend their timeouts as it grows. */
  totalMs = 0;

  constructor(clock: Clock, over: () => void) {
    this.#clock = clock;
    this.#over = over;
  }

  get isOn(): boolean {
    return this.#timer !== undefined;
  }

  /** Starts or extends the pause if the response has a throttle time. */
  applyThrottle(answer: unknown, ranges: ReadonlyMap<number, Range> | undefined): void {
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
