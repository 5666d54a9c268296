// The `Stream` class of the DSL. Each method adds a step to the plan.

import {
  branching,
  filtering,
  flatMapping,
  flatMappingValues,
  mapping,
  mappingKeys,
  mappingValues,
  passing,
  peeking,
} from "../operators/stateless.ts";
import type { AsyncOptions } from "../operators/async-mapping.ts";
import { asyncMapping } from "../operators/async-mapping.ts";
import type { Processor, StreamRecord } from "../processor.ts";
import type { JsonOfAnything, SerdeOf } from "../serdes.ts";
import type { StoreDefinition } from "../state/store-definition.ts";
import type { PartitionOf, ProcessorNode } from "../topology/nodes.ts";
import { checked } from "../check-options.ts";
import { GroupedStream } from "./grouped-stream.ts";
import type { DeduplicateOptions } from "./deduplicate.ts";
import { deduplicated } from "./deduplicate.ts";
import type { GlobalTable } from "./source-tables.ts";
import { tableOfStream } from "./source-tables.ts";
import { repartitioned } from "./repartition.ts";
import type {
  AnyJoin,
  AnyJoinOptions,
  GlobalJoinOptions,
  Joinable,
  StreamJoinOptions,
  StreamTableJoinOptions,
} from "./stream-joins.ts";
import { joinedStream } from "./stream-joins.ts";
import type { Flow, Named, Untyped } from "./plan.ts";
import { checkFunctions, requiredSerde, untyped } from "./plan.ts";
import type { Table } from "./table.ts";
import type { HistoryOption, StoreOption } from "./table-rows.ts";

export type KeyAndValue<K, V> = { readonly key: K; readonly value: V };
export type KeyOption<K> = {
  /** Serde for the keys. Default: the stream's, unless the operator changes them. */
  readonly key?: SerdeOf<K>;
};
export type ValueOption<V> = {
  /** Serde for the values. Default: the stream's, unless the operator changes them. */
  readonly value?: SerdeOf<V>;
};

/** A custom processor and the stores that it uses. */
export type ProcessorSupplier<K, V, KOut, VOut> = {
  /** Creates a processor. Called for each task, so return a new instance every time. */
  readonly create: () => Processor<K, V, KOut, VOut>;
  /** Stores that the processor opens with `context.store()`. Default: none. */
  readonly stores?: readonly StoreDefinition[];
};

export type RepartitionOptions<K, V> = Named &
  KeyOption<K> &
  ValueOption<V> & {
    /**
     * Number of partitions. Default: that of the topics it's joined with, or the highest count
     * upstream.
     */
    readonly partitionCount?: number;
    /** Chooses each record's partition. Default: by the hash of its key. */
    readonly partitionOf?: PartitionOf;
  };

type Step<K, V> = Partial<Pick<Flow<K, V>, "needsRepartition">> &
  Defined<Pick<Flow<K, V>, "key" | "value">> &
  Partial<Pick<ProcessorNode, "callTimeoutMs">>;

const ASYNC_OPTIONS = ["concurrency", "order", "timeoutMs"] as const;

/**
 * An unbounded sequence of records, like Kafka's `KStream`. Functions receive the whole record. An
 * operator that changes keys or values needs new `key` or `value` serdes before they can be
 * written.
 */
export class Stream<K, V> {
  /** Used by the DSL. Not part of the API. */
  readonly flow: Flow<K, V>;

  constructor(flow: Flow<K, V>) {
    this.flow = flow;
  }

  // ------------------------------------------------------------ stateless operators

  /** Keeps the records for which `test` returns true. */
  filter(test: (record: StreamRecord<K, V>) => boolean, options: Named = {}): Stream<K, V> {
    const { name } = checked("filter", options);
    return this.#same("KSTREAM-FILTER-", name, filtering(untyped("filter(test)", test)));
  }

  /** Drops the records for which `test` returns true. */
  filterNot(test: (record: StreamRecord<K, V>) => boolean, options: Named = {}): Stream<K, V> {
    const { name } = checked("filterNot", options);
    const fails = untyped("filterNot(test)", test);
    return this.filter((record) => !fails(record), name === undefined ? {} : { name });
  }

