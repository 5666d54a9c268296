// Compacts a log (Kafka's `Cleaner`). The first pass maps each key in the dirty range to its latest
// offset, until the map is full. The second pass rewrites all segments up to that point without
// their obsolete records, and merges small segments. Offsets never change.
//
// Only the swaps modify the log and need its write queue. Everything else reads closed segments and
// writes `.cleaned` files concurrently with appends and reads, and gives up if the log changes.
//
// Segments are swapped oldest first, and each swap is durable before the next. That way, a
// tombstone is never removed before the records that it deletes.

import type { HashKey } from "../../../protocol/src/base/half-sip-hash.ts";
import { failure, need } from "../../../protocol/src/base/outcome.ts";
import type { Routine } from "../../runtime/routine.ts";
import { attempt, disk } from "../../runtime/routine.ts";
import {
  batchSizeOf,
  HAS_KEY,
  HAS_VALUE,
  hasKeys,
  baseOffsetOf,
  isControl,
  isTransactional,
  lastOffsetOf,
  latestTimestampOf,
  recordCountOf,
  WORDS_PER_DIGEST,
} from "../../../protocol/src/kafka/record-batch.ts";
import { release } from "../../base/lease.ts";
import type { ChunkLimits } from "./chunk-reader.ts";
import { ChunkReader } from "./chunk-reader.ts";
import type { FateRules } from "./filter.ts";
import { CompactionTransactions, decideFates, hasTransactions, needsDigests } from "./filter.ts";
import { unlinkIfThere, writeAll, writeDerivedFile } from "../disk-steps.ts";
import { CLEANED_SUFFIX, LOG_SUFFIX } from "../file-names.ts";
import { KeyMap, SupersededOffsets } from "./key-map.ts";
import type { LogState } from "../log/state.ts";
import { swapSegments } from "./swap.ts";
import { abortedBetween } from "../producers/aborted-transactions.ts";
import { OFFSET_INDEX_ENTRY_BYTES, RELATIVE_OFFSET_MAX } from "../indexes/offset-index.ts";
import { Segment } from "../log/segment.ts";
import { TIME_INDEX_ENTRY_BYTES } from "../indexes/time-index.ts";

/** Syncing a whole segment at once would delay the syncs that producers are waiting for. */
const UNSYNCED_BYTES_MAX = 4 * 1024 * 1024;

/** The offset bitmaps may use one eighth of the key map's memory limit. */
const MAP_TO_BITS = 8;

export type CompactionOptions = ChunkLimits & {
  /** From `cleanableOf`. */
  readonly firstDirtyOffset: number;
  readonly endOffset: number;
  readonly deleteRetentionMs: number;
  readonly nowMs: number;
  /** Fresh random keys for hashing record keys. */
  readonly hashKeys: readonly [HashKey, HashKey];
  /** Checked between steps. Return false to stop. */
  readonly shouldContinue: () => boolean;
};

export type CompactionReport = {
  /** Everything below this offset has been compacted. */
  readonly cleanedTo: number;
  readonly keysMapped: number;
  readonly bytesRead: number;
  readonly bytesWritten: number;
  readonly segmentsBefore: number;
  readonly segmentsAfter: number;
};

export class Compaction {
  private readonly state: LogState;
  private readonly options: CompactionOptions;
  private readonly reader: ChunkReader;
  private readonly map: KeyMap;
  private readonly superseded: SupersededOffsets;
  private readonly truncations: number;
  private readonly removals: number;
  private mappedEnd = 0;
  /** Transaction state of the current pass. Undefined until the first transactional batch. */
  private transactions: CompactionTransactions | undefined;
  private groups: Segment[][] = [];
  /** The compacted replacement for the first group. Undefined if that group stays unchanged. */
  private cleaned: Segment | undefined;
  private bytesRead = 0;
  private bytesWritten = 0;
  private segmentsBefore = 0;
  private segmentsAfter = 0;

  constructor(state: LogState, options: CompactionOptions) {
    this.state = state;
    this.options = options;
    this.reader = new ChunkReader(options, options.hashKeys, options.shouldContinue);
    const { firstDirtyOffset, endOffset, mapBytes } = options;
    this.map = new KeyMap(mapBytes, options.mapLoadFactor, endOffset - firstDirtyOffset);
    const bitsBytesMax = Math.floor(mapBytes / MAP_TO_BITS);
    this.superseded = new SupersededOffsets(firstDirtyOffset, endOffset, bitsBytesMax);
    this.truncations = state.truncations;
    this.removals = state.removals;
  }

