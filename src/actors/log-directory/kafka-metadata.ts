// Reads Kafka's own metadata log, `__cluster_metadata-0`: the newest intact snapshot, then the log
// up to its last complete batch. That directory is never modified. A single node can't know how far
// the quorum had committed, but Kafka syncs each append before acknowledging it, so every complete
// batch is used.
//
// A torn tail was never finished and is ignored. Damage followed by complete batches is different:
// those batches depend on unknown records, so the whole log is rejected.

import type { FaultCode } from "../../../protocol/src/base/outcome.ts";
import { failure, need } from "../../../protocol/src/base/outcome.ts";
import {
  baseOffsetOf,
  batchSizeOf,
  hasExactNumbers,
  isControl,
  isCrcRight,
  lastOffsetDeltaOf,
  leaderEpochOf,
  magicOf,
  nextOffsetOf,
  recordsAt,
  recordsOf,
} from "../../../protocol/src/kafka/record-batch.ts";
import { Replay } from "../../metadata/replay.ts";
import type { SnapshotId } from "../../metadata/snapshot-file.ts";
import {
  decodeSnapshot,
  SNAPSHOT_BYTES_MAX,
  snapshotIdOf,
  snapshotName,
} from "../../metadata/snapshot-file.ts";
import type { DirectoryEntry } from "../../runtime/ports.ts";
import type { Routine } from "../../runtime/routine.ts";
import { attempt, disk, tryDisk } from "../../runtime/routine.ts";
import { LOG_SUFFIX, offsetOfFileName } from "../../storage/file-names.ts";
import { findBatch } from "../../storage/log/batch-scan.ts";

export const KAFKA_METADATA_DIRECTORY = "__cluster_metadata-0";

const damage: ReadonlySet<FaultCode> = new Set(["corrupt", "tooLarge", "EIO"]);

export type KafkaMetadata =
  | { readonly state: "absent" }
  | { readonly state: "unusable"; readonly why: string }
  | {
      readonly state: "read";
      readonly replay: Replay;
      /** The offset after the last record read. */
      readonly endOffset: number;
      /** Harmless problems that were found. */
      readonly notes: readonly string[];
    };

export function* readKafkaMetadata(directory: string): Routine<KafkaMetadata> {
  const listed = yield* tryDisk("list", { path: directory });
  if (!listed.ok && listed.fault === "ENOENT") return { state: "absent" };
  const read = yield* attempt(readAll(directory, need(listed)));
  if (read.ok) return read.value;
  // Fail on errors that may be temporary, because the import happens only once.
  if (!damage.has(read.fault)) need(read);
  return { state: "unusable", why: read.detail };
}

function* readAll(directory: string, entries: readonly DirectoryEntry[]): Routine<KafkaMetadata> {
  const notes: string[] = [];
  const segments = segmentsOf(entries);
  const snapshot = yield* newestSnapshot(directory, entries, notes);
  if (snapshot === null && segments.length === 0) {
    need(failure("corrupt", `${directory} holds neither a log nor a snapshot that can be used`));
  }
  const { replay, endOffset: from } = snapshot ?? { replay: new Replay(), endOffset: 0 };
  const walk = new MetadataLogWalk(directory, segments, from, replay);
  const endOffset = yield* walk.run(notes);
  if (replay.isInTransaction)
    notes.push("ignored the last metadata transaction: it has no end record");
  replay.image.advance({ records: [], lastOffset: endOffset - 1 });
  return { state: "read", replay, endOffset, notes };
}

/** Sorted by name, and so by offset. */
function segmentsOf(entries: readonly DirectoryEntry[]): readonly MetadataSegment[] {
  return entries.flatMap(({ name, sizeBytes }) => {
    const baseOffset = offsetOfFileName(name, LOG_SUFFIX);
    return baseOffset === null ? [] : [{ name, baseOffset, sizeBytes }];
  });
}

type SnapshotReplay = { readonly replay: Replay; readonly endOffset: number };

