// A partition gets other replicas in two steps: the new ones are added and copy what there is; when all
// of them are in sync, those that are to go are dropped (`PartitionReassignmentReplicas`, KIP-455).

import type { PartitionRegistration } from "./image.ts";

type Replicas = readonly number[];

export type Assignment = Pick<
  PartitionRegistration,
  "replicas" | "addingReplicas" | "removingReplicas"
>;

export function isReassigned({ addingReplicas, removingReplicas }: Assignment): boolean {
  return addingReplicas.length + removingReplicas.length > 0;
}

/** With all that is being added; whoever asked for that before and is not in sync yet is still awaited. */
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

/** As it was before anything was added. */
export function reverted({ replicas, addingReplicas }: Assignment): Assignment {
  return {
    replicas: replicas.filter((brokerId) => !addingReplicas.includes(brokerId)),
    addingReplicas: [],
    removingReplicas: [],
  };
}

/**
 * What the assignment is once `isr` is in sync: the same while somebody is still awaited. `minInSync`:
 * min.insync.replicas of the topic.
 */
export function settled(assignment: Assignment, isr: Replicas, minInSync: number): Assignment {
  const { replicas, addingReplicas, removingReplicas } = assignment;
  if (!isReassigned(assignment)) return assignment;
  const staying = replicas.filter((brokerId) => !removingReplicas.includes(brokerId));
  const isInSync = (brokerId: number): boolean => isr.includes(brokerId);
  if (!staying.some(isInSync) || !addingReplicas.every(isInSync)) return assignment;
  // Where there will be fewer, dropping the others must not leave fewer in sync than there could be.
  const becomesLess = addingReplicas.length < removingReplicas.length;
  if (becomesLess && !staying.every(isInSync)) return assignment;
  // What has been acknowledged would be on fewer disks than it takes, for those who go delete what they have.
  const isTooFew = staying.filter(isInSync).length < Math.min(minInSync, staying.length);
  if (removingReplicas.length > 0 && isTooFew) return assignment;
  return { replicas: staying, addingReplicas: [], removingReplicas: [] };
}