  /** Whether the log was truncated or lost segments meanwhile, which can explain a fault. */
  get isOutdated(): boolean {
    return this.state.truncations !== this.truncations || this.state.removals !== this.removals;
  }

  /** Builds the key map and groups the segments. Runs outside the write queue. */
  *mapKeys(): Routine<void> {
    yield* this.mapDirty();
    this.transactions = undefined;
  }

  private *mapDirty(): Routine<void> {
    const { segments } = this.state;
    const { firstDirtyOffset, endOffset } = this.options;
    this.mappedEnd = firstDirtyOffset;
    let isFull = false;
    for (let at = this.state.segmentAt(firstDirtyOffset); !isFull; at++) {
      const segment = segments[Math.max(at, 0)];
      if (segment === undefined || segment.baseOffset >= endOffset) break;
      isFull = !(yield* this.mapSegment(segment));
      // There may be a gap after the segment's last batch.
      if (!isFull) this.mappedEnd = segments[Math.max(at, 0) + 1]?.baseOffset ?? this.mappedEnd;
    }
    const toClean = segments.filter(({ baseOffset }) => baseOffset < this.mappedEnd);
    this.checkDamage(toClean);
    this.groups = groupSegments(this.state, toClean, endOffset);
    this.segmentsBefore = toClean.length;
  }

  get hasMore(): boolean {
    return this.groups.length > 0;
  }

  /**
   * Writes the next group's `.cleaned` file, outside the write queue. False if there's nothing to
   * swap.
   */
  *prepareNext(): Routine<boolean> {
    const [group] = this.groups;
    this.cleaned = yield* this.cleanGroup(group!);
    this.segmentsAfter += this.cleaned === undefined ? group!.length : 1;
    if (this.cleaned === undefined) this.groups.shift();
    return this.cleaned !== undefined;
  }

  /** Runs in the write queue. Fails with `refused`, and does nothing, if the log has changed. */
  *swap(nowMs: number): Routine<void> {
    const { state } = this;
    const group = this.groups.shift()!;
    const at = state.segments.indexOf(group[0]!);
    const isUnchanged =
      at >= 0 &&
      state.truncations === this.truncations &&
      group.every((segment, i) => state.segments[at + i] === segment) &&
      group.every((segment) => segment !== state.active && !segment.isWritingIndexes);
    if (!isUnchanged)
      need(failure("refused", "segments of the log changed while they were compacted"));
    yield* swapSegments(state, group, this.cleaned!, nowMs);
    this.cleaned = undefined;
  }

  /** Call after the last group, in the write queue. */
  finish(): CompactionReport {
    const { state, bytesRead, bytesWritten, segmentsBefore, segmentsAfter } = this;
    if (state.truncations === this.truncations) {
      state.advanceFirstDirty(this.mappedEnd);
    }
    const cleanedTo = state.firstDirtyOffset;
    const keysMapped = this.map.size;
    return { cleanedTo, keysMapped, bytesRead, bytesWritten, segmentsBefore, segmentsAfter };
  }

  /** Removes the unswapped output after a fault. Best effort. */
  *discard(): Routine<void> {
    const base = this.cleaned ?? this.groups[0]?.[0];
    if (base === undefined || base.swapSuffix !== "") return;
    yield* attempt(unlinkIfThere(base.path(LOG_SUFFIX) + CLEANED_SUFFIX));
  }

  // ------------------------------------------------------------ first pass: map the keys

