// Public messages of transaction coordinators and their transaction actors.
//
// A coordinator has the same key and worker as its partition of `__transaction_state`. It runs one
// actor per active transactional ID, with the key `<coordinator key>/<transactional ID>`. Send
// requests to the coordinator, which forwards them.

import type { TransactionSettings as Config } from "../../config/broker-config.ts";
import type { ErrorCode } from "../../../protocol/src/kafka/error-codes.ts";
import type { ActorRef, Call, Cast, Spawnable } from "../../runtime/actor.ts";
import { refTo } from "../../runtime/actor.ts";
import { placePartition } from "../partition/messages.ts";

/** A partition, identified by topic name as in `__transaction_state`. */
export type PartitionOfTransaction = { readonly topicName: string; readonly index: number };

export type ProducerIdentity = { readonly producerId: number; readonly producerEpoch: number };

/** Kafka's `TransactionState` names. The index is the number stored in records. */
export const statuses = [
  "Empty",
  "Ongoing",
  "PrepareCommit",
  "PrepareAbort",
  "CompleteCommit",
  "CompleteAbort",
  "Dead",
  "PrepareEpochFence",
] as const;
export type Status = (typeof statuses)[number];

export type TopicOfTransaction = {
  readonly topic: string;
  readonly partitionIds: readonly number[];
};

/**
 * The immutable state of a transactional ID: the fields of its `__transaction_state` record, plus
 * `lastProducerEpoch`, which is kept only in memory.
 */
export type TransactionState = ProducerIdentity & {
  readonly status: Status;
  /** -1 if there's none. The same goes for the next two fields. */
  readonly previousProducerId: number;
  /** The producer's ID after this transaction, if the current ID has run out of epochs. */
  readonly nextProducerId: number;
  /** The previous epoch, which a producer may retry with if it missed the response. */
  readonly lastProducerEpoch: number;
  readonly timeoutMs: number;
  readonly topics: readonly TopicOfTransaction[];
  /** -1 if there's no transaction. */
  readonly startedMs: number;
  readonly updatedMs: number;
  /**
   * The producer's transaction version (KIP-890). Version 2 bumps the epoch after every
   * transaction.
   */
  readonly transactionVersion: number;
};

// ------------------------------------------------------------ requests

export type ProducerIdReply =
  | (ProducerIdentity & { readonly errorCode: ErrorCode })
  /** The request needs a `freshProducerId`. Allocate one and retry. */
  | { readonly needsProducerId: true };

/** One error code per partition, in request order. */
export type PartitionsReply = { readonly errorCodes: readonly ErrorCode[] };

export type TransactionRequests = {
  /** `producerId` and `producerEpoch` are the producer's current ones (KIP-360), or -1. */
  initProducerId: Call<
    ProducerIdentity & {
      readonly transactionalId: string;
      readonly timeoutMs: number;
      /** An unused producer ID, or -1 if none was allocated. */
      readonly freshProducerId: number;
    },
    ProducerIdReply
  >;
  addPartitions: Call<
    ProducerIdentity & {
      readonly transactionalId: string;
      readonly partitions: readonly PartitionOfTransaction[];
      /** Adds nothing, and returns an error for partitions that aren't in the transaction. */
      readonly verifyOnly: boolean;
      /** The producer's transaction version (KIP-890). */
      readonly transactionVersion: number;
      /**
       * How long to wait for the previous transaction to end before returning
       * CONCURRENT_TRANSACTIONS.
       */
      readonly waitMs: number;
    },
    PartitionsReply
  >;
  /** Replies once the decision is durable, with the producer's next ID and epoch. */
  endTransaction: Call<
    ProducerIdentity & {
      readonly transactionalId: string;
      readonly isCommit: boolean;
      readonly transactionVersion: number;
      /** Used if the producer has run out of epochs. See `initProducerId`. */
      readonly freshProducerId: number;
    },
    ProducerIdReply
  >;
};

// ------------------------------------------------------------ a transaction

