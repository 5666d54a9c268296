// The polls of a group consumer, one at a time, and what has to wait for one: the application works on what a poll
// gave it until it polls again, and partitions change hands only while it waits.

import type { Clock, TimerHandle } from "../../../../protocol/src/ports.ts";
import type { ClientError } from "../client-error.ts";

export type Polled<T> = (handed: readonly T[], failure: ClientError | undefined) => void;

/** What a poll is for. */
export type Wanted<T> = { readonly isThere: () => boolean; readonly hand: () => readonly T[] };

type Pending = {
  readonly isServed: () => boolean;
  /** Takes what there is, or nothing; to be called is what tells the application. */
  readonly take: (isAll: boolean) => () => void;
  timer: TimerHandle | undefined;
  isLate: boolean;
};

export type PollOwner = {
  /** Nothing is handed out any more. */
  failure(): ClientError | undefined;
  /** Nobody has polled for `maxPollIntervalMs`. */
  overdue(): void;
};

export class PollDesk {
  readonly #clock: Clock;
  readonly #maxPollIntervalMs: number;
  readonly #owner: PollOwner;
  #pending: Pending | undefined;
  /** What waits for the application to be in a poll. */
  readonly #gated: ((finished: () => void) => void)[] = [];
  #listenerWorks = false;
  #due: TimerHandle | undefined;
  #isClosed = false;

  constructor(clock: Clock, maxPollIntervalMs: number, owner: PollOwner) {
    this.#clock = clock;
    this.#maxPollIntervalMs = maxPollIntervalMs;
    this.#owner = owner;
  }

  /** Nothing waits for a poll, and no listener works. */
  get isQuiet(): boolean {
    return this.#gated.length === 0 && !this.#listenerWorks;
  }

  /** Is called before `enter`: throws when there is a poll already. */
  arrive(): void {
    if (this.#pending !== undefined)
      throw new RangeError("the consumer is being polled already: wait for that poll first");
    if (this.#due !== undefined) this.#clock.stopTimer(this.#due);
    this.#due = undefined;
  }

  enter<T>(maxWaitMs: number, { isThere, hand }: Wanted<T>, done: Polled<T>): void {
    const take = (isAll: boolean) => {
      const failure = this.#owner.failure();
      const handed = isAll ? hand() : [];
      return () => done(handed, failure);
    };
    const isLate = this.#isClosed || maxWaitMs <= 0;
    const pending: Pending = { isServed: isThere, take, timer: undefined, isLate };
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

  /** True when the poll that is under way has been answered. */
  maybeSettle(): boolean {
    const pending = this.#pending;
    if (pending === undefined || !this.isQuiet) return false;
    const hasFailed = this.#owner.failure() !== undefined;
    if (!hasFailed && !pending.isLate && !pending.isServed()) return false;
    this.#settle(!hasFailed);
    return true;
  }

  /** Whoever polls is given what there is, at once. */
  wake(): void {
    if (this.#pending !== undefined) this.#pending.isLate = true;
    this.maybeSettle();
  }

  /** Whoever polls is given nothing, now and from now on. */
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
    // Not within the call, or an application that polls again at once would never come back.
    this.#clock.soon(pending.take(isAll));
  }
}
