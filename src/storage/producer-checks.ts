// Validates a batch or a transaction marker against its producer's state (Kafka's
// `ProducerAppendInfo`; KIP-98, KIP-360, KIP-890).
//
// Hot: once per idempotent batch.

import type { Timestamp } from "../../protocol/src/kafka/record-batch.ts";
import type { BatchInfo } from "./batch-info.ts";
import type { RememberedBatch } from "./remembered-batches.ts";
import { SEQUENCE_MAX } from "./remembered-batches.ts";
import type { UnstableTransaction } from "./unstable-transactions.ts";

export const NO_SEQUENCE = -1;
const NO_EPOCH = -1;

/** Kafka error codes, repeated here because storage doesn't import the full table. */
export const OUT_OF_ORDER_SEQUENCE_NUMBER = 45;
export const INVALID_PRODUCER_EPOCH = 47;
export const INVALID_TXN_STATE = 48;

export type ProducerErrorCode =
  | typeof OUT_OF_ORDER_SEQUENCE_NUMBER
  | typeof INVALID_PRODUCER_EPOCH
  | typeof INVALID_TXN_STATE;

export type ProducerCheck =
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

export type MarkerToCheck = {
  readonly producerId: number;
  readonly producerEpoch: number;
  readonly coordinatorEpoch: number;
};
export type MarkerProblem = "stale producer epoch" | "stale coordinator epoch";

export const APPEND: ProducerCheck = { kind: "append" };

export type ProducerState = {
  epoch: number;
  coordinatorEpoch: number;
  /** Max record timestamp of the last batch or marker. Not wall-clock time. */
  lastTimestamp: Timestamp;
  /** The open transaction, if any. */
  transaction: UnstableTransaction | undefined;
  /**
   * Wall-clock time of the last activity. Record timestamps can be arbitrary, so expiry uses this.
   */
  heardOfMs: number;
  /** Oldest first, at most `BATCHES_REMEMBERED`. */
  readonly batches: RememberedBatch[];
};

/** Checks a batch from a known producer. */
export function checkBatch(state: ProducerState, info: BatchInfo): ProducerCheck {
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
