// Derives an application's tasks from its topology: first the partition count of every topic, then
// one task per subtopology and partition. Reports impossible setups before anything runs.

import type { TopicPartition } from "../../../node/src/group/topic-partition.ts";
import { keyOf } from "../../../node/src/group/topic-partition.ts";
import type { StoreDefinition } from "../state/store-definition.ts";
import { StreamsError } from "../streams-error.ts";
import type { Subtopology } from "../topology/nodes.ts";
import type { Topology } from "../topology/topology.ts";

/** Keyed by the topology's topic names, without the application id. */
export type PartitionCounts = ReadonlyMap<string, number>;

/**
 * `countOf` returns the partition count of an input topic, or undefined if it doesn't exist.
 * `ownCountOf` does the same for existing internal topics, which keep their count.
 */
export function partitionCountsOf(
  topology: Topology,
  countOf: (topic: string) => number | undefined,
  ownCountOf: (topic: string) => number | undefined = () => undefined,
): PartitionCounts {
  const counts = new Map<string, number>();
  const missing: string[] = [];
  for (const topic of sourceTopicsOf(topology, [...topology.nodes.keys()])) {
    const own = topology.repartitionTopics.get(topic);
    const count = own === undefined ? countOf(topic) : (own.partitionCount ?? ownCountOf(topic));
    if (count !== undefined) counts.set(topic, count);
    else if (own === undefined) missing.push(topic);
  }
  if (missing.length > 0) {
    throw new StreamsError(
      `the application reads ${missing.join(", ")}, which the cluster doesn't have; create the missing topics or correct the names`,
    );
  }
  const groups = copartitionedTopics(topology);
  while (settleOne(topology, counts, groups));
  for (const group of groups) checkCopartitioned(group, counts);
  for (const topic of topology.repartitionTopics.keys()) {
    if (!counts.has(topic)) {
      throw new StreamsError(
        `can't determine how many partitions ${topic} needs; set partitionCount`,
      );
    }
  }
  return counts;
}

export function sourceTopicsOf(topology: Topology, nodes: readonly string[]): string[] {
  return nodes.flatMap((name) => {
    const node = topology.nodes.get(name)!;
    return node.kind === "source" ? node.topics : [];
  });
}

/** Determines the count of one more repartition topic. Returns false if none can be determined. */
function settleOne(
  topology: Topology,
  counts: Map<string, number>,
  groups: readonly (readonly string[])[],
): boolean {
  for (const topic of topology.repartitionTopics.keys()) {
    if (counts.has(topic)) continue;
    const group = groups.find((each) => each.includes(topic)) ?? [topic];
    const count = countIn(group, counts) ?? greatestBefore(topology, group, counts);
    if (count === undefined) continue;
    for (const each of group) if (!counts.has(each)) counts.set(each, count);
    return true;
  }
  return false;
}

function countIn(group: readonly string[], counts: PartitionCounts): number | undefined {
  return group.map((topic) => counts.get(topic)).find((count) => count !== undefined);
}

/**
 * Highest partition count upstream of these topics: 0 for a pattern without matches, undefined if
 * not known yet.
 */
function greatestBefore(
  topology: Topology,
  group: readonly string[],
  counts: PartitionCounts,
): number | undefined {
  let most: number | undefined;
  for (const { nodes } of topology.subtopologies()) {
    const isWriter = nodes.some((name) => {
      const node = topology.nodes.get(name)!;
      return node.kind === "sink" && typeof node.topic === "string" && group.includes(node.topic);
    });
    if (!isWriter) continue;
    most ??= 0;
    for (const topic of sourceTopicsOf(topology, nodes)) {
      const count = counts.get(topic);
      if (count === undefined) return undefined;
      most = Math.max(most, count);
    }
  }
  return most;
}

/** Groups of topics that need equal partition counts. Overlapping groups are merged. */
function copartitionedTopics(topology: Topology): string[][] {
  const groups: string[][] = [];
  for (const sources of topology.copartitioned) {
    const topics = sourceTopicsOf(topology, sources);
    const touching = groups.filter((group) => group.some((topic) => topics.includes(topic)));
    for (const group of touching) groups.splice(groups.indexOf(group), 1);
    groups.push([...new Set([...touching.flat(), ...topics])]);
  }
  return groups;
}

