// The numbers that are read of a partition, and of a group's progress in one: each has a place in a row.

export const partitionCell = {
  /** Its place in `topics`. */
  topic: 0,
  partition: 1,
  /** Of its topic there are so many. */
  partitionsOfTopic: 2,
  /** Its place among the data directories; -1: it lies in none that can be read. */
  directory: 3,
  /** Node id; -1: nobody. */
  leader: 4,
  /** Yes is 1, here and below. */
  isLeader: 5,
  isPreferredLeader: 6,
  replicas: 7,
  inSync: 8,
  /** How many have to be in sync before anything is written with acks=all. */
  minInSync: 9,
  isReassigned: 10,
  /** -1: no bound. */
  retentionBytes: 11,
  /** Its log is open. Otherwise all that follows is 0. */
  isOpen: 12,
  logStartOffset: 13,
  logEndOffset: 14,
  highWatermark: 15,
  lastStableOffset: 16,
  sizeBytes: 17,
  segments: 18,
  producerIds: 19,
  /** A transaction is open for longer than any should be. */
  hasLateTransaction: 20,
  /** Its log is damaged, so that it is not compacted. */
  isUncleanable: 21,
  /** Records that the follower lacks which is furthest behind; told by the leader. */
  followerLag: 22,
  /** Of the replicas: those that it is getting, and that nobody misses yet. */
  addingReplicas: 23,
} as const;
export const PARTITION_CELLS = Object.keys(partitionCell).length;

export const groupCell = {
  /** Its place in `groups`. */
  group: 0,
  /** Its place in `topics`. */
  topic: 1,
  partition: 2,
  committedOffset: 3,
  /** What consumers can read ends before it; -1: not known, and so is the lag. */
  endOffset: 4,
  lag: 5,
} as const;
export const GROUP_CELLS = Object.keys(groupCell).length;

/** They may begin anywhere in their buffer when they come from another thread. */
export function numbersOf(bytes: Uint8Array): Float64Array {
  const { buffer, byteOffset, byteLength } = bytes;
  if (byteOffset % 8 === 0) return new Float64Array(buffer, byteOffset, byteLength / 8);
  return new Float64Array(bytes.slice().buffer);
}
