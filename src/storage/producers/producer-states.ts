// A log's producer state: the epoch and last five batches of each producer ID, used to detect
// duplicates and reject out-of-order batches (Kafka's `ProducerStateManager` and
// `ProducerStateEntry`; KIP-98, KIP-360).
//
// The state is built from the newest snapshot and the batches after it. Call `check` before an
// append and `update` after it.
//
// Hot: once per idempotent batch.

import type { Outcome } from "../../../protocol/src/base/outcome.ts";
import { failure, success } from "../../../protocol/src/base/outcome.ts";
import type { EndMarker, Timestamp } from "../../../protocol/src/kafka/record-batch.ts";
import type { BatchInfo } from "../batch-info.ts";
import type { EarlierBatch, ProducerSnapshotEntry } from "./snapshot-format.ts";
import {
  decodeEarlierBatches,
  decodeProducerSnapshot,
  encodeEarlierBatches,
  encodeProducerSnapshot,
  snapshotCrcOf,
} from "./snapshot-format.ts";
import type { AbortedTransaction } from "../indexes/transaction-index.ts";
import type { UnstableTransaction } from "./unstable-transactions.ts";
import { UnstableTransactions } from "./unstable-transactions.ts";

/** A client may have five batches in flight (Kafka's `NUM_BATCHES_TO_RETAIN`). */
export const BATCHES_REMEMBERED = 5;

/** A producer as reported by DescribeProducers. */
type ActiveProducer = {
  readonly producerId: number;
  readonly producerEpoch: number;
  readonly lastSequence: number;
  readonly lastTimestampMs: Timestamp;
  readonly coordinatorEpoch: number;
  readonly currentTransactionStartOffset: number;
};

/** Each producer's last offset, or -1 if it has written nothing in its current epoch. */
export type LastOfProducers = ReadonlyMap<
  number,
  { readonly offset: number; readonly epoch: number }
>;

export class ProducerStates {
  private readonly byId = new Map<number, ProducerState>();
  readonly transactions = new UnstableTransactions();
  private end = 0;
  private expirationMs: number;

  constructor(expirationMs: number) {
    this.expirationMs = expirationMs;
  }

  setExpiration(expirationMs: number): void {
    this.expirationMs = expirationMs;
  }

  get size(): number {
    return this.byId.size;
  }

  /** The states reflect every batch below this offset. */
  get endOffset(): number {
    return this.end;
  }

  /** Returns whether the batch can be appended, is a duplicate, or must be rejected. */
  check(info: BatchInfo, nowMs: number): ProducerCheck {
    if (info.producerId < 0) return APPEND;
    const state = this.byId.get(info.producerId);
    if (state === undefined || this.isExpired(state, nowMs)) return APPEND;
    return checkBatch(state, info);
  }

  /** Checks whether a marker can be written (Kafka's `ProducerAppendInfo.appendEndTxnMarker`). */
  checkMarker(marker: MarkerToCheck, transactionVersion: number): MarkerProblem | undefined {
    const state = this.byId.get(marker.producerId);
    return state === undefined ? undefined : checkMarker(state, marker, transactionVersion);
  }

  /**
   * Applies an appended batch without validating it. Call it in log order, with `marker` for a
   * control batch. Returns the transaction that the marker aborted, if any.
   */
  update(info: BatchInfo, nowMs: number, marker?: EndMarker): AbortedTransaction | undefined {
    this.end = info.lastOffset + 1;
    if (!isRemembered(info.producerId)) return undefined;
    const state = this.stateOf(info, nowMs);
    if (info.producerEpoch !== state.epoch) {
      state.epoch = info.producerEpoch;
      state.batches.length = 0;
    }
    state.seenAtMs = nowMs;
    state.lastTimestamp = info.maxTimestamp;
    if (marker !== undefined) return this.endTransaction(state, info, marker);
    if (!info.isControl) this.remember(state, info, nowMs);
    return undefined;
  }

