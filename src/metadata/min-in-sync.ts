// How many replicas of a partition have to be in sync before it takes a write with `acks=all`. Leaders and
// the controller both go by it: who may lead after a failure follows from what leaders have waited for.

import type { PartitionRegistration } from "./image.ts";

/**
 * `configured`: min.insync.replicas of the topic. Above the replication factor it counts as the factor.
 * Replicas that are still being added do not raise that: a topic stays writable while it gets them.
 */
export function minInSyncOf(
  { replicas, addingReplicas }: Pick<PartitionRegistration, "replicas" | "addingReplicas">,
  configured: number,
): number {
  return Math.max(1, Math.min(configured, replicas.length - addingReplicas.length));
}
