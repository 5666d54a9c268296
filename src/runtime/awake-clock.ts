// Time as the actors of a worker see it: it passes only while the worker can hear. A process that stood still
// (SIGSTOP, a suspended machine, a long garbage collection) goes on with the deadlines it had: timers run
// before sockets are read, and would judge everybody by messages that are still waiting to be read. So a
// session, a rebalance or an election has as much time left as it had before.
//
// A tick notices it: when nothing has run for much longer than a tick, the time between does not count, and
// what falls due right afterwards waits a moment for what has arrived, also by way of other workers.

import type { Clock, TimerHandle } from "./ports.ts";

const TICK_MS = 200;
/** So long without a tick is no matter of load. */
const STANDSTILL_MS = 1_000;
/**
 * Time goes on over less, but this is enough for others to have taken the node's place, if its connections broke
 * meanwhile (controller/broker-sessions.ts).
 */
export const REPLACED_WITHIN_MS = 400;
/** Of each time that it stood still, so that deadlines come even to a worker that does little else. */
const COUNTED_MS = 100;
/** In which workers read what has arrived, and tell one another. */
const CATCH_UP_MS = 250;

type Timer = {
  readonly dueMs: number;
  readonly fire: () => void;
  handle: TimerHandle;
  /** Once for each: however often the worker stands still, what is due comes. */
  hasWaited: boolean;
  isOver: boolean;
};

export class AwakeClock implements Clock {
  readonly #clock: Clock;
  /** Of the clock below: when something last ran here. */
  #seenMs: number;
  #missedMs = 0;
  #caughtUpMs = -Infinity;
  #standstills = 0;
  #timers = 0;
  #tick: TimerHandle | undefined;

  constructor(clock: Clock) {
    this.#clock = clock;
    this.#seenMs = clock.monotonicMs();
  }

  wallMs(): number {
    return this.#clock.wallMs();
  }

  soon(run: () => void): void {
    this.#clock.soon(run);
  }

  monotonicMs(): number {
    const nowMs = this.#clock.monotonicMs();
    const silentMs = nowMs - this.#seenMs;
    this.#seenMs = nowMs;
    // Without timers there is no tick, and nothing to be late for.
    if (silentMs < REPLACED_WITHIN_MS || this.#timers === 0) return nowMs - this.#missedMs;
    this.#standstills += 1;
    if (silentMs >= STANDSTILL_MS) {
      this.#missedMs += silentMs - COUNTED_MS;
      this.#caughtUpMs = nowMs + CATCH_UP_MS;
    }
    return nowMs - this.#missedMs;
  }

  standstills(): number {
    return this.#standstills;
  }

  startTimer(delayMs: number, fire: () => void): TimerHandle {
    const dueMs = this.monotonicMs() + delayMs;
    const timer: Timer = {
      dueMs,
      fire,
      handle: this.#clock.startTimer(delayMs, () => this.#wake(timer)),
      hasWaited: false,
      isOver: false,
    };
    this.#timers += 1;
    if (this.#tick === undefined) this.#awaitTick();
    return { timer };
  }

  stopTimer({ timer }: TimerHandle): void {
    const stopped = timer as Timer;
    if (stopped.isOver) return;
    this.#clock.stopTimer(stopped.handle);
    this.#end(stopped);
  }

  #wake(timer: Timer): void {
    let leftMs = timer.dueMs - this.monotonicMs();
    if (leftMs <= 0 && !timer.hasWaited) {
      leftMs = this.#caughtUpMs - this.#seenMs;
      timer.hasWaited = leftMs > 0;
    }
    if (leftMs > 0) {
      timer.handle = this.#clock.startTimer(leftMs, () => this.#wake(timer));
      return;
    }
    this.#end(timer);
    timer.fire();
  }

  #end(timer: Timer): void {
    timer.isOver = true;
    this.#timers -= 1;
    if (this.#timers > 0 || this.#tick === undefined) return;
    this.#clock.stopTimer(this.#tick);
    this.#tick = undefined;
  }

  #awaitTick(): void {
    this.#tick = this.#clock.startTimer(TICK_MS, () => {
      this.monotonicMs();
      this.#awaitTick();
    });
  }
}
