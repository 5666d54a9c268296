// Helpers for reading a `TransactionState` and its partition list.

import type { PartitionOfTransaction, TopicOfTransaction, TransactionState } from "./messages.ts";

export const EPOCH_MAX = 32_767;

/** The last epoch is reserved for fencing the producer. */
export function isExhausted(epoch: number): boolean {
  return epoch >= EPOCH_MAX - 1;
}

/** Since version 2, the epoch is bumped at the end of every transaction (KIP-890). */
export function bumpsEpoch(transactionVersion: number): boolean {
  return transactionVersion >= 2;
}

export function isPrepared({ status }: TransactionState): boolean {
  return status === "PrepareCommit" || status === "PrepareAbort";
}

export function isInProgress(state: TransactionState): boolean {
  return state.status === "Ongoing" || isPrepared(state);
}

export function hasPartition(
  { topics }: TransactionState,
  { topicName, index }: PartitionOfTransaction,
): boolean {
  return topics.some(
    ({ topic, partitionIds }) => topic === topicName && partitionIds.includes(index),
  );
}

/** Returns `topics` itself if it already has all the partitions. */
export function withPartitions(
  topics: readonly TopicOfTransaction[],
  partitions: readonly PartitionOfTransaction[],
): readonly TopicOfTransaction[] {
  const byName = new Map(topics.map(({ topic, partitionIds }) => [topic, new Set(partitionIds)]));
  let isNew = false;
  for (const { topicName, index } of partitions) {
    let ids = byName.get(topicName);
    if (ids === undefined) byName.set(topicName, (ids = new Set()));
    isNew ||= !ids.has(index);
    ids.add(index);
  }
  if (!isNew) return topics;
  return [...byName].map(([topic, ids]) => ({ topic, partitionIds: [...ids] }));
}

export function partitionsOf({ topics }: TransactionState): PartitionOfTransaction[] {
  return topics.flatMap(({ topic, partitionIds }) =>
    partitionIds.map((index) => ({ topicName: topic, index })),
  );
}