  /** Returns false if the map is full. Everything below `mappedEnd` is mapped. */
  private *mapSegment(segment: Segment): Routine<boolean> {
    let position = 0;
    let nextOffset = segment.baseOffset;
    while (position < segment.sizeBytes) {
      const batches = yield* this.reader.read(segment, position);
      nextOffset = this.checkOffsets(segment, batches, nextOffset);
      const digests = yield* this.reader.digest(batches);
      yield* this.lookForTransactions(batches);
      let record = 0;
      for (let at = 0; at < batches.length; at += batchSizeOf(batches, at)) {
        const count = hasKeys(batches, at) ? recordCountOf(batches, at) : 0;
        // Aborted records don't supersede anything.
        const isAborted = this.isAborted(batches, at);
        if (lastOffsetOf(batches, at) >= this.options.firstDirtyOffset) {
          // Accept a batch that alone exceeds the map's limit, or it would never be compacted.
          if (!this.map.hasRoomFor(count) && this.map.size > 0) return false;
          for (let index = record; !isAborted && index < record + count; index++) {
            const flags = digests.flags[index]!;
            const offset = baseOffsetOf(batches, at) + digests.offsetDeltas[index]!;
            const hasKey = (flags & HAS_KEY) !== 0;
            const gone = hasKey
              ? this.map.put(digests.words, index * WORDS_PER_DIGEST, offset)
              : offset;
            this.superseded.supersede(gone);
            if ((flags & HAS_VALUE) === 0) this.superseded.markTombstone(offset);
          }
          this.mappedEnd = lastOffsetOf(batches, at) + 1;
        }
        record += count;
      }
      position += batches.length;
      this.bytesRead += batches.length;
      release(batches);
    }
    return true;
  }

  /** Loads the aborted transactions at the first transactional batch. */
  private *lookForTransactions(batches: Uint8Array): Routine<void> {
    if (this.transactions !== undefined || !hasTransactions(batches)) return;
    const { endOffset } = this.options;
    const aborted = yield* abortedBetween(this.state, baseOffsetOf(batches), endOffset);
    this.transactions = new CompactionTransactions(aborted);
  }

  /** For the first pass. Markers have no records to map, but they advance the transaction state. */
  private isAborted(batches: Uint8Array, at: number): boolean {
    if (this.transactions === undefined || !isTransactional(batches, at)) return false;
    if (!isControl(batches, at)) return this.transactions.isAborted(batches, at);
    this.transactions.isOver(batches, at);
    return false;
  }

  /** Refuses damaged segments, which must not get a fresh CRC or silently lose records. */
  private checkDamage(segments: readonly Segment[]): void {
    const paths = new Set(segments.map((segment) => segment.path(LOG_SUFFIX)));
    const damage = this.state.damaged.find(({ path }) => paths.has(path));
    if (damage !== undefined) need(failure("corrupt", `${damage.path}: ${damage.reason}`));
  }

  /** The CRC doesn't cover base offsets, so check that they ascend and stay within the segment. */
  private checkOffsets(segment: Segment, batches: Uint8Array, leastOffset: number): number {
    const { endOffset } = this.state.boundsOf(segment);
    let nextOffset = leastOffset;
    for (let at = 0; at < batches.length; at += batchSizeOf(batches, at)) {
      const baseOffset = baseOffsetOf(batches, at);
      const isInOrder = baseOffset >= nextOffset && lastOffsetOf(batches, at) < endOffset;
      if (!isInOrder) {
        const detail = `${segment.path(LOG_SUFFIX)} has a batch at offset ${baseOffset} after offset ${nextOffset - 1}`;
        need(failure("corrupt", detail));
      }
      nextOffset = lastOffsetOf(batches, at) + 1;
    }
    return nextOffset;
  }

  // ------------------------------------------------------------ second pass: rewrite the segments

  /** Returns undefined if the group is a single segment with nothing to remove. */
  private *cleanGroup(group: readonly Segment[]): Routine<Segment | undefined> {
    const { state, options } = this;
    const first = group[0]!;
    const known = {
      map: this.map,
      superseded: this.superseded,
      mappedEnd: this.mappedEnd,
      nowMs: options.nowMs,
      lastOfProducers: state.producers.lastOfProducers(options.nowMs),
    };
    const cleaned = Segment.empty(state.directory, first.baseOffset, first.createdMs);
    let isStarted = false;
    if (group.length > 1) isStarted = yield* this.begin(cleaned, first, 0);
    const lastWithBytes = group.findLast(({ sizeBytes }) => sizeBytes > 0);
    for (const segment of group) {
      let nextOffset = segment.baseOffset;
      for (let position = 0; position < segment.sizeBytes;) {
        const batches = yield* this.reader.read(segment, position);
        nextOffset = this.checkOffsets(segment, batches, nextOffset);
        yield* this.lookForTransactions(batches);
        const rules: FateRules = { ...known, transactions: this.transactions };
        const digests = needsDigests(batches, rules)
          ? yield* this.reader.digest(batches)
          : yield* this.reader.pass();
        const end = position + batches.length;
        // Keep the last offset, so that recovery can see which segments the output replaces.
        const keepLast = segment === lastWithBytes && end === segment.sizeBytes;
        const fates = decideFates(batches, digests, rules, keepLast);
        if (!fates.areAllUnchanged && !isStarted) {
          isStarted = yield* this.begin(cleaned, first, position);
        }
        if (isStarted && fates.areAllUnchanged) yield* this.write(cleaned, batches);
        else if (isStarted && !fates.areAllRemoved) {
          const horizonMs = options.nowMs + options.deleteRetentionMs;
          yield* this.write(cleaned, yield* this.reader.rebuild(batches, fates, horizonMs));
        }
        position = end;
        this.bytesRead += batches.length;
        release(batches);
      }
    }
    const aborted = this.transactions?.takeKept();
    if (!isStarted) return undefined;
    cleaned.setAborted(aborted);
    yield* syncCleaned(cleaned);
    cleaned.sealTimes();
    cleaned.noteWritten(0, group.at(-1)!.lastAppendedMs);
    this.reader.throwIfStopped();
    return cleaned;
  }

