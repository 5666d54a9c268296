// The simulated Clock port. Monotonic time follows the scheduler at the machine's own rate. The
// wall clock can jump and drift. Timers fire randomly late, but never early.

import type { Prng } from "../../../src/base/prng.ts";
import type { Clock, TimerHandle } from "../../../src/runtime/ports.ts";
import type { Life } from "../core/life.ts";
import type { SimEvent } from "../core/scheduler.ts";

/** A machine's wall clock, which faults can move. It outlives the machine's processes. */
export class SimWall {
  /** Speed of the machine's oscillator, which drives monotonic time and timers. 1 is exact. */
  readonly ticking: number;
  private readonly startMs: number;
  private offsetMs: number;
  private rate = 1;
  private sinceMs = 0;

  constructor(startMs: number, ticking = 1) {
    this.startMs = startMs;
    this.ticking = ticking;
    this.offsetMs = startMs;
  }

  at(virtualMs: number): number {
    return Math.floor(this.offsetMs + (virtualMs - this.sinceMs) * this.rate);
  }

  /** Undoes all jumps and drift. */
  reset(): void {
    this.offsetMs = this.startMs;
    this.sinceMs = 0;
    this.rate = 1;
  }

  jump(byMs: number): void {
    this.offsetMs += byMs;
  }

  /** From now on the wall clock runs at this rate. */
  drift(virtualMs: number, rate: number): void {
    this.offsetMs = this.at(virtualMs);
    this.sinceMs = virtualMs;
    this.rate = rate;
  }
}

export class SimClock implements Clock {
  private readonly life: Life;
  private readonly wall: SimWall;
  private readonly prng: Prng;
  private readonly latenessMs: number;
  private readonly startedAtMs: number;
  private readonly laters: (() => void)[] = [];

  /** Timers are usually late by up to `latenessMs`, one in 64 by up to twenty times that. */
  constructor(life: Life, wall: SimWall, prng: Prng, latenessMs: number) {
    this.life = life;
    this.wall = wall;
    this.prng = prng;
    this.latenessMs = latenessMs;
    // Each process has its own origin, so monotonic times can't be compared across restarts.
    this.startedAtMs = life.scheduler.nowMs() - prng.below(1_000_000);
  }

  wallMs(): number {
    return this.wall.at(this.life.scheduler.nowMs());
  }

  monotonicMs(): number {
    return (this.life.scheduler.nowMs() - this.startedAtMs) * this.wall.ticking;
  }

  startTimer(delayMs: number, fire: () => void): TimerHandle {
    const late = this.prng.float() * this.latenessMs * (this.prng.below(64) === 0 ? 20 : 1);
    // At least one millisecond, like setTimeout.
    const ownMs = Math.max(1, delayMs) / this.wall.ticking;
    return { timer: this.life.after(ownMs + late, "timer", fire) };
  }

  stopTimer(handle: TimerHandle): void {
    this.life.scheduler.cancel(handle.timer as SimEvent);
  }

  soon(run: () => void): void {
    this.laters.push(run);
    // Take a little time, so that a worker that is always busy doesn't starve the rest of the
    // world.
    const delayMs = 0.001 + this.prng.float() * 0.02;
    this.life.after(delayMs, "soon", () => this.laters.shift()?.());
  }
}
