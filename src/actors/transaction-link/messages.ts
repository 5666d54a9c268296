// The transaction link's public messages. Each worker with partitions has one link. Partitions use
// it to reach transaction coordinators, and coordinators use it to write markers, on any node.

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
  /** How long a partition may wait to join a transaction while the previous one ends. */
  readonly addPatienceMs: number;
};

/** A transaction's outcome, to be written to one of its partitions. */
export type TransactionMarker = ProducerIdentity & {
  /** The leader epoch of the coordinator's partition of `__transaction_state`. */
  readonly coordinatorEpoch: number;
  readonly isCommit: boolean;
  /**
   * In version 2, the epoch is bumped at the end of each transaction, and the marker has the new
   * one.
   */
  readonly transactionVersion: number;
};

/** Statistics on partitions that join or verify a transaction. */
export type JoinsReading = {
  /** Histogram of coordinator response times in microseconds (base/histogram.ts). */
  readonly times: Uint8Array;
  /** Number of partitions that were rejected or got no answer. */
  readonly failed: number;
};

export type TransactionLinkProtocol = {
  /** Used by this worker's meter. */
  read: Call<Record<string, never>, JoinsReading>;
  /**
   * Verifies that a partition is in the transaction, before it appends the first batch. With
   * `adds`, also adds it (Produce 12+, TxnOffsetCommit 5+).
   */
  joinTransaction: Call<
    ProducerIdentity &
      PartitionOfTransaction & { readonly transactionalId: string; readonly adds: boolean },
    { readonly errorCode: ErrorCode }
  >;
  /**
   * Used by coordinators and by WriteTxnMarkers. Returns one error code per partition, in request
   * order. Markers for `__consumer_offsets` go through the group coordinator.
   */
  writeMarkers: Call<
    {
      readonly marker: TransactionMarker;
      readonly partitions: readonly PartitionOfTransaction[];
    },
    PartitionsReply
  >;
  /**
   * Checks whether any coordinator knows a transaction that has been open past the maximum timeout.
   * Returns null if some coordinators couldn't be reached.
   */
  isOngoing: Call<
    ProducerIdentity & PartitionOfTransaction,
    { readonly isOngoing: boolean | null }
  >;

  // From this worker's broker actor.

  /** All brokers, including this one. Sent on every change. */
  brokersKnown: Cast<{ readonly brokers: readonly KnownBroker[] }>;
  /** Brokers that have just been fenced. */
  brokersFenced: Cast<{ readonly nodeIds: readonly number[] }>;
  /** Leaders of the partitions of `__transaction_state`, or -1 where there's none. */
  coordinatorsMoved: Cast<{ readonly topicId: string; readonly leaders: readonly number[] }>;
};
