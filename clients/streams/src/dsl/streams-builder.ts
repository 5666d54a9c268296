// `StreamsBuilder`, the entry point of the DSL.

import { aBoolean, checkEntry } from "../../../node/src/api/given-options.ts";
import type { Serde } from "../serdes.ts";
import { bytes } from "../serdes.ts";
import type { SourceNode } from "../topology/nodes.ts";
import type { Topology } from "../topology/topology.ts";
import { checkSource } from "../check-options.ts";
import type { GlobalTable } from "./source-tables.ts";
import { globalTable, sourceTable } from "./source-tables.ts";
import type { Flow, Named } from "./plan.ts";
import { Plan } from "./plan.ts";
import { Stream } from "./stream.ts";
import type { Table } from "./table.ts";
import type { HistoryOption, StoreOption } from "./table-rows.ts";

export type SourceOptions<K, V> = Named &
  Partial<Pick<SourceNode, "timestampOf" | "offsetReset">> & {
    /** Serde for reading keys, such as `text`. */
    readonly key: Serde<K>;
    /** Serde for reading values, such as `json()`. */
    readonly value: Serde<V>;
  };

export type StreamsBuilderOptions = {
  /**
   * Shares repartition topics between operators and restores tables from their source topics, like
   * `topology.optimization=all` in Kafka Streams. It changes the internal topics, so decide before
   * the first start. Default: false.
   */
  readonly isOptimized?: boolean;
};

/**
 * Builds a topology from streams and tables.
 *
 *     const builder = new StreamsBuilder();
 *     builder
 *       .stream("lines", { key: text, value: text })
 *       .flatMapValues(({ value }) => value.split(" "), { value: text })
 *       .groupBy(({ value }) => value, { key: text })
 *       .count()
 *       .toStream()
 *       .to("counts");
 *     const topology = builder.build();
 */
export class StreamsBuilder {
  readonly #plan: Plan;

  /** Creates a builder with an empty topology. */
  constructor(options: StreamsBuilderOptions = {}) {
    checkEntry("new StreamsBuilder()", options, { isOptimized: aBoolean });
    const { isOptimized = false } = options;
    this.#plan = new Plan({ streamOf: (flow) => new Stream(flow), isOptimized });
  }

  /**
   * Reads a topic, several topics, or all that match a pattern, with keys and values as raw bytes.
   */
  stream(topics: Topics): Stream<Uint8Array, Uint8Array>;
  /** Reads a topic, several topics, or all that match a pattern, with the given serdes. */
  stream<K, V>(topics: Topics, options: SourceOptions<K, V>): Stream<K, V>;
  stream(
    topics: Topics,
    options: SourceOptions<unknown, unknown> = { key: bytes, value: bytes },
  ): unknown {
    const plan = this.#plan;
    const named = readOf(topics);
    const label = named.pattern?.toString() ?? `"${named.topics.toSorted().join(", ")}"`;
    checkSource(`stream(${label})`, options);
    const own = plan.names.operator("KSTREAM-SOURCE-", options.name);
    const make = (): Source => ({ flow: this.#source(own, named, options), options });
    // Streams of the same topics share one source.
    const source = plan.shared(undefined, label, make);
    return new Stream(
      isAlike(source.options, options) ? source.flow : this.#source(own, named, options),
    );
  }

  #source(
    name: string,
    read: Read,
    { key, value, timestampOf, offsetReset }: SourceOptions<unknown, unknown>,
  ): Flow<unknown, unknown> {
    const plan = this.#plan;
    const step = plan.add({
      name,
      parents: [],
      write: (topology) =>
        topology.addSource(name, { ...read, key, value, timestampOf, offsetReset }),
    });
    return { plan, step, key, value, needsRepartition: false, sources: [name] };
  }

  /** Reads a topic as a table of the latest value per key. A `null` value deletes the row. */
  table<K, V>(
    topic: string,
    options: SourceOptions<K, V> & StoreOption & HistoryOption,
  ): Table<K, V> {
    checkTopic("table()", topic);
    checkSource(`table("${topic}")`, options, ["store", "history"]);
    return sourceTable(this.#plan, topic, options);
  }

  /** Reads a topic as a table that every instance holds in full, for joins by any key. */
  globalTable<K, V>(topic: string, options: SourceOptions<K, V> & StoreOption): GlobalTable<K, V> {
    checkTopic("globalTable()", topic);
    checkSource(`globalTable("${topic}")`, options, ["store"]);
    return globalTable(this.#plan, topic, options);
  }

  /** Returns the topology, to pass to `Streams` or `TopologyTestDriver`. */
  build(): Topology {
    return this.#plan.build();
  }
}

type Topics = string | readonly string[] | RegExp;
type Read = Pick<SourceNode, "topics" | "pattern">;

function readOf(given: Topics): Read {
  if (given instanceof RegExp) return { topics: [], pattern: given };
  const topics = [given].flat();
  if (topics.every((topic) => typeof topic === "string")) return { topics };
  throw new TypeError("stream() takes a topic's name, an array of names, or a RegExp");
}

function checkTopic(where: string, topic: unknown): void {
  if (typeof topic !== "string") throw new TypeError(`${where} takes the name of one topic`);
}

type Source = {
  readonly flow: Flow<unknown, unknown>;
  readonly options: SourceOptions<unknown, unknown>;
};

function isAlike(a: SourceOptions<unknown, unknown>, b: SourceOptions<unknown, unknown>): boolean {
  return (["key", "value", "timestampOf", "offsetReset"] as const).every(
    (field) => a[field] === b[field],
  );
}
