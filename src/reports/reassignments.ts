// Compares a reassignment plan with the current replicas, and measures how far a move has come.

import type {
  LogDirectory,
  OngoingReassignment,
  TopicPartition,
} from "../../clients/node/src/index.ts";
import { ClientError } from "../../clients/node/src/index.ts";
import type { PlacedPartition } from "./spread.ts";

/** `from` is empty if the partition doesn't exist. */
export type Move = TopicPartition & Readonly<Record<"from" | "to", readonly number[]>>;

export function keyOf({ topic, partition }: TopicPartition): string {
  return `${topic} ${partition}`;
}

/** Omits partitions that already have their planned replicas. */
export function movesOf(
  current: readonly PlacedPartition[],
  plan: readonly PlacedPartition[],
): Move[] {
  const known = new Map(current.map((each) => [keyOf(each), each.replicas]));
  return plan
    .map((each) => {
      const { topic, partition, replicas: to } = each;
      return { topic, partition, from: known.get(keyOf(each)) ?? [], to };
    })
    .filter(({ from, to }) => from.join() !== to.join());
}

/** The protocol has no dry run, so a plan from elsewhere is checked here. */
export function foreseenError(
  { topic, partition, from, to }: Move,
  nodeIds: readonly number[],
): ClientError | null {
  if (from.length === 0) {
    const about = `partition ${partition} of "${topic}" not found`;
    return new ClientError("refused", "UNKNOWN_TOPIC_OR_PARTITION", about);
  }
  const missing = to.find((nodeId) => !nodeIds.includes(nodeId) && !from.includes(nodeId));
  if (missing === undefined) return null;
  return new ClientError("refused", "INVALID_REPLICA_ASSIGNMENT", `broker ${missing} not found`);
}

/** Returns a partition's replicas before and after its reassignment. */
export function moveOf(reassignment: OngoingReassignment): Move {
  const { topic, partition, replicas, addingReplicas, removingReplicas } = reassignment;
  return {
    topic,
    partition,
    from: replicas.filter((nodeId) => !addingReplicas.includes(nodeId)),
    to: replicas.filter((nodeId) => !removingReplicas.includes(nodeId)),
  };
}

export type CopyProgress = { readonly copiedBytes: number; readonly totalBytes: number };

/**
 * Returns a function that compares the sizes of a move's new replicas with its largest old one. The
 * function returns null if no old replica reports its size.
 */
export function copyProgress(
  directories: readonly LogDirectory[],
): (move: Move) => CopyProgress | null {
  const sizes = new Map<string, number>();
  for (const { nodeId, replicas } of directories) {
    for (const replica of replicas) {
      if (!replica.isFuture) sizes.set(`${keyOf(replica)} ${nodeId}`, replica.bytes);
    }
  }
  return (move) => {
    const sizeOn = (nodeId: number) => sizes.get(`${keyOf(move)} ${nodeId}`);
    const size = Math.max(...move.from.map((nodeId) => sizeOn(nodeId) ?? -1));
    if (size < 0) return null;
    const added = move.to.filter((nodeId) => !move.from.includes(nodeId));
    // A new replica can be larger than an old one that was compacted meanwhile.
    const copiedBytes = added.reduce((sum, nodeId) => sum + Math.min(size, sizeOn(nodeId) ?? 0), 0);
    return { copiedBytes, totalBytes: size * added.length };
  };
}
