// What transaction coordinators and their transactions hear: the public face of actors/transaction.
//
// A coordinator has a partition of `__transaction_state`, and its key and worker. It has a transaction for each
// transactional id with something under way; whose key is that of the coordinator, a slash and the id. Requests are
// sent to the coordinator, which passes them on.

import type { TransactionSettings as Config } from "../../config/broker-config.ts";
import type { ErrorCode } from "../../../protocol/src/kafka/error-codes.ts";
import type { ActorRef, Call, Cast, Spawnable } from "../../runtime/actor.ts";
import { refTo } from "../../runtime/actor.ts";
import { placePartition } from "../partition/messages.ts";

/** As the records of `__transaction_state` name it. */
export type PartitionOfTransaction = { readonly topicName: string; readonly index: number };

export type ProducerIdentity = { readonly producerId: number; readonly producerEpoch: number };

/** Kafka's names (`TransactionState`), and its numbers: their places here. */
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
 * What is known of a transactional id. Never changed in place. It is what a record of `__transaction_state` has, and
 * the last epoch, which only its coordinator remembers.
 */
export type TransactionState = ProducerIdentity & {
  readonly status: Status;
  /** Before this one; -1: none, as of the next two. */
  readonly previousProducerId: number;
  /** The producer goes on by it when its transaction has ended: the epochs of this one are used up. */
  readonly nextProducerId: number;
  /** With which the producer may come again that has not heard of its new one. */
  readonly lastProducerEpoch: number;
  readonly timeoutMs: number;
  readonly topics: readonly TopicOfTransaction[];
  /** -1: no transaction. */
  readonly startedMs: number;
  readonly updatedMs: number;
  /** KIP-890: what the producer goes by. 2: every end of a transaction has an epoch of its own. */
  readonly transactionVersion: number;
};

// ------------------------------------------------------------ requests

export type ProducerIdReply =
  | (ProducerIdentity & { readonly errorCode: ErrorCode })
  /** Asked without a `freshProducerId` where one is needed: to be asked again with one. */
  | { readonly needsProducerId: true };

/** One for each partition that was asked about, in the same order. */
export type PartitionsReply = { readonly errorCodes: readonly ErrorCode[] };

export type TransactionRequests = {
  /** `producerId` and `producerEpoch` are what the producer has (KIP-360); -1: nothing. */
  initProducerId: Call<
    ProducerIdentity & {
      readonly transactionalId: string;
      readonly timeoutMs: number;
      /** That nobody has; -1: none was taken. */
      readonly freshProducerId: number;
    },
    ProducerIdReply
  >;
  addPartitions: Call<
    ProducerIdentity & {
      readonly transactionalId: string;
      readonly partitions: readonly PartitionOfTransaction[];
      /** Nothing is added, and partitions that are not part of the transaction are told so. */
      readonly verifyOnly: boolean;
      /** KIP-890: what the producer goes by. */
      readonly transactionVersion: number;
      /**
       * For how long the answer may wait for the end of the transaction before, instead of being
       * CONCURRENT_TRANSACTIONS.
       */
      readonly waitMs: number;
    },
    PartitionsReply
  >;
  /** Answered when the decision is durable, with whom the producer is from now on. */
  endTransaction: Call<
    ProducerIdentity & {
      readonly transactionalId: string;
      readonly isCommit: boolean;
      readonly transactionVersion: number;
      /** As for `initProducerId`: for a producer whose epochs are used up. */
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

/** With its coordinator: `<topic id>-<index>` is what stands before the first slash. */
export function placeTransaction(key: string, workerCount: number): number {
  return placePartition(key.slice(0, key.indexOf("/")), workerCount);
}

export type TransactionSettings = {
  readonly transactionalId: string;
  /** Of its partition of `__transaction_state`. */
  readonly topicId: string;
  readonly index: number;
  readonly coordinatorEpoch: number;
  /** Null: nobody has heard of the id. */
  readonly state: TransactionState | null;
  /** The cluster's `transaction.version`. */
  readonly clusterVersion: number;
  /** The actor ends once it has been idle for this long. */
  readonly idleMs: number;
};

/** For the coordinator, which creates them. */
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

/** What may change while it serves. */
export type CoordinatorConfig = {
  readonly config: Config;
  /** The cluster's `transaction.version`. */
  readonly clusterVersion: number;
};

export type TransactionCoordinatorSettings = CoordinatorConfig & {
  /** Of `__transaction_state`. */
  readonly topicId: string;
  readonly index: number;
  /** Of its partition: later coordinators of it have a higher one. */
  readonly leaderEpoch: number;
};

/** For the broker, which creates the coordinators of its worker. */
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
  /** Empty filters let everything through; so does a negative duration. */
  listTransactions: Call<
    {
      readonly statuses: readonly string[];
      readonly producerIds: readonly number[];
      readonly runsForMs: number;
    },
    { readonly errorCode: ErrorCode; readonly transactions: readonly ListedTransaction[] }
  >;
  /** Whether one of its transactions has that partition, or is still to end in it. */
  knowsTransaction: Call<
    ProducerIdentity & PartitionOfTransaction,
    { readonly errorCode: ErrorCode; readonly isKnown: boolean }
  >;

  configure: Cast<CoordinatorConfig>;
  /** Takes no more requests; what is being written still gets its answer. */
  drain: Cast<Record<string, never>>;
  /** Ends the coordinator's transactions here; after the answer it may be stopped. */
  resign: Call<Record<string, never>, Record<string, never>>;

  // From its transactions.

  /** The next state of an id: answered when it is durable, or not to be had. */
  store: Call<
    { readonly transactionalId: string; readonly state: TransactionState },
    { readonly errorCode: ErrorCode }
  >;
  /** Nothing is under way. `heard` is how many messages it had got, so that none is lost with it. */
  transactionIdle: Cast<{ readonly transactionalId: string; readonly requestCount: number }>;
};
