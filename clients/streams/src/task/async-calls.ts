// The async calls of one operator in a task, with limited concurrency and in order within a lane.
// The task collects results only while it's processing, so a commit never sees one half applied.

import type { RecordPlace } from "../processor.ts";
import type { SourceRecord } from "./environment.ts";

export type CallOptions = {
  /** Most concurrent calls. */
  readonly concurrency: number;
  /** Time after which a call fails. */
  readonly timeoutMs: number;
};

/** The record that led to the call. */
export type Cause = {
  readonly place: RecordPlace | undefined;
  readonly source: SourceRecord | undefined;
};

export type AsyncCall = {
  /** Calls in the same lane run one at a time. Undefined means no ordering. */
  readonly lane: unknown;
  readonly cause: Cause;
  readonly run: () => unknown;
  /** Called with the result, during the task's processing. */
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

  /** `wake` is called when a result is ready. */
  constructor(options: CallOptions, nowMs: () => number, wake: () => void) {
    this.#options = options;
    this.#nowMs = nowMs;
    this.#wake = wake;
  }

  /** Calls that are queued, running, or finished but not collected. */
  get inFlight(): number {
    return this.#waiting + this.#running.size + this.#ended.length;
  }

  /** True if more records would only queue up. */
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

  /** Returns the finished calls, in completion order. */
  take(): readonly EndedCall[] {
    this.#expire();
    const ended = this.#ended;
    this.#ended = [];
    return ended;
  }

  /** Abandons all calls and ignores their results. */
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
    // The call has timed out or was abandoned.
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
      const reason = new RangeError(`the function didn't finish within ${timeoutMs} ms`);
      this.#end(call, { ...call, ok: false, reason });
    }
  }
}
