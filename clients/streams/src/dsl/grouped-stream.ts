// Aggregations of a stream by key.

import type { LateOption } from "../operators/window-results.ts";
import { StreamAggregation } from "../operators/aggregation.ts";
import type { StreamRecord } from "../processor.ts";
import type { Serde } from "../serdes.ts";
import { int64 } from "../serdes.ts";
import type { SessionWindows, SlidingWindows, TimeWindows } from "../windows.ts";
import { checkWindows } from "../windows.ts";
import { checkOptions } from "../check-options.ts";
import { CogroupedStream } from "./cogrouped-stream.ts";
import { repartitioned } from "./repartition.ts";
import type { Flow, Named } from "./plan.ts";
import { checkFunctions, knownSerde } from "./plan.ts";
import { Table } from "./table.ts";
import type { HistoryOption, StoreOption } from "./table-rows.ts";
import { isUnnamedMaterialized, storedRows, tableStore } from "./table-rows.ts";
import { SessionStream, WindowedStream } from "./windowed-stream.ts";

/** Returns the aggregate with the record added, or `null` to delete the row. */
export type Adder<K, V, A> = (aggregate: A, record: StreamRecord<K, V>) => A | null;

export type AggregateOptions = Named & StoreOption & HistoryOption;

type Aggregating<K, V, A> = {
  readonly prefix: string;
  readonly value: Serde<A> | undefined;
  readonly initial: (() => A) | undefined;
  readonly add: Adder<K, V, A>;
};

/** A stream grouped by key, ready to aggregate. Create one with `groupByKey()` or `groupBy()`. */
export class GroupedStream<K, V> {
  /** Used by the DSL. Not part of the API. */
  readonly flow: Flow<K, V>;
  readonly repartitionName: string | undefined;

  constructor(flow: Flow<K, V>, repartitionName: string | undefined) {
    this.flow = flow;
    this.repartitionName = repartitionName;
    if (!flow.needsRepartition) flow.plan.noteMerged(flow.sources);
  }

  /** Counts the records of each key. */
  count(options: AggregateOptions = {}): Table<K, number> {
    if (isUnnamedMaterialized(options)) this.flow.plan.names.materialized("KSTREAM-AGGREGATE-");
    return this.#aggregate<number>(options, {
      prefix: "KSTREAM-AGGREGATE-",
      value: int64,
      initial: () => 0,
      add: (count) => count + 1,
    });
  }

  /**
   * Combines the values of each key. The first value is the starting aggregate. Return `null` to
   * delete the row.
   */
  reduce(
    add: (aggregate: V, value: V) => V | null,
    options: AggregateOptions & {
      /** Serde for the result. Default: the stream's. */
      readonly value?: Serde<V>;
    } = {},
  ): Table<K, V> {
    checkFunctions("reduce(add, options)", { add });
    return this.#aggregate<V>(options, {
      prefix: "KSTREAM-REDUCE-",
      value: options.value ?? this.flow.value,
      initial: undefined,
      add: (aggregate, { value }) => add(aggregate, value),
    });
  }

  /**
   * Aggregates the records of each key, starting from `initial()`. Pass a `value` serde for the
   * aggregate.
   */
  aggregate<A>(
    initial: () => A,
    add: Adder<K, V, A>,
    options: AggregateOptions & {
      /** Serde for the aggregate, which its store needs. */
      readonly value?: Serde<A>;
    } = {},
  ): Table<K, A> {
    checkFunctions("aggregate(initial, add, options)", { initial, add });
    const { value } = options;
    return this.#aggregate<A>(options, { prefix: "KSTREAM-AGGREGATE-", value, initial, add });
  }

  /** Divides each key's records into sessions: `session("30m")`. */
  windowedBy(windows: SessionWindows, options?: LateOption<K, V>): SessionStream<K, V>;
  /**
   * Divides each key's records into windows: `tumbling("5m", { grace: "30s" })`, `hopping`,
   * `sliding` or `unlimited`.
   */
  windowedBy(
    windows: TimeWindows | SlidingWindows,
    options?: LateOption<K, V>,
  ): WindowedStream<K, V>;
  windowedBy(
    windows: TimeWindows | SlidingWindows | SessionWindows,
    options: LateOption<K, V> = {},
  ): WindowedStream<K, V> | SessionStream<K, V> {
    checkWindows(windows);
    checkOptions("windowedBy", options, ["onLate"]);
    const { flow, repartitionName } = this;
    const group = { flow, repartitionName, ...options };
    return windows.kind === "session"
      ? new SessionStream(group, windows)
      : new WindowedStream(group, windows);
  }

  /**
   * Starts an aggregate that several streams update. Add more with `cogroup`, and finish with
   * `aggregate`.
   */
  cogroup<A>(add: Adder<K, V, A>): CogroupedStream<K, A> {
    checkFunctions("cogroup(add)", { add });
    return new CogroupedStream<K, A>([]).cogroup(this, add);
  }

  #aggregate<A>(given: AggregateOptions, aggregating: Aggregating<K, V, A>): Table<K, A> {
    checkOptions("count, reduce or aggregate", given, ["store", "history"]);
    const { names } = this.flow.plan;
    const { prefix, initial, add } = aggregating;
    const storeName = names.store(prefix, given.store);
    const name = names.operator(prefix, given.name);
    const flow = this.flow.needsRepartition
      ? repartitioned(this.flow, { name: this.repartitionName ?? storeName })
      : this.flow;
    const { plan, step: before, sources } = flow;
    const key = knownSerde(flow.key, "key", name);
    const value = knownSerde(aggregating.value, "value", name);
    const store = tableStore(storeName, { key, value, history: given.history });
    const step = plan.add({
      name,
      parents: [before],
      write: (topology) => {
        topology.addStore(store);
        const create = () => new StreamAggregation(store, initial, add);
        topology.addProcessor(name, { parents: [before.name], create, stores: [storeName] });
      },
    });
    return new Table(
      { plan, step, key, value, needsRepartition: false, sources },
      storedRows(store, initial),
    );
  }
}
