// Row layouts of the meter's readings: the column of each number for a partition, and for a group's
// progress in a partition.

export const partitionCell = {
  /** Index into `topics`. */
  topic: 0,
  partition: 1,
  /** The topic's partition count. */
  partitionsOfTopic: 2,
  /** Index of the data directory, or -1 if the partition isn't in a readable one. */
  directory: 3,
  /** Node ID, or -1 if there's no leader. */
  leader: 4,
  /** Flags are 1 for true and 0 for false. */
  isLeader: 5,
  isPreferredLeader: 6,
  replicas: 7,
  inSync: 8,
  /** In-sync replicas that acks=all requires. */
  minInSync: 9,
  isReassigned: 10,
  /** -1 if unlimited. */
  retentionBytes: 11,
  /** If the log isn't open, all following cells are 0. */
  isOpen: 12,
  logStartOffset: 13,
  logEndOffset: 14,
  highWatermark: 15,
  lastStableOffset: 16,
  sizeBytes: 17,
  segments: 18,
  producerIds: 19,
  /** A transaction has been open for longer than the maximum timeout. */
  hasLateTransaction: 20,
  /** The log is corrupt and can't be compacted. */
  isUncleanable: 21,
  /** Lag of the slowest follower, in records. Only the leader reports it. */
  followerLag: 22,
  /** Replicas that a reassignment is adding. They don't make the partition under-replicated. */
  addingReplicas: 23,
} as const;
export const PARTITION_CELLS = Object.keys(partitionCell).length;

export const groupCell = {
  /** Index into `groups`. */
  group: 0,
  /** Index into `topics`. */
  topic: 1,
  partition: 2,
  committedOffset: 3,
  /** The high watermark. If it's unknown, both this and `lag` are -1. */
  endOffset: 4,
  lag: 5,
} as const;
export const GROUP_CELLS = Object.keys(groupCell).length;

/** Views the bytes as numbers. Bytes from another thread may be unaligned, and are then copied. */
export function numbersOf(bytes: Uint8Array): Float64Array {
  const { buffer, byteOffset, byteLength } = bytes;
  if (byteOffset % 8 === 0) return new Float64Array(buffer, byteOffset, byteLength / 8);
  return new Float64Array(bytes.slice().buffer);
}
