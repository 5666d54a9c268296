// The nodes of a topology (sources, processors and sinks), and how they divide into subtopologies.

import type { Processor, RecordPlace, StreamRecord } from "../processor.ts";
import type { Serde } from "../serdes.ts";
import type { StoreDefinition } from "../state/store-definition.ts";
import type { Topology } from "./topology.ts";

/**
 * Extracts a record's event time in milliseconds. `partitionTimeMs` is the partition's highest
 * timestamp so far, or -1.
 */
type TimestampOf = (record: StreamRecord & RecordPlace, partitionTimeMs: number) => number;

export type SourceNode = {
  readonly kind: "source";
  readonly name: string;
  /** Topics to read. */
  readonly topics: readonly string[];
  /** Reads all topics whose names match. `topics` must be empty then. */
  readonly pattern?: RegExp | undefined;
  /** Serde for reading keys. */
  readonly key: Serde<unknown>;
  /** Serde for reading values. */
  readonly value: Serde<unknown>;
  /**
   * Returns a record's event time in milliseconds. A negative result drops the record. Default: the
   * record's own timestamp.
   */
  readonly timestampOf?: TimestampOf | undefined;
  /** Where to start without a committed offset. Default: the application's `offsetReset`. */
  readonly offsetReset?: "earliest" | "latest" | undefined;
};

export type ProcessorNode = {
  readonly kind: "processor";
  readonly name: string;
  /** Names of the nodes that it receives records from. */
  readonly parents: readonly string[];
  /** Creates a processor. Called for each task, so return a new instance every time. */
  readonly create: () => Processor;
  /** Names of the stores that it uses. */
  readonly stores: readonly string[];
  /** Longest time in milliseconds that an async call may take. Extends the transaction timeout. */
  readonly callTimeoutMs?: number | undefined;
};

/**
 * Chooses a record's partition. Return several to send it to each, an empty array to drop it, or
 * undefined to partition by key.
 */
export type PartitionOf = (
  record: StreamRecord,
  topic: string,
  partitionCount: number,
) => number | readonly number[] | undefined;

export type SinkNode = {
  readonly kind: "sink";
  readonly name: string;
  /** Names of the nodes that it receives records from. */
  readonly parents: readonly string[];
  /** Topic name, or a function that chooses an existing topic for each record. */
  readonly topic: string | ((record: StreamRecord) => string);
  /** Serde for writing keys. */
  readonly key: Serde<unknown>;
  /** Serde for writing values. */
  readonly value: Serde<unknown>;
  /** Chooses each record's partition. Default: by the hash of its key. */
  readonly partitionOf?: PartitionOf | undefined;
};

export type TopologyNode = SourceNode | ProcessorNode | SinkNode;

/** An internal topic that brings equal keys into one partition. */
export type RepartitionTopic = {
  /** Name without the application id. */
  readonly name: string;
  /** Default: the highest partition count upstream. */
  readonly partitionCount?: number | undefined;
};

/** A store that every instance holds in full, read from all partitions of its topic. */
export type GlobalStore = {
  readonly source: string;
  readonly processor: string;
  readonly store: StoreDefinition;
};

/**
 * A part of a topology that is connected to the rest only by topics. A task runs one subtopology
 * for one partition number.
 */
export type Subtopology = {
  readonly id: number;
  /** Node names, in the order they were added. */
  readonly nodes: readonly string[];
  readonly isGlobal: boolean;
};

/** Numbers the subtopologies, including global ones, in the order of their first nodes. */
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

/** Finds connected components. */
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