  /**
   * Remembers a rescanned batch below `endOffset`. The snapshot may lack it, since snapshots
   * without a companion file hold only one batch per producer.
   */
  recall(info: BatchInfo): void {
    const state = this.byId.get(info.producerId);
    if (state === undefined || info.isControl || info.producerEpoch !== state.epoch) return;
    const { batches } = state;
    const next = batches.findIndex(({ firstOffset }) => firstOffset >= info.baseOffset);
    if (next < 0 || batches[next]!.firstOffset === info.baseOffset) return;
    batches.splice(next, 0, batchOf(info));
    if (batches.length > BATCHES_REMEMBERED) batches.shift();
  }

  /**
   * Removes expired producers. Scans all of them, so call it periodically rather than per batch.
   */
  removeExpired(nowMs: number): number {
    let removed = 0;
    for (const [producerId, state] of this.byId) {
      if (!this.isExpired(state, nowMs)) continue;
      this.byId.delete(producerId);
      removed += 1;
    }
    return removed;
  }

  /** Whether the producer has an open transaction in this epoch. */
  hasTransaction(producerId: number, producerEpoch: number): boolean {
    const state = this.byId.get(producerId);
    return state?.transaction !== undefined && state.epoch === producerEpoch;
  }

  /** Returns the lowest epochs that a marker for this producer may have. */
  epochsOf(
    producerId: number,
  ): Pick<MarkerToCheck, "producerEpoch" | "coordinatorEpoch"> | undefined {
    const state = this.byId.get(producerId);
    return state && { producerEpoch: state.epoch, coordinatorEpoch: state.coordinatorEpoch };
  }

  /** Whether the producer has remembered batches to check its next sequence number against. */
  knows(producerId: number, nowMs: number): boolean {
    const state = this.byId.get(producerId);
    return state !== undefined && state.batches.length > 0 && !this.isExpired(state, nowMs);
  }

  describe(nowMs: number): ActiveProducer[] {
    const active: ActiveProducer[] = [];
    for (const [producerId, state] of this.byId) {
      if (this.isExpired(state, nowMs)) continue;
      active.push({
        producerId,
        producerEpoch: state.epoch,
        lastSequence: state.batches.at(-1)?.lastSequence ?? NO_SEQUENCE,
        lastTimestampMs: state.lastTimestamp,
        coordinatorEpoch: state.coordinatorEpoch,
        currentTransactionStartOffset: state.transaction?.firstOffset ?? -1,
      });
    }
    return active;
  }

  /** Returns what compaction must keep so that producer state can be rebuilt from the log. */
  lastOfProducers(nowMs: number): LastOfProducers {
    const all = new Map<number, { offset: number; epoch: number }>();
    for (const [producerId, state] of this.byId) {
      if (this.isExpired(state, nowMs)) continue;
      const offset = state.batches.at(-1)?.lastOffset ?? -1;
      all.set(producerId, { offset, epoch: state.epoch });
    }
    return all;
  }

  /** Clears all state and restarts at `endOffset`. */
  clear(endOffset: number): void {
    this.byId.clear();
    this.transactions.clear();
    this.end = endOffset;
  }

  /** Advances past offsets that have no batches in the log. */
  skipTo(endOffset: number): void {
    this.end = Math.max(this.end, endOffset);
  }

  /** Encodes a snapshot in Kafka's format, which holds one batch per producer. */
  snapshot(): Uint8Array {
    const entries: ProducerSnapshotEntry[] = [];
    for (const [producerId, state] of this.byId) {
      const last = state.batches.at(-1);
      entries.push({
        producerId,
        producerEpoch: state.epoch,
        lastSequence: last?.lastSequence ?? NO_SEQUENCE,
        lastOffset: last?.lastOffset ?? -1,
        offsetDelta: last === undefined ? 0 : last.lastOffset - last.firstOffset,
        timestamp: state.lastTimestamp,
        coordinatorEpoch: state.coordinatorEpoch,
        currentTransactionFirstOffset: state.transaction?.firstOffset ?? -1,
      });
    }
    return encodeProducerSnapshot(entries);
  }

