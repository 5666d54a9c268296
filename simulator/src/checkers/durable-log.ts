// Reads the data that would survive a power cut straight from a node's disk: the vote, the newest
// snapshot's end, and log batches. Checkers use this instead of trusting the node's own state.

import { decodeVote, VOTE_FILE } from "../../../src/actors/raft-node/quorum-state.ts";
import type { Vote } from "../../../src/actors/raft-node/quorum-state.ts";
import { snapshotIdOf } from "../../../src/metadata/snapshot-file.ts";
import type { SnapshotId } from "../../../src/metadata/snapshot-file.ts";
import {
  baseOffsetOf,
  batchSizeAt,
  crcOf,
  leaderEpochOf,
  nextOffsetOf,
} from "../../../protocol/src/kafka/record-batch.ts";
import type { SimDisk } from "../twins/disk.ts";
import { SimFile } from "../twins/disk-image.ts";

const BATCH_HEAD_BYTES = 61;

export type DurableBatch = {
  readonly baseOffset: number;
  readonly nextOffset: number;
  readonly epoch: number;
  readonly crc: number;
};

export type DurableMetadata = {
  readonly vote: Vote | undefined;
  readonly snapshot: SnapshotId | undefined;
  /** Looks up a batch by the offset after its last record. */
  batchAt(nextOffset: number): DurableBatch | undefined;
  /** 0 if the log is empty and has no snapshot. */
  readonly lastEpoch: number;
};

/** Cached scan of one file, so that only new bytes are read. */
type Scanned = { rewrites: number; bytes: number; readonly batches: Map<number, DurableBatch> };

const scans = new WeakMap<SimFile, Scanned>();

/** Returns the partition's batches that would survive a power cut. */
export function durableBatches(disk: SimDisk, directory: string): readonly DurableBatch[] {
  const batches: DurableBatch[] = [];
  for (const [name, file] of disk.durableEntries(directory)) {
    if (file instanceof SimFile && name.endsWith(".log"))
      batches.push(...scan(file).batches.values());
  }
  return batches;
}

export function durableMetadata(disk: SimDisk, directory: string): DurableMetadata {
  const segments: Scanned[] = [];
  let snapshot: SnapshotId | undefined;
  let voteFile: SimFile | undefined;
  for (const [name, file] of disk.durableEntries(directory)) {
    if (!(file instanceof SimFile)) continue;
    if (name === VOTE_FILE) voteFile = file;
    const id = snapshotIdOf(name);
    if (id !== null && (snapshot === undefined || id.endOffset > snapshot.endOffset)) snapshot = id;
    if (name.endsWith(".log")) segments.push(scan(file));
  }
  // Computed lazily, because most callers need only one batch.
  return {
    get vote() {
      return voteFile === undefined ? undefined : voteIn(voteFile);
    },
    snapshot,
    get lastEpoch() {
      const epochs = segments.flatMap(({ batches }) => [...batches.values()].map((b) => b.epoch));
      return epochs.reduce((a, b) => Math.max(a, b), snapshot?.epoch ?? 0);
    },
    batchAt: (nextOffset) => {
      for (const { batches } of segments) {
        const batch = batches.get(nextOffset);
        if (batch !== undefined) return batch;
      }
      return undefined;
    },
  };
}

function voteIn(file: SimFile): Vote | undefined {
  const { content } = file.durableState;
  const decoded = decodeVote(content.read(0, content.sizeBytes));
  return decoded.ok ? decoded.value : undefined;
}

function scan(file: SimFile): Scanned {
  const { content, rewrites } = file.durableState;
  let scanned = scans.get(file);
  if (scanned === undefined || scanned.rewrites !== rewrites) {
    scanned = { rewrites, bytes: 0, batches: new Map() };
    scans.set(file, scanned);
  }
  while (content.sizeBytes - scanned.bytes >= BATCH_HEAD_BYTES) {
    const head = content.read(scanned.bytes, BATCH_HEAD_BYTES);
    const size = batchSizeAt(head, 0, content.sizeBytes - scanned.bytes);
    if (size <= 0) break;
    const nextOffset = nextOffsetOf(head, 0);
    scanned.batches.set(nextOffset, {
      baseOffset: baseOffsetOf(head, 0),
      nextOffset,
      epoch: leaderEpochOf(head, 0),
      crc: crcOf(head, 0),
    });
    scanned.bytes += size;
  }
  return scanned;
}
