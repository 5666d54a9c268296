// Aggregates of tumbling, hopping and unlimited windows: a record belongs to each window that its timestamp lies in.

import type { Change, OperatorContext, Processor, StreamRecord } from "../processor.ts";
import type { StoredRow, TimedValue } from "../state/key-value-store.ts";
import type { SessionWindows, SlidingWindows, TimeWindows, Windowed } from "../windows.ts";
import type { Next, WindowTable } from "./window-results.ts";
import { WindowResults } from "./window-results.ts";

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

// Aggregates of sessions: a record joins all sessions of its key that are near enough, and makes them one.

/** What two sessions come to that turn out to be one. */
export type Merge<K, A> = (earlier: A, later: A, key: K) => A | null;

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
    // A session that is only the moment of this record stays the row that it was.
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

// Aggregates of sliding windows. Each holds records that lie no further apart than the difference, both ends included.
// One window ends at each record; another begins right after a record if later ones fall into it. So a record changes
// the windows around it, and can make three new ones: after the record before it, up to itself, and after itself.

type Window<K, A> = StoredRow<Windowed<K>, A>;

/** What the windows around a record tell of its neighbours. */
type NearbyWindows<K, A> = {
  readonly starts: ReadonlySet<number>;
  /** The timestamp of the record before it, if that is known. */
  readonly previousMs: number | undefined;
  /** The newest window that ends before the record: it has what the window up to the record begins with. */
  readonly before: Window<K, A> | undefined;
  /** It has what comes after the record, if anything does. */
  readonly after: TimedValue<A> | undefined;
};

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
    // There has been a record at this moment: all its windows are there.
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

  /** Adds the record to the windows that it lies in, the newest first. */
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

  /** No window begins before 0: one from there on takes all records that are too early for a window of their own. */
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

  /** The window after a record, if it is missing and something lies in it. */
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

  /** A new window may begin with the `aggregate` of an older one that it has all records of. */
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
