// What a request does to a transaction, by the state that this one is in: one file for each, with Kafka's codes
// (`TransactionCoordinator`, `TransactionMetadata`). Nothing here changes or writes anything.

import { ErrorCode } from "../../../../protocol/src/kafka/error-codes.ts";
import type { PartitionOfTransaction, ProducerIdentity, TransactionState } from "../messages.ts";

export type Decision =
  | { readonly does: "refuse"; readonly errorCode: ErrorCode }
  /** There is nothing to be changed: the producer is told who it is. */
  | { readonly does: "answer" }
  /** `errorCode`: the change is made, and the producer has to come again. */
  | {
      readonly does: "change";
      readonly to: TransactionState;
      readonly errorCode?: ErrorCode;
    }
  /** The transaction before is being ended, and then it can be decided. */
  | { readonly does: "wait" }
  /** To be asked again with a fresh one. */
  | { readonly does: "needProducerId" };

export type Init = ProducerIdentity & {
  readonly timeoutMs: number;
  readonly freshProducerId: number;
  /** `transaction.version` of the cluster: by what a producer is fenced. */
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

/** Undefined: it is the producer that the transactional id belongs to. */
export function identityError(
  { producerId, producerEpoch }: ProducerIdentity,
  request: ProducerIdentity,
): Decision | undefined {
  if (request.producerId !== producerId) return unknownProducer;
  return request.producerEpoch === producerEpoch ? undefined : fenced;
}
