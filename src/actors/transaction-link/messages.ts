// What the transaction link hears: the public face of actors/transaction-link. One on each worker that has
// partitions. Partitions ask transaction coordinators through it, and those write markers into partitions, on
// whichever node they are.

import type { ErrorCode } from "../../../protocol/src/kafka/error-codes.ts";
import type { ActorRef, Call, Cast } from "../../runtime/actor.ts";
import { refTo } from "../../runtime/actor.ts";
import type { KnownBroker } from "../replication/messages.ts";
import type {
  PartitionOfTransaction,
  PartitionsReply,
  ProducerIdentity,
} from "../transaction/messages.ts";

export const transactionLinkKind = "transaction-link";

export function transactionLinkRef(workerIndex: number): ActorRef<TransactionLinkProtocol> {
  return refTo(transactionLinkKind, String(workerIndex));
}

export type TransactionLinkSettings = {
  readonly nodeId: number;
  /** How long a partition may wait to become part of a transaction while the one before ends. */
  readonly addPatienceMs: number;
};

/** How a transaction has ended, for a partition that it has written to. */
export type TransactionMarker = ProducerIdentity & {
  /** The leader epoch of the coordinator's partition of `__transaction_state`. */
  readonly coordinatorEpoch: number;
  readonly isCommit: boolean;
  /** 2: the producer's epoch is bumped at the end of each transaction, and the marker has the new one. */
  readonly transactionVersion: number;
};

/** What came of partitions' questions whether they are part of a transaction. */
export type JoinsReading = {
  /** Microseconds until a coordinator had answered: a histogram (base/histogram.ts). */
  readonly times: Uint8Array;
  /** Partitions that are not, or for which nobody has answered. */
  readonly failed: number;
};

export type TransactionLinkProtocol = {
  /** For the meter of this worker. */
  read: Call<Record<string, never>, JoinsReading>;
  /**
   * From a partition, before the first batch of a transaction: is it part of one? `adds`: it becomes so by this
   * (Produce 12+, TxnOffsetCommit 5+).
   */
  joinTransaction: Call<
    ProducerIdentity &
      PartitionOfTransaction & { readonly transactionalId: string; readonly adds: boolean },
    { readonly errorCode: ErrorCode }
  >;
  /**
   * From a coordinator, and for WriteTxnMarkers. Answers in the order given, one code a partition. A partition
   * of `__consumer_offsets` gets its marker by way of its group coordinator.
   */
  writeMarkers: Call<
    {
      readonly marker: TransactionMarker;
      readonly partitions: readonly PartitionOfTransaction[];
    },
    PartitionsReply
  >;
  /**
   * From a partition with a transaction that has been open for longer than any may be: does any coordinator know
   * of it? null: not all could be asked.
   */
  isUnderWay: Call<
    ProducerIdentity & PartitionOfTransaction,
    { readonly isUnderWay: boolean | null }
  >;

  // From the broker actor of its worker.

  /** All brokers there are, this one among them; said on every change. */
  brokersKnown: Cast<{ readonly brokers: readonly KnownBroker[] }>;
  /** Brokers that have just been fenced. */
  brokersFenced: Cast<{ readonly nodeIds: readonly number[] }>;
  /** Who leads the partitions of `__transaction_state`; -1: nobody. */
  coordinatorsMoved: Cast<{ readonly topicId: string; readonly leaders: readonly number[] }>;
};
