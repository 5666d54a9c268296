// Windowed aggregations in the DSL: the public classes, then how their tables and stores are built.

import type { Duration } from "../check-options.ts";
import { checkOptions, millisecondsOf } from "../check-options.ts";
import type { ClosesAt, Emit, LateOption, Next, WindowTable } from "../operators/window-results.ts";
import type { Merge } from "../operators/window-aggregation.ts";
import {
  SessionAggregation,
  SlidingAggregation,
  WindowAggregation,
} from "../operators/window-aggregation.ts";
import type { Change, Processor } from "../processor.ts";
import type { Serde } from "../serdes.ts";
import { int64, serdeOf } from "../serdes.ts";
import type { StoreDefinition } from "../state/store-definition.ts";
import type { WindowStore } from "../state/window-store.ts";
import { sessionStore, windowStore } from "../state/window-store.ts";
import type { SessionWindows, SlidingWindows, TimeWindows, Windowed, Windows } from "../windows.ts";
import { sessionWindowed, timeWindowed } from "../windows.ts";
import type { Adder } from "./grouped-stream.ts";
import type { Flow, Named, Plan } from "./plan.ts";
import { checkFunctions, knownSerde } from "./plan.ts";
import { repartitioned } from "./repartition.ts";
import type { ValueOption } from "./stream.ts";
import type { StoreOption } from "./table-rows.ts";
import { storedRows } from "./table-rows.ts";
import { Table } from "./table.ts";

const AGGREGATE = "KSTREAM-AGGREGATE-";
const REDUCE = "KSTREAM-REDUCE-";

/** A grouped stream divided into time windows. Aggregations have one result per key and window. */
export class WindowedStream<K, V> {
  readonly #group: Grouping<K, V>;
  readonly #windows: TimeWindows | SlidingWindows;

  constructor(group: Grouping<K, V>, windows: TimeWindows | SlidingWindows) {
    this.#group = group;
    this.#windows = windows;
  }

