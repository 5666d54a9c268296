// ---------------------------------------------------------------- writing

import type { Hash } from "node:crypto";
import { createHash, randomUUID } from "node:crypto";
import {
  closeSync,
  fsyncSync,
  mkdirSync,
  openSync,
  renameSync,
  writeFileSync,
  writeSync,
} from "node:fs";
import { join } from "node:path";
import type { AbortedTransaction } from "../../../clients/node/src/fetched-records.ts";
import {
  batchSizeAt,
  leaderEpochOf,
  maxTimestampOf,
  nextOffsetOf,
} from "../../../protocol/src/kafka/record-batch.ts";
import type { SegmentFile } from "./layout.ts";
import { LAYOUT_VERSION, segmentName } from "./layout.ts";

const SEGMENT_BYTES = 1024 * 1024 * 1024;

type Open = {
  readonly segmentId: string;
  readonly path: string;
  readonly file: number;
  readonly hash: Hash;
  readonly startOffset: number;
  nextOffset: number;
  maxTimestamp: number;
  bytes: number;
  readonly leaderEpochs: { epoch: number; startOffset: number }[];
  readonly aborted: Map<string, AbortedTransaction>;
};

export class SegmentWriter {
  private readonly folder: string;
  private readonly partition: number;
  private open: Open | undefined;
  segments = 0;

  constructor(folder: string, partition: number) {
    this.folder = folder;
    this.partition = partition;
    mkdirSync(folder, { recursive: true });
  }

  /** Appends whole batches in log order. Returns the next offset to fetch. */
  write(
    records: Uint8Array,
    fetchOffset: number,
    until: number,
    aborted: readonly AbortedTransaction[],
  ): number {
    let nextOffset = fetchOffset;
    for (let at = 0; nextOffset < until;) {
      const size = batchSizeAt(records, at);
      if (size <= 0) break;
      const open = (this.open ??= this.begin(nextOffset));
      const epoch = leaderEpochOf(records, at);
      if (open.leaderEpochs.at(-1)?.epoch !== epoch) {
        open.leaderEpochs.push({ epoch, startOffset: nextOffset });
      }
      for (const each of aborted) open.aborted.set(`${each.producerId} ${each.firstOffset}`, each);
      const batch = records.subarray(at, at + size);
      writeSync(open.file, batch);
      open.hash.update(batch);
      open.bytes += size;
      open.maxTimestamp = Math.max(open.maxTimestamp, Number(maxTimestampOf(batch)));
      nextOffset = nextOffsetOf(batch);
      open.nextOffset = nextOffset;
      at += size;
      if (open.bytes >= SEGMENT_BYTES) this.finish();
    }
    return nextOffset;
  }

  private begin(startOffset: number): Open {
    const segmentId = randomUUID();
    const path = join(this.folder, segmentName(startOffset, segmentId));
    return {
      ...{ segmentId, path, startOffset, nextOffset: startOffset, maxTimestamp: -1, bytes: 0 },
      ...{ file: openSync(`${path}.log`, "wx"), hash: createHash("sha256") },
      ...{ leaderEpochs: [], aborted: new Map() },
    };
  }

  /** Syncs the open segment and writes its metadata file. */
  finish(): void {
    const { open } = this;
    if (open === undefined) return;
    this.open = undefined;
    fsyncSync(open.file);
    closeSync(open.file);
    const described: SegmentFile = {
      version: LAYOUT_VERSION,
      segmentId: open.segmentId,
      partition: this.partition,
      startOffset: open.startOffset,
      endOffset: open.nextOffset - 1,
      maxTimestamp: open.maxTimestamp,
      bytes: open.bytes,
      sha256: open.hash.digest("hex"),
      leaderEpochs: open.leaderEpochs,
      abortedTransactions: [...open.aborted.values()],
    };
    writeWhole(`${open.path}.json`, described);
    this.segments += 1;
  }
}

/** Writes a JSON file atomically. */
export function writeWhole(path: string, value: object): void {
  writeFileSync(`${path}.new`, `${JSON.stringify(value, null, 2)}\n`, { flush: true });
  renameSync(`${path}.new`, path);
}
