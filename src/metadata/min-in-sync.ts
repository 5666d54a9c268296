// Rules about a partition's replicas that brokers, the controller and health checks must agree on.

import type { PartitionRegistration } from "./image.ts";

/**
 * The number of in-sync replicas that an `acks=all` write requires. The controller uses the same
 * rule to decide which replicas are eligible after a failure.
 *
 * `configured` is the topic's min.insync.replicas, which is capped at the replication factor.
 * Replicas that are still being added don't count, so a topic stays writable while it grows.
 */
export function minInSyncOf(
  { replicas, addingReplicas }: Pick<PartitionRegistration, "replicas" | "addingReplicas">,
  configured: number,
): number {
  return Math.max(1, Math.min(configured, replicas.length - addingReplicas.length));
}
