// Aggregates of sessions: a record joins all sessions of its key that are near enough, and makes them one.

import type { OperatorContext } from "../operator-context.ts";
import type { Processor } from "../processor.ts";
import type { Change, StreamRecord } from "../record.ts";
import type { StoredRow } from "../state/key-value-store.ts";
import type { Windowed } from "../windowed.ts";
import type { SessionWindows } from "../windows.ts";
import type { Next, WindowTable } from "./window-results.ts";
import { WindowResults } from "./window-results.ts";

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
