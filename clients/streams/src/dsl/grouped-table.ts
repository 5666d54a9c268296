// Aggregations of a table by a new key, and the format of their repartition topic.

import { sizeOfVarint, VarintReader, writeVarint } from "../../../../protocol/src/base/varint.ts";
import { checkOptions } from "../check-options.ts";
import { TableAggregation } from "../operators/aggregation.ts";
import type { Change } from "../processor.ts";
import type { Serde } from "../serdes.ts";
import { int64 } from "../serdes.ts";
import type { AggregateOptions } from "./grouped-stream.ts";
import type { Flow } from "./plan.ts";
import { checkFunctions, knownSerde } from "./plan.ts";
import type { TableRows } from "./table-rows.ts";
import { storedRows, tableStore } from "./table-rows.ts";
import type { Table, TableRow } from "./table.ts";

/** Returns the new aggregate, or `null` to delete the group. */
type GroupUpdate<K, V, A> = (aggregate: A, row: TableRow<K, V>) => A | null;

type Aggregating<K, V, A> = {
  readonly prefix: string;
  readonly value: Serde<A> | undefined;
  readonly initial: (() => A) | undefined;
  readonly add: GroupUpdate<K, V, A>;
  readonly remove: GroupUpdate<K, V, A>;
};

type GroupedTableOptions<K, V> = {
  /** Rows keyed by their group. */
  readonly flow: Flow<K, V>;
  /** Name for the repartition topic. */
  readonly topic: string | undefined;
  readonly tableOf: <A>(flow: Flow<K, A>, rows: TableRows<K, A>) => Table<K, A>;
};

function checkUpdates(
  call: string,
  given: object,
  functions: Readonly<Record<string, unknown>>,
): void {
  checkFunctions(call, functions);
  const other = Object.keys(given).find((name) => !Object.hasOwn(functions, name));
  if (other === undefined) return;
  throw new TypeError(`unknown function ${other}: the call is ${call}`);
}

/**
 * A table grouped by a new key. When a row changes, its old value is removed from its old group and
 * its new value is added to its new group.
 */
export class GroupedTable<K, V> {
  readonly #options: GroupedTableOptions<K, V>;

  constructor(options: GroupedTableOptions<K, V>) {
    this.#options = options;
  }

