// Decides which records and batches survive compaction (Kafka's `Cleaner.cleanInto` and
// `MemoryRecords.filterTo`):
//
// - A record is removed if it has no key, or if the map has a later offset for its key.
// - A tombstone that is the last record of its key stays until its batch's delete horizon, which
//   the first compaction to see it sets (KIP-534).
// - All records of an aborted transaction are removed.
// - A marker whose transaction has no records left stays until its delete horizon.
// - An empty batch is removed, unless it holds an active producer's last sequence or epoch, or the
//   last offset of its segment.
//
// Hot: once per record.

import type { KeyDigests } from "../../../protocol/src/kafka/record-batch.ts";
import {
  baseOffsetOf,
  baseTimestampOf,
  batchSizeOf,
  bytesOfBits,
  endMarkerAt,
  Fate,
  HAS_KEY,
  HAS_VALUE,
  hasDeleteHorizon,
  hasKeys,
  isControl,
  isTransactional,
  lastOffsetOf,
  producerEpochOf,
  producerIdOf,
  recordCountOf,
  WORDS_PER_DIGEST,
} from "../../../protocol/src/kafka/record-batch.ts";
import type { KeyMap, SupersededOffsets } from "./key-map.ts";
import type { LastOfProducers } from "../producers/producer-states.ts";
import type { AbortedTransaction } from "../indexes/transaction-index.ts";
import { TransactionIndex } from "../indexes/transaction-index.ts";

export type FateRules = {
  readonly map: KeyMap;
  /** The same information by offset, for the batches that it covers. */
  readonly superseded: SupersededOffsets;
  /** Records from this offset on aren't in the map and are left unchanged. */
  readonly mappedEnd: number;
  readonly nowMs: number;
  readonly lastOfProducers: LastOfProducers;
  /** Undefined until the first transactional batch. */
  readonly transactions: CompactionTransactions | undefined;
};

export type Fates = {
  /** The decisions, encoded for `rebuildBatches`. */
  readonly bytes: Uint8Array;
  readonly areAllUnchanged: boolean;
  /** Whether every batch is removed. */
  readonly areAllRemoved: boolean;
  readonly recordsKept: number;
};

/** Whether deciding on these batches requires hashing their keys. */
export function needsDigests(batches: Uint8Array, { superseded, mappedEnd }: FateRules): boolean {
  for (let at = 0; at < batches.length; at += batchSizeOf(batches, at)) {
    if (!hasKeys(batches, at) || lastOffsetOf(batches, at) >= mappedEnd) continue;
    if (!superseded.covers(batches, at)) return true;
  }
  return false;
}

/**
 * Decides on consecutive whole batches. `digests` may be undefined if `needsDigests` is false. With
 * `keepLast`, at least the header of the last batch is kept.
 */
export function decideFates(
  batches: Uint8Array,
  digests: KeyDigests | undefined,
  rules: FateRules,
  keepLast: boolean,
): Fates {
  const bytes = new Uint8Array(fateBytesMax(batches));
  let next = 0;
  let record = 0;
  let areAllUnchanged = true;
  let areAllRemoved = true;
  let recordsKept = 0;
  for (let at = 0; at < batches.length; at += batchSizeOf(batches, at)) {
    const count = recordCountOf(batches, at);
    const bits = bytes.subarray(next + 1, next + 1 + bytesOfBits(count));
    let kept: KeptRecords = { count, hasTombstone: false };
    if (!hasKeys(batches, at)) kept = keepMarker(batches, at, rules, bits);
    else {
      if (isAborted(batches, at, rules)) kept = { count: 0, hasTombstone: false };
      else if (lastOffsetOf(batches, at) < rules.mappedEnd) {
        kept = rules.superseded.covers(batches, at)
          ? keepKnown(batches, at, rules, bits)
          : keepRecords(batches, at, digests!, record, rules, bits);
      }
      record += count;
    }
    const isLast = keepLast && at + batchSizeOf(batches, at) === batches.length;
    const fate = fateOf(batches, at, kept, isLast || isLastOfProducer(batches, at, rules));
    bytes[next++] = fate;
    if (fate === Fate.fewer || fate === Fate.fewerWithHorizon) next += bits.length;
    else bits.fill(0);
    recordsKept += kept.count;
    areAllUnchanged &&= fate === Fate.asItIs;
    areAllRemoved &&= fate === Fate.gone;
  }
  return { bytes: bytes.subarray(0, next), areAllUnchanged, areAllRemoved, recordsKept };
}

function fateBytesMax(batches: Uint8Array): number {
  let size = 0;
  for (let at = 0; at < batches.length; at += batchSizeOf(batches, at)) {
    size += 1 + bytesOfBits(recordCountOf(batches, at));
  }
  return size;
}

type KeptRecords = { readonly count: number; readonly hasTombstone: boolean };

function isAborted(batches: Uint8Array, at: number, { transactions }: FateRules): boolean {
  return isTransactional(batches, at) && transactions?.isAborted(batches, at) === true;
}

/** A marker stays while its transaction has records left, and then as long as a tombstone would. */
function keepMarker(
  batches: Uint8Array,
  at: number,
  { transactions, nowMs }: FateRules,
  bits: Uint8Array,
): KeptRecords {
  const count = recordCountOf(batches, at);
  if (transactions?.isOver(batches, at) !== true) return { count, hasTombstone: false };
  if (mayDropTombstonesOf(batches, at, nowMs)) return { count: 0, hasTombstone: false };
  bits.fill(0xff);
  return { count, hasTombstone: true };
}

function mayDropTombstonesOf(batches: Uint8Array, at: number, nowMs: number): boolean {
  return hasDeleteHorizon(batches, at) && nowMs >= baseTimestampOf(batches, at);
}

