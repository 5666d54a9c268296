// The `Topology` class: the graph of sources, processors, sinks and stores.

import { checked, checkSerdes } from "../check-options.ts";
import type { StoreDefinition } from "../state/store-definition.ts";
import { describeTopology, mermaidOf } from "./describe.ts";
import type {
  GlobalStore,
  ProcessorNode,
  RepartitionTopic,
  SinkNode,
  SourceNode,
  Subtopology,
  TopologyNode,
} from "./nodes.ts";
import { subtopologiesOf } from "./nodes.ts";

/** Catches a builder passed without calling `build()`. */
export function checkTopology(given: unknown): void {
  if (typeof given === "object" && given !== null && "subtopologies" in given) return;
  throw new TypeError("expected a topology; call builder.build() to get one");
}

function copyEntries<V>(from: ReadonlyMap<string, V>, to: Map<string, V>): void {
  for (const [name, value] of from) to.set(name, value);
}

type NodeOptions<T extends TopologyNode> = Omit<T, "kind" | "name">;
type ProcessorOptions = Omit<NodeOptions<ProcessorNode>, "stores"> &
  Partial<NodeOptions<ProcessorNode>>;

/**
 * The graph that records flow through, from sources through processors to sinks. `StreamsBuilder`
 * creates one. You can also build one by hand, or add to a built one.
 *
 *     const topology = new Topology();
 *     topology.addSource("orders", { topics: ["orders"], key: text, value: json() });
 *     topology.addProcessor("paid", { parents: ["orders"], create: () => new Paid() });
 *     topology.addSink("out", { parents: ["paid"], topic: "paid", key: text, value: json() });
 */
export class Topology {
  /** Sources, processors and sinks, by name. */
  readonly nodes = new Map<string, TopologyNode>();
  /** Store definitions, by name. */
  readonly stores = new Map<string, StoreDefinition>();
  /** Stores that every instance holds in full. */
  readonly globalStores: GlobalStore[] = [];
  /** Repartition topics, by name without the application id. */
  readonly repartitionTopics = new Map<string, RepartitionTopic>();
  /** Source topic of each store that is restored from it instead of a changelog. */
  readonly sourceChangelogs = new Map<string, string>();
  /** Groups of sources whose topics must have the same number of partitions. */
  readonly copartitioned: (readonly string[])[] = [];
  /**
   * Sources whose records are aggregated together. If their topics have different numbers of partitions, the records of
   * one key may end up in two rows.
   */
  readonly merged: (readonly string[])[] = [];
  /** The name that Gofka 0.1.0 generated, for each generated name. */
  readonly legacyNames = new Map<string, string>();
  /** In a copy with legacy names: the key in `stores` for each name that processors ask for. */
  readonly storeAliases = new Map<string, string>();

  /**
   * Adds a source that reads `topics`, or all topics that match `pattern`. A topic can have only
   * one source.
   */
  addSource(name: string, source: NodeOptions<SourceNode>): void {
    const where = `addSource("${name}")`;
    const { key, value } = checked(where, source, ["topics", "timestampOf", "offsetReset"]);
    checkSerdes(where, { key, value });
    const hasTopics = source.topics.length > 0;
    if (hasTopics === (source.pattern !== undefined)) {
      throw new RangeError(`the source ${name} needs a topic or a pattern, and not both`);
    }
    for (const topic of source.topics) {
      const other = this.#readerOf(topic);
      if (other === undefined) continue;
      throw new RangeError(
        `the topic ${topic} is already read by ${other}; use that source instead of ${name}`,
      );
    }
    this.#add({ kind: "source", name, ...source });
  }

  /** Adds a processor. Its `parents` and `stores` must already be in the topology. */
  addProcessor(name: string, processor: ProcessorOptions): void {
    checked(`addProcessor("${name}")`, processor, ["parents", "create"]);
    const { stores = [], ...given } = processor;
    this.#checkParents(name, given.parents);
    for (const store of stores) this.#checkStoreExists(store, name);
    this.#add({ kind: "processor", name, stores, ...given });
  }

  /** Adds a sink that writes its parents' records to a topic. */
  addSink(name: string, sink: NodeOptions<SinkNode>): void {
    const where = `addSink("${name}")`;
    const { key, value } = checked(where, sink, ["parents", "partitionOf"]);
    checkSerdes(where, { key, value });
    this.#checkParents(name, sink.parents);
    this.#add({ kind: "sink", name, ...sink });
  }

  /** Adds a store and connects it to the named processors. */
  addStore(store: StoreDefinition, processors: readonly string[] = []): void {
    const known = this.stores.get(store.name);
    if (known !== undefined && known !== store) {
      throw new RangeError(`there are two stores named ${store.name}: give one another name`);
    }
    this.stores.set(store.name, store);
    for (const name of processors) this.connect(name, store);
  }

