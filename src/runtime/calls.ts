// This worker's outgoing calls that are waiting for a reply. Each is settled exactly once: by its
// reply, its timeout, or the death of the callee's worker.

import { assert } from "../../protocol/src/base/assert.ts";
import type { Outcome } from "../../protocol/src/base/outcome.ts";
import { failure } from "../../protocol/src/base/outcome.ts";
import { Slots } from "../base/slots.ts";
import type { Deadline, Deadlines } from "./deadlines.ts";

/** Receives an outcome, once. */
export interface Waiter {
  settle(outcome: Outcome<unknown>): void;
}

type PendingCall = {
  id: number;
  readonly waiter: Waiter;
  readonly askedWorker: number;
  deadline: Deadline | undefined;
};

/** A call ID has its slot in the low bits and a counter above them, and stays below 2^53. */
const SLOT_BITS = 24;
const COUNTS = 2 ** 28;

export class PendingCalls {
  private readonly deadlines: Deadlines;
  private readonly calls = new Slots<PendingCall>();
  private count: number;

  /**
   * `firstCount` differs between a worker's incarnations, so late replies to an old one are
   * ignored.
   */
  constructor(deadlines: Deadlines, firstCount: number) {
    this.deadlines = deadlines;
    this.count = firstCount % COUNTS;
  }

  get size(): number {
    return this.calls.size;
  }

  open(waiter: Waiter, askedWorker: number, timeoutMs: number): number {
    const call: PendingCall = { id: 0, waiter, askedWorker, deadline: undefined };
    const slot = this.calls.put(call);
    assert(slot < 2 ** SLOT_BITS, `${slot} calls are waiting for replies`);
    const id = this.count * 2 ** SLOT_BITS + slot;
    call.id = id;
    this.count = (this.count + 1) % COUNTS;
    if (timeoutMs !== Infinity) {
      call.deadline = this.deadlines.start(timeoutMs, () =>
        this.settle(id, failure("timeout", `no answer within ${timeoutMs} ms`)),
      );
    }
    return id;
  }

  /** Does nothing if the call is already settled or belongs to an earlier incarnation. */
  settle(id: number, outcome: Outcome<unknown>): void {
    // Bitwise operators preserve the low 32 bits of any safe integer.
    const slot = id & (2 ** SLOT_BITS - 1);
    const call = this.calls.at(slot);
    if (call?.id !== id) return;
    this.calls.takeOut(slot);
    if (call.deadline !== undefined) this.deadlines.stop(call.deadline);
    call.waiter.settle(outcome);
  }

  workerDown(workerIndex: number): void {
    for (const { id, askedWorker } of this.calls.all()) {
      if (askedWorker !== workerIndex) continue;
      this.settle(id, failure("stopped", `worker ${workerIndex} ended before it answered`));
    }
  }

  close(): void {
    this.calls.clear();
  }
}
