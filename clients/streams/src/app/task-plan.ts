// How many partitions the topics of an application have: those of others as they are, its own as many as follows from
// them. What cannot work is named here, before anything runs.

import type { TopicPartition } from "../../../node/src/group/topic-partition.ts";
import { keyOf } from "../../../node/src/group/topic-partition.ts";
import type { StoreDefinition } from "../state/store-definition.ts";
import { StreamsError } from "../streams-error.ts";
import type { Subtopology } from "../topology/nodes.ts";
import type { Topology } from "../topology/topology.ts";

/** By the names that the topology has for them. */
export type PartitionCounts = ReadonlyMap<string, number>;

/**
 * `countOf`: of topics that others have made; undefined: there is none of this name. `ownCountOf`: of those that the
 * application has made before, which stay as they are.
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
      `the application reads ${missing.join(", ")}, which the cluster does not have: create what is missing, or correct the name`,
    );
  }
  const groups = copartitionedTopics(topology);
  while (settleOne(topology, counts, groups));
  for (const group of groups) checkCopartitioned(group, counts);
  for (const topic of topology.repartitionTopics.keys()) {
    if (!counts.has(topic)) {
      throw new StreamsError(
        `nothing says how many partitions ${topic} needs: give it a partitionCount`,
      );
    }
  }
  return counts;
}

/** What these operators read. */
export function sourceTopicsOf(topology: Topology, nodes: readonly string[]): string[] {
  return nodes.flatMap((name) => {
    const node = topology.nodes.get(name)!;
    return node.kind === "source" ? node.topics : [];
  });
}

/** Gives one more of the application's topics its number; false: there is nothing left to find out. */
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

/** The most partitions that records for these topics come from: 0 for a pattern without topics. Undefined: not known yet. */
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

/** Topics that must have equally many; groups with a topic in common are one. */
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
    `records with equal keys have to meet, and these topics have different numbers of partitions: ${listed}. Put a repartition() before the operator that brings them together`,
  );
}

// The tasks of an application: each part of the topology once for every partition number of its topics.

export type TaskInput = TopicPartition & {
  /** As the topology names the topic: without the application's id. */
  readonly ownName: string;
};

/** A store whose rows can be read again: from its changelog, or from the input that it is made of. */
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
  /** Without global ones. */
  readonly stores: readonly StoreDefinition[];
  readonly kept: readonly RestorableStore[];
};

/** What brokers call a topic that the topology names. */
export function fullNameOf(topology: Topology, applicationId: string, topic: string): string {
  return topology.repartitionTopics.has(topic) ? `${applicationId}-${topic}` : topic;
}

/** By the names that brokers know. */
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

  /** Topics have more partitions than they had. */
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

  /** By its id. */
  named(id: string): TaskPlan | undefined {
    return this.#byId.get(id);
  }

  /** Whether a task reads this topic. */
  read(name: string): boolean {
    return this.#all.some(({ inputs }) => inputs.some(({ topic }) => topic === name));
  }

  /** The task that reads this partition. */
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
