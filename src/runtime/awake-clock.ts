// A clock that stops while the worker is paused (SIGSTOP, a suspended machine, a long garbage
// collection). After a pause, timers would fire before the sockets are read, and expire peers whose
// heartbeats are still waiting. With this clock, a session, rebalance or election has as much time
// left as before the pause.
//
// A periodic tick detects pauses. The paused time doesn't count, and timers that are due right
// afterward wait briefly for pending messages, including those from other workers.

import type { Clock, TimerHandle } from "./ports.ts";

const TICK_MS = 200;
/** A gap this long between ticks can't be explained by load. */
const STANDSTILL_MS = 1_000;
/**
 * A pause this long is counted even if it doesn't stop the clock: if this node's connections broke
 * meanwhile, another node may have taken over (controller/broker-sessions.ts).
 */
export const REPLACED_WITHIN_MS = 400;
/**
 * This much of each pause still counts, so deadlines expire even on a worker that's mostly paused.
 */
const COUNTED_MS = 100;
/** Time for workers to read pending messages and pass them to each other. */
const CATCH_UP_MS = 250;

type Timer = {
  readonly dueMs: number;
  readonly fire: () => void;
  handle: TimerHandle;
  /** A timer is postponed only once, so that repeated pauses can't starve it. */
  hasWaited: boolean;
  isOver: boolean;
};

export class AwakeClock implements Clock {
  readonly #clock: Clock;
  /** Time of the last activity, on the underlying clock. */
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
    // Without timers there's no tick, so a gap doesn't indicate a pause.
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
