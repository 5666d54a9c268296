// Consumer lag in one partition.

/** Counts the records that a group can still read. Its committed offset may be outside the log. */
export function lagOf(committed: number, logStart: number, end: number): number {
  return Math.max(0, end - Math.max(committed, logStart));
}
