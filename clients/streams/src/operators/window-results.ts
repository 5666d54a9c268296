// What the aggregations of all kinds of windows have in common: their own stream time, when a window is closed, and where
// results go, at once or when their window closes.

import { OrderedHeap } from "../../../../protocol/src/base/ordered-heap.ts";
import type { Change, OperatorContext, RecordPlace, StreamRecord, Updates } from "../processor.ts";
import { textOf } from "../state/encoding.ts";
import type { TimedValue } from "../state/key-value-store.ts";
import type { StoreDefinition } from "../state/store-definition.ts";
import type { WindowStore } from "../state/window-store.ts";
import type { Windowed } from "../windows.ts";

/** The aggregate after this record; `before` is undefined for the first of a window. `null` deletes it. */
export type Next<K, V, A> = (before: A | undefined, record: StreamRecord<K, V>) => A | null;

/** `update`: each result. `close`: the last one of each window, once no record can change it any more. */
export type Emit = "update" | "close";

export type WindowTable<K, A> = {
  readonly store: StoreDefinition<WindowStore<K, A>>;
  /** The stream time from which on a window takes no more records. */
  readonly closesAt: ClosesAt;
  readonly emit: Emit;
  /** For how long after its end a window takes records. */
  readonly graceMs: number;
  /** For how long after its time the store has a window. */
  readonly retentionMs: number;
  /** A session's result has the time of its end, others that of the latest record. */
  readonly isSession: boolean;
  /** The record is one of the operator's. */
  onLate?(late: LateRecord): void;
};

export class WindowResults<K, A> {
  readonly store: WindowStore<K, A>;
  readonly #context: OperatorContext<Windowed<K>, Change<A>>;
  readonly #table: WindowTable<K, A>;
  readonly #updates: Updates<Windowed<K>, A>;
  readonly #final: FinalResults<K, A> | undefined;
  #streamTimeMs: number;
  /** The last time that no record has brought. */
  #passedMs: number | undefined;

  constructor(context: OperatorContext<Windowed<K>, Change<A>>, table: WindowTable<K, A>) {
    this.#context = context;
    this.store = context.store(table.store);
    this.#table = table;
    this.#updates = context.updates(table.emit === "update", table.store);
    if (table.emit === "close") this.#final = new FinalResults(context, this.store, table);
    const closedMs =
      this.#final?.emittedUntilMs ?? keepClosedTime(context, table, () => this.#passedMs) ?? -1;
    if (closedMs >= 0) this.#passedMs = closedMs;
    this.#streamTimeMs = Math.max(this.store.recordTimeMs, closedMs);
    context.waitForTime({
      dueMs: () => this.#final?.dueMs ?? Infinity,
      pass: (streamTimeMs) => {
        this.#passedMs = streamTimeMs;
        this.#advance(streamTimeMs, [], true);
      },
    });
  }

  /** Before a record changes anything: what it closes is sent while the store still has it. */
  advance({ timestamp, headers }: StreamRecord): void {
    this.#advance(timestamp, headers);
  }

  #advance(timestamp: number, headers: StreamRecord["headers"], isNow?: boolean): void {
    if (timestamp > this.#streamTimeMs) this.#streamTimeMs = timestamp;
    if (this.#final?.hasClosed(this.#streamTimeMs, isNow) !== true) return;
    for (const { key, value, timestamp: own } of this.#final.closed()) {
      this.#send(key, { newValue: value, oldValue: null }, own, headers);
    }
  }

  /** If not, the record is late for it, and counted as dropped. */
  isOpen(window: LateRecord["window"], record: StreamRecord): boolean {
    const lateMs = this.#streamTimeMs - this.#table.closesAt(window);
    if (lateMs < 0) return true;
    this.#context.drop("it is late: its window is closed");
    if (this.#table.onLate !== undefined) {
      reportLate(this.#context, { record, window, lateMs }, (late) => this.#table.onLate?.(late));
    }
    return false;
  }

  set(
    key: Windowed<K>,
    before: TimedValue<A> | undefined,
    value: A | null,
    { timestamp, headers }: Pick<StreamRecord, "timestamp" | "headers">,
  ): void {
    this.store.put(key, value, timestamp);
    if (this.#final === undefined) {
      this.#send(key, { newValue: value, oldValue: before?.value ?? null }, timestamp, headers);
    } else if (before === undefined && value !== null) {
      this.#final.add(key);
    }
  }

  #send(
    key: Windowed<K>,
    value: Change<A>,
    latestMs: number,
    headers: StreamRecord["headers"],
  ): void {
    const timestamp = this.#table.isSession ? key.end : latestMs;
    this.#updates.forward({ key, value, timestamp, headers });
  }
}

// Records that come too late for a window, and whoever wants to hear of them.

export type LateRecord<K = unknown, V = unknown> = {
  readonly record: StreamRecord<K, V>;
  /** The one that it has missed. A record may miss several, and be in time for others. */
  readonly window: { readonly start: number; readonly end: number };
  /** How long the window had been closed, by the time of the records. */
  readonly lateMs: number;
  /** The same in words. */
  readonly reason: string;
  /** Where it was read. */
  readonly place: RecordPlace | undefined;
  /** Writes the record to the application's `deadLetterTopic`, as it was read and with the reason. Only until `onLate` returns. */
  toDeadLetter(): void;
};

export type LateOption<K, V> = {
  /** Hears of each record that is dropped because its window is closed. */
  readonly onLate?: (late: LateRecord<K, V>) => void;
};

/** Timestamps may be no milliseconds at all, and too large for a date. */
function dateOf(timeMs: number): string {
  const date = new Date(timeMs);
  return Number.isNaN(date.getTime()) ? String(timeMs) : date.toISOString();
}

function reportLate(
  context: Pick<OperatorContext, "place" | "sendDeadLetter">,
  { record, window, lateMs }: Pick<LateRecord, "record" | "window" | "lateMs">,
  onLate: (late: LateRecord) => void,
): void {
  const { start, end } = window;
  const times = `from ${dateOf(start)} to ${dateOf(end)}`;
  const reason = `it came ${lateMs} ms after its window ${times} was closed`;
  let isInCallback = true;
  const toDeadLetter = (): void => {
    if (!isInCallback) throw new Error("toDeadLetter() was called after onLate had returned");
    const error = new Error(reason);
    error.name = "LateRecord";
    context.sendDeadLetter(error);
  };
  onLate({ record, window: { start, end }, lateMs, reason, place: context.place, toDeadLetter });
  isInCallback = false;
}

// Which windows have not been closed yet, for those who want one result for each: in the order in which they close, then
// of their starts, then of their keys' bytes. It is made anew from the store when a task starts.

type OpenWindow<K> = { readonly key: Windowed<K>; readonly closesMs: number; readonly id: string };

export type ClosesAt = (window: { readonly start: number; readonly end: number }) => number;

class FinalResults<K, A> {
  readonly #store: WindowStore<K, A>;
  readonly #table: WindowTable<K, A>;
  readonly #context: Pick<OperatorContext, "emitIntervalMs" | "wallTimeMs">;
  readonly #open = new OrderedHeap<OpenWindow<K>>(isBefore);
  /** Windows that close up to this stream time have had their result. */
  emittedUntilMs: number;
  /** What the clock showed then. */
  #checkedAtMs = -Infinity;