  /** Counts the rows in each group. A group that becomes empty stays, with a count of 0. */
  count(options: AggregateOptions = {}): Table<K, number> {
    return this.#aggregate<number>(options, {
      prefix: "KTABLE-AGGREGATE-",
      value: int64,
      initial: () => 0,
      add: (count) => count + 1,
      remove: (count) => count - 1,
    });
  }

  /** Combines the values in each group. `remove` must undo `add`. */
  reduce(
    updates: Record<"add" | "remove", (aggregate: V, value: V) => V | null>,
    options: AggregateOptions & {
      /** Serde for the result. Default: the one passed to `groupBy`. */
      readonly value?: Serde<V>;
    } = {},
  ): Table<K, V> {
    const { add, remove } = updates;
    checkUpdates("reduce({ add, remove }, options)", updates, { add, remove });
    return this.#aggregate<V>(options, {
      prefix: "KTABLE-REDUCE-",
      value: options.value ?? this.#options.flow.value,
      initial: undefined,
      add: (aggregate, { value }) => add(aggregate, value),
      remove: (aggregate, { value }) => remove(aggregate, value),
    });
  }

  /** Aggregates the rows in each group, starting from `initial()`. `remove` must undo `add`. */
  aggregate<A>(
    updates: { readonly initial: () => A } & Record<"add" | "remove", GroupUpdate<K, V, A>>,
    options: AggregateOptions & {
      /** Serde for the aggregate, which its store needs. */
      readonly value?: Serde<A>;
    } = {},
  ): Table<K, A> {
    const { initial, add, remove } = updates;
    const functions = { initial, add, remove };
    checkUpdates("aggregate({ initial, add, remove }, options)", updates, functions);
    const { value } = options;
    return this.#aggregate<A>(options, { prefix: "KTABLE-AGGREGATE-", value, ...functions });
  }

  #aggregate<A>(given: AggregateOptions, aggregating: Aggregating<K, V, A>): Table<K, A> {
    const { flow, topic, tableOf } = this.#options;
    checkOptions("count, reduce or aggregate", given, ["store", "history"]);
    const { names } = flow.plan;
    const { prefix, initial, add, remove } = aggregating;
    const storeName = names.store("KTABLE-AGGREGATE-", given.store);
    const from = this.#repartitioned(topic ?? storeName, given.name);
    const name = names.operator(prefix, given.name);
    const { plan, step: before, sources } = from;
    const key = knownSerde(flow.key, "key", name);
    const value = knownSerde(aggregating.value, "value", name);
    const store = tableStore(storeName, { key, value, history: given.history });
    const step = plan.add({
      name,
      parents: [before],
      write: (topology) => {
        topology.addStore(store);
        const create = () => new TableAggregation({ store, initial, add, remove });
        topology.addProcessor(name, { parents: [before.name], create, stores: [storeName] });
      },
    });
    return tableOf({ plan, step, key, value, needsRepartition: false, sources }, storedRows(store));
  }

  /**
   * Sends old and new values through one topic, in a single record if the row stays in its group.
   */
  #repartitioned(name: string, operator: string | undefined): Flow<K, V> {
    const { flow } = this.#options;
    const { plan, step: before } = flow;
    const nameOf = (prefix: string, ending: string): string =>
      plan.names.operator(prefix, operator && `${operator}-${ending}`);
    const sink = nameOf("KSTREAM-SINK-", "sink");
    const source = nameOf("KSTREAM-SOURCE-", "source");
    const topic = `${name}-repartition`;
    return plan.shared(before, topic, () => {
      const key = knownSerde(flow.key, "key", topic);
      const value = changeSerde(knownSerde(flow.value, "value", topic));
      const step = plan.add({
        name: source,
        parents: [before],
        write: (topology) => {
          topology.addRepartitionTopic(topic);
          topology.addSink(sink, { parents: [before.name], topic, key, value });
          topology.addSource(source, { topics: [topic], key, value });
        },
      });
      return { ...flow, step, sources: [source] };
    });
  }
}

// ------------------------------------------------------------ format of a change, as in Kafka Streams

/** The last byte says which values precede it. */
const OLD = 0;
const NEW = 1;
/** Length of the new value, the new value, then the old value. */
const BOTH = 2;

function changeSerde<V>(values: Serde<V>): Serde<Change<V>> {
  return {
    serialize({ newValue, oldValue }) {
      const after = newValue === null ? undefined : values.serialize(newValue);
      const before = oldValue === null ? undefined : values.serialize(oldValue);
      if (after !== undefined && before !== undefined) return written(after, before);
      const only = after ?? before;
      if (only === undefined) throw new TypeError("a change must have an old or a new value");
      const bytes = Buffer.allocUnsafe(only.byteLength + 1);
      bytes.set(only);
      bytes[only.byteLength] = after === undefined ? OLD : NEW;
      return bytes;
    },
    deserialize(bytes) {
      const end = bytes.byteLength - 1;
      const kind = bytes[end];
      const before = bytes.subarray(0, Math.max(end, 0));
      if (kind === OLD) return { newValue: null, oldValue: values.deserialize(before) };
      if (kind === NEW) return { newValue: values.deserialize(before), oldValue: null };
      const reader = new VarintReader(before);
      const length = reader.varint();
      const at = reader.at;
      if (kind !== BOTH || reader.bad || length < 0 || at + length > end) {
        throw new RangeError("invalid bytes for a row change");
      }
      return {
        newValue: values.deserialize(before.subarray(at, at + length)),
        oldValue: values.deserialize(before.subarray(at + length)),
      };
    },
  };
}

function written(after: Uint8Array, before: Uint8Array): Uint8Array {
  const size = sizeOfVarint(after.byteLength);
  const bytes = Buffer.allocUnsafe(size + after.byteLength + before.byteLength + 1);
  const at = writeVarint(bytes, 0, after.byteLength);
  bytes.set(after, at);
  bytes.set(before, at + after.byteLength);
  bytes[bytes.byteLength - 1] = BOTH;
  return bytes;
}