function checkCopartitioned(group: readonly string[], counts: PartitionCounts): void {
  const numbers = new Set(group.map((topic) => counts.get(topic)));
  if (numbers.size <= 1) return;
  const listed = group.map((topic) => `${topic} (${counts.get(topic)})`).join(", ");
  throw new StreamsError(
    `these topics must be co-partitioned but have different numbers of partitions: ${listed}. Put a repartition() before the operator that combines them`,
  );
}

// ------------------------------------------------------------ tasks

export type TaskInput = TopicPartition & {
  /** Topic name in the topology, without the application id. */
  readonly ownName: string;
};

/** A store that can be restored, from its changelog or from `input`. */
export type RestorableStore = {
  readonly name: string;
  readonly input: TaskInput | undefined;
};

export type TaskPlan = {
  /** `<subtopology>_<partition>`. */
  readonly id: string;
  readonly subtopology: Subtopology;
  readonly partition: number;
  readonly inputs: readonly TaskInput[];
  /** Excludes global stores. */
  readonly stores: readonly StoreDefinition[];
  readonly kept: readonly RestorableStore[];
};

/** Returns the topic's name in the cluster. */
export function fullNameOf(topology: Topology, applicationId: string, topic: string): string {
  return topology.repartitionTopics.has(topic) ? `${applicationId}-${topic}` : topic;
}

/** Returns full topic names. */
export function repartitionTopicsOf({
  topology,
  applicationId,
}: {
  readonly topology: Topology;
  readonly applicationId: string;
}): ReadonlySet<string> {
  const names = [...topology.repartitionTopics.keys()];
  return new Set(names.map((name) => fullNameOf(topology, applicationId, name)));
}

export function changelogOf(applicationId: string, store: string): string {
  return `${applicationId}-${store}-changelog`;
}

export function storesOf(topology: Topology, nodes: readonly string[]): StoreDefinition[] {
  const globals = new Set(topology.globalStores.map(({ store }) => store.name));
  const names = nodes.flatMap((name) => {
    const node = topology.nodes.get(name)!;
    return node.kind === "processor" ? node.stores : [];
  });
  return [...new Set(names)]
    .filter((name) => !globals.has(name))
    .map((name) => topology.stores.get(name)!);
}

export class TaskPlans {
  #all: readonly TaskPlan[] = [];
  readonly #byInput = new Map<string, TaskPlan>();
  readonly #byId = new Map<string, TaskPlan>();

  constructor(topology: Topology, applicationId: string, counts: PartitionCounts) {
    const all = topology
      .subtopologies()
      .filter(({ isGlobal }) => !isGlobal)
      .flatMap((subtopology) => tasksOf(topology, applicationId, subtopology, counts));
    this.#take(all);
  }

  get all(): readonly TaskPlan[] {
    return this.#all;
  }

  /** Adds the tasks for new partitions. */
  grow(later: TaskPlans): void {
    this.#take(later.all);
  }

  #take(all: readonly TaskPlan[]): void {
    this.#all = all;
    for (const plan of all) {
      this.#byId.set(plan.id, plan);
      for (const input of plan.inputs) this.#byInput.set(keyOf(input), plan);
    }
  }

  named(id: string): TaskPlan | undefined {
    return this.#byId.get(id);
  }

  /** True if any task reads this topic. */
  read(name: string): boolean {
    return this.#all.some(({ inputs }) => inputs.some(({ topic }) => topic === name));
  }

  /** Returns the task that reads this partition. */
  of(partition: TopicPartition): TaskPlan | undefined {
    return this.#byInput.get(keyOf(partition));
  }
}

function tasksOf(
  topology: Topology,
  applicationId: string,
  subtopology: Subtopology,
  counts: PartitionCounts,
): TaskPlan[] {
  const { id, nodes } = subtopology;
  const topics = sourceTopicsOf(topology, nodes);
  const stores = storesOf(topology, nodes);
  const most = Math.max(0, ...topics.map((topic) => counts.get(topic) ?? 0));
  return Array.from({ length: most }, (_, partition) => {
    const inputs = topics
      .filter((topic) => partition < (counts.get(topic) ?? 0))
      .map((ownName) => ({
        topic: fullNameOf(topology, applicationId, ownName),
        partition,
        ownName,
      }));
    const kept = stores.flatMap(({ name, changelog }) => {
      const input = inputs.find(({ ownName }) => ownName === topology.sourceChangelogs.get(name));
      return input === undefined && changelog === undefined ? [] : [{ name, input }];
    });
    return { id: `${id}_${partition}`, subtopology, partition, inputs, stores, kept };
  });
}
