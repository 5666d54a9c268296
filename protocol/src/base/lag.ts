// How far a consumer group is behind in a partition.

/** Records that a group can still read. It may have committed an offset below the log's start, or beyond its end. */
export function lagOf(committed: number, logStart: number, end: number): number {
  return Math.max(0, end - Math.max(committed, logStart));
}
