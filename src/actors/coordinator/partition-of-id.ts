// Which partition of a coordinators' topic keeps what belongs to an id: a group, or a transactional id.

/** Java's hash of the id, without its sign (`Utils.abs`). */
export function partitionOfId(id: string, partitionCount: number): number {
  let hash = 0;
  for (let i = 0; i < id.length; i++) hash = (Math.imul(hash, 31) + id.charCodeAt(i)) | 0;
  // The one number without a positive twin counts as 0.
  return (hash === -0x8000_0000 ? 0 : Math.abs(hash)) % partitionCount;
}
