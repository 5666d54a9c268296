// The graph that records go through, from sources by way of processors to sinks. The DSL builds one; who needs
// something else builds it here, or adds to what the DSL has built.
//
//   const topology = new Topology();
//   topology.addSource("orders", { topics: ["orders"], key: text, value: json<Order>() });
//   topology.addProcessor("paid", { parents: ["orders"], create: () => new Paid() });
//   topology.addSink("out", { parents: ["paid"], topic: "paid-orders", key: text, value: json<Order>() });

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

/** Who has forgotten to build one is told. */
export function checkTopology(given: unknown): void {
  if (typeof given === "object" && given !== null && "subtopologies" in given) return;
  throw new TypeError("this takes a topology: builder.build() makes it");
}

function copyEntries<V>(from: ReadonlyMap<string, V>, to: Map<string, V>): void {
  for (const [name, value] of from) to.set(name, value);
}

type NodeOptions<T extends TopologyNode> = Omit<T, "kind" | "name">;
type ProcessorOptions = Omit<NodeOptions<ProcessorNode>, "stores"> &
  Partial<NodeOptions<ProcessorNode>>;

export class Topology {
  readonly nodes = new Map<string, TopologyNode>();
  readonly stores = new Map<string, StoreDefinition>();
  readonly globalStores: GlobalStore[] = [];
  readonly repartitionTopics = new Map<string, RepartitionTopic>();
  /** A store that is restored from the topic that it is made of, and has no changelog of its own. */
  readonly sourceChangelogs = new Map<string, string>();
  /** Sources whose topics must have equally many partitions. */
  readonly copartitioned: (readonly string[])[] = [];
  /**
   * Sources whose records are aggregated together. If their topics have different numbers of partitions, the records of
   * one key may end up in two rows.
   */
  readonly merged: (readonly string[])[] = [];
  /** Name that Gofka 0.1.0 generated, for each generated name. */
  readonly legacyNames = new Map<string, string>();
  /** In a copy with legacy names: the key in `stores` for each name that processors ask for. */
  readonly storeAliases = new Map<string, string>();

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
        `the topic ${topic} is read by ${other} already: use that for ${name} too`,
      );
    }
    this.#add({ kind: "source", name, ...source });
  }

  addProcessor(name: string, processor: ProcessorOptions): void {
    checked(`addProcessor("${name}")`, processor, ["parents", "create"]);
    const { stores = [], ...given } = processor;
    this.#checkParents(name, given.parents);
    for (const store of stores) this.#checkStoreExists(store, name);
    this.#add({ kind: "processor", name, stores, ...given });
  }

  addSink(name: string, sink: NodeOptions<SinkNode>): void {
    const where = `addSink("${name}")`;
    const { key, value } = checked(where, sink, ["parents", "partitionOf"]);
    checkSerdes(where, { key, value });
    this.#checkParents(name, sink.parents);
    this.#add({ kind: "sink", name, ...sink });
  }

  /** For the processors of these names. */
  addStore(store: StoreDefinition, processors: readonly string[] = []): void {
    const known = this.stores.get(store.name);
    if (known !== undefined && known !== store) {
      throw new RangeError(`there are two stores named ${store.name}: give one another name`);
    }
    this.stores.set(store.name, store);
    for (const name of processors) this.connect(name, store);
  }

  /** Lets a processor use a store that others use as well; they are one subtopology then. */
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

  /** Its source and its processor, which fills the store and nothing else, belong to no task. */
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

  /** The key in `stores` of the store that processors know by this name. */
  storeNameOf(name: string): string {
    return this.storeAliases.get(name) ?? name;
  }

  /** Returns a copy with each node replaced. */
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

  /** As Kafka prints it: tools that draw such a text can draw this one. */
  describe(): string {
    return describeTopology(this);
  }

  /** As a picture for documentation. */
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
    if (parents.length === 0)
      throw new RangeError(`${name} needs a parent that it gets records from`);
    for (const parent of parents) {
      const node = this.nodes.get(parent);
      if (node === undefined)
        throw new RangeError(`${name} names a parent that is not there: ${parent}`);
      if (node.kind === "sink")
        throw new RangeError(`${parent} is a sink: nothing follows it, not ${name} either`);
    }
  }

  #checkStoreExists(store: string, processor: string): void {
    if (this.stores.has(store)) return;
    throw new RangeError(`${processor} uses the store ${store}, which is not there: add it first`);
  }
}