/** Returns null if there's no usable snapshot. */
function* newestSnapshot(
  directory: string,
  entries: readonly DirectoryEntry[],
  notes: string[],
): Routine<SnapshotReplay | null> {
  const found = entries
    .map(({ name, sizeBytes }) => ({ id: snapshotIdOf(name), sizeBytes }))
    .filter((entry): entry is { id: SnapshotId; sizeBytes: number } => entry.id !== null)
    .sort((a, b) => b.id.endOffset - a.id.endOffset || b.id.epoch - a.id.epoch);
  for (const { id, sizeBytes } of found) {
    const path = `${directory}/${snapshotName(id)}`;
    const replay = yield* attempt(replaySnapshot(path, id, sizeBytes));
    if (replay.ok) return { replay: replay.value, endOffset: id.endOffset };
    if (!damage.has(replay.fault)) need(replay);
    notes.push(`${snapshotName(id)} cannot be used: ${replay.detail}`);
  }
  return null;
}

function* replaySnapshot(path: string, id: SnapshotId, sizeBytes: number): Routine<Replay> {
  if (sizeBytes > SNAPSHOT_BYTES_MAX)
    need(failure("tooLarge", `the snapshot is too large: ${sizeBytes} bytes`));
  const bytes = yield* disk("read", { path, position: 0, length: sizeBytes });
  const replay = new Replay();
  for (const record of need(decodeSnapshot(bytes, id))) {
    const problem = replay.next(record);
    if (problem !== undefined) need(failure("corrupt", problem));
  }
  return replay;
}

// The walk reads a metadata log's segments from the first batch to the last complete one, and
// replays the records after the snapshot. A Raft log has no offset gaps, so each batch must start
// exactly where the previous one ended.

type MetadataSegment = {
  readonly name: string;
  readonly baseOffset: number;
  readonly sizeBytes: number;
};

type Place = { readonly segment: number; readonly position: number };

const READ_BYTES = 1024 * 1024;
/** Far above Kafka's maximum of 8 MiB. A larger size means that the bytes aren't a batch. */
const BATCH_BYTES_MAX = 64 * 1024 * 1024;

class MetadataLogWalk {
  readonly #directory: string;
  readonly #segments: readonly MetadataSegment[];
  /** Records before this offset are in the snapshot. */
  readonly #from: number;
  readonly #replay: Replay;
  /** The expected base offset of the next batch. */
  #nextOffset: number;
  #epoch = -1;

  constructor(
    directory: string,
    segments: readonly MetadataSegment[],
    from: number,
    replay: Replay,
  ) {
    this.#directory = directory;
    this.#segments = segments;
    this.#from = from;
    this.#replay = replay;
    this.#nextOffset = segments[0]?.baseOffset ?? from;
  }

