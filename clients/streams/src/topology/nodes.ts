// What a topology consists of: sources that read topics, processors, and sinks that write to topics.

import type { Processor, RecordPlace, StreamRecord } from "../processor.ts";
import type { Serde } from "../serdes.ts";
import type { StoreDefinition } from "../state/store-definition.ts";
import type { Topology } from "./topology.ts";

/** `partitionTimeMs`: the latest timestamp of the partition so far; -1 before the first. */
type TimestampOf = (record: StreamRecord & RecordPlace, partitionTimeMs: number) => number;

export type SourceNode = {
  readonly kind: "source";
  readonly name: string;
  readonly topics: readonly string[];
  /** Reads all topics whose names match. `topics` is empty then. */
  readonly pattern?: RegExp | undefined;
  readonly key: Serde<unknown>;
  readonly value: Serde<unknown>;
  /** Left out: the record's own. A negative one means that the record is skipped. */
  readonly timestampOf?: TimestampOf | undefined;
  /** Where to begin without a committed offset; left out: what the application says. */
  readonly offsetReset?: "earliest" | "latest" | undefined;
};

export type ProcessorNode = {
  readonly kind: "processor";
  readonly name: string;
  readonly parents: readonly string[];
  readonly create: () => Processor;
  /** Names of the stores that it uses. */
  readonly stores: readonly string[];
  /** For so long a record may be with a function that takes its time. */
  readonly callTimeoutMs?: number | undefined;
};

/**
 * To which partitions a record goes. `undefined`: by its key. Several: it is sent to each. None: it is discarded.
 */
export type PartitionOf = (
  record: StreamRecord,
  topic: string,
  partitionCount: number,
) => number | readonly number[] | undefined;

export type SinkNode = {
  readonly kind: "sink";
  readonly name: string;
  readonly parents: readonly string[];
  /** Topics that are chosen for each record have to be there. */
  readonly topic: string | ((record: StreamRecord) => string);
  readonly key: Serde<unknown>;
  readonly value: Serde<unknown>;
  readonly partitionOf?: PartitionOf | undefined;
};

export type TopologyNode = SourceNode | ProcessorNode | SinkNode;

/** A topic that the application makes for itself, so that equal keys meet in one partition. */
export type RepartitionTopic = {
  /** Without the application's id in front. */
  readonly name: string;
  /** Left out: as many as the topics have that the records come from. */
  readonly partitionCount?: number | undefined;
};

/** A store that every instance has whole, read from all partitions of its topic. */
export type GlobalStore = {
  readonly source: string;
  readonly processor: string;
  readonly store: StoreDefinition;
};

// The parts of a topology that share nothing but topics. A task runs one of them for one partition number.

export type Subtopology = {
  readonly id: number;
  /** In the order in which they were added. */
  readonly nodes: readonly string[];
  readonly isGlobal: boolean;
};

/** Numbered in the order of their first nodes, those of global stores too. */
export function subtopologiesOf(topology: Topology): Subtopology[] {
  const sets = new UnionFind();
  for (const node of topology.nodes.values()) {
    sets.find(node.name);
    if (node.kind === "source") continue;
    for (const parent of node.parents) sets.join(node.name, parent);
  }
  const globals = new Set(topology.globalStores.map(({ store }) => store.name));
  for (const [store, users] of usersOfStores(topology)) {
    if (globals.has(store)) continue;
    for (const user of users) sets.join(users[0]!, user);
  }
  const globalRoots = new Set(topology.globalStores.map(({ source }) => sets.find(source)));
  const inOrder = new Set([...topology.nodes.keys()].map((name) => sets.find(name)));
  return [...inOrder].map((root, id) => ({
    id,
    nodes: [...topology.nodes.keys()].filter((name) => sets.find(name) === root),
    isGlobal: globalRoots.has(root),
  }));
}

function usersOfStores(topology: Topology): Map<string, string[]> {
  const users = new Map<string, string[]>();
  for (const node of topology.nodes.values()) {
    if (node.kind !== "processor") continue;
    for (const store of node.stores) users.set(store, [...(users.get(store) ?? []), node.name]);
  }
  return users;
}

/** Who is joined to whom, by way of whomever. */
class UnionFind {
  readonly #next = new Map<string, string>();

  find(name: string): string {
    let root = name;
    for (let next = this.#next.get(root); next !== undefined; next = this.#next.get(root))
      root = next;
    return root;
  }

  join(one: string, other: string): void {
    const [from, to] = [this.find(one), this.find(other)];
    if (from !== to) this.#next.set(from, to);
  }
}
