// Whether a batch fits what is known of its producer, and whether a transaction may end with a marker
// (`ProducerAppendInfo` of Kafka; KIP-98, KIP-360, KIP-890).
//
// Hot: once per idempotent batch.

import type { Timestamp } from "../../protocol/src/kafka/record-batch.ts";
import type { BatchInfo } from "./batch-info.ts";
import type { RememberedBatch } from "./remembered-batches.ts";
import { SEQUENCE_MAX } from "./remembered-batches.ts";
import type { UnstableTransaction } from "./unstable-transactions.ts";

export const NO_SEQUENCE = -1;
const NO_EPOCH = -1;

/** Values of Kafka's error codes; storage does not know the whole table. */
export const OUT_OF_ORDER_SEQUENCE_NUMBER = 45;
export const INVALID_PRODUCER_EPOCH = 47;
export const INVALID_TXN_STATE = 48;

export type ProducerErrorCode =
  | typeof OUT_OF_ORDER_SEQUENCE_NUMBER
  | typeof INVALID_PRODUCER_EPOCH
  | typeof INVALID_TXN_STATE;

export type ProducerCheck =
  | { readonly kind: "append" }
  /** The very same batch is in the log already: the answer is that of its first append. */
  | {
      readonly kind: "duplicate";
      readonly baseOffset: number;
      readonly lastOffset: number;
      readonly timestamp: Timestamp;
    }
  | { readonly kind: "error"; readonly code: ProducerErrorCode; readonly detail: string };

/** Kafka gives out none above; that of a producer whose epochs are used up stays. */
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
  /** The largest timestamp of the last batch or marker: record time, not the wall clock. */
  lastTimestamp: Timestamp;
  /** The one that is open. */
  transaction: UnstableTransaction | undefined;
  /** By the wall clock of this process: record time may be of any year. */
  heardOfMs: number;
  /** Oldest first, at most `BATCHES_REMEMBERED`. */
  readonly batches: RememberedBatch[];
};

/** The producer is known. */
export function checkBatch(state: ProducerState, info: BatchInfo): ProducerCheck {
  const same = findSame(state, info);
  if (same !== undefined) {
    const { firstOffset, lastOffset, timestamp } = same;
    return { kind: "duplicate", baseOffset: firstOffset, lastOffset, timestamp };
  }
  if (info.producerEpoch < state.epoch) {
    return refuse(
      INVALID_PRODUCER_EPOCH,
      `the batch has producer epoch ${info.producerEpoch}, and a producer with epoch ${state.epoch} has taken over`,
    );
  }
  if (info.isControl) return APPEND;
  // Commits of offsets inside a transaction come from the coordinator, without sequences.
  if (info.baseSequence >= 0 && !isInOrder(state, info)) {
    const expected = state.batches.at(-1)?.lastSequence ?? NO_SEQUENCE;
    return refuse(
      OUT_OF_ORDER_SEQUENCE_NUMBER,
      `the batch has sequence number ${info.baseSequence} at epoch ${info.producerEpoch}, and the last one ` +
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

/** `transactionVersion`: from 2 on each end of a transaction has an epoch of its own. */
export function checkMarker(
  state: ProducerState,
  { producerEpoch, coordinatorEpoch }: MarkerToCheck,
  transactionVersion: number,
): MarkerProblem | undefined {
  const { epoch, transaction } = state;
  // One that is told twice has ended its transaction already; what is open now is a later one.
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
