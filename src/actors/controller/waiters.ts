// Answers that wait for an offset of the metadata log: to be committed, or to have been applied by
// every live worker. Bounded in number and in time, so that an answer which never becomes due (a disk
// that hangs, a worker that does not come back) costs little and ends.

import type { ErrorCode } from "../../../protocol/src/kafka/error-codes.ts";

export type Waiter = {
  readonly offset: number;
  readonly deadlineMs: number;
  readonly answer: () => void;
  readonly fail: (errorCode: ErrorCode) => void;
};

export class Waiters {
  /** In the order they came, which is that of their offsets. */
  #queue: Waiter[] = [];

  get size(): number {
    return this.#queue.length;
  }

  add(waiter: Waiter): void {
    this.#queue.push(waiter);
  }

  /** Answers those who wait for `offset` or less. */
  reached(offset: number): void {
    const first = this.#queue.findIndex((waiter) => waiter.offset > offset);
    const due = this.#queue.splice(0, first < 0 ? this.#queue.length : first);
    for (const { answer } of due) answer();
  }

  /** Fails those who wait for more than `offset`: what they wait for may never be. */
  failBeyond(offset: number, errorCode: ErrorCode): void {
    this.#fail((waiter) => waiter.offset > offset, errorCode);
  }

  expire(nowMs: number, errorCode: ErrorCode): void {
    this.#fail(({ deadlineMs }) => deadlineMs <= nowMs, errorCode);
  }

  #fail(isFailed: (waiter: Waiter) => boolean, errorCode: ErrorCode): void {
    const failed = this.#queue.filter(isFailed);
    this.#queue = this.#queue.filter((waiter) => !isFailed(waiter));
    for (const { fail } of failed) fail(errorCode);
  }
}
