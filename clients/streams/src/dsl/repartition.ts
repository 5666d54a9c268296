// Writes a stream to an internal topic and reads it back, so that equal keys end up in one
// partition.

import { filtering, passing } from "../operators/stateless.ts";
import type { PartitionOf } from "../topology/nodes.ts";
import type { Flow, PlanStep } from "./plan.ts";
import { knownSerde } from "./plan.ts";

export type Repartitioning = {
  /** Topic name without the application id or suffix. */
  readonly name: string;
  readonly partitionCount?: number | undefined;
  readonly partitionOf?: PartitionOf | undefined;
  /** Lets other operators that need the same records and keys reuse the topic. Default: true. */
  readonly isShared?: boolean;
};

export function repartitioned<K, V>(flow: Flow<K, V>, given: Repartitioning): Flow<K, V> {
  const { plan, step } = flow;
  const { isShared = true } = given;
  const topic = given.name.endsWith("-repartition") ? given.name : `${given.name}-repartition`;
  // When optimized, all operators after a key change share one topic.
  const isForAll = plan.isOptimized && isShared && step.changesKey === true;
  const isGenerated = /^KSTREAM.*-\d{10}$/.test(given.name) && !isForAll;
  const nameOf = (prefix: string, ending: string): string =>
    plan.names.operator(prefix, isGenerated ? undefined : `${topic}-${ending}`);
  // Generate the names even if the topic is shared, so that later operators keep their numbers.
  const sink = nameOf("KSTREAM-SINK-", "sink");
  const filter = nameOf("KSTREAM-FILTER-", "filter");
  const source = nameOf("KSTREAM-SOURCE-", "source");
  const make = (): Flow<K, V> => written(flow, given, { topic, sink, filter, source });
  if (!isShared) return make();
  return plan.shared(step, isForAll ? "for all" : topic, make);
}

type Names = { readonly [name in "topic" | "sink" | "filter" | "source"]: string };

function written<K, V>(flow: Flow<K, V>, given: Repartitioning, names: Names): Flow<K, V> {
  const { plan, step: before } = flow;
  const { partitionCount, partitionOf } = given;
  const { topic, sink, filter, source } = names;
  const key = knownSerde(flow.key, "key", topic);
  const value = knownSerde(flow.value, "value", topic);
  const step: PlanStep = plan.add({
    name: source,
    parents: [before],
    write: (topology) => {
      const create = plan.keepsNullKeys(step)
        ? passing()
        : filtering((record) => record.key !== null);
      topology.addRepartitionTopic(topic, partitionCount);
      topology.addProcessor(filter, { parents: [before.name], create });
      topology.addSink(sink, { parents: [filter], topic, key, value, partitionOf });
      topology.addSource(source, { topics: [topic], key, value });
    },
  });
  return { plan, step, key, value, needsRepartition: false, sources: [source] };
}
