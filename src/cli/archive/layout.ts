// Where the parts of an exported topic lie, and what is written about them:
//
//   <cluster id>/<topic>-<topic id>/topic.json
//   <cluster id>/<topic>-<topic id>/<partition>/<first offset>-<segment id>.log     batches as they were in the log
//   <cluster id>/<topic>-<topic id>/<partition>/<first offset>-<segment id>.json    written last: without it there is no segment

export const LAYOUT_VERSION = 1;

export type TopicFile = {
  readonly version: number;
  readonly topic: string;
  readonly topicId: string;
  readonly clusterId: string;
  readonly partitions: number;
  /** What somebody has set, by its name. */
  readonly configs: Readonly<Record<string, string>>;
};

export type SegmentFile = {
  readonly version: number;
  readonly segmentId: string;
  readonly partition: number;
  readonly startOffset: number;
  /** The last one that it covers; not every offset has a record. */
  readonly endOffset: number;
  readonly maxTimestamp: number;
  readonly bytes: number;
  readonly sha256: string;
  readonly leaderEpochs: readonly { readonly epoch: number; readonly startOffset: number }[];
  /** Whose records in it do not count, from that offset up to the producer's next marker. */
  readonly abortedTransactions: readonly {
    readonly producerId: number;
    readonly firstOffset: number;
  }[];
};

export function segmentName(startOffset: number, segmentId: string): string {
  return `${String(startOffset).padStart(20, "0")}-${segmentId}`;
}
