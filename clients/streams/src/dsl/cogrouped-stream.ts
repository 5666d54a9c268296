// Cogroups: several grouped streams that update one aggregate, with or without windows.

import type { LateOption } from "../operators/window-results.ts";
import type { KeptByKey } from "../operators/table.ts";
import type { Merge } from "../operators/window-aggregation.ts";
import { SessionAggregation } from "../operators/window-aggregation.ts";
import { passing } from "../operators/stateless.ts";
import { StreamAggregation } from "../operators/aggregation.ts";
import type { Processor } from "../processor.ts";
import type { Serde } from "../serdes.ts";
import type { StoreDefinition } from "../state/store-definition.ts";
import type { SessionWindows, SlidingWindows, TimeWindows, Windowed } from "../windows.ts";
import { checkWindows } from "../windows.ts";
import { checkOptions } from "../check-options.ts";
import type { Adder, GroupedStream } from "./grouped-stream.ts";
import type { Flow, Named, PlanStep } from "./plan.ts";
import { checkFunctions, knownSerde } from "./plan.ts";
import { repartitioned } from "./repartition.ts";
import type { ValueOption } from "./stream.ts";
import { Table } from "./table.ts";
import type { HistoryOption, StoreOption } from "./table-rows.ts";
import { storedRows, tableStore } from "./table-rows.ts";
import type { WindowedOptions } from "./windowed-stream.ts";
import { aggregating, keptWindows, windowProcessor } from "./windowed-stream.ts";

type CogroupedOptions<A> = Omit<WindowedOptions, "emit"> & ValueOption<A>;

type Part<K, A> = {
  readonly flow: Flow<K, unknown>;
  readonly repartitionName: string | undefined;
  readonly add: Adder<K, unknown, A>;
};

/**
 * Several grouped streams that update one table, each with its own function.
 *
 *     orders.cogroup(addOrder).cogroup(refunds, addRefund).aggregate(() => 0, { value: int64 });
 */
export class CogroupedStream<K, A> {
  readonly #parts: readonly Part<K, A>[];

  constructor(parts: readonly Part<K, A>[]) {
    this.#parts = parts;
  }

