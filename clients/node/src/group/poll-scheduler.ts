// Runs a group consumer's polls one at a time, and defers rebalance work until a poll is in
// progress. Between polls the application is processing records, so partitions must not change
// hands.

import type { Clock, TimerHandle } from "../../../../protocol/src/ports.ts";
import type { ClientError } from "../client-error.ts";

export type Polled<T> = (handed: readonly T[], failure: ClientError | undefined) => void;

/** The source of a poll's results. */
export type PollSource<T> = { readonly isThere: () => boolean; readonly hand: () => readonly T[] };

type PendingPoll = {
  readonly isServed: () => boolean;
  /**
   * Takes the available results (none unless `isAll`), and returns a function that delivers them.
   */
  readonly take: (isAll: boolean) => () => void;
  timer: TimerHandle | undefined;
  isLate: boolean;
};

export type PollOwner = {
  /** Returns the fatal error, if any. Polls return no records after one. */
  failure(): ClientError | undefined;
  /** Called when the application hasn't polled for `maxPollIntervalMs`. */
  overdue(): void;
};

export class PollScheduler {
  readonly #clock: Clock;
  readonly #maxPollIntervalMs: number;
  readonly #owner: PollOwner;
  #pending: PendingPoll | undefined;
  /** Work that is waiting for the next poll. */
  readonly #gated: ((finished: () => void) => void)[] = [];
  #listenerWorks = false;
  #due: TimerHandle | undefined;
  #isClosed = false;

  constructor(clock: Clock, maxPollIntervalMs: number, owner: PollOwner) {
    this.#clock = clock;
    this.#maxPollIntervalMs = maxPollIntervalMs;
    this.#owner = owner;
  }

  /** True if no work is waiting for a poll and no listener is running. */
  get isQuiet(): boolean {
    return this.#gated.length === 0 && !this.#listenerWorks;
  }

  /** Must be called before `enter`. Throws if a poll is already in progress. */
  arrive(): void {
    if (this.#pending !== undefined)
      throw new RangeError("a poll is already in progress: wait for it to finish");
    if (this.#due !== undefined) this.#clock.stopTimer(this.#due);
    this.#due = undefined;
  }

  enter<T>(maxWaitMs: number, { isThere, hand }: PollSource<T>, done: Polled<T>): void {
    const take = (isAll: boolean) => {
      const failure = this.#owner.failure();
      const handed = isAll ? hand() : [];
      return () => done(handed, failure);
    };
    const isLate = this.#isClosed || maxWaitMs <= 0;
    const pending: PendingPoll = { isServed: isThere, take, timer: undefined, isLate };
    this.#pending = pending;
    this.#runGated();
    if (this.maybeSettle() || pending.isLate) return;
    pending.timer = this.#clock.startTimer(maxWaitMs, () => {
      pending.isLate = true;
      this.maybeSettle();
    });
  }

  whenPolled(run: (finished: () => void) => void): void {
    this.#gated.push(run);
    this.#runGated();
  }

  /** Completes the current poll if it's ready. Returns true if it did. */
  maybeSettle(): boolean {
    const pending = this.#pending;
    if (pending === undefined || !this.isQuiet) return false;
    const hasFailed = this.#owner.failure() !== undefined;
    if (!hasFailed && !pending.isLate && !pending.isServed()) return false;
    this.#settle(!hasFailed);
    return true;
  }

  /** Completes the current poll with the results available now. */
  wake(): void {
    if (this.#pending !== undefined) this.#pending.isLate = true;
    this.maybeSettle();
  }

  /** Completes the current poll with no results. Later polls don't wait. */
  close(): void {
    this.#isClosed = true;
    if (this.#due !== undefined) this.#clock.stopTimer(this.#due);
    this.#gated.length = 0;
    this.#settle(false);
  }

  #runGated(): void {
    if (this.#pending === undefined || this.#listenerWorks || this.#isClosed) return;
    const run = this.#gated.shift();
    if (run === undefined) return;
    this.#listenerWorks = true;
    run(() => {
      this.#listenerWorks = false;
      this.#runGated();
      this.maybeSettle();
    });
  }

  #settle(isAll: boolean): void {
    const pending = this.#pending;
    if (pending === undefined) return;
    if (pending.timer !== undefined) this.#clock.stopTimer(pending.timer);
    this.#pending = undefined;
    if (!this.#isClosed) {
      this.#due = this.#clock.startTimer(this.#maxPollIntervalMs, () => this.#owner.overdue());
    }
    // Deliver asynchronously, or an application that polls again right away would recurse forever.
    this.#clock.soon(pending.take(isAll));
  }
}
