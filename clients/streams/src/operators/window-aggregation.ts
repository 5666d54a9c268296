// Processors for windowed aggregations: time windows, sessions, and sliding windows.

import type { Change, OperatorContext, Processor, StreamRecord } from "../processor.ts";
import type { StoredRow, TimedValue } from "../state/key-value-store.ts";
import type { SessionWindows, SlidingWindows, TimeWindows, Windowed } from "../windows.ts";
import type { Next, WindowTable } from "./window-results.ts";
import { WindowResults } from "./window-results.ts";

/**
 * Tumbling, hopping and unlimited windows. A record updates every window that contains its
 * timestamp.
 */
export class WindowAggregation<K, V, A> implements Processor<K, V, Windowed<K>, Change<A>> {
  readonly #windows: TimeWindows;
  readonly #next: Next<K, V, A>;
  readonly #table: WindowTable<K, A>;
  #context!: OperatorContext<Windowed<K>, Change<A>>;
  #results!: WindowResults<K, A>;

  constructor(windows: TimeWindows, table: WindowTable<K, A>, next: Next<K, V, A>) {
    this.#windows = windows;
    this.#table = table;
    this.#next = next;
  }

  init(context: OperatorContext<Windowed<K>, Change<A>>): void {
    this.#context = context;
    this.#results = new WindowResults(context, this.#table);
  }

  process(record: StreamRecord<K, V>): void {
    const { key, timestamp } = record;
    if (key === null) return this.#context.drop("it has no key");
    this.#results.advance(record);
    const { sizeMs, advanceMs } = this.#windows;
    for (let start = firstStart(this.#windows, timestamp); start <= timestamp; start += advanceMs) {
      const windowed = { key, start, end: start + sizeMs };
      if (this.#results.isOpen(windowed, record)) this.#add(windowed, record);
    }
  }

  #add(key: Windowed<K>, record: StreamRecord<K, V>): void {
    const before = this.#results.store.get(key);
    const value = this.#next(before?.value, record);
    const timestamp = Math.max(record.timestamp, before?.timestamp ?? -1);
    this.#results.set(key, before, value, { timestamp, headers: record.headers });
  }
}

function firstStart({ sizeMs, advanceMs }: TimeWindows, timestamp: number): number {
  if (sizeMs === Infinity) return 0;
  const least = Math.max(0, timestamp - sizeMs + advanceMs);
  return least - (least % advanceMs);
}

/** Combines the aggregates of two sessions that a record connects. */
export type Merge<K, A> = (earlier: A, later: A, key: K) => A | null;

/** Merges a record with all sessions of its key that are within the gap. */
export class SessionAggregation<K, V, A> implements Processor<K, V, Windowed<K>, Change<A>> {
  readonly #windows: SessionWindows;
  readonly #next: Next<K, V, A>;
  readonly #merge: Merge<K, A>;
  readonly #table: WindowTable<K, A>;
  #context!: OperatorContext<Windowed<K>, Change<A>>;
  #results!: WindowResults<K, A>;

  constructor(
    windows: SessionWindows,
    table: WindowTable<K, A>,
    next: Next<K, V, A>,
    merge: Merge<K, A>,
  ) {
    this.#windows = windows;
    this.#table = table;
    this.#next = next;
    this.#merge = merge;
  }

  init(context: OperatorContext<Windowed<K>, Change<A>>): void {
    this.#context = context;
    this.#results = new WindowResults(context, this.#table);
  }

  process(record: StreamRecord<K, V>): void {
    const { key, timestamp } = record;
    if (key === null) return this.#context.drop("it has no key");
    this.#results.advance(record);
    const near = this.#near(key, timestamp);
    const start = near.reduce((least, session) => Math.min(least, session.key.start), timestamp);
    const end = near.reduce((latest, session) => Math.max(latest, session.key.end), timestamp);
    const merged = { key, start, end };
    if (!this.#results.isOpen(merged, record)) return;
    // A session that starts and ends at this record's timestamp keeps its row.
    const isMoment = start === end;
    for (const session of isMoment ? [] : near) {
      this.#results.set(session.key, session, null, record);
    }
    const value = this.#next(this.#together(near, key), record);
    const before = isMoment ? near[0] : undefined;
    this.#results.set(merged, before, value, record);
  }

  #near(key: K, timestamp: number): StoredRow<Windowed<K>, A>[] {
    const { gapMs } = this.#windows;
    const near: StoredRow<Windowed<K>, A>[] = [];
    const fromMs = Math.max(0, timestamp - gapMs);
    for (const session of this.#results.store.windowsOf(key, { fromMs })) {
      if (session.key.start > timestamp + gapMs) break;
      near.push(session);
    }
    return near;
  }