/** Sets a bit for each record to keep. The batch must have a record at every offset. */
function keepKnown(
  batches: Uint8Array,
  at: number,
  { superseded, nowMs }: FateRules,
  bits: Uint8Array,
): KeptRecords {
  const baseOffset = baseOffsetOf(batches, at);
  const total = recordCountOf(batches, at);
  const mayDropTombstones = mayDropTombstonesOf(batches, at, nowMs);
  let count = 0;
  let hasTombstone = false;
  for (let index = 0; index < total; index++) {
    const offset = baseOffset + index;
    if (superseded.isSuperseded(offset)) continue;
    const isTombstone = superseded.isTombstone(offset);
    if (isTombstone && mayDropTombstones) continue;
    bits[index >>> 3]! |= 1 << (index & 7);
    count += 1;
    hasTombstone ||= isTombstone;
  }
  return { count, hasTombstone };
}

/** Like `keepKnown`, but uses the key map. `first` is the batch's first index in `digests`. */
function keepRecords(
  batches: Uint8Array,
  at: number,
  { words, offsetDeltas, flags }: KeyDigests,
  first: number,
  { map, nowMs }: FateRules,
  bits: Uint8Array,
): KeptRecords {
  const baseOffset = baseOffsetOf(batches, at);
  const total = recordCountOf(batches, at);
  const mayDropTombstones = mayDropTombstonesOf(batches, at, nowMs);
  let count = 0;
  let hasTombstone = false;
  for (let index = 0; index < total; index++) {
    const flag = flags[first + index]!;
    const isTombstone = (flag & HAS_VALUE) === 0;
    if ((flag & HAS_KEY) === 0 || (isTombstone && mayDropTombstones)) continue;
    const latest = map.get(words, (first + index) * WORDS_PER_DIGEST);
    if (baseOffset + offsetDeltas[first + index]! < latest) continue;
    bits[index >>> 3]! |= 1 << (index & 7);
    count += 1;
    hasTombstone ||= isTombstone;
  }
  return { count, hasTombstone };
}

function fateOf(
  batches: Uint8Array,
  at: number,
  { count, hasTombstone }: KeptRecords,
  isNeeded: boolean,
): Fate {
  const total = recordCountOf(batches, at);
  if (count === 0) {
    if (!isNeeded) return Fate.gone;
    return total === 0 ? Fate.asItIs : Fate.empty;
  }
  if (hasTombstone && !hasDeleteHorizon(batches, at)) return Fate.fewerWithHorizon;
  return count === total ? Fate.asItIs : Fate.fewer;
}

function isLastOfProducer(
  batches: Uint8Array,
  at: number,
  { lastOfProducers }: FateRules,
): boolean {
  const last = lastOfProducers.get(producerIdOf(batches, at));
  if (last === undefined) return false;
  // If the producer has written nothing in this epoch, only the marker records the epoch.
  if (last.offset < 0) return isControl(batches, at) && producerEpochOf(batches, at) === last.epoch;
  return last.offset === lastOffsetOf(batches, at);
}

type Aborted = { readonly entry: AbortedTransaction; hasBatches: boolean };

/**
 * Tracks transactions during a pass over the log (Kafka's
 * `CleanedTransactionMetadata`). A marker must stay while any of its transaction's records remain,
 * even many segments earlier (KAFKA-8351).
 */
export class CompactionTransactions {
  /** Sorted by first offset. */
  readonly #aborted: readonly AbortedTransaction[];
  #passed = 0;
  /** The aborted transaction in progress at the current offset, by producer ID. */
  readonly #inAborted = new Map<number, Aborted>();
  /** Producers with batches whose marker hasn't been seen yet. */
  readonly #inCommitted = new Set<number>();
  #kept = new TransactionIndex();

  constructor(aborted: readonly AbortedTransaction[]) {
    this.#aborted = aborted.toSorted((a, b) => a.firstOffset - b.firstOffset);
  }

  /** Call for each transactional batch other than a marker. */
  isAborted(batches: Uint8Array, at: number): boolean {
    this.#pass(lastOffsetOf(batches, at));
    const producerId = producerIdOf(batches, at);
    const aborted = this.#inAborted.get(producerId);
    if (aborted === undefined) this.#inCommitted.add(producerId);
    else aborted.hasBatches = true;
    return aborted !== undefined;
  }

  /**
   * Call for each marker. Returns true if its transaction has no batches left, or it's been
   * emptied.
   */
  isOver(batches: Uint8Array, at: number): boolean {
    this.#pass(lastOffsetOf(batches, at));
    const marker = endMarkerAt(batches, at);
    const producerId = producerIdOf(batches, at);
    if (marker === undefined) return true;
    if (marker.isCommit) return !this.#inCommitted.delete(producerId);
    const aborted = this.#inAborted.get(producerId);
    this.#inAborted.delete(producerId);
    if (aborted?.hasBatches !== true) return true;
    this.#kept.append(aborted.entry);
    return false;
  }

  /** Returns the aborted transactions that ended since the last call and still have batches. */
  takeKept(): TransactionIndex {
    const kept = this.#kept;
    this.#kept = new TransactionIndex();
    return kept;
  }

  #pass(offset: number): void {
    for (; this.#passed < this.#aborted.length; this.#passed++) {
      const entry = this.#aborted[this.#passed]!;
      if (entry.firstOffset > offset) return;
      this.#inAborted.set(entry.producerId, { entry, hasBatches: false });
    }
  }
}

export function hasTransactions(batches: Uint8Array): boolean {
  for (let at = 0; at < batches.length; at += batchSizeOf(batches, at)) {
    if (isTransactional(batches, at)) return true;
  }
  return false;
}
