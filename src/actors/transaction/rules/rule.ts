// Types for the transaction rules. Each state has a file that decides what a request does, with
// Kafka's error codes (`TransactionCoordinator`, `TransactionMetadata`). Rules are pure functions.

import { ErrorCode } from "../../../../protocol/src/kafka/error-codes.ts";
import type { PartitionOfTransaction, ProducerIdentity, TransactionState } from "../messages.ts";

export type Decision =
  | { readonly does: "refuse"; readonly errorCode: ErrorCode }
  /** Reply with the current state, without changing it. */
  | { readonly does: "answer" }
  /** If `errorCode` is set, the change is made but the producer must retry. */
  | {
      readonly does: "change";
      readonly to: TransactionState;
      readonly errorCode?: ErrorCode;
    }
  /** Decide again once the previous transaction has ended. */
  | { readonly does: "wait" }
  /** The caller must retry with a fresh producer ID. */
  | { readonly does: "needProducerId" };

export type Init = ProducerIdentity & {
  readonly timeoutMs: number;
  readonly freshProducerId: number;
  /** The cluster's `transaction.version`, which determines how a producer is fenced. */
  readonly clusterVersion: number;
  readonly nowMs: number;
};

export type Add = ProducerIdentity & {
  readonly partitions: readonly PartitionOfTransaction[];
  readonly transactionVersion: number;
  readonly nowMs: number;
};

export type End = ProducerIdentity & {
  readonly isCommit: boolean;
  readonly transactionVersion: number;
  readonly freshProducerId: number;
  readonly nowMs: number;
};

export type Rules = {
  readonly initProducerId: (state: TransactionState, request: Init) => Decision;
  readonly addPartitions: (state: TransactionState, request: Add) => Decision;
  readonly endTransaction: (state: TransactionState, request: End) => Decision;
};

export function refuse(errorCode: ErrorCode): Decision {
  return { does: "refuse", errorCode };
}

export const invalidState = refuse(ErrorCode.INVALID_TXN_STATE);
export const concurrent = refuse(ErrorCode.CONCURRENT_TRANSACTIONS);
const unknownProducer = refuse(ErrorCode.INVALID_PRODUCER_ID_MAPPING);
export const fenced = refuse(ErrorCode.PRODUCER_FENCED);

/** Returns undefined if the request comes from the producer that owns the transactional ID. */
export function identityError(
  { producerId, producerEpoch }: ProducerIdentity,
  request: ProducerIdentity,
): Decision | undefined {
  if (request.producerId !== producerId) return unknownProducer;
  return request.producerEpoch === producerEpoch ? undefined : fenced;
}