  /** Returns the log's end offset. Raises a fault if the log is damaged. */
  *run(notes: string[]): Routine<number> {
    const from = this.#from;
    if (this.#nextOffset > from) {
      const known = from === 0 ? "there is no snapshot" : `the snapshot ends at ${from}`;
      need(failure("corrupt", `the log begins at ${this.#nextOffset} and ${known}`));
    }
    let place: Place | undefined = { segment: 0, position: 0 };
    while (place !== undefined && place.segment < this.#segments.length) {
      const { segment, position }: Place = place;
      const end: number = yield* this.#readBatches(segment, position);
      if (end >= this.#segments[segment]!.sizeBytes) place = { segment: segment + 1, position: 0 };
      else place = yield* this.#behindBadBytes({ segment, position: end }, notes);
    }
    return Math.max(from, this.#nextOffset);
  }

  /** Replays consecutive valid batches, and returns the position at which they end. */
  *#readBatches(segment: number, from: number): Routine<number> {
    const { name, sizeBytes } = this.#segments[segment]!;
    const path = `${this.#directory}/${name}`;
    let position = from;
    let length = READ_BYTES;
    while (position < sizeBytes) {
      const bytesLeft = sizeBytes - position;
      const wanted = Math.min(length, bytesLeft);
      const bytes = yield* disk("read", { path, position, length: wanted });
      if (bytes.length < wanted) need(failure("corrupt", `${name} is shorter than it was`));
      length = READ_BYTES;
      let at = 0;
      while (at < bytes.length) {
        const size = this.#sizeInPlace(bytes, at, bytesLeft - at);
        if (size === undefined) return position + at;
        if (at + size > bytes.length) {
          length = Math.max(READ_BYTES, size);
          break;
        }
        if (!isCrcRight(bytes, at)) return position + at;
        this.#take(bytes, at, name);
        at += size;
      }
      position += at;
    }
    return position;
  }

  /**
   * Reads the size from a batch header, even if the batch isn't fully loaded. Returns undefined if
   * the header is invalid or out of sequence.
   */
  #sizeInPlace(bytes: Uint8Array, at: number, bytesLeft: number): number | undefined {
    if (bytesLeft < recordsAt) return undefined;
    if (bytes.length - at < recordsAt) return recordsAt;
    const size = batchSizeOf(bytes, at);
    const isBatch =
      magicOf(bytes, at) === 2 &&
      size >= recordsAt &&
      size <= Math.min(bytesLeft, BATCH_BYTES_MAX) &&
      lastOffsetDeltaOf(bytes, at) >= 0 &&
      hasExactNumbers(bytes, at);
    const isInPlace =
      isBatch &&
      baseOffsetOf(bytes, at) === this.#nextOffset &&
      leaderEpochOf(bytes, at) >= this.#epoch;
    return isInPlace ? size : undefined;
  }

  #take(bytes: Uint8Array, at: number, name: string): void {
    this.#nextOffset = nextOffsetOf(bytes, at);
    this.#epoch = leaderEpochOf(bytes, at);
    if (isControl(bytes, at)) return;
    const records = recordsOf(bytes, at);
    for (let step = records.next(); ; step = records.next()) {
      if (step.done === true) return void need(step.value);
      const { offset, value } = step.value;
      const isKnown = offset < this.#from;
      if (value !== null && isKnown) this.#replay.before(value);
      if (isKnown) continue;
      const problem = value === null ? "it is empty" : this.#replay.next(value);
      if (problem === undefined) continue;
      need(failure("corrupt", `the record at offset ${offset} in ${name}: ${problem}`));
    }
  }

  /** Returns the position to continue at, or undefined at the end of the log. */
  *#behindBadBytes(bad: Place, notes: string[]): Routine<Place | undefined> {
    const { name } = this.#segments[bad.segment]!;
    const what = `${name} holds no batch with offset ${this.#nextOffset} at byte ${bad.position}`;
    const found = yield* this.#nextWhole(bad);
    if (found === undefined) {
      notes.push(`${what}, and no complete batch follows: the log ends there`);
      return undefined;
    }
    const { baseOffset, place } = found;
    const isSamePlace = place.segment === bad.segment && place.position === bad.position;
    const isRefusedAgain = isSamePlace && baseOffset === this.#nextOffset;
    if (baseOffset > Math.max(this.#from, this.#nextOffset) || isRefusedAgain) {
      need(failure("corrupt", `${what}, but a complete batch at offset ${baseOffset} follows`));
    }
    this.#nextOffset = baseOffset;
    return place;
  }

  *#nextWhole(bad: Place): Routine<{ place: Place; baseOffset: number } | undefined> {
    for (let segment = bad.segment; segment < this.#segments.length; segment++) {
      const { name, sizeBytes: to } = this.#segments[segment]!;
      const found = yield* findBatch({
        path: `${this.#directory}/${name}`,
        from: segment === bad.segment ? bad.position : 0,
        to,
        leastOffset: this.#nextOffset,
        leastEpoch: -1,
      });
      if (found === null) continue;
      const { position, baseOffset } = found;
      return { place: { segment, position }, baseOffset };
    }
    return undefined;
  }
}
