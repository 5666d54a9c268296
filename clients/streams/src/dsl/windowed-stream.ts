// A grouped stream that is cut into windows: each key has a result for each of its windows.

import type { Merge } from "../operators/session-aggregation.ts";
import { SessionAggregation } from "../operators/session-aggregation.ts";
import { SlidingAggregation } from "../operators/sliding-aggregation.ts";
import { WindowAggregation } from "../operators/window-aggregation.ts";
import type { Next, WindowTable } from "../operators/window-results.ts";
import type { Processor } from "../processor.ts";
import type { Change } from "../record.ts";
import { int64, serdeOf } from "../serdes.ts";
import type { Windowed } from "../windowed.ts";
import type { SessionWindows, SlidingWindows, TimeWindows } from "../windows.ts";
import type { Adder } from "./grouped-stream.ts";
import type { Plan } from "./plan.ts";
import type { ValueOption } from "./stream.ts";
import type { Table } from "./table.ts";
import { checkFunctions } from "./untyped.ts";
import type { Grouping, WindowedOptions } from "./windowed-table.ts";
import { windowedTable } from "./windowed-table.ts";

const AGGREGATE = "KSTREAM-AGGREGATE-";
const REDUCE = "KSTREAM-REDUCE-";

export class WindowedStream<K, V> {
  readonly #group: Grouping<K, V>;
  readonly #windows: TimeWindows | SlidingWindows;

  constructor(group: Grouping<K, V>, windows: TimeWindows | SlidingWindows) {
    this.#group = group;
    this.#windows = windows;
  }

  /** How many records there have been in each window of a key. */
  count(options: WindowedOptions = {}): Table<Windowed<K>, number> {
    if (this.#windows.kind === "time") skipStoreNumber(this.#group.flow.plan, options);
    const next: Next<K, V, number> = (count = 0) => count + 1;
    return this.#table(AGGREGATE, { value: int64, ...options }, next, () => 0);
  }

  /** The first value of a window, and then what the function makes of it and the next one. */
  reduce(
    add: (aggregate: V, value: V) => V | null,
    options: WindowedOptions & ValueOption<V> = {},
  ): Table<Windowed<K>, V> {
    checkFunctions("reduce(add, options)", { add });
    const { value = this.#group.flow.value } = options;
    return this.#table(REDUCE, { ...options, ...(value && { value }) }, reducing(add));
  }

  /** `add` makes a new aggregate: the one that it is given may belong to another window, too. */
  aggregate<A>(
    initial: () => A,
    add: Adder<K, V, A>,
    options: WindowedOptions & ValueOption<A> = {},
  ): Table<Windowed<K>, A> {
    checkFunctions("aggregate(initial, add, options)", { initial, add });
    return this.#table(AGGREGATE, options, aggregating(initial, add), initial);
  }

  #table<A>(
    prefix: typeof AGGREGATE | typeof REDUCE,
    options: WindowedOptions & ValueOption<A>,
    next: Next<K, V, A>,
    initial?: () => A,
  ): Table<Windowed<K>, A> {
    const windows = this.#windows;
    return windowedTable<K, V, A>(
      this.#group,
      options,
      { prefix, windows, value: serdeOf(options.value), initial },
      (table) => windowProcessor(windows, table, next),
    );
  }
}

export class SessionStream<K, V> {
  readonly #group: Grouping<K, V>;
  readonly #windows: SessionWindows;

  constructor(group: Grouping<K, V>, windows: SessionWindows) {
    this.#group = group;
    this.#windows = windows;
  }

  /** How many records there have been in each session of a key. */
  count(options: WindowedOptions = {}): Table<Windowed<K>, number> {
    skipStoreNumber(this.#group.flow.plan, options);
    const merge = (a: number, b: number): number => a + b;
    return this.#table(AGGREGATE, { value: int64, ...options }, (count = 0) => count + 1, merge);
  }

  reduce(
    add: (aggregate: V, value: V) => V | null,
    options: WindowedOptions & ValueOption<V> = {},
  ): Table<Windowed<K>, V> {
    checkFunctions("reduce(add, options)", { add });
    const { value = this.#group.flow.value } = options;
    return this.#table(REDUCE, { ...options, ...(value && { value }) }, reducing(add), add);
  }

  /** `merge`: what two sessions come to when a record between them makes them one. */
  aggregate<A>(
    initial: () => A,
    add: Adder<K, V, A>,
    merge: Merge<K, A>,
    options: WindowedOptions & ValueOption<A> = {},
  ): Table<Windowed<K>, A> {
    checkFunctions("aggregate(initial, add, merge, options)", { initial, add, merge });
    return this.#table(AGGREGATE, options, aggregating(initial, add), merge);
  }

  #table<A>(
    prefix: typeof AGGREGATE | typeof REDUCE,
    options: WindowedOptions & ValueOption<A>,
    next: Next<K, V, A>,
    merge: Merge<K, A>,
  ): Table<Windowed<K>, A> {
    const windows = this.#windows;
    const making = { prefix, windows, value: serdeOf(options.value) };
    return windowedTable<K, V, A>(
      this.#group,
      options,
      making,
      (table) => new SessionAggregation(windows, table, next, merge),
    );
  }
}

export function windowProcessor<K, V, A>(
  windows: TimeWindows | SlidingWindows,
  table: WindowTable<K, A>,
  next: Next<K, V, A>,
): Processor<K, V, Windowed<K>, Change<A>> {
  return windows.kind === "time"
    ? new WindowAggregation(windows, table, next)
    : new SlidingAggregation(windows, table, next);
}

export function aggregating<K, V, A>(initial: () => A, add: Adder<K, V, A>): Next<K, V, A> {
  return (before, record) => add(before === undefined ? initial() : before, record);
}

function reducing<K, V>(add: (aggregate: V, value: V) => V | null): Next<K, V, V> {
  return (before, { value }) => (before === undefined ? value : add(before, value));
}

/** Java's `count(Materialized)` leaves out a number and `count()` doesn't. A retention needs a `Materialized` there. */
function skipStoreNumber({ names }: Plan, options: WindowedOptions): void {
  const { store, retention, isMaterialized = retention !== undefined } = options;
  if (store !== undefined) return;
  if (isMaterialized) names.materialized(AGGREGATE);
  names.skipLegacy();
}