  /**
   * Replaces each record's key and value. If only the value changes, use `mapValues` to avoid a
   * repartition.
   */
  map<K2, V2>(
    to: (record: StreamRecord<K, V>) => KeyAndValue<K2, V2>,
    options: Named & KeyOption<K2> & ValueOption<V2> = {},
  ): Stream<K2, V2> {
    const { name, key, value } = checked("map", options);
    const create = mapping(untyped("map(to)", to));
    return this.#next("KSTREAM-MAP-", name, create, {
      needsRepartition: true,
      ...definedOnly({ key, value }),
    });
  }

  /** Replaces each record's value and keeps its key. */
  mapValues<V2>(
    to: (record: StreamRecord<K, V>) => V2,
    options: Named & ValueOption<V2> = {},
  ): Stream<K, V2> {
    const { name, value } = checked("mapValues", options);
    const create = mappingValues(untyped("mapValues(to)", to));
    return this.#next("KSTREAM-MAPVALUES-", name, create, this.#withKey({ value }));
  }

  /** Replaces each record's key. A later aggregation or join repartitions the stream. */
  selectKey<K2>(
    to: (record: StreamRecord<K, V>) => K2,
    options: Named & KeyOption<K2> = {},
  ): Stream<K2, V> {
    const { name, key } = checked("selectKey", options);
    const create = mappingKeys(untyped("selectKey(to)", to));
    const { value } = this.flow;
    const next = { needsRepartition: true, ...definedOnly({ key, value }) };
    return this.#next("KSTREAM-KEY-SELECT-", name, create, next);
  }

  /** Turns each record into zero or more records, with new keys and values. */
  flatMap<K2, V2>(
    to: (record: StreamRecord<K, V>) => Iterable<KeyAndValue<K2, V2>>,
    options: Named & KeyOption<K2> & ValueOption<V2> = {},
  ): Stream<K2, V2> {
    const { name, key, value } = checked("flatMap", options);
    const create = flatMapping(untyped("flatMap(to)", to));
    const next = { needsRepartition: true, ...definedOnly({ key, value }) };
    return this.#next("KSTREAM-FLATMAP-", name, create, next);
  }

  /** Turns each record into zero or more records with the same key. */
  flatMapValues<V2>(
    to: (record: StreamRecord<K, V>) => Iterable<V2>,
    options: Named & ValueOption<V2> = {},
  ): Stream<K, V2> {
    const { name, value } = checked("flatMapValues", options);
    const create = flatMappingValues(untyped("flatMapValues(to)", to));
    return this.#next("KSTREAM-FLATMAPVALUES-", name, create, this.#withKey({ value }));
  }

  /** Calls a function for each record and passes the record on unchanged. */
  peek(look: (record: StreamRecord<K, V>) => void, options: Named = {}): Stream<K, V> {
    const { name } = checked("peek", options);
    return this.#same("KSTREAM-PEEK-", name, peeking(untyped("peek(look)", look)));
  }

  /**
   * Replaces each value with the result of an async function. Calls run concurrently, by default in
   * order per key. A commit waits for the calls in flight.
   */
  mapAsync<V2>(
    to: (record: StreamRecord<K, V>) => PromiseLike<V2> | V2,
    options: Named & ValueOption<V2> & AsyncOptions = {},
  ): Stream<K, V2> {
    const { name, value, ...others } = checked("mapAsync", options, ASYNC_OPTIONS);
    const call = untyped("mapAsync(to)", to);
    const { create, callTimeoutMs } = asyncMapping(call, others, false);
    const next = { ...this.#withKey({ value }), callTimeoutMs };
    return this.#next("KSTREAM-MAPASYNC-", name, create, next);
  }

  /** Calls an async function for each record, like `mapAsync`, and ends the stream. */
  forEachAsync(
    take: (record: StreamRecord<K, V>) => unknown,
    options: Named & AsyncOptions = {},
  ): void {
    const { name, ...others } = checked("forEachAsync", options, ASYNC_OPTIONS);
    const call = untyped("forEachAsync(take)", take);
    const { create, callTimeoutMs } = asyncMapping(call, others, true);
    this.#next("KSTREAM-FOREACHASYNC-", name, create, { callTimeoutMs });
  }

  /** Calls a function for each record and ends the stream. */
  forEach(take: (record: StreamRecord<K, V>) => void, options: Named = {}): void {
    const { name } = checked("forEach", options);
    this.#same("KSTREAM-FOREACH-", name, peeking(untyped("forEach(take)", take)));
  }

  /**
   * Sends each record to the first branch whose test returns true, and drops it if no test does.
   *
   *     const { large, rest } = orders.split({ large: ({ value }) => value > 9, rest: () => true });
   */
  split<B extends string>(
    tests: Readonly<Record<B, (record: StreamRecord<K, V>) => boolean>>,
    options: Named = {},
  ): Record<B, Stream<K, V>> {
    const { name } = checked("split", options);
    const { names } = this.flow.plan;
    const splitter = names.operator("KSTREAM-BRANCH-", name);
    const branches = (Object.keys(tests) as B[]).map((branch) => ({
      branch,
      name: names.operator("KSTREAM-BRANCHCHILD-", `${splitter}${branch}`),
      test: untyped("split(tests)", tests[branch], branch),
    }));
    const all = this.#same("KSTREAM-BRANCH-", undefined, branching(branches), splitter);
    return Object.fromEntries(
      branches.map(({ branch, name: child }) => [
        branch,
        all.#same("", undefined, passing(), child),
      ]),
    ) as Record<B, Stream<K, V>>;
  }

  /** Combines two streams into one, in processing order. */
  merge(other: Stream<K, V>, options: Named = {}): Stream<K, V> {
    const { name } = checked("merge", options);
    const { plan, step, needsRepartition, sources } = this.flow;
    if (!(other instanceof Stream)) throw new TypeError("merge takes a stream");
    plan.checkSameBuilder(other.flow.plan);
    const own = plan.names.operator("KSTREAM-MERGE-", name);
    const parents = [step, other.flow.step];
    const merged = plan.add({
      name: own,
      parents,
      write: (topology) =>
        topology.addProcessor(own, {
          parents: parents.map((each) => each.name),
          create: passing(),
        }),
    });
    return new Stream({
      ...this.flow,
      step: merged,
      needsRepartition: needsRepartition || other.flow.needsRepartition,
      sources: [...sources, ...other.flow.sources],
    });
  }

  /**
   * Drops a record if another one with the same key has passed within `within` of its timestamp.
   */
  deduplicate(options: DeduplicateOptions<K, V>): Stream<K, V> {
    return new Stream(deduplicated(this.flow, options));
  }

  // ------------------------------------------------------------ processors

  /**
   * Runs a custom processor, which may change keys. A later aggregation or join repartitions the
   * stream.
   */
  process<KOut, VOut>(
    supplier: ProcessorSupplier<K, V, KOut, VOut>,
    options: Named & KeyOption<KOut> & ValueOption<VOut> = {},
  ): Stream<KOut, VOut> {
    const { name, key, value } = checked("process", options);
    const next = { needsRepartition: true, ...definedOnly({ key, value }) };
    const own = this.flow.plan.names.operatorUnlessNamed("KSTREAM-PROCESSOR-", name);
    return this.#next("", undefined, supplier.create, next, supplier.stores, own);
  }

  /** Runs a custom processor that must keep each record's key. */
  processValues<VOut>(
    supplier: ProcessorSupplier<K, V, K, VOut>,
    options: Named & ValueOption<VOut> = {},
  ): Stream<K, VOut> {
    const { name, value } = checked("processValues", options);
    const next = this.#withKey({ value });
    const own = this.flow.plan.names.operatorUnlessNamed("KSTREAM-PROCESSVALUES-", name);
    return this.#next("", undefined, supplier.create, next, supplier.stores, own);
  }

  // ------------------------------------------------------------ topics

  /**
   * Writes the stream to a topic. Pass a function to choose the topic per record; those topics must
   * already exist.
   */
  to(
    topic: string | ((record: StreamRecord<K, V>) => string),
    options: Named &
      KeyOption<K> &
      ValueOption<V> &
      Pick<RepartitionOptions<K, V>, "partitionOf"> = {},
  ): void {
    const { plan, step } = this.flow;
    checked("to", options, ["partitionOf"]);
    const name = plan.names.operator("KSTREAM-SINK-", options.name);
    if (typeof topic !== "string") checkFunctions('to("topic") or to(topicOf)', { topicOf: topic });
    const about = typeof topic === "string" ? `to("${topic}")` : name;
    const key = requiredSerde(options.key ?? this.flow.key, "key", about);
    const value = requiredSerde(options.value ?? this.flow.value, "value", about);
    const { partitionOf } = options;
    plan.add({
      name,
      parents: [step],
      write: (topology) =>
        topology.addSink(name, {
          parents: [step.name],
          topic: topic as string | Untyped<Exclude<typeof topic, string>>,
          key,
          value,
          partitionOf,
        }),
    });
  }

  /**
   * Writes the stream to an internal topic and reads it back, so that equal keys share a partition.
   */
  repartition(options: RepartitionOptions<K, V> = {}): Stream<K, V> {
    const { plan } = this.flow;
    checked("repartition", options, ["partitionCount", "partitionOf"]);
    const name = options.name ?? plan.names.operator("KSTREAM-REPARTITION-");
    const { partitionCount, partitionOf } = options;
    const flow = { ...this.flow, ...definedOnly({ key: options.key, value: options.value }) };
    return new Stream(repartitioned(flow, { name, partitionCount, partitionOf, isShared: false }));
  }

  // ------------------------------------------------------------ tables

  /** Treats each record as an update of the row with its key. A `null` value deletes the row. */
  toTable(
    options: Named & StoreOption & HistoryOption & KeyOption<K> & ValueOption<V> = {},
  ): Table<K, V> {
    const { key, value } = options;
    return tableOfStream({ ...this.flow, ...definedOnly({ key, value }) }, options);
  }

  // ------------------------------------------------------------ joins

  /**
   * Joins each record with the other stream's records that have the same key and fall within the
   * time window.
   */
  join<V2, VOut>(
    other: Stream<K, V2>,
    join: (left: V, right: V2, key: K) => VOut,
    options: StreamJoinOptions<VOut>,
  ): Stream<K, VOut>;
  /** Joins each record with the table's current row for its key. Drops records without a row. */
  join<VT, VOut>(
    table: Table<K, VT>,
    join: (value: V, row: VT, key: K) => VOut,
    options?: StreamTableJoinOptions<VOut>,
  ): Stream<K, VOut>;
  /**
   * Joins each record with the global table's row that `lookUp` selects. Drops records without a
   * row.
   */
  join<KT, VT, VOut>(
    table: GlobalTable<KT, VT>,
    join: (value: V, row: VT, key: K) => VOut,
    options: GlobalJoinOptions<K, V, KT, VOut>,
  ): Stream<K, VOut>;
  join(other: Joinable<K>, join: AnyJoin, options: AnyJoinOptions<K, V> = {}): Stream<K, unknown> {
    return new Stream(joinedStream(this.flow, other, join, { ...options, kind: "inner" }));
  }

  /**
   * Like `join`, and also emits this stream's unmatched records with `null` once their window has
   * closed.
   */
  leftJoin<V2, VOut>(
    other: Stream<K, V2>,
    join: (left: V, right: V2 | null, key: K) => VOut,
    options: StreamJoinOptions<VOut>,
  ): Stream<K, VOut>;
  /** Like `join`, and passes `null` for records without a row. */
  leftJoin<VT, VOut>(
    table: Table<K, VT>,
    join: (value: V, row: VT | null, key: K) => VOut,
    options?: StreamTableJoinOptions<VOut>,
  ): Stream<K, VOut>;
  /** Like `join` with a global table, and passes `null` for records without a row. */
  leftJoin<KT, VT, VOut>(
    table: GlobalTable<KT, VT>,
    join: (value: V, row: VT | null, key: K) => VOut,
    options: GlobalJoinOptions<K, V, KT, VOut>,
  ): Stream<K, VOut>;
  leftJoin(
    other: Joinable<K>,
    join: AnyJoin,
    options: AnyJoinOptions<K, V> = {},
  ): Stream<K, unknown> {
    return new Stream(joinedStream(this.flow, other, join, { ...options, kind: "left" }));
  }

  /** Like `leftJoin`, and also emits the other stream's unmatched records. */
  outerJoin<V2, VOut>(
    other: Stream<K, V2>,
    join: (left: V | null, right: V2 | null, key: K) => VOut,
    options: StreamJoinOptions<VOut>,
  ): Stream<K, VOut>;
  outerJoin(other: Stream<K, unknown>, join: AnyJoin, options: AnyJoinOptions<K, V>) {
    return new Stream(joinedStream(this.flow, other, join, { ...options, kind: "outer" }));
  }

  // ------------------------------------------------------------ grouping

  /**
   * Groups records by their key. Repartitions only if an earlier operator may have changed the
   * keys.
   */
  groupByKey(options: Named & KeyOption<K> & ValueOption<V> = {}): GroupedStream<K, V> {
    const { name, key, value } = checked("groupByKey", options);
    return new GroupedStream({ ...this.flow, ...definedOnly({ key, value }) }, name);
  }

  /** Groups records by a new key, through a repartition topic. `name` names that topic. */
  groupBy<K2>(
    keyOf: (record: StreamRecord<K, V>) => K2,
    options: Named & KeyOption<K2> & ValueOption<V> = {},
  ): GroupedStream<K2, V> {
    const { name, key, value } = checked("groupBy", options);
    const named = name === undefined ? {} : { name };
    const { flow } = this.selectKey(untyped("groupBy(keyOf)", keyOf), {
      ...named,
      ...definedOnly({ key }),
    });
    return new GroupedStream({ ...flow, ...definedOnly({ value }) }, name);
  }

  // ------------------------------------------------------------ adding a step

  #same(prefix: string, name: string | undefined, create: () => Processor, whole?: string) {
    const { key, value } = this.flow;
    return this.#next<K, V>(prefix, name, create, { ...definedOnly({ key, value }) }, [], whole);
  }

  #withKey<V2>({ value }: { readonly value: SerdeOf<V2> | undefined }): Step<K, V2> {
    return definedOnly({ key: this.flow.key, value });
  }

  #next<K2, V2>(
    prefix: string,
    name: string | undefined,
    create: () => Processor,
    { needsRepartition: changesKey = false, key, value, callTimeoutMs }: Step<K2, V2>,
    stores: readonly StoreDefinition[] = [],
    whole?: string,
  ): Stream<K2, V2> {
    checkFunctions("process({ create: () => processor })", { create });
    checked("a processor", { stores }, ["stores"]);
    const { plan, step: before, sources } = this.flow;
    const own = whole ?? plan.names.operator(prefix, name);
    const needsRepartition = changesKey || this.flow.needsRepartition;
    const step = plan.add({
      name: own,
      parents: [before],
      changesKey,
      write: (topology) => {
        for (const store of stores) topology.addStore(store);
        const used = stores.map((store) => store.name);
        const parents = [before.name];
        topology.addProcessor(own, { parents, create, stores: used, callTimeoutMs });
      },
    });
    return new Stream({ plan, step, key, value, needsRepartition, sources });
  }
}

type AnyOptions = { readonly [name: string]: unknown };
type Defined<T> = { [P in keyof T]?: Exclude<T[P], undefined | JsonOfAnything> };

function definedOnly<T extends AnyOptions>(options: T): Defined<T> {
  const entries = Object.entries(options).filter(([, value]) => value !== undefined);
  return Object.fromEntries(entries) as Defined<T>;
}
