// Maps a group ID or transactional ID to its partition of the coordinator's topic.

/** Uses the absolute value of Java's `String.hashCode`, like Kafka (`Utils.abs`). */
export function partitionOfId(id: string, partitionCount: number): number {
  let hash = 0;
  for (let i = 0; i < id.length; i++) hash = (Math.imul(hash, 31) + id.charCodeAt(i)) | 0;
  // `Integer.MIN_VALUE` has no positive counterpart, so Kafka maps it to 0.
  return (hash === -0x8000_0000 ? 0 : Math.abs(hash)) % partitionCount;
}
