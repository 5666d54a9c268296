// The simulator's event loop: one heap of events in virtual time. Nothing else decides the order of
// events. Ties within a microsecond are broken by the seed, so the same seed always gives the same
// run.

import { assert } from "../../../protocol/src/base/assert.ts";
import { MinHeap } from "../../../protocol/src/base/heap.ts";
import { Prng } from "../../../src/base/prng.ts";
import { Trace } from "./trace.ts";

/**
 * Number of tie-breaking slots per microsecond. With a day of virtual time, a double has 16 bits
 * left for them.
 */
const TIES = 0x1_0000;

export type SimEvent = {
  readonly label: string;
  run: (() => void) | undefined;
  isCancelled: boolean;
};

export class Scheduler {
  readonly seed: number;
  readonly trace = new Trace();
  private readonly heap = new MinHeap<SimEvent>();
  private readonly ties: Prng;
  private nowUs = 0;
  private handled = 0;

  constructor(seed: number) {
    this.seed = seed;
    this.ties = this.stream("scheduler");
  }

  /** Returns a named random stream, independent of the draws from all other streams. */
  stream(name: string): Prng {
    return new Prng(this.seed, name);
  }

  /** Virtual milliseconds since the world started, with microsecond precision. */
  nowMs(): number {
    return this.nowUs / 1000;
  }

  get eventsHandled(): number {
    return this.handled;
  }

  get eventsWaiting(): number {
    return this.heap.size;
  }

  /** Runs `run` after the delay, rounded up to a whole microsecond. */
  after(delayMs: number, label: string, run: () => void): SimEvent {
    // Build the message only on failure, because this is the simulator's hottest path.
    const isSane = delayMs >= 0 && delayMs < 1e12;
    if (!isSane) assert(isSane, `a delay of ${delayMs} ms for ${label}`);
    const event: SimEvent = { label, run, isCancelled: false };
    const dueUs = this.nowUs + Math.ceil(delayMs * 1000);
    this.heap.push(dueUs + this.ties.below(TIES) / TIES, event);
    return event;
  }

  /** Has no effect on an event that already ran. */
  cancel(event: SimEvent): void {
    event.run = undefined;
    event.isCancelled = true;
  }

  /** Runs the next event. Returns false if no event is left. */
  step(): boolean {
    for (;;) {
      const key = this.heap.peekKey();
      const event = this.heap.pop();
      if (key === undefined || event === undefined) return false;
      const { run } = event;
      if (run === undefined) continue;
      event.run = undefined;
      this.nowUs = Math.max(this.nowUs, Math.floor(key));
      this.handled += 1;
      this.trace.note(this.nowUs | 0);
      this.trace.noteText(event.label);
      run();
      return true;
    }
  }

  /** Runs all events due within the span, then advances the clock to its end. */
  runFor(spanMs: number): void {
    const untilUs = this.nowUs + Math.ceil(spanMs * 1000);
    for (let key = this.nextKey(); key !== undefined && key < untilUs + 1; key = this.nextKey()) {
      this.step();
    }
    this.nowUs = untilUs;
  }

  /** Advances the clock without running events. */
  advanceTo(timeMs: number): void {
    this.nowUs = Math.max(this.nowUs, Math.ceil(timeMs * 1000));
  }

  /** Runs until the condition holds. Returns false if the time or the events run out first. */
  runUntil(condition: () => boolean, withinMs: number): boolean {
    const untilUs = this.nowUs + Math.ceil(withinMs * 1000);
    while (!condition()) {
      const key = this.nextKey();
      if (key === undefined || key >= untilUs + 1) return false;
      this.step();
    }
    return true;
  }

  /** Returns the key of the next event that isn't canceled. */
  private nextKey(): number | undefined {
    while (this.heap.size > 0 && this.heap.peek()?.run === undefined) this.heap.pop();
    return this.heap.peekKey();
  }
}
