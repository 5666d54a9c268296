// Lists a partition directory's segments and snapshots, and cleans up after an interrupted
// deletion, compaction or file replacement (Kafka's `LogLoader`).

import type { DirectoryEntry } from "../../runtime/ports.ts";
import type { Routine } from "../../runtime/routine.ts";
import { disk } from "../../runtime/routine.ts";
import { LeaderEpochCache } from "../log/leader-epochs.ts";
import { scanBatches } from "../log/batch-scan.ts";
import { unlinkIfThere } from "../disk-steps.ts";
import {
  CLEANED_SUFFIX,
  DELETED_SUFFIX,
  EARLIER_BATCHES_SUFFIX,
  LOG_SUFFIX,
  OFFSET_INDEX_SUFFIX,
  offsetOfFileName,
  SEGMENT_SUFFIXES,
  SNAPSHOT_SUFFIX,
  SWAP_SUFFIX,
  TEMPORARY_SUFFIX,
  TIME_INDEX_SUFFIX,
  TRANSACTION_INDEX_SUFFIX,
} from "../file-names.ts";

export type SegmentFile = { readonly baseOffset: number; readonly sizeBytes: number };

export type LogFiles = {
  /** In ascending order. */
  readonly segments: readonly SegmentFile[];
  readonly snapshots: readonly number[];
  /** Offsets of the snapshots that have a `.producers` file. */
  readonly earlierBatches: readonly number[];
  /** Size of every file, by name. */
  readonly sizes: ReadonlyMap<string, number>;
};

/**
 * Cleans up the directory and returns its contents. With a fresh listing in `listed`, a clean
 * directory needs no I/O, which matters with 10,000 partitions.
 */
export function* scanDirectory(
  directory: string,
  listed?: readonly DirectoryEntry[],
): Routine<LogFiles> {
  let entries = listed ?? (yield* disk("list", { path: directory }));
  if (hasLeftovers(entries)) {
    yield* removeTemporaryFiles(directory, entries);
    yield* finishSwaps(directory);
    yield* removeOrphans(directory);
    yield* disk("syncDirectory", { path: directory });
    entries = yield* disk("list", { path: directory });
  }
  const sizes = new Map<string, number>();
  for (const { name, isDirectory, sizeBytes } of entries) {
    if (!isDirectory) sizes.set(name, sizeBytes);
  }
  const segments: SegmentFile[] = [];
  for (const { offset, sizeBytes } of withOffsets(entries, LOG_SUFFIX)) {
    segments.push({ baseOffset: offset, sizeBytes });
  }
  const snapshots = withOffsets(entries, SNAPSHOT_SUFFIX).map(({ offset }) => offset);
  const earlierBatches = withOffsets(entries, EARLIER_BATCHES_SUFFIX).map(({ offset }) => offset);
  return { segments, snapshots, earlierBatches, sizes };
}

type FileWithOffset = {
  readonly name: string;
  readonly offset: number;
  readonly sizeBytes: number;
};

/** Returns the files with this suffix, sorted by the offset in their names. */
function withOffsets(entries: readonly DirectoryEntry[], suffix: string): FileWithOffset[] {
  const found: FileWithOffset[] = [];
  for (const { name, isDirectory, sizeBytes } of entries) {
    const offset = isDirectory ? null : offsetOfFileName(name, suffix);
    if (offset !== null) found.push({ name, offset, sizeBytes });
  }
  return found.sort((a, b) => a.offset - b.offset);
}

const LEFTOVER_SUFFIXES = [DELETED_SUFFIX, CLEANED_SUFFIX, SWAP_SUFFIX, TEMPORARY_SUFFIX];
const INDEX_SUFFIXES = [OFFSET_INDEX_SUFFIX, TIME_INDEX_SUFFIX, TRANSACTION_INDEX_SUFFIX];

function hasLeftovers(entries: readonly DirectoryEntry[]): boolean {
  const files = entries.filter(({ isDirectory }) => !isDirectory);
  return (
    files.some(({ name }) => LEFTOVER_SUFFIXES.some((suffix) => name.endsWith(suffix))) ||
    orphansAmong(files).length > 0
  );
}