export const transactionKind = "transaction";

export function transactionRef(
  coordinatorKey: string,
  transactionalId: string,
): ActorRef<TransactionProtocol> {
  return refTo(transactionKind, `${coordinatorKey}/${transactionalId}`);
}

/**
 * Places the actor with its coordinator, whose key `<topic ID>-<index>` precedes the first slash.
 */
export function placeTransaction(key: string, workerCount: number): number {
  return placePartition(key.slice(0, key.indexOf("/")), workerCount);
}

export type TransactionSettings = {
  readonly transactionalId: string;
  /** Topic ID of `__transaction_state`. */
  readonly topicId: string;
  readonly index: number;
  readonly coordinatorEpoch: number;
  /** Null for a new transactional ID. */
  readonly state: TransactionState | null;
  /** The cluster's `transaction.version`. */
  readonly clusterVersion: number;
  /** The actor stops after being idle for this long. */
  readonly idleMs: number;
};

/** Lets the coordinator spawn transaction actors. */
export const spawnableTransaction: Spawnable<TransactionSettings> = { kind: transactionKind };

export type TransactionProtocol = TransactionRequests & {
  configure: Cast<{ readonly clusterVersion: number }>;
};

// ------------------------------------------------------------ a coordinator

export const transactionCoordinatorKind = "transaction-coordinator";

export function transactionCoordinatorRef(
  topicId: string,
  index: number,
): ActorRef<TransactionCoordinatorProtocol> {
  return refTo(transactionCoordinatorKind, `${topicId}-${index}`);
}

/** Settings that can change at runtime. */
export type CoordinatorConfig = {
  readonly config: Config;
  /** The cluster's `transaction.version`. */
  readonly clusterVersion: number;
};

export type TransactionCoordinatorSettings = CoordinatorConfig & {
  /** Topic ID of `__transaction_state`. */
  readonly topicId: string;
  readonly index: number;
  /** Leader epoch of the partition, used as the coordinator epoch. */
  readonly leaderEpoch: number;
};

/** Lets the broker actor spawn the coordinators on its worker. */
export const spawnableTransactionCoordinator: Spawnable<TransactionCoordinatorSettings> = {
  kind: transactionCoordinatorKind,
};

export type TransactionDescription = {
  readonly errorCode: ErrorCode;
  readonly state: TransactionState | null;
};

export type ListedTransaction = {
  readonly transactionalId: string;
  readonly producerId: number;
  readonly status: Status;
};

export type TransactionCoordinatorProtocol = TransactionRequests & {
  describeTransaction: Call<{ readonly transactionalId: string }, TransactionDescription>;
  /** An empty filter or a negative duration matches everything. */
  listTransactions: Call<
    {
      readonly statuses: readonly string[];
      readonly producerIds: readonly number[];
      readonly runsForMs: number;
    },
    { readonly errorCode: ErrorCode; readonly transactions: readonly ListedTransaction[] }
  >;
  /** Checks whether one of the producer's unfinished transactions includes the partition. */
  knowsTransaction: Call<
    ProducerIdentity & PartitionOfTransaction,
    { readonly errorCode: ErrorCode; readonly isKnown: boolean }
  >;

  configure: Cast<CoordinatorConfig>;
  /** Rejects new requests. Writes in flight are still answered. */
  drain: Cast<Record<string, never>>;
  /**
   * Stops the coordinator's transaction actors. After the reply, the coordinator can be stopped
   * too.
   */
  resign: Call<Record<string, never>, Record<string, never>>;

  // From its transactions.

  /** Writes an ID's next state. Replies once it's durable or the write has failed. */
  store: Call<
    { readonly transactionalId: string; readonly state: TransactionState },
    { readonly errorCode: ErrorCode }
  >;
  /**
   * The actor is idle. `requestCount` lets the coordinator detect a request that is still in
   * flight.
   */
  transactionIdle: Cast<{ readonly transactionalId: string; readonly requestCount: number }>;
};
