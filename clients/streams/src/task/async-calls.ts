// Calls of functions that take their time, for one operator of a task: so many at once, those of equal keys one after the
// other. What comes of them is taken when the task is at work, never in between, so a commit finds nothing half done.

import type { RecordPlace } from "../processor.ts";
import type { SourceRecord } from "./environment.ts";

export type CallOptions = {
  /** So many at once. */
  readonly concurrency: number;
  /** What has not ended by then has failed. */
  readonly timeoutMs: number;
};

/** The record that led to the call. */
export type Cause = {
  readonly place: RecordPlace | undefined;
  readonly source: SourceRecord | undefined;
};

export type AsyncCall = {
  /** Those of one lane run one after the other; undefined: it waits for nobody. */
  readonly lane: unknown;
  readonly cause: Cause;
  readonly run: () => unknown;
  /** Called with the result when the task is at work. */
  readonly ended: (result: unknown) => void;
};

type Running = AsyncCall & { readonly deadlineMs: number };
export type EndedCall = AsyncCall &
  (
    | { readonly ok: true; readonly result: unknown }
    | { readonly ok: false; readonly reason: unknown }
  );

export class AsyncCalls {
  readonly #options: CallOptions;
  readonly #nowMs: () => number;
  readonly #wake: () => void;
  readonly #lanes = new Map<unknown, AsyncCall[]>();
  readonly #ready: AsyncCall[] = [];
  readonly #running = new Set<Running>();
  #ended: EndedCall[] = [];
  #waiting = 0;

  /** `wake`: there is something to take. */
  constructor(options: CallOptions, nowMs: () => number, wake: () => void) {
    this.#options = options;
    this.#nowMs = nowMs;
    this.#wake = wake;
  }

  /** Calls whose end has not been taken. */
  get inFlight(): number {
    return this.#waiting + this.#running.size + this.#ended.length;
  }

  /** More records would only wait. */
  get isFull(): boolean {
    return this.inFlight >= this.#options.concurrency * 2;
  }

  add(call: AsyncCall): void {
    this.#waiting += 1;
    const { lane } = call;
    const before = lane === undefined ? undefined : this.#lanes.get(lane);
    if (before !== undefined) return void before.push(call);
    if (lane !== undefined) this.#lanes.set(lane, []);
    this.#ready.push(call);
    this.#begin();
  }

  /** In the order in which they have ended. */
  take(): readonly EndedCall[] {
    this.#expire();
    const ended = this.#ended;
    this.#ended = [];
    return ended;
  }

  /** Nobody wants to know any more. */
  drop(): void {
    this.#lanes.clear();
    this.#ready.length = 0;
    this.#running.clear();
    this.#ended = [];
    this.#waiting = 0;
  }

  #begin(): void {
    while (this.#running.size < this.#options.concurrency) {
      const call = this.#ready.shift();
      if (call === undefined) return;
      this.#waiting -= 1;
      const deadlineMs = this.#nowMs() + this.#options.timeoutMs;
      const running = { ...call, deadlineMs };
      this.#running.add(running);
      this.#run(running);
    }
  }

  #run(call: Running): void {
    const failed = (reason: unknown): void => this.#end(call, { ...call, ok: false, reason });
    try {
      Promise.resolve(call.run()).then((result) => {
        this.#end(call, { ...call, ok: true, result });
      }, failed);
    } catch (reason) {
      failed(reason);
    }
  }

  #end(call: Running, ended: EndedCall): void {
    // It was given up before.
    if (!this.#running.delete(call)) return;
    this.#ended.push(ended);
    this.#next(call.lane);
    this.#wake();
  }

  #next(lane: unknown): void {
    const next = this.#lanes.get(lane)?.shift();
    if (next !== undefined) this.#ready.push(next);
    else this.#lanes.delete(lane);
    this.#begin();
  }

  #expire(): void {
    const nowMs = this.#nowMs();
    const { timeoutMs } = this.#options;
    for (const call of [...this.#running]) {
      if (nowMs < call.deadlineMs) continue;
      const reason = new RangeError(`the function has not ended within ${timeoutMs} ms`);
      this.#end(call, { ...call, ok: false, reason });
    }
  }
}
