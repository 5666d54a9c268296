// The file format of `topics export` and `topics import`, with its writer and reader:
//
//   <cluster id>/<topic>-<topic id>/topic.json
//   <cluster id>/<topic>-<topic id>/<partition>/<first offset>-<segment id>.log    raw batches
//   <cluster id>/<topic>-<topic id>/<partition>/<first offset>-<segment id>.json   its metadata
//
// The .json file is written last. A segment without one is ignored.

export const LAYOUT_VERSION = 1;

export type TopicFile = {
  readonly version: number;
  readonly topic: string;
  readonly topicId: string;
  readonly clusterId: string;
  readonly partitions: number;
  /** Settings that were set on the topic itself. */
  readonly configs: Readonly<Record<string, string>>;
};

export type SegmentFile = {
  readonly version: number;
  readonly segmentId: string;
  readonly partition: number;
  readonly startOffset: number;
  /** Last offset covered, inclusive. Offsets may have gaps. */
  readonly endOffset: number;
  readonly maxTimestamp: number;
  readonly bytes: number;
  readonly sha256: string;
  readonly leaderEpochs: readonly { readonly epoch: number; readonly startOffset: number }[];
  /** Each producer's records are aborted from `firstOffset` up to its next marker. */
  readonly abortedTransactions: readonly {
    readonly producerId: number;
    readonly firstOffset: number;
  }[];
};

export function segmentName(startOffset: number, segmentId: string): string {
  return `${String(startOffset).padStart(20, "0")}-${segmentId}`;
}
