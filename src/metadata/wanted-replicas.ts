// How many replicas a topic should have by the cluster's settings, for health checks and metrics.

export type ReplicaSettings = {
  readonly defaultFactor: number;
  /** `min.insync.replicas` of the topic, and whether the topic sets it itself. */
  readonly minInSync: number;
  readonly isMinInSyncOwn: boolean;
};

/** A topic that sets `min.insync.replicas=1` itself has chosen to do with any number. */
export function wantedReplicas(settings: ReplicaSettings): number {
  const { defaultFactor, minInSync, isMinInSyncOwn } = settings;
  return isMinInSyncOwn && minInSync === 1 ? 1 : Math.max(defaultFactor, minInSync);
}
