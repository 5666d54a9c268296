// A reassignment has two steps. The new replicas are added and copy the log. Once they're all in
// sync, the old ones are removed (`PartitionReassignmentReplicas`, KIP-455).

import type { PartitionRegistration } from "./image.ts";

type Replicas = readonly number[];

export type Assignment = Pick<
  PartitionRegistration,
  "replicas" | "addingReplicas" | "removingReplicas"
>;

export function isReassigned({ addingReplicas, removingReplicas }: Assignment): boolean {
  return addingReplicas.length + removingReplicas.length > 0;
}

/**
 * Starts a reassignment to `target`. Replicas that are still being added stay pending if `target`
 * includes them.
 */
export function towards(current: Assignment, target: Replicas): Assignment {
  const { replicas, addingReplicas } = current;
  const settled = replicas.filter((brokerId) => !addingReplicas.includes(brokerId));
  const removing = replicas.filter((brokerId) => !target.includes(brokerId));
  return {
    replicas: [...target, ...removing],
    addingReplicas: target.filter((brokerId) => !settled.includes(brokerId)),
    removingReplicas: removing,
  };
}

/** The assignment before any replicas were added. */
export function reverted({ replicas, addingReplicas }: Assignment): Assignment {
  return {
    replicas: replicas.filter((brokerId) => !addingReplicas.includes(brokerId)),
    addingReplicas: [],
    removingReplicas: [],
  };
}

/**
 * Completes the reassignment if `isr` allows it, and otherwise returns it unchanged. `minInSync` is
 * the topic's min.insync.replicas.
 */
export function settled(assignment: Assignment, isr: Replicas, minInSync: number): Assignment {
  const { replicas, addingReplicas, removingReplicas } = assignment;
  if (!isReassigned(assignment)) return assignment;
  const staying = replicas.filter((brokerId) => !removingReplicas.includes(brokerId));
  const isInSync = (brokerId: number): boolean => isr.includes(brokerId);
  if (!staying.some(isInSync) || !addingReplicas.every(isInSync)) return assignment;
  // If the replica count shrinks, wait until all remaining replicas are in sync.
  const becomesLess = addingReplicas.length < removingReplicas.length;
  if (becomesLess && !staying.every(isInSync)) return assignment;
  // Removed replicas delete their data, which must not leave acknowledged records on too few disks.
  const isTooFew = staying.filter(isInSync).length < Math.min(minInSync, staying.length);
  if (removingReplicas.length > 0 && isTooFew) return assignment;
  return { replicas: staying, addingReplicas: [], removingReplicas: [] };
}
