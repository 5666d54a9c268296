// Tracks a log's aborted transactions, so that `read_committed` consumers can skip their records
// (Kafka's `UnifiedLog.collectAbortedTransactions`).
//
// Each segment indexes the transactions whose abort markers it contains. Recovery rebuilds the
// entries above the recovery point, so the `.txnindex` files must be on disk before that point
// passes them.
//
// Every segment from the first transactional one on has such a file, even if it's empty. Kafka
// omits empty ones, and Gofka versions without transactions deleted them. If a reader needs a
// missing file, the log's headers are scanned once from the start.

import { failure, need } from "../../../protocol/src/base/outcome.ts";
import type { EndMarker } from "../../../protocol/src/kafka/record-batch.ts";
import {
  baseOffsetOf,
  batchSizeOf,
  endMarkerAt,
  isControl,
  isTransactional,
  lastOffsetOf,
  producerIdOf,
} from "../../../protocol/src/kafka/record-batch.ts";
import type { Routine } from "../../runtime/routine.ts";
import { attempt } from "../../runtime/routine.ts";
import type { BatchInfo } from "../batch-info.ts";
import { walkBatches } from "../log/batch-scan.ts";
import { readSmallFile, replaceFile, writeDerivedFile } from "../disk-steps.ts";
import { LOG_SUFFIX, TRANSACTION_INDEX_SUFFIX } from "../file-names.ts";
import type { LogState } from "../log/state.ts";
import type { Segment } from "../log/segment.ts";
import type { AbortedTransaction } from "../indexes/transaction-index.ts";
import { decodeTransactionIndex, TransactionIndex } from "../indexes/transaction-index.ts";

/** About four million transactions. */
const INDEX_FILE_BYTES_MAX = 128 * 1024 * 1024;
/** If the log changes during this many scans, give up and let the next request retry. */
const SCANS_MAX = 4;

const NONE: readonly AbortedTransaction[] = [];

// ------------------------------------------------------------ appending

/** Updates the producer state and transaction index for the batch at `at`, now in the segment. */
export function noteBatch(
  state: LogState,
  segment: Segment,
  info: BatchInfo,
  bytes: Uint8Array,
  at: number,
  nowMs: number,
): void {
  if (!info.isTransactional) return void state.producers.update(info, nowMs);
  state.noteTransactionsFrom(segment.baseOffset);
  const aborted = state.producers.update(info, nowMs, markerOf(info, bytes, at));
  if (aborted !== undefined) segment.addAborted(aborted);
}

export function markerOf(info: BatchInfo, bytes: Uint8Array, at: number): EndMarker | undefined {
  return info.isControl ? endMarkerAt(bytes, at) : undefined;
}

/** Writes the `.txnindex` files. Call this before advancing the recovery point. */
export function* writeAborted(state: LogState): Routine<void> {
  if (state.transactionsFrom === Infinity) return;
  for (const segment of state.segments) {
    if (segment.baseOffset < state.transactionsFrom || !segment.isAbortedKnown) continue;
    const { aborted } = segment;
    const count = aborted?.size ?? Math.max(0, segment.abortedOnDisk);
    if (segment.abortedOnDisk !== count) {
      const path = segment.path(TRANSACTION_INDEX_SUFFIX);
      // An empty file needs no sync: losing it only causes a rescan.
      if (count === 0) yield* writeDerivedFile(path, new Uint8Array(0));
      else yield* replaceFile(path, aborted!.encode());
      segment.noteAbortedOnDisk(count);
    }
    if (aborted === undefined || segment === state.active || aborted.size !== count) continue;
    segment.setAborted(undefined);
    state.abortedCache.put(segment.path(LOG_SUFFIX), aborted);
  }
}

/** Loads the entries below `end` for a segment that will be appended to. */
export function* loadAborted(segment: Segment, end: number): Routine<void> {
  if (segment.abortedOnDisk <= 0) return;
  const index = yield* readAborted(segment);
  segment.markAbortedKnown(index !== null);
  segment.setAborted(index ?? undefined);
  index?.truncateTo(end);
  if (index?.size !== segment.abortedOnDisk) segment.markAbortedFileStale();
}

function* readAborted(segment: Segment): Routine<TransactionIndex | null> {
  const path = segment.path(TRANSACTION_INDEX_SUFFIX);
  const bytes = yield* readSmallFile(path, INDEX_FILE_BYTES_MAX);
  return bytes === null ? null : decodeTransactionIndex(segment.baseOffset, bytes);
}

// ------------------------------------------------------------ reading

/** Returns the aborted transactions with records in `batches`, which were read from `offset`. */
export function* abortedAmong(
  state: LogState,
  offset: number,
  batches: Uint8Array,
): Routine<readonly AbortedTransaction[]> {
  const isQuiet =
    state.transactionsFrom === Infinity && state.segments[state.segmentAt(offset)]?.isAbortedKnown;
  if (batches.length === 0 || isQuiet === true) return NONE;
  const end = endOfTransactional(batches);
  return end < 0 ? NONE : yield* abortedBetween(state, offset, end);
}