  /** Creates the `.cleaned` file and copies the group's unchanged prefix into it. */
  private *begin(cleaned: Segment, first: Segment, unchangedBytes: number): Routine<true> {
    yield* writeDerivedFile(cleaned.path(LOG_SUFFIX) + CLEANED_SUFFIX, new Uint8Array(0));
    for (let position = 0; position < unchangedBytes;) {
      const batches = yield* this.reader.read(first, position);
      yield* this.write(cleaned, batches);
      position += batches.length;
      release(batches);
    }
    return true;
  }

  private *write(cleaned: Segment, batches: Uint8Array): Routine<void> {
    const position = cleaned.sizeBytes;
    const path = cleaned.path(LOG_SUFFIX) + CLEANED_SUFFIX;
    need(yield* writeAll(path, position, [batches]));
    const { indexIntervalBytes } = this.state.settings;
    for (let at = 0; at < batches.length;) {
      const size = batchSizeOf(batches, at);
      const lastOffset = lastOffsetOf(batches, at);
      const maxTimestamp = latestTimestampOf(batches, at);
      cleaned.indexBatch(position + at, size, lastOffset, maxTimestamp, indexIntervalBytes);
      at += size;
    }
    cleaned.grow(batches.length);
    this.bytesWritten += batches.length;
    if (cleaned.sizeBytes - cleaned.syncedBytes >= UNSYNCED_BYTES_MAX) yield* syncCleaned(cleaned);
    this.reader.throwIfStopped();
  }
}

function* syncCleaned(cleaned: Segment): Routine<void> {
  yield* disk("datasync", { path: cleaned.path(LOG_SUFFIX) + CLEANED_SUFFIX });
  cleaned.setSyncedBytes(cleaned.sizeBytes);
}

/**
 * Groups segments that fit into one (Kafka's `Cleaner.groupSegmentsBySize`), by bytes, index
 * entries and offset range.
 */
function groupSegments(
  state: LogState,
  segments: readonly Segment[],
  endOffset: number,
): Segment[][] {
  const { segmentBytes, segmentIndexBytes, indexIntervalBytes } = state.settings;
  const entryBytes = Math.max(OFFSET_INDEX_ENTRY_BYTES, TIME_INDEX_ENTRY_BYTES);
  // Entries are more than `indexIntervalBytes` apart, and one is reserved for the max timestamp.
  const entriesMax = Math.max(1, Math.floor(segmentIndexBytes / entryBytes) - 1);
  const bytesMax = Math.min(segmentBytes, entriesMax * Math.max(1, indexIntervalBytes));
  const groups: Segment[][] = [];
  let bytes = 0;
  segments.forEach((segment, index) => {
    const group = groups.at(-1);
    const end = segments[index + 1]?.baseOffset ?? endOffset;
    const isFitting =
      group !== undefined &&
      bytes + segment.sizeBytes <= bytesMax &&
      (segment.sizeBytes === 0 || end - 1 - group[0]!.baseOffset <= RELATIVE_OFFSET_MAX);
    if (isFitting) group.push(segment);
    else groups.push([segment]);
    bytes = isFitting ? bytes + segment.sizeBytes : segment.sizeBytes;
  });
  return groups;
}
