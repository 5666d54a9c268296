import type { ErrorCode } from "../../../protocol/src/kafka/error-codes.ts";

export type Waiter = {
  readonly offset: number;
  readonly deadlineMs: number;
  readonly answer: () => void;
  readonly fail: (errorCode: ErrorCode) => void;
};

export class Waiters {
  /** In arrival order, which is also offset order. */
  #queue: Waiter[] = [];

  get size(): number {
    return this.#queue.length;
  }

  add(waiter: Waiter): void {
    this.#queue.push(waiter);
  }

  /** Sends the replies that wait for `offset` or less. */
  reached(offset: number): void {
    const first = this.#queue.findIndex((waiter) => waiter.offset > offset);
    const due = this.#queue.splice(0, first < 0 ? this.#queue.length : first);
    for (const { answer } of due) answer();
  }

  /** Fails the replies that wait for more than `offset`, which may never be committed. */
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
