// The tasks of an application: each part of the topology once for every partition number of its topics.

import type { TopicPartition } from "../../../node/src/group/topic-partition.ts";
import { keyOf } from "../../../node/src/group/topic-partition.ts";
import type { StoreDefinition } from "../state/store-definition.ts";
import type { Subtopology } from "../topology/subtopologies.ts";
import type { Topology } from "../topology/topology.ts";
import type { PartitionCounts } from "./partition-counts.ts";
import { sourceTopicsOf } from "./partition-counts.ts";

export type TaskInput = TopicPartition & {
  /** As the topology names the topic: without the application's id. */
  readonly ownName: string;
};

/** A store whose rows can be read again: from its changelog, or from the input that it is made of. */
export type KeptStore = {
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
  readonly kept: readonly KeptStore[];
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