  /** Returns the first offset of the oldest remembered batch, or `Infinity`. */
  firstRemembered(): number {
    let first = Infinity;
    for (const { batches } of this.byId.values()) {
      first = Math.min(first, batches[0]?.firstOffset ?? Infinity);
    }
    return first;
  }

  /** Encodes the batches that `snapshot` omits. Returns undefined if it omits nothing. */
  earlierBatches(snapshot: Uint8Array): Uint8Array | undefined {
    const earlier = new Map<number, EarlierBatch[]>();
    for (const [producerId, { batches }] of this.byId) {
      if (batches.length < 2) continue;
      const all = batches.slice(0, -1).map(({ firstOffset, lastOffset, ...batch }) => ({
        ...batch,
        firstOffset,
        offsetDelta: lastOffset - firstOffset,
      }));
      earlier.set(producerId, all);
    }
    return earlier.size === 0 ? undefined : encodeEarlierBatches(earlier, snapshotCrcOf(snapshot));
  }

  /** Call after `load`. Ignores a file that belongs to a different snapshot. */
  loadEarlier(bytes: Uint8Array, snapshot: Uint8Array): void {
    const earlier = decodeEarlierBatches(bytes, snapshotCrcOf(snapshot));
    for (const [producerId, batches] of earlier ?? []) {
      this.byId.get(producerId)?.batches.unshift(...batches.map(rememberedBatch));
    }
  }

  /** Replaces all state with a snapshot taken at `offset`. A corrupt snapshot changes nothing. */
  load(bytes: Uint8Array, offset: number, nowMs: number): Outcome<null> {
    const decoded = decodeProducerSnapshot(bytes);
    if (!decoded.ok) return decoded;
    if (decoded.value.some((entry) => entry.lastOffset >= offset)) {
      return failure(
        "corrupt",
        `the producer snapshot for offset ${offset} contains later offsets`,
      );
    }
    this.clear(offset);
    for (const entry of decoded.value) {
      this.byId.set(entry.producerId, {
        epoch: entry.producerEpoch,
        coordinatorEpoch: entry.coordinatorEpoch,
        lastTimestamp: entry.timestamp,
        transaction: undefined,
        seenAtMs: nowMs,
        batches: entry.lastOffset < 0 ? [] : [lastBatchOf(entry)],
      });
    }
    this.loadTransactions(decoded.value, nowMs);
    return success(null);
  }

  /** Restores open transactions in log order, which the snapshot doesn't preserve. */
  private loadTransactions(entries: readonly ProducerSnapshotEntry[], nowMs: number): void {
    const open = entries.filter((entry) => entry.currentTransactionFirstOffset >= 0);
    open.sort((a, b) => a.currentTransactionFirstOffset - b.currentTransactionFirstOffset);
    for (const { producerId, currentTransactionFirstOffset: firstOffset } of open) {
      const transaction = this.transactions.begin(producerId, firstOffset, nowMs);
      this.byId.get(producerId)!.transaction = transaction;
    }
  }

  private stateOf(info: BatchInfo, nowMs: number): ProducerState {
    let state = this.byId.get(info.producerId);
    if (state !== undefined && !this.isExpired(state, nowMs)) return state;
    state = {
      epoch: info.producerEpoch,
      coordinatorEpoch: -1,
      lastTimestamp: -1,
      transaction: undefined,
      seenAtMs: nowMs,
      batches: [],
    };
    this.byId.set(info.producerId, state);
    return state;
  }

  private remember(state: ProducerState, info: BatchInfo, nowMs: number): void {
    if (state.batches.length >= BATCHES_REMEMBERED) state.batches.shift();
    state.batches.push(batchOf(info));
    if (info.isTransactional) {
      state.transaction ??= this.transactions.begin(info.producerId, info.baseOffset, nowMs);
    }
  }