/** Returns index files without a segment, and `.producers` files without a snapshot. */
function orphansAmong(entries: readonly DirectoryEntry[]): string[] {
  const bases = new Set(withOffsets(entries, LOG_SUFFIX).map(({ offset }) => offset));
  const indexes = INDEX_SUFFIXES.flatMap((suffix) => withOffsets(entries, suffix));
  const orphans = indexes.filter(({ offset }) => !bases.has(offset));
  const earlier = withOffsets(entries, EARLIER_BATCHES_SUFFIX);
  if (earlier.length > 0) {
    const snapshots = new Set(withOffsets(entries, SNAPSHOT_SUFFIX).map(({ offset }) => offset));
    orphans.push(...earlier.filter(({ offset }) => !snapshots.has(offset)));
  }
  return orphans.map(({ name }) => name);
}

function* removeOrphans(directory: string): Routine<void> {
  const entries = yield* disk("list", { path: directory });
  for (const name of orphansAmong(entries)) yield* unlinkIfThere(`${directory}/${name}`);
}

/**
 * Removes deleted, temporary and partly compacted files. A swap file at or after a `.cleaned` file
 * belongs to an unfinished split (KAFKA-6264) and is removed too.
 */
function* removeTemporaryFiles(
  directory: string,
  entries: readonly DirectoryEntry[],
): Routine<void> {
  const names = entries.filter(({ isDirectory }) => !isDirectory).map(({ name }) => name);
  const cleaned = names.filter((name) => name.endsWith(CLEANED_SUFFIX));
  const firstCleaned = Math.min(Infinity, ...cleaned.map((name) => leadingOffset(name)));
  const useless = names.filter(
    (name) =>
      name.endsWith(DELETED_SUFFIX) ||
      name.endsWith(TEMPORARY_SUFFIX) ||
      (name.endsWith(SWAP_SUFFIX) && leadingOffset(name) >= firstCleaned),
  );
  // Remove `.cleaned` files last, since they're what marks those swap files as invalid.
  for (const name of [...useless, ...cleaned]) yield* unlinkIfThere(`${directory}/${name}`);
}

/** Returns the offset at the start of a name, or `Infinity`. */
function leadingOffset(name: string): number {
  const offset = offsetOfFileName(name.slice(0, 20), "");
  return offset ?? Infinity;
}

/** Completes interrupted swaps: removes the replaced segments and renames the compacted ones. */
function* finishSwaps(directory: string): Routine<void> {
  const entries = yield* disk("list", { path: directory });
  const swapped = withOffsets(entries, LOG_SUFFIX + SWAP_SUFFIX);
  if (swapped.length > 0) {
    const last = swapped.at(-1)!;
    const first = swapped[0]!.offset;
    const end = yield* endOfSwapped(`${directory}/${last.name}`, last.offset, last.sizeBytes);
    const kinds = [...SEGMENT_SUFFIXES, SNAPSHOT_SUFFIX];
    const replaced = kinds.flatMap((suffix) => withOffsets(entries, suffix));
    for (const { name, offset } of replaced) {
      if (offset >= first && offset < end) yield* unlinkIfThere(`${directory}/${name}`);
    }
    yield* disk("syncDirectory", { path: directory });
  }
  for (const { name } of entries) {
    if (!name.endsWith(SWAP_SUFFIX)) continue;
    const from = `${directory}/${name}`;
    yield* disk("rename", { from, to: from.slice(0, -SWAP_SUFFIX.length) });
  }
}

function* endOfSwapped(path: string, baseOffset: number, sizeBytes: number): Routine<number> {
  const bounds = {
    endOffset: Infinity,
    nextPath: null,
    mayHaveGaps: true,
    isKnownEnd: () => false,
    epochs: new LeaderEpochCache(),
    settledEnd: 0,
  };
  const scan = { path, from: 0, to: sizeBytes, leastOffset: baseOffset, leastEpoch: -1, bounds };
  const { nextOffset } = yield* scanBatches({ ...scan, checkCrc: false }, () => undefined);
  return nextOffset;
}
