// Logic shared by all windowed aggregations: the operator's stream time, closing windows, reporting
// late records, and emitting results on every update or on close.

import { OrderedHeap } from "../../../../protocol/src/base/ordered-heap.ts";
import type { Change, OperatorContext, RecordPlace, StreamRecord, Updates } from "../processor.ts";
import { textOf } from "../state/encoding.ts";
import type { TimedValue } from "../state/key-value-store.ts";
import type { StoreDefinition } from "../state/store-definition.ts";
import type { WindowStore } from "../state/window-store.ts";
import type { Windowed } from "../windows.ts";

/**
 * Returns the aggregate after this record, or `null` to delete it. `before` is undefined for a
 * window's first record.
 */
export type Next<K, V, A> = (before: A | undefined, record: StreamRecord<K, V>) => A | null;

/** `update` emits every result. `close` emits only the final result of each window. */
export type Emit = "update" | "close";

export type WindowTable<K, A> = {
  readonly store: StoreDefinition<WindowStore<K, A>>;
  /** Returns the stream time at which a window stops accepting records. */
  readonly closesAt: ClosesAt;
  readonly emit: Emit;
  /** How long a window accepts records after its end. */
  readonly graceMs: number;
  /** How long the store keeps a window. */
  readonly retentionMs: number;
  /**
   * A session's result has the session's end as its timestamp. Other results have that of their
   * latest record.
   */
  readonly isSession: boolean;
  onLate?(late: LateRecord): void;
};

export class WindowResults<K, A> {
  readonly store: WindowStore<K, A>;
  readonly #context: OperatorContext<Windowed<K>, Change<A>>;
  readonly #table: WindowTable<K, A>;
  readonly #updates: Updates<Windowed<K>, A>;
  readonly #final: FinalResults<K, A> | undefined;
  #streamTimeMs: number;
  /** Latest stream time that was reached without a record. */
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

  /**
   * Call before applying a record, so that the windows it closes are emitted before the store
   * expires them.
   */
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

  /** If the window is closed, also counts the record as dropped and reports it as late. */
  isOpen(window: LateRecord["window"], record: StreamRecord): boolean {
    const lateMs = this.#streamTimeMs - this.#table.closesAt(window);
    if (lateMs < 0) return true;
    this.#context.drop("its window has closed");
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

/** A record that arrived after its window closed, as passed to `onLate`. */
export type LateRecord<K = unknown, V = unknown> = {
  /** The late record. */
  readonly record: StreamRecord<K, V>;
  /** The window that it missed. A record can miss some windows and be on time for others. */
  readonly window: { readonly start: number; readonly end: number };
  /** Stream time in milliseconds since the window closed. */
  readonly lateMs: number;
  /** A readable explanation, for logs. */
  readonly reason: string;
  /** Topic, partition and offset that the record was read from. */
  readonly place: RecordPlace | undefined;
  /**
   * Writes the original record and the reason to the application's `deadLetterTopic`. Must be
   * called before `onLate` returns.
   */
  toDeadLetter(): void;
};

export type LateOption<K, V> = {
  /** Called for each record that is dropped because its window has closed. */
  readonly onLate?: (late: LateRecord<K, V>) => void;
};

/** Timestamps may be in another unit and too large for a Date. */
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
  const reason = `the record arrived ${lateMs} ms after its window ${times} closed`;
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

type OpenWindow<K> = { readonly key: Windowed<K>; readonly closesMs: number; readonly id: string };

export type ClosesAt = (window: { readonly start: number; readonly end: number }) => number;

/**
 * Tracks open windows for `emit: "close"`, ordered by closing time, then start, then key bytes.
 * Rebuilt from the store when a task starts.
 */
class FinalResults<K, A> {
  readonly #store: WindowStore<K, A>;
  readonly #table: WindowTable<K, A>;
  readonly #context: Pick<OperatorContext, "emitIntervalMs" | "wallTimeMs">;
  readonly #open = new OrderedHeap<OpenWindow<K>>(isBefore);
  /** Windows that close at or before this stream time have been emitted. */
  emittedUntilMs: number;
  /** Wall-clock time of the last check. */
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

  /** Registers a new window. */
  add(key: Windowed<K>): void {
    const id = textOf(this.#store.keyBytes(key));
    this.#open.push({ key, closesMs: this.#table.closesAt(key), id });
  }

  /** Closing time of the next window, or Infinity if none is open. */
  get dueMs(): number {
    return this.#open.peek()?.closesMs ?? Infinity;
  }

  /** Returns true if `closed` has results. `isNow` ignores the emit interval. */
  hasClosed(streamTimeMs: number, isNow = this.#context.emitIntervalMs === 0): boolean {
    const next = this.#open.peek();
    if (!isNow && !this.#isCheckDue(next, streamTimeMs)) return false;
    if (streamTimeMs > this.emittedUntilMs) this.emittedUntilMs = streamTimeMs;
    return next !== undefined && next.closesMs <= this.emittedUntilMs;
  }

  /** True once the interval has passed, or earlier if the store is about to expire a window. */
  #isCheckDue(next: OpenWindow<K> | undefined, streamTimeMs: number): boolean {
    const { wallTimeMs, emitIntervalMs } = this.#context;
    const { isSession, retentionMs } = this.#table;
    const keptMs = next && (isSession ? next.key.end : next.key.start) + retentionMs;
    const isExpiring = keptMs !== undefined && keptMs <= streamTimeMs;
    // The wall clock can move backward.
    if (Math.abs(wallTimeMs - this.#checkedAtMs) < emitIntervalMs && !isExpiring) return false;
    this.#checkedAtMs = wallTimeMs;
    return true;
  }

  /** Removes and yields the windows that were closed at the last check, skipping deleted ones. */
  *closed() {
    let last: OpenWindow<K> | undefined;
    for (;;) {
      const next = this.#open.peek();
      if (next === undefined || next.closesMs > this.emittedUntilMs) return;
      this.#open.pop();
      // A window that was deleted and recreated is in the heap twice.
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

/**
 * Persists the stream time up to which windows are closed, so that after a restart late records
 * can't reopen them and later windows still get their result. Kafka Streams stores the same under
 * the same name, as the latest end of a closed window.
 *
 * `timeOf` returns undefined for nothing to store. Returns the stored time, -1 for a new task, or
 * undefined if none was stored.
 */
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
