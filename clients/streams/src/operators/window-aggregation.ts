// Aggregates of tumbling, hopping and unlimited windows: a record belongs to each window that its timestamp lies in.

import type { OperatorContext } from "../operator-context.ts";
import type { Processor } from "../processor.ts";
import type { Change, StreamRecord } from "../record.ts";
import type { Windowed } from "../windowed.ts";
import type { TimeWindows } from "../windows.ts";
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