  /** Connects a processor to a store. Processors that share a store run in the same task. */
  connect(processor: string, store: StoreDefinition): void {
    const node = this.nodes.get(processor);
    if (node?.kind !== "processor") {
      throw new RangeError(
        `there is no processor named ${processor} to use the store ${store.name}`,
      );
    }
    this.#checkStoreExists(store.name, processor);
    if (node.stores.includes(store.name)) return;
    this.nodes.set(processor, { ...node, stores: [...node.stores, store.name] });
  }

  /**
   * Adds a store that every instance holds in full, with the source and the processor that fill it.
   */
  addGlobalStore(
    store: StoreDefinition,
    source: NodeOptions<SourceNode> & { readonly name: string },
    processor: Pick<ProcessorNode, "name" | "create">,
  ): void {
    this.addStore(store);
    const { name, ...given } = source;
    this.addSource(name, given);
    const { create } = processor;
    this.addProcessor(processor.name, { parents: [name], create, stores: [store.name] });
    this.globalStores.push({ source: name, processor: processor.name, store });
  }

  /** Returns the key in `stores` for the name that processors use. */
  storeNameOf(name: string): string {
    return this.storeAliases.get(name) ?? name;
  }

  /** Returns a copy with each node passed through `replace`. */
  copy(replace: (node: TopologyNode) => TopologyNode): Topology {
    const copy = new Topology();
    for (const [name, node] of this.nodes) copy.nodes.set(name, replace(node));
    copyEntries(this.stores, copy.stores);
    copyEntries(this.repartitionTopics, copy.repartitionTopics);
    copyEntries(this.sourceChangelogs, copy.sourceChangelogs);
    copyEntries(this.legacyNames, copy.legacyNames);
    copyEntries(this.storeAliases, copy.storeAliases);
    copy.globalStores.push(...this.globalStores);
    copy.copartitioned.push(...this.copartitioned);
    copy.merged.push(...this.merged);
    return copy;
  }

  /** @internal Like `copy`, and renames the stores and repartition topics too. */
  copyRenamed(
    replace: (node: TopologyNode) => TopologyNode,
    storeOf: (name: string) => string,
    topicOf: (name: string) => string,
  ): Topology {
    const copy = this.copy(replace);
    copy.stores.clear();
    for (const [name, store] of this.stores) {
      const renamed = storeOf(name);
      copy.stores.set(renamed, renamed === name ? store : { ...store, name: renamed });
      copy.storeAliases.set(name, renamed);
    }
    copy.repartitionTopics.clear();
    for (const [name, topic] of this.repartitionTopics) {
      copy.repartitionTopics.set(topicOf(name), { ...topic, name: topicOf(name) });
    }
    copy.sourceChangelogs.clear();
    for (const [store, topic] of this.sourceChangelogs) {
      copy.sourceChangelogs.set(storeOf(store), topic);
    }
    return copy;
  }

  /** @internal */
  addRepartitionTopic(name: string, partitionCount?: number): void {
    this.repartitionTopics.set(name, { name, partitionCount });
  }

  /** @internal Uses a source topic as the store's changelog. */
  restoreFromSource(store: string, topic: string): void {
    this.sourceChangelogs.set(store, topic);
  }

  /** @internal */
  addCopartitioned(sources: readonly string[]): void {
    this.copartitioned.push(sources);
  }

  /** @internal */
  addMerged(sources: readonly string[]): void {
    this.merged.push(sources);
  }

  /** @internal */
  addLegacyNames(names: ReadonlyMap<string, string>): void {
    copyEntries(names, this.legacyNames);
  }

  /** Returns the groups of nodes that share no store and no edge. Each runs as its own tasks. */
  subtopologies(): readonly Subtopology[] {
    return subtopologiesOf(this);
  }

  /** Returns the topology as text in Kafka's format, which Kafka Streams visualizers can read. */
  describe(): string {
    return describeTopology(this);
  }

  /** Returns the topology as a Mermaid flowchart, which GitHub, GitLab and many editors render. */
  toMermaid(): string {
    return mermaidOf(this);
  }

  #add(node: TopologyNode): void {
    if (this.nodes.has(node.name)) {
      throw new RangeError(`there are two operators named ${node.name}: give one another name`);
    }
    this.nodes.set(node.name, node);
  }

  #readerOf(topic: string): string | undefined {
    for (const node of this.nodes.values()) {
      if (node.kind === "source" && node.topics.includes(topic)) return node.name;
    }
    return undefined;
  }

  #checkParents(name: string, parents: readonly string[]): void {
    if (parents.length === 0) throw new RangeError(`${name} needs at least one parent`);
    for (const parent of parents) {
      const node = this.nodes.get(parent);
      if (node === undefined)
        throw new RangeError(`${name} names a parent that doesn't exist: ${parent}`);
      if (node.kind === "sink")
        throw new RangeError(`${parent} is a sink, so it can't be a parent of ${name}`);
    }
  }

  #checkStoreExists(store: string, processor: string): void {
    if (this.stores.has(store)) return;
    throw new RangeError(`${processor} uses the store ${store}, which doesn't exist; add it first`);
  }
}