  private endTransaction(
    state: ProducerState,
    { producerId, lastOffset }: BatchInfo,
    { isCommit, coordinatorEpoch }: EndMarker,
  ): AbortedTransaction | undefined {
    state.coordinatorEpoch = coordinatorEpoch;
    const { transaction } = state;
    if (transaction === undefined) return undefined;
    state.transaction = undefined;
    this.transactions.end(transaction, lastOffset);
    if (isCommit) return undefined;
    const { firstOffset } = transaction;
    const lastStableOffset = this.transactions.firstOpen?.firstOffset ?? lastOffset + 1;
    return { producerId, firstOffset, lastOffset, lastStableOffset };
  }

  private isExpired(state: ProducerState, nowMs: number): boolean {
    return state.transaction === undefined && nowMs - state.seenAtMs >= this.expirationMs;
  }
}

/**
 * -1 means no producer. Kafka stores any ID that a client invents, but IDs above 2^53 can't be told
 * apart as numbers. Clients can't send those to Gofka (`hasExactNumbers`).
 */
function isRemembered(producerId: number): boolean {
  return producerId >= 0 && producerId <= Number.MAX_SAFE_INTEGER;
}

const SEQUENCE_MAX = 0x7fff_ffff;

type RememberedBatch = {
  readonly firstSequence: number;
  readonly lastSequence: number;
  readonly firstOffset: number;
  readonly lastOffset: number;
  readonly timestamp: Timestamp;
};

export function batchOf(info: BatchInfo): RememberedBatch {
  return {
    firstSequence: info.baseSequence,
    lastSequence: info.lastSequence,
    firstOffset: info.baseOffset,
    lastOffset: info.lastOffset,
    timestamp: info.maxTimestamp,
  };
}

function rememberedBatch(batch: EarlierBatch): RememberedBatch {
  const { firstOffset, offsetDelta, firstSequence, timestamp } = batch;
  // Sequence numbers wrap from 2^31 - 1 to 0. A batch without them has -1 for both.
  const lastSequence =
    firstSequence < 0 ? firstSequence : (firstSequence + offsetDelta) % (SEQUENCE_MAX + 1);
  const lastOffset = firstOffset + offsetDelta;
  return { firstSequence, lastSequence, firstOffset, lastOffset, timestamp };
}

function lastBatchOf(entry: ProducerSnapshotEntry): RememberedBatch {
  const { lastSequence, lastOffset, offsetDelta, timestamp } = entry;
  const firstSequence = lastSequence - offsetDelta;
  return {
    // Sequence numbers wrap from 2^31 - 1 to 0.
    firstSequence: firstSequence < 0 ? firstSequence + SEQUENCE_MAX + 1 : firstSequence,
    lastSequence,
    firstOffset: lastOffset - offsetDelta,
    lastOffset,
    timestamp,
  };
}

// ------------------------------------------------------------ validation
//
// Validates a batch or a transaction marker against its producer's state (Kafka's
// `ProducerAppendInfo`; KIP-98, KIP-360, KIP-890).

const NO_SEQUENCE = -1;
const NO_EPOCH = -1;

/** Kafka error codes, repeated here because storage doesn't import the full table. */
export const OUT_OF_ORDER_SEQUENCE_NUMBER = 45;
export const INVALID_PRODUCER_EPOCH = 47;
export const INVALID_TXN_STATE = 48;

type ProducerErrorCode =
  | typeof OUT_OF_ORDER_SEQUENCE_NUMBER
  | typeof INVALID_PRODUCER_EPOCH
  | typeof INVALID_TXN_STATE;

type ProducerCheck =
  | { readonly kind: "append" }
  /** The batch is already in the log. Respond with the result of the original append. */
  | {
      readonly kind: "duplicate";
      readonly baseOffset: number;
      readonly lastOffset: number;
      readonly timestamp: Timestamp;
    }
  | { readonly kind: "error"; readonly code: ProducerErrorCode; readonly detail: string };