  constructor(
    context: Pick<OperatorContext, "emitIntervalMs" | "wallTimeMs" | "keepTime">,
    store: WindowStore<K, A>,
    table: WindowTable<K, A>,
  ) {
    this.#context = context;
    this.#store = store;
    this.#table = table;
    this.emittedUntilMs =
      keepClosedTime(context, table, () => this.emittedUntilMs) ?? store.recordTimeMs;
    for (const { key } of store.all()) if (table.closesAt(key) > this.emittedUntilMs) this.add(key);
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
  hasClosed(streamTimeMs: number, isNow = this.#context.emitIntervalMs === 0): boolean {
    const next = this.#open.peek();
    if (!isNow && !this.#isCheckDue(next, streamTimeMs)) return false;
    if (streamTimeMs > this.emittedUntilMs) this.emittedUntilMs = streamTimeMs;
    return next !== undefined && next.closesMs <= this.emittedUntilMs;
  }

  /** Not before the interval is over, unless the store is about to forget a window. */
  #isCheckDue(next: OpenWindow<K> | undefined, streamTimeMs: number): boolean {
    const { wallTimeMs, emitIntervalMs } = this.#context;
    const { isSession, retentionMs } = this.#table;
    const keptMs = next && (isSession ? next.key.end : next.key.start) + retentionMs;
    const isExpiring = keptMs !== undefined && keptMs <= streamTimeMs;
    // A clock may be set back.
    if (Math.abs(wallTimeMs - this.#checkedAtMs) < emitIntervalMs && !isExpiring) return false;
    this.#checkedAtMs = wallTimeMs;
    return true;
  }

  /** Takes out those that were closed at the last look. One that was deleted meanwhile is left out. */
  *closed() {
    let last: OpenWindow<K> | undefined;
    for (;;) {
      const next = this.#open.peek();
      if (next === undefined || next.closesMs > this.emittedUntilMs) return;
      this.#open.pop();
      // One that was deleted and made again has been added twice.
      const isSame = last !== undefined && !isBefore(last, next);
      last = next;
      const row = isSame ? undefined : this.#store.get(next.key);
      if (row !== undefined) yield { key: next.key, ...row };
    }
  }
}

function isBefore(a: OpenWindow<unknown>, b: OpenWindow<unknown>): boolean {
  if (a.closesMs !== b.closesMs) return a.closesMs < b.closesMs;
  return a.key.start === b.key.start ? a.id < b.id : a.key.start < b.key.start;
}

// Up to which stream time windows have been closed, kept for the next life of a task: a late record must not open them again,
// and those behind it are still owed a result. Kafka Streams keeps the same under the same name, as the latest end of such a
// window.

/** `timeOf`: undefined for nothing to keep. Returns what was kept: -1 for a new task, `undefined` where nothing was. */
function keepClosedTime<K, A>(
  context: Pick<OperatorContext, "keepTime">,
  { store, graceMs }: WindowTable<K, A>,
  timeOf: () => number | undefined,
): number | undefined {
  const endMs = context.keepTime(store.name, () => {
    const streamTimeMs = timeOf();
    return streamTimeMs === undefined ? undefined : Math.max(-1, streamTimeMs - graceMs);
  });
  return endMs === undefined || endMs < 0 ? endMs : endMs + graceMs;
}
