// Cheap timeouts, for the many that are canceled before they fire, such as those of calls and
// parked fetches. Deadlines of equal length expire in start order, so each length has a linked
// list, and one clock timer serves them all. Start and stop are O(1). Lengths are rounded up.

import type { Linked } from "../base/linked-list.ts";
import { LinkedList } from "../base/linked-list.ts";
import type { Clock, TimerHandle } from "./ports.ts";

export interface Deadline extends Linked<Deadline> {
  readonly atMs: number;
  readonly expire: () => void;
  readonly list: LinkedList<Deadline>;
}

/** Rounding limits the number of lists, whatever timeouts clients request. */
function roundedUp(delayMs: number): number {
  const step = delayMs <= 1_000 ? 5 : delayMs <= 60_000 ? 100 : 5_000;
  return Math.min(Math.max(Math.ceil(delayMs / step) * step, step), 2 ** 31 - 1);
}

export class Deadlines {
  private readonly clock: Clock;
  private readonly enter: (expire: () => void) => void;
  private readonly lists = new Map<number, LinkedList<Deadline>>();
  private timer: TimerHandle | undefined;
  private timerAtMs = Infinity;

  /** Deadlines that are due together expire within one call to `enter`. */
  constructor(clock: Clock, enter: (expire: () => void) => void = (expire) => expire()) {
    this.clock = clock;
    this.enter = enter;
  }

  get size(): number {
    return [...this.lists.values()].reduce((sum, { size }) => sum + size, 0);
  }

  start(delayMs: number, expire: () => void): Deadline {
    const length = roundedUp(delayMs);
    let list = this.lists.get(length);
    if (list === undefined) {
      list = new LinkedList();
      this.lists.set(length, list);
    }
    const atMs = this.clock.monotonicMs() + length;
    const deadline: Deadline = {
      atMs,
      expire,
      list,
      before: undefined,
      after: undefined,
      isLinked: false,
    };
    list.add(deadline);
    if (atMs < this.timerAtMs) this.arm(atMs);
    return deadline;
  }

  /** Does nothing if the deadline has expired or was already stopped. */
  stop(deadline: Deadline): void {
    deadline.list.delete(deadline);
  }

  /** Cancels all deadlines. */
  close(): void {
    this.lists.clear();
    if (this.timer !== undefined) this.clock.stopTimer(this.timer);
    this.timer = undefined;
    this.timerAtMs = Infinity;
  }

  private arm(atMs: number): void {
    if (this.timer !== undefined) this.clock.stopTimer(this.timer);
    this.timerAtMs = atMs;
    const delayMs = Math.max(0, atMs - this.clock.monotonicMs());
    this.timer = this.clock.startTimer(Math.ceil(delayMs), () => this.fired());
  }

  private fired(): void {
    this.timer = undefined;
    this.timerAtMs = Infinity;
    const nowMs = this.clock.monotonicMs();
    const due: Deadline[] = [];
    for (const list of this.lists.values()) {
      while (list.first !== undefined && list.first.atMs <= nowMs) {
        due.push(list.first);
        this.stop(list.first);
      }
    }
    due.sort((a, b) => a.atMs - b.atMs);
    this.enter(() => {
      for (const deadline of due) deadline.expire();
    });
    let next = Infinity;
    for (const [length, list] of this.lists) {
      if (list.first === undefined) this.lists.delete(length);
      else next = Math.min(next, list.first.atMs);
    }
    if (next < this.timerAtMs) this.arm(next);
  }
}