/** Kafka's highest epoch. A producer that has reached it can't be bumped. */
const EPOCH_MAX = 0x7fff;

type MarkerToCheck = {
  readonly producerId: number;
  readonly producerEpoch: number;
  readonly coordinatorEpoch: number;
};
type MarkerProblem = "stale producer epoch" | "stale coordinator epoch";

const APPEND: ProducerCheck = { kind: "append" };

type ProducerState = {
  epoch: number;
  coordinatorEpoch: number;
  /** Max record timestamp of the last batch or marker. Not wall-clock time. */
  lastTimestamp: Timestamp;
  /** The open transaction, if any. */
  transaction: UnstableTransaction | undefined;
  /**
   * Wall-clock time of the last activity. Record timestamps can be arbitrary, so expiry uses this.
   */
  seenAtMs: number;
  /** Oldest first, at most `BATCHES_REMEMBERED`. */
  readonly batches: RememberedBatch[];
};

/** Checks a batch from a known producer. */
function checkBatch(state: ProducerState, info: BatchInfo): ProducerCheck {
  const same = findSame(state, info);
  if (same !== undefined) {
    const { firstOffset, lastOffset, timestamp } = same;
    return { kind: "duplicate", baseOffset: firstOffset, lastOffset, timestamp };
  }
  if (info.producerEpoch < state.epoch) {
    return refuse(
      INVALID_PRODUCER_EPOCH,
      `the batch has producer epoch ${info.producerEpoch}, but a producer with epoch ${state.epoch} has taken over`,
    );
  }
  if (info.isControl) return APPEND;
  // Transactional offset commits come from the coordinator and have no sequence numbers.
  if (info.baseSequence >= 0 && !isInOrder(state, info)) {
    const expected = state.batches.at(-1)?.lastSequence ?? NO_SEQUENCE;
    return refuse(
      OUT_OF_ORDER_SEQUENCE_NUMBER,
      `the batch has sequence number ${info.baseSequence} at epoch ${info.producerEpoch}, but the last one ` +
        `was ${expected} at epoch ${state.epoch}`,
    );
  }
  if (state.transaction !== undefined && !info.isTransactional) {
    return refuse(
      INVALID_TXN_STATE,
      "the producer has an open transaction, and the batch is not part of it",
    );
  }
  return APPEND;
}

/** From transaction version 2 on, every transaction ends with a new epoch. */
export function checkMarker(
  state: ProducerState,
  { producerEpoch, coordinatorEpoch }: MarkerToCheck,
  transactionVersion: number,
): MarkerProblem | undefined {
  const { epoch, transaction } = state;
  // A duplicate marker has already ended its transaction, so the open one must be a later one.
  const isOfEarlier =
    transactionVersion >= 2 &&
    producerEpoch === epoch &&
    transaction !== undefined &&
    epoch < EPOCH_MAX;
  if (producerEpoch < epoch || isOfEarlier) return "stale producer epoch";
  return coordinatorEpoch < state.coordinatorEpoch ? "stale coordinator epoch" : undefined;
}

function findSame(state: ProducerState, info: BatchInfo): RememberedBatch | undefined {
  if (info.producerEpoch !== state.epoch || info.baseSequence < 0) return undefined;
  return state.batches.find(
    (batch) =>
      batch.firstSequence === info.baseSequence && batch.lastSequence === info.lastSequence,
  );
}

function isInOrder(state: ProducerState, info: BatchInfo): boolean {
  if (info.producerEpoch !== state.epoch) {
    return info.baseSequence === 0 || state.epoch === NO_EPOCH;
  }
  if (state.epoch === NO_EPOCH) return true;
  const last = state.batches.at(-1)?.lastSequence ?? NO_SEQUENCE;
  return info.baseSequence === (last === SEQUENCE_MAX ? 0 : last + 1);
}

function refuse(code: ProducerErrorCode, detail: string): ProducerCheck {
  return { kind: "error", code, detail };
}
