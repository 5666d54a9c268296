// Which windows have not been closed yet, for those who want one result for each: in the order in which they close, then
// of their starts, then of their keys' bytes. It is made anew from the store when a task starts.

import { OrderedHeap } from "../../../../protocol/src/base/ordered-heap.ts";
import type { OperatorContext } from "../operator-context.ts";
import { textOf } from "../state/key-text.ts";
import type { WindowStore } from "../state/window-store.ts";
import type { Windowed } from "../windowed.ts";
import { keepClosedTime } from "./closed-time.ts";
import type { WindowTable } from "./window-results.ts";

type Open<K> = { readonly key: Windowed<K>; readonly closesMs: number; readonly id: string };

export type ClosesAt = (window: { readonly start: number; readonly end: number }) => number;

export class FinalResults<K, A> {
  readonly #store: WindowStore<K, A>;
  readonly #table: WindowTable<K, A>;
  readonly #context: Pick<OperatorContext, "emitIntervalMs" | "wallTimeMs">;
  readonly #open = new OrderedHeap<Open<K>>(isBefore);
  /** Windows that close up to this stream time have had their result. */
  lookedMs: number;
  /** What the clock showed then. */
  #lookedAtMs = -Infinity;

  constructor(
    context: Pick<OperatorContext, "emitIntervalMs" | "wallTimeMs" | "keepTime">,
    store: WindowStore<K, A>,
    table: WindowTable<K, A>,
  ) {
    this.#context = context;
    this.#store = store;
    this.#table = table;
    this.lookedMs = keepClosedTime(context, table, () => this.lookedMs) ?? store.recordTimeMs;
    for (const { key } of store.all()) if (table.closesAt(key) > this.lookedMs) this.add(key);
  }

  /** A window that has just been made. */
  add(key: Windowed<K>): void {
    const id = textOf(this.#store.keyBytes(key));
    this.#open.push({ key, closesMs: this.#table.closesAt(key), id });
  }

  /** When the next window closes; Infinity: none is open. */
  get dueMs(): number {
    return this.#open.peek()?.closesMs ?? Infinity;
  }

  /** True: `closed` has some. `isNow`: whenever it was last looked. */
  look(streamTimeMs: number, isNow = this.#context.emitIntervalMs === 0): boolean {
    const next = this.#open.peek();
    if (!isNow && !this.#isTimeToLook(next, streamTimeMs)) return false;
    if (streamTimeMs > this.lookedMs) this.lookedMs = streamTimeMs;
    return next !== undefined && next.closesMs <= this.lookedMs;
  }

  /** Not before the interval is over, unless the store is about to forget a window. */
  #isTimeToLook(next: Open<K> | undefined, streamTimeMs: number): boolean {
    const { wallTimeMs, emitIntervalMs } = this.#context;
    const { isSession, retentionMs } = this.#table;
    const keptMs = next && (isSession ? next.key.end : next.key.start) + retentionMs;
    const isForgotten = keptMs !== undefined && keptMs <= streamTimeMs;
    // A clock may be set back.
    if (Math.abs(wallTimeMs - this.#lookedAtMs) < emitIntervalMs && !isForgotten) return false;
    this.#lookedAtMs = wallTimeMs;
    return true;
  }

  /** Takes out those that were closed at the last look. One that was deleted meanwhile is left out. */
  *closed() {
    let last: Open<K> | undefined;
    for (;;) {
      const next = this.#open.peek();
      if (next === undefined || next.closesMs > this.lookedMs) return;
      this.#open.pop();
      // One that was deleted and made again has been added twice.
      const isSame = last !== undefined && !isBefore(last, next);
      last = next;
      const row = isSame ? undefined : this.#store.get(next.key);
      if (row !== undefined) yield { key: next.key, ...row };
    }
  }
}

function isBefore(a: Open<unknown>, b: Open<unknown>): boolean {
  if (a.closesMs !== b.closesMs) return a.closesMs < b.closesMs;
  return a.key.start === b.key.start ? a.id < b.id : a.key.start < b.key.start;
}