  /** Adds another grouped stream and the function that applies its records. */
  cogroup<V>(group: GroupedStream<K, V>, add: Adder<K, V, A>): CogroupedStream<K, A> {
    checkFunctions("cogroup(group, add)", { add });
    if (typeof group !== "object" || !("repartitionName" in group)) {
      throw new TypeError("cogroup takes a grouped stream: call groupByKey() or groupBy() first");
    }
    const { flow, repartitionName } = group;
    // Safe: each function receives only records of its own stream.
    const part = {
      flow: flow as Flow<K, unknown>,
      repartitionName,
      add: add as Adder<K, unknown, A>,
    };
    return new CogroupedStream([...this.#parts, part]);
  }

  /** Returns a table with one aggregate per key. `initial` creates a key's starting value. */
  aggregate(
    initial: () => A,
    options: Named & StoreOption & HistoryOption & ValueOption<A> = {},
  ): Table<K, A> {
    checkFunctions("aggregate(initial, options)", { initial });
    const { history } = options;
    return cogrouped<K, K, A>(this.#parts, options, (name, key, value) => {
      const store = tableStore(name, { key, value, history });
      return { key, store, initial, create: (add) => new StreamAggregation(store, initial, add) };
    });
  }

  /** Aggregates per key and session. */
  windowedBy(windows: SessionWindows, options?: LateOption<K, unknown>): CogroupedSessions<K, A>;
  /** Aggregates per key and window: `tumbling`, `hopping`, `sliding` or `unlimited`. */
  windowedBy(
    windows: TimeWindows | SlidingWindows,
    options?: LateOption<K, unknown>,
  ): CogroupedWindows<K, A>;
  windowedBy(
    windows: TimeWindows | SlidingWindows | SessionWindows,
    options: LateOption<K, unknown> = {},
  ): CogroupedWindows<K, A> | CogroupedSessions<K, A> {
    checkWindows(windows);
    checkOptions("windowedBy", options, ["onLate"]);
    return windows.kind === "session"
      ? new CogroupedSessions(this.#parts, windows, options)
      : new CogroupedWindows(this.#parts, windows, options);
  }
}

/** A cogroup divided into tumbling, hopping, sliding or unlimited windows. */
export class CogroupedWindows<K, A> {
  readonly #parts: readonly Part<K, A>[];
  readonly #windows: TimeWindows | SlidingWindows;
  readonly #late: LateOption<K, unknown>;

  constructor(
    parts: readonly Part<K, A>[],
    windows: TimeWindows | SlidingWindows,
    late: LateOption<K, unknown>,
  ) {
    this.#parts = parts;
    this.#windows = windows;
    this.#late = late;
  }

  /**
   * Returns a table with one aggregate per key and window. `initial` creates the starting value.
   */
  aggregate(initial: () => A, options: CogroupedOptions<A> = {}): Table<Windowed<K>, A> {
    checkFunctions("aggregate(initial, options)", { initial });
    const windows = this.#windows;
    return cogrouped<K, Windowed<K>, A>(this.#parts, options, (name, key, value) => {
      const kept = keptWindows(name, windows, { ...options, ...this.#late, key, value });
      return {
        ...kept,
        initial,
        create: (add) => windowProcessor(windows, kept.table, aggregating(initial, add)),
      };
    });
  }
}

/** A cogroup divided into sessions. */
export class CogroupedSessions<K, A> {
  readonly #parts: readonly Part<K, A>[];
  readonly #windows: SessionWindows;
  readonly #late: LateOption<K, unknown>;

  constructor(parts: readonly Part<K, A>[], windows: SessionWindows, late: LateOption<K, unknown>) {
    this.#parts = parts;
    this.#windows = windows;
    this.#late = late;
  }

  /**
   * Returns a table with one aggregate per session. `merge` combines two sessions that a record
   * connects.
   */
  aggregate(
    initial: () => A,
    merge: Merge<K, A>,
    options: CogroupedOptions<A> = {},
  ): Table<Windowed<K>, A> {
    checkFunctions("aggregate(initial, merge, options)", { initial, merge });
    const windows = this.#windows;
    return cogrouped<K, Windowed<K>, A>(this.#parts, options, (name, key, value) => {
      const kept = keptWindows(name, windows, { ...options, ...this.#late, key, value });
      return {
        ...kept,
        create: (add) =>
          new SessionAggregation(windows, kept.table, aggregating(initial, add), merge),
      };
    });
  }
}

type Kept<K, K2, A> = {
  readonly key: Serde<K2>;
  readonly store: StoreDefinition<KeptByKey<K2, A>>;
  readonly graceMs?: number;
  readonly initial?: () => A;
  readonly create: (add: Adder<K, unknown, A>) => Processor<K, unknown, never, never>;
};

/**
 * Adds one processor per stream, all sharing one store, and a processor that merges their output.
 */
function cogrouped<K, K2, A>(
  parts: readonly Part<K, A>[],
  options: Named & StoreOption & ValueOption<A>,
  keep: (name: string, key: Serde<K>, value: Serde<A>) => Kept<K, K2, A>,
): Table<K2, A> {
  const { plan } = parts[0]!.flow;
  const { name: given } = options;
  checkOptions("aggregate of a cogroup", options, ["store", "history", "retention"]);
  const storeName = plan.names.store("COGROUPKSTREAM-AGGREGATE-", options.store);
  const flows = parts.map(({ flow, repartitionName }) =>
    flow.needsRepartition ? repartitioned(flow, { name: repartitionName ?? storeName }) : flow,
  );
  const names = parts.map((_, n) =>
    plan.names.operator("COGROUPKSTREAM-AGGREGATE-", given && `${given}-cogroup-agg-${n}`),
  );
  const name = plan.names.operator("COGROUPKSTREAM-MERGE-", given && `${given}-cogroup-merge`);
  const value = knownSerde(options.value, "value", name);
  const kept = keep(storeName, knownSerde(flows[0]!.key, "key", name), value);
  const { key, store, graceMs } = kept;
  const steps = parts.map(({ add }, n): PlanStep => {
    const before = flows[n]!.step;
    return plan.add({
      name: names[n]!,
      parents: [before],
      ...(graceMs !== undefined && { graceMs }),
      write: (topology) => {
        topology.addStore(store);
        const create = () => kept.create(add) as Processor;
        const [parents, stores] = [[before.name], [storeName]];
        topology.addProcessor(names[n]!, { parents, create, stores });
      },
    });
  });
  const step = plan.add({
    name,
    parents: steps,
    write: (topology) => topology.addProcessor(name, { parents: names, create: passing() }),
  });
  const sources = flows.flatMap((flow) => flow.sources);
  plan.copartition(...flows.map((flow) => flow.sources));
  return new Table(
    { plan, step, key, value, needsRepartition: false, sources },
    storedRows(store, kept.initial),
  );
}
