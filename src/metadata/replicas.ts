// Rules about a partition's replicas that brokers, the controller and health checks must agree on.

import { ZERO_UUID } from "../../protocol/src/base/uuid.ts";
import type { BrokerRegistration, PartitionRegistration } from "./image.ts";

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

// A replica is offline if its broker can't use its data directory, because that failed or wasn't
// mounted at startup (Kafka's `KRaftMetadataCache.isReplicaInOfflineDir`, KIP-858).

export function isInOfflineDirectory(
  { replicas, directories }: Pick<PartitionRegistration, "replicas" | "directories">,
  { brokerId, logDirs }: Pick<BrokerRegistration, "brokerId" | "logDirs">,
): boolean {
  const directory = directories[replicas.indexOf(brokerId)] ?? ZERO_UUID;
  return directory !== ZERO_UUID && !logDirs.includes(directory);
}

type ReplicaSettings = {
  readonly defaultFactor: number;
  /** The topic's `min.insync.replicas`, and whether the topic overrides it. */
  readonly minInSync: number;
  readonly isMinInSyncOwn: boolean;
};

/**
 * The number of replicas that a topic should have, for health checks and metrics. A topic that sets
 * `min.insync.replicas=1` itself has opted out, so one is enough.
 */
export function wantedReplicas(settings: ReplicaSettings): number {
  const { defaultFactor, minInSync, isMinInSyncOwn } = settings;
  return isMinInSyncOwn && minInSync === 1 ? 1 : Math.max(defaultFactor, minInSync);
}