/** Returns the offset after the last transactional data batch, or -1. */
function endOfTransactional(batches: Uint8Array): number {
  let end = -1;
  for (let at = 0; at < batches.length; at += batchSizeOf(batches, at)) {
    if (isTransactional(batches, at) && !isControl(batches, at))
      end = lastOffsetOf(batches, at) + 1;
  }
  return end;
}

/** Returns the aborted transactions that may have records in `[from, end)`, in marker order. */
export function* abortedBetween(
  state: LogState,
  from: number,
  end: number,
): Routine<readonly AbortedTransaction[]> {
  for (let scans = 0; ; scans++) {
    const found = yield* collect(state, from, end);
    if (found !== null) return found;
    if (scans === SCANS_MAX)
      need(failure("refused", "the log kept changing while it was being read"));
    yield* findAborted(state);
  }
}

/** Returns null if a segment's index is missing. */
function* collect(
  state: LogState,
  from: number,
  end: number,
): Routine<readonly AbortedTransaction[] | null> {
  const found: AbortedTransaction[] = [];
  const { segments } = state;
  for (let at = Math.max(0, state.segmentAt(from)); at < segments.length; at++) {
    const segment = segments[at]!;
    const index = yield* abortedIn(state, segment);
    if (index === null) return null;
    for (let slot = index.slotFrom(from); slot < index.size; slot++) {
      const entry = index.at(slot);
      if (entry.firstOffset < end) found.push(entry);
      if (entry.lastStableOffset >= end) return found;
    }
  }
  return found;
}

/** Returns the segment's transaction index, or null if it's missing. */
export function* abortedIn(state: LogState, segment: Segment): Routine<TransactionIndex | null> {
  if (!segment.isAbortedKnown) return null;
  if (segment.aborted !== undefined) return segment.aborted;
  if (segment.abortedOnDisk <= 0) return new TransactionIndex();
  const path = segment.path(LOG_SUFFIX);
  const known = state.abortedCache.get(path);
  if (known !== undefined) return known;
  const index = yield* readAborted(segment);
  // The segment may have been deleted or replaced during the read.
  if (segment.isReplaced || !state.segments.includes(segment))
    return index ?? new TransactionIndex();
  if (index === null) segment.markAbortedKnown(false);
  else state.abortedCache.put(path, index);
  return index;
}

// ------------------------------------------------------------ rebuilding missing indexes

/**
 * Scans the whole log for aborted transactions, outside the write queue. Callers share one scan.
 */
export function* findAborted(state: LogState): Routine<void> {
  if (state.transactionScan !== undefined) {
    yield* state.transactionScan.wait(Infinity);
    return;
  }
  state.startTransactionScan();
  const { segments } = state;
  const scanned = yield* attempt(scanTransactions(state));
  state.endTransactionScan();
  // A fault is expected if the log changed during the scan. The caller retries.
  if (state.segments === segments) need(scanned);
}

function* scanTransactions(state: LogState): Routine<void> {
  const { segments, layout, truncations } = state;
  const end = state.logEndOffset;
  const open = new Map<number, number>();
  const found: TransactionIndex[] = [];
  let transactionsFrom = Infinity;
  for (const segment of segments) {
    const index = new TransactionIndex();
    found.push(index);
    yield* walkBatches(segment, 0, state.boundsOf(segment), (bytes, at) => {
      if (baseOffsetOf(bytes, at) >= end) return "stop";
      if (!isTransactional(bytes, at)) return undefined;
      transactionsFrom = Math.min(transactionsFrom, segment.baseOffset);
      follow(open, index, bytes, at);
      return undefined;
    });
  }
  if (state.layout !== layout || state.truncations !== truncations) return;
  state.noteTransactionsFrom(transactionsFrom);
  for (const [at, segment] of segments.entries()) {
    if (!segment.isAbortedKnown) installScanned(segment, found[at]!);
  }
}

/** `open` maps producer IDs to the first offsets of their open transactions, earliest first. */
function follow(
  open: Map<number, number>,
  index: TransactionIndex,
  bytes: Uint8Array,
  at: number,
): void {
  const producerId = producerIdOf(bytes, at);
  const firstOffset = open.get(producerId);
  if (!isControl(bytes, at)) {
    if (firstOffset === undefined) open.set(producerId, baseOffsetOf(bytes, at));
    return;
  }
  open.delete(producerId);
  if (firstOffset === undefined || endMarkerAt(bytes, at)?.isCommit !== false) return;
  const lastOffset = lastOffsetOf(bytes, at);
  const [firstOpen = lastOffset + 1] = open.values();
  index.append({ producerId, firstOffset, lastOffset, lastStableOffset: firstOpen });
}

function installScanned(segment: Segment, index: TransactionIndex): void {
  const { aborted } = segment;
  for (let slot = 0; slot < (aborted?.size ?? 0); slot++) index.append(aborted!.at(slot));
  segment.resetAborted(index);
}