  #together(sessions: readonly StoredRow<Windowed<K>, A>[], key: K): A | undefined {
    let all: A | undefined;
    for (const { value } of sessions) {
      all = all === undefined ? value : (this.#merge(all, value, key) ?? undefined);
    }
    return all;
  }
}

type Window<K, A> = StoredRow<Windowed<K>, A>;

/** Result of scanning the windows around a record. */
type NearbyWindows<K, A> = {
  readonly starts: ReadonlySet<number>;
  /** Timestamp of the previous record, if known. */
  readonly previousMs: number | undefined;
  /**
   * Newest window that ends before the record. The window that ends at the record starts from its
   * aggregate.
   */
  readonly before: Window<K, A> | undefined;
  /** A window that holds the records after this one, if there are any. */
  readonly after: TimedValue<A> | undefined;
};

/**
 * Sliding windows hold records at most `differenceMs` apart, both ends included. One window ends at
 * each record, and another starts right after a record if later ones fall into it. A record
 * therefore updates the windows around it and creates up to three: after the previous record,
 * ending at itself, and after itself.
 */
export class SlidingAggregation<K, V, A> implements Processor<K, V, Windowed<K>, Change<A>> {
  readonly #differenceMs: number;
  readonly #next: Next<K, V, A>;
  readonly #table: WindowTable<K, A>;
  #context!: OperatorContext<Windowed<K>, Change<A>>;
  #results!: WindowResults<K, A>;

  constructor(windows: SlidingWindows, table: WindowTable<K, A>, next: Next<K, V, A>) {
    this.#differenceMs = windows.differenceMs;
    this.#table = table;
    this.#next = next;
  }

  init(context: OperatorContext<Windowed<K>, Change<A>>): void {
    this.#context = context;
    this.#results = new WindowResults(context, this.#table);
  }

  process(record: StreamRecord<K, V>): void {
    const { key, value, timestamp } = record;
    if (key === null || value === null) return this.#context.drop("it has no key or no value");
    this.#results.advance(record);
    // The last window that the record could belong to.
    const last = { start: timestamp, end: timestamp + this.#differenceMs };
    if (!this.#results.isOpen(last, record)) return;
    if (timestamp < this.#differenceMs) this.#processEarly(record);
    else this.#process(record);
  }

  #process(record: StreamRecord<K, V>): void {
    const { key, timestamp } = record;
    const around = this.#changeAround(record);
    // A record with this timestamp has already created all the windows.
    if (around === undefined) return;
    const { starts, previousMs, before, after } = around;
    const begins = timestamp - this.#differenceMs;
    if (previousMs !== undefined && previousMs + 1 >= begins && !starts.has(previousMs + 1)) {
      this.#change(this.#window(key, previousMs + 1), undefined, record);
    }
    if (!starts.has(begins)) {
      const isShared = previousMs !== undefined && previousMs >= begins;
      const aggregate = isShared ? before?.value : undefined;
      this.#change(this.#window(key, begins), undefined, record, aggregate);
    }
    this.#follow(record, after, starts);
  }

  /** Adds the record to the windows that contain it, newest first. */
  #changeAround(record: StreamRecord<K, V>): NearbyWindows<K, A> | undefined {
    const { key, timestamp } = record;
    const fromMs = Math.max(0, timestamp - 2 * this.#differenceMs);
    const range = { fromMs, toMs: timestamp + 1, isDescending: true };
    const starts = new Set<number>();
    let after: TimedValue<A> | undefined;
    let previousMs: number | undefined;
    for (const window of [...this.#results.store.windowsOf(key, range)]) {
      const { start, end } = window.key;
      starts.add(start);
      if (start > timestamp) continue;
      if (end < timestamp) {
        return { starts, previousMs: window.timestamp, before: window, after };
      }
      if (end > timestamp) after ??= window;
      this.#change(window.key, window, record);
      if (end > timestamp) continue;
      if (window.timestamp >= timestamp) return undefined;
      previousMs = window.timestamp;
    }
    return { starts, previousMs, before: undefined, after };
  }

  /**
   * No window starts before 0, so the window at 0 takes all records that are too early for their
   * own.
   */
  #processEarly(record: StreamRecord<K, V>): void {
    const { key, timestamp } = record;
    const starts = new Set<number>();
    let first: Window<K, A> | undefined;
    let after: TimedValue<A> | undefined;
    for (const window of [...this.#results.store.windowsOf(key, { toMs: timestamp + 1 })]) {
      const { start } = window.key;
      starts.add(start);
      if (start === 0) first = window;
      if (start === 0 || start > timestamp) continue;
      after = window;
      this.#change(window.key, window, record);
    }
    this.#follow(record, after ?? first, starts);
    if (first !== undefined && first.timestamp < timestamp && !starts.has(first.timestamp + 1)) {
      this.#change(this.#window(key, first.timestamp + 1), undefined, record);
    }
    this.#change(first?.key ?? this.#window(key, 0), first, record);
  }

  /** Creates the window after a record, if it's missing and would hold records. */
  #follow(
    { key, timestamp, headers }: StreamRecord<K, V>,
    after: TimedValue<A> | undefined,
    starts: ReadonlySet<number>,
  ) {
    if (after === undefined || after.timestamp <= timestamp || starts.has(timestamp + 1)) return;
    const window = this.#window(key, timestamp + 1);
    this.#results.set(window, undefined, after.value, { timestamp: after.timestamp, headers });
  }

  #window(key: K, start: number): Windowed<K> {
    return { key, start, end: start + this.#differenceMs };
  }

  /**
   * A new window can start from the `aggregate` of an older window whose records it all contains.
   */
  #change(
    key: Windowed<K>,
    before: TimedValue<A> | undefined,
    record: StreamRecord<K, V>,
    aggregate = before?.value,
  ): void {
    if (!this.#results.isOpen(key, record)) return;
    const value = this.#next(aggregate, record);
    const timestamp = Math.max(record.timestamp, before?.timestamp ?? -1);
    this.#results.set(key, before, value, { timestamp, headers: record.headers });
  }
}