  /** Counts the records of each key and window. */
  count(options: WindowedOptions = {}): Table<Windowed<K>, number> {
    if (this.#windows.kind === "time") skipStoreNumber(this.#group.flow.plan, options);
    const next: Next<K, V, number> = (count = 0) => count + 1;
    return this.#table(AGGREGATE, { value: int64, ...options }, next, () => 0);
  }

  /** Combines the values of each key and window. The first value is the starting aggregate. */
  reduce(
    add: (aggregate: V, value: V) => V | null,
    options: WindowedOptions & ValueOption<V> = {},
  ): Table<Windowed<K>, V> {
    checkFunctions("reduce(add, options)", { add });
    const { value = this.#group.flow.value } = options;
    return this.#table(REDUCE, { ...options, ...(value && { value }) }, reducing(add));
  }

  /**
   * Aggregates the records of each key and window. `add` must return a new aggregate instead of
   * changing its argument, which another window may share.
   */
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

/** A grouped stream divided into sessions. Aggregations have one result per key and session. */
export class SessionStream<K, V> {
  readonly #group: Grouping<K, V>;
  readonly #windows: SessionWindows;

  constructor(group: Grouping<K, V>, windows: SessionWindows) {
    this.#group = group;
    this.#windows = windows;
  }

  /** Counts the records of each session. */
  count(options: WindowedOptions = {}): Table<Windowed<K>, number> {
    skipStoreNumber(this.#group.flow.plan, options);
    const merge = (a: number, b: number): number => a + b;
    return this.#table(AGGREGATE, { value: int64, ...options }, (count = 0) => count + 1, merge);
  }

  /** Combines the values of each session. `add` also merges two sessions that a record connects. */
  reduce(
    add: (aggregate: V, value: V) => V | null,
    options: WindowedOptions & ValueOption<V> = {},
  ): Table<Windowed<K>, V> {
    checkFunctions("reduce(add, options)", { add });
    const { value = this.#group.flow.value } = options;
    return this.#table(REDUCE, { ...options, ...(value && { value }) }, reducing(add), add);
  }

  /**
   * Aggregates the records of each session. `merge` combines two sessions that a record connects.
   */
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
    const spec = { prefix, windows, value: serdeOf(options.value) };
    return windowedTable<K, V, A>(
      this.#group,
      options,
      spec,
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

/**
 * Java's `count(Materialized)` skips a number and `count()` doesn't. In Java, a retention requires
 * a `Materialized`.
 */
function skipStoreNumber({ names }: Plan, options: WindowedOptions): void {
  const { store, retention, isMaterialized = retention !== undefined } = options;
  if (store !== undefined) return;
  if (isMaterialized) names.materialized(AGGREGATE);
  names.skipLegacy();
}

/** Options of a windowed `count`, `reduce` or `aggregate`. */
export type WindowedOptions = Named &
  StoreOption & {
    /**
     * `update` emits every update; `close` emits one final result when the window closes. Default:
     * `update`.
     */
    readonly emit?: Emit;
    /**
     * How long the store keeps a window for queries. Default and minimum: as long as the window
     * accepts records.
     */
    readonly retention?: Duration;
  };

type Grouping<K, V> = LateOption<K, V> & {
  readonly flow: Flow<K, V>;
  readonly repartitionName: string | undefined;
};

type WindowedTableSpec<A> = {
  readonly prefix: "KSTREAM-AGGREGATE-" | "KSTREAM-REDUCE-";
  readonly windows: Windows;
  readonly value: Serde<A> | undefined;
  readonly initial?: (() => A) | undefined;
};

function windowedTable<K, V, A>(
  { flow: given, repartitionName, ...late }: Grouping<K, V>,
  options: WindowedOptions,
  { prefix, windows, value: valueSerde, initial }: WindowedTableSpec<A>,
  create: (table: WindowTable<K, A>) => Processor<K, V, never, never>,
): Table<Windowed<K>, A> {
  const { names } = given.plan;
  checkOptions("a windowed table", options, ["store", "emit", "retention"]);
  const storeName = names.store(prefix, options.store);
  const name = names.operator(prefix, options.name);
  const flow = given.needsRepartition
    ? repartitioned(given, { name: repartitionName ?? storeName })
    : given;
  const { plan, step: before, sources } = flow;
  const key = knownSerde(flow.key, "key", name);
  const value = knownSerde(valueSerde, "value", name);
  const kept = keptWindows(storeName, windows, { ...options, ...late, key, value });
  const { store, table, graceMs } = kept;
  const step = plan.add({
    name,
    parents: [before],
    graceMs,
    write: (topology) => {
      topology.addStore(store);
      const untyped = () => create(table) as Processor;
      topology.addProcessor(name, { parents: [before.name], create: untyped, stores: [storeName] });
    },
  });
  return new Table(
    { plan, step, key: kept.key, value, needsRepartition: false, sources },
    storedRows(store, initial),
  );
}

type WindowStoreSpec<K, A> = Pick<WindowedOptions, "emit" | "retention"> &
  Pick<WindowTable<K, A>, "onLate"> & {
    readonly key: Serde<K>;
    readonly value: Serde<A>;
  };

type KeptWindows<K, A> = {
  readonly key: Serde<Windowed<K>>;
  readonly store: StoreDefinition<WindowStore<K, A>>;
  readonly table: WindowTable<K, A>;
  readonly graceMs: number;
};

/** Returns the store, the key serde and the closing rules for these windows. */
export function keptWindows<K, A>(
  name: string,
  windows: Windows,
  spec: WindowStoreSpec<K, A>,
): KeptWindows<K, A> {
  const { emit = "update" } = spec;
  const graceMs = graceOf(windows);
  if (emit === "close" && graceMs === Infinity) {
    throw new TypeError('an unlimited window never closes, so it has no result with emit: "close"');
  }
  const retentionMs = retentionOf(name, windows, spec.retention);
  const store = windowedStore(name, windows, { ...spec, retention: retentionMs });
  const isSession = windows.kind === "session";
  const closesAt = closingTimeOf(windows);
  const { onLate } = spec;
  const table = {
    store,
    closesAt,
    emit,
    graceMs,
    retentionMs,
    isSession,
    ...(onLate && { onLate }),
  };
  return { key: windowedSerde(windows, spec.key), store, table, graceMs };
}

function windowedSerde<K>(windows: Windows, key: Serde<K>): Serde<Windowed<K>> {
  switch (windows.kind) {
    case "time":
      return timeWindowed(key, windows.sizeMs);
    case "sliding":
      return timeWindowed(key, windows.differenceMs);
    case "session":
      return sessionWindowed(key);
  }
}

/** How long a window accepts records after its end. */
function graceOf(windows: Windows): number {
  if (windows.kind === "session") return windows.gapMs + windows.graceMs;
  return windows.kind === "time" && windows.sizeMs === Infinity ? Infinity : windows.graceMs;
}

/** Sliding windows and sessions include their end, so they close 1 ms later. */
function closingTimeOf(windows: Windows): ClosesAt {
  const afterEndMs = graceOf(windows) + (windows.kind === "time" ? 0 : 1);
  return ({ end }) => end + afterEndMs;
}

function retentionOf(name: string, windows: Windows, retention: Duration | undefined): number {
  const leastMs = leastRetentionOf(windows);
  const what = `the retention of ${name}, whose windows accept records for ${leastMs} ms,`;
  return retention === undefined ? leastMs : millisecondsOf(retention, what, leastMs);
}

function windowedStore<K, A>(
  name: string,
  windows: Windows,
  options: Pick<WindowStoreSpec<K, A>, "key" | "value"> & { readonly retention: number },
): StoreDefinition<WindowStore<K, A>> {
  if (windows.kind === "session") return sessionStore(name, options);
  const size = windows.kind === "time" ? windows.sizeMs : windows.differenceMs;
  return windowStore(name, { ...options, size });
}

function leastRetentionOf(windows: Windows): number {
  switch (windows.kind) {
    case "time":
      return windows.sizeMs + windows.graceMs;
    case "sliding":
      // A new window can start from the aggregate of a window up to twice the difference older.
      return 2 * windows.differenceMs + windows.graceMs;
    case "session":
      return windows.gapMs + windows.graceMs;
  }
}
