// Where an application begins in topics that it has never read.

import type { OffsetReset, OffsetResetOf } from "../../../node/src/group/start-positions.ts";
import type { Topology } from "../topology/topology.ts";
import { fullNameOf } from "./task-plan.ts";

/** What the application has written for itself is read from the start, whatever is said of others' topics. */
export function offsetResets(
  topology: Topology,
  applicationId: string,
  offsetReset: OffsetReset,
): OffsetResetOf {
  const resets = new Map<string, OffsetReset>();
  for (const node of topology.nodes.values()) {
    if (node.kind !== "source") continue;
    for (const topic of node.topics) {
      const isOwn = topology.repartitionTopics.has(topic);
      const reset = isOwn ? "earliest" : (node.offsetReset ?? offsetReset);
      resets.set(fullNameOf(topology, applicationId, topic), reset);
    }
  }
  return (topic) => resets.get(topic) ?? offsetReset;
}
