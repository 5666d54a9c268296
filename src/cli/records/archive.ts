// The file format of `topics export` and `topics import`, with its writer and reader:
//
//   <cluster id>/<topic>-<topic id>/topic.json
//   <cluster id>/<topic>-<topic id>/<partition>/<first offset>-<segment id>.log    raw batches
//   <cluster id>/<topic>-<topic id>/<partition>/<first offset>-<segment id>.json   its metadata
//
// The .json file is written last. A segment without one is ignored.

import type { Hash } from "node:crypto";
import { createHash, randomUUID } from "node:crypto";
import {
  closeSync,
  fsyncSync,
  mkdirSync,
  openSync,
  readdirSync,
  readFileSync,
  renameSync,
  statSync,
  writeFileSync,
  writeSync,
} from "node:fs";
import { join } from "node:path";
import type {
  AbortedTransaction,
  FetchedRecord,
} from "../../../clients/node/src/fetched-records.ts";
import { AbortedTransactions, readFetched } from "../../../clients/node/src/fetched-records.ts";
import {
  batchSizeAt,
  leaderEpochOf,
  maxTimestampOf,
  nextOffsetOf,
} from "../../../protocol/src/kafka/record-batch.ts";
import { batchesIn } from "../dump/batch-file.ts";
import { CommandError } from "../frame/errors.ts";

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

type SegmentFile = {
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

function segmentName(startOffset: number, segmentId: string): string {
  return `${String(startOffset).padStart(20, "0")}-${segmentId}`;
}

// ---------------------------------------------------------------- writing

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

// ---------------------------------------------------------------- reading

export type ArchivedSegment = SegmentFile & { readonly path: string };
type Archive = { readonly topic: TopicFile; readonly segments: readonly ArchivedSegment[] };

/** `folder` holds topic.json, or is a parent directory that contains exactly one topic. */
export function openArchive(folder: string): Archive {
  const own = folderOf(folder);
  const topic = readJson(join(own, "topic.json")) as TopicFile;
  const segments = readdirSync(own, { recursive: true, encoding: "utf8" })
    .filter((name) => /\d{20}-[\w-]+\.json$/.test(name))
    .map((name) => {
      const path = join(own, name.slice(0, -".json".length));
      return { ...(readJson(join(own, name)) as SegmentFile), path: `${path}.log` };
    })
    .sort((a, b) => a.partition - b.partition || a.startOffset - b.startOffset);
  return { topic, segments };
}

function folderOf(folder: string): string {
  let names: readonly string[];
  try {
    names = readdirSync(folder, { recursive: true, encoding: "utf8" });
  } catch (error) {
    throw new CommandError(`cannot read ${folder}: ${(error as Error).message}`);
  }
  const found = names.filter((name) => /(?:^|[\\/])topic\.json$/.test(name));
  const [only] = found;
  if (only !== undefined && found.length === 1)
    return join(folder, only.slice(0, -"topic.json".length));
  const what =
    only === undefined
      ? "contains no exported topic"
      : `contains ${found.length} exported topics; pass the directory of one`;
  throw new CommandError(`${folder} ${what}`);
}

function readJson(path: string): unknown {
  try {
    const value = JSON.parse(readFileSync(path, "utf8")) as { version?: unknown };
    if (value.version === LAYOUT_VERSION) return value;
  } catch (error) {
    throw new CommandError(`cannot read ${path}: ${(error as Error).message}`);
  }
  throw new CommandError(`${path} was written by a newer version of Gofka`);
}

/** Throws if the file's size or checksum doesn't match its metadata. */
export function checkSegment({ path, bytes, sha256 }: ArchivedSegment): void {
  const found = statSync(path, { throwIfNoEntry: false })?.size;
  if (found !== bytes)
    throw new CommandError(`${path} has ${found ?? "no"} bytes, expected ${bytes}`);
  const hash = createHash("sha256");
  for (const { batch } of batchesIn(path)) hash.update(batch);
  if (hash.digest("hex") !== sha256)
    throw new CommandError(`${path} is damaged: checksum mismatch`);
}

/** Skips transaction markers and aborted records. */
export function* recordsIn(segment: ArchivedSegment): Generator<readonly FetchedRecord[]> {
  const aborted = new AbortedTransactions(segment.abortedTransactions);
  let offset = segment.startOffset;
  for (const { batch } of batchesIn(segment.path)) {
    const { records, nextOffset, damaged } = readFetched(batch, offset, aborted);
    if (damaged)
      throw new CommandError(`${segment.path}: the batch at offset ${offset} is damaged`);
    offset = nextOffset;
    yield records;
  }
}
