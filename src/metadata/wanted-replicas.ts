export type ReplicaSettings = {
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
