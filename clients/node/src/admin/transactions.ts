// Lists and describes transactions and producers, and aborts hanging transactions.

import { ErrorCode } from "../../../../protocol/src/kafka/error-codes.ts";
import {
  WriteTxnMarkersRequest,
  WriteTxnMarkersResponse,
} from "../../../../protocol/src/kafka/messages/27-write-txn-markers.ts";
import {
  DescribeProducersRequest,
  DescribeProducersResponse,
} from "../../../../protocol/src/kafka/messages/61-describe-producers.ts";
import {
  DescribeTransactionsRequest,
  DescribeTransactionsResponse,
} from "../../../../protocol/src/kafka/messages/65-describe-transactions.ts";
import {
  ListTransactionsRequest,
  ListTransactionsResponse,
} from "../../../../protocol/src/kafka/messages/66-list-transactions.ts";
import { ClientError } from "../client-error.ts";
import { errorIn, LACKING } from "./answers.ts";
import { byTopic, inOrder } from "./parts.ts";
import type { AdminRequests, TopicPartition } from "./requests.ts";
import { KeyType } from "./requests.ts";

const listApi = { request: ListTransactionsRequest, response: ListTransactionsResponse };
const describeApi = {
  request: DescribeTransactionsRequest,
  response: DescribeTransactionsResponse,
};
const producersApi = { request: DescribeProducersRequest, response: DescribeProducersResponse };
const markersApi = { request: WriteTxnMarkersRequest, response: WriteTxnMarkersResponse };

/** A transactional id and its state. */
export type ListedTransaction = {
  /** Transactional id. */
  readonly transactionalId: string;
  /** Node id of the transaction coordinator. */
  readonly coordinator: number;
  /** Producer id assigned to the transactional id. */
  readonly producerId: number;
  /** Transaction state, such as `Ongoing` or `CompleteCommit`. */
  readonly state: string;
};

/** Filter for `listTransactions`. An omitted field matches everything. */
export type TransactionFilter = {
  /** Matches these states, such as `Ongoing`. */
  readonly states?: readonly string[];
  /** Matches these producer ids. */
  readonly producerIds?: readonly number[];
  /** Matches transactions that have been open longer than this, in milliseconds. */
  readonly longerThanMs?: number | undefined;
  /** Matches transactional ids against this RE2 regular expression. */
  readonly idPattern?: string | undefined;
};

/** Result of `listTransactions`. */
export type ListedTransactions = {
  /** Matching transactions, sorted by transactional id. */
  readonly transactions: readonly ListedTransaction[];
  /** Errors by node id. Transactions coordinated by these brokers are missing from the list. */
  readonly errors: ReadonlyMap<number, ClientError>;
};

/** Queries every broker, because each knows only the transactions it coordinates. */
export async function listTransactions(
  requests: AdminRequests,
  { states = [], producerIds = [], longerThanMs, idPattern }: TransactionFilter = {},
): Promise<ListedTransactions> {
  const body = {
    stateFilters: states,
    producerIdFilters: producerIds,
    // Always send a requested filter, so that the request fails on an older broker instead of
    // ignoring it.
    ...(longerThanMs === undefined ? {} : { durationFilter: longerThanMs }),
    ...(idPattern === undefined ? {} : { transactionalIdPattern: idPattern }),
  };
  const answers = await requests.everyBroker(
    async (nodeId) => await requests.broker(nodeId, listApi, body, { mayRepeat: true }),
  );
  const transactions: ListedTransaction[] = [];
  const errors = new Map<number, ClientError>();
  for (const [coordinator, answer] of answers) {
    const error = answer instanceof ClientError ? answer : errorIn(answer, `broker ${coordinator}`);
    if (error !== null) errors.set(coordinator, error);
    if (answer instanceof ClientError) continue;
    for (const {
      transactionalId,
      producerId,
      transactionState: state,
    } of answer.transactionStates) {
      transactions.push({ transactionalId, coordinator, producerId, state });
    }
  }
  transactions.sort((a, b) => (a.transactionalId < b.transactionalId ? -1 : 1));
  return { transactions, errors };
}

/** The coordinator's view of a transactional id. */
export type DescribedTransaction = {
  /** Transactional id. */
  readonly transactionalId: string;
  /** Node id of the transaction coordinator, or -1 if unknown. */
  readonly coordinator: number;
  /** Transaction state, such as `Ongoing` or `CompleteCommit`. */
  readonly state: string;
  /** Producer id assigned to the transactional id. */
  readonly producerId: number;
  /** Current producer epoch. */
  readonly producerEpoch: number;
  /** Transaction timeout in milliseconds. */
  readonly timeoutMs: number;
  /** Start of the open transaction in milliseconds since 1970, or null if none is open. */
  readonly startedMs: number | null;
  /** Partitions in the open transaction. */
  readonly partitions: readonly TopicPartition[];
  /** Error for this transactional id, or null on success. */
  readonly error: ClientError | null;
};

export async function describeTransactions(
  requests: AdminRequests,
  transactionalIds: readonly string[],
): Promise<DescribedTransaction[]> {
  type TransactionReply = DescribeTransactionsResponse["transactionStates"][number] & {
    coordinator: number;
  };
  const ask = async (
    nodeId: number,
    some: readonly string[],
  ): Promise<readonly TransactionReply[]> => {
    const body = { transactionalIds: some };
    const answer = await requests.broker(nodeId, describeApi, body, { mayRepeat: true });
    const reported = new Map(answer.transactionStates.map((each) => [each.transactionalId, each]));
    return some.map((id) => {
      const state = reported.get(id);
      if (state === undefined) throw LACKING;
      return { ...state, coordinator: nodeId };
    });
  };
  const answers = await requests.coordinatorsOf(
    transactionalIds,
    KeyType.TRANSACTION,
    ask,
    ({ errorCode }) => errorCode,
  );
  return transactionalIds.map((transactionalId, at) => {
    const answer = answers[at]!;
    if (answer instanceof ClientError) return { ...noTransaction(transactionalId), error: answer };
    const { coordinator, producerId, producerEpoch, transactionStartTimeMs: startMs } = answer;
    return {
      ...{ transactionalId, coordinator, producerId, producerEpoch },
      state: answer.transactionState,
      timeoutMs: answer.transactionTimeoutMs,
      startedMs: startMs < 0 ? null : startMs,
      partitions: answer.topics.flatMap(({ topic, partitions }) =>
        partitions.map((partition) => ({ topic, partition })),
      ),
      error: errorIn(answer, transactionalId),
    };
  });
}

function noTransaction(transactionalId: string): Omit<DescribedTransaction, "error"> {
  return {
    ...{ transactionalId, coordinator: -1, state: "", producerId: -1, producerEpoch: -1 },
    ...{ timeoutMs: 0, startedMs: null, partitions: [] },
  };
}

/** A producer's state in one partition. */
export type ActiveProducer = {
  /** Producer id. */
  readonly producerId: number;
  /** Producer epoch. */
  readonly producerEpoch: number;
  /** Sequence number of the producer's last record. */
  readonly lastSequence: number;
  /** Timestamp of the producer's last record, in milliseconds since 1970. */
  readonly lastTimestampMs: number;
  /** Coordinator epoch of the last transaction marker, or -1 if there isn't one. */
  readonly coordinatorEpoch: number;
  /** First offset of the producer's open transaction, or null if none is open. */
  readonly transactionStart: number | null;
};

/** The producers of one partition. */
export type PartitionProducers = TopicPartition & {
  /** Idempotent and transactional producers that the leader tracks. */
  readonly producers: readonly ActiveProducer[];
  /** Error for this partition, or null on success. */
  readonly error: ClientError | null;
};

/** Returns the partitions in the order requested. */
export async function describeProducers(
  requests: AdminRequests,
  partitions: readonly TopicPartition[],
): Promise<PartitionProducers[]> {
  const ask = async (nodeId: number, some: readonly TopicPartition[]) => {
    const topics = [...byTopic(some)].map(([name, each]) => ({
      name,
      partitionIndexes: each.map(({ partition }) => partition),
    }));
    const answer = await requests.broker(nodeId, producersApi, { topics }, { mayRepeat: true });
    const reported = answer.topics.flatMap(({ name, partitions: each }) =>
      each.map((partition) => [name, partition.partitionIndex, partition] as const),
    );
    return inOrder(some, reported);
  };
  const answers = await requests.leadersOf(partitions, ask, (each) => each?.errorCode ?? 0);
  return partitions.map(({ topic, partition }, at) => {
    const answer = answers[at] ?? LACKING;
    if (answer instanceof ClientError) return { topic, partition, producers: [], error: answer };
    const producers = answer.activeProducers.map((each) => ({
      producerId: each.producerId,
      producerEpoch: each.producerEpoch,
      lastSequence: each.lastSequence,
      lastTimestampMs: Number(each.lastTimestamp),
      coordinatorEpoch: each.coordinatorEpoch,
      transactionStart: each.currentTxnStartOffset < 0 ? null : each.currentTxnStartOffset,
    }));
    return { topic, partition, producers, error: errorIn(answer, `${topic}-${partition}`) };
  });
}

/**
 * Identifies a transaction in one partition. You can pass a result of `findHangingTransactions`.
 */
export type TransactionToAbort = TopicPartition &
  Pick<ActiveProducer, "producerId" | "producerEpoch" | "coordinatorEpoch">;

/** Aborts a hanging transaction in one partition, bypassing its coordinator. */
export async function abortTransaction(
  requests: AdminRequests,
  transaction: TransactionToAbort,
): Promise<void> {
  const { topic, partition, producerId, producerEpoch, coordinatorEpoch } = transaction;
  const marker = {
    ...{ producerId, producerEpoch, transactionResult: false },
    topics: [{ name: topic, partitionIndexes: [partition] }],
    coordinatorEpoch: Math.max(coordinatorEpoch, 0),
  };
  const ask = async (nodeId: number) => {
    const answer = await requests.broker(nodeId, markersApi, { markers: [marker] });
    const reported = answer.markers[0]?.topics[0]?.partitions[0];
    return [reported?.errorCode ?? ErrorCode.UNKNOWN_SERVER_ERROR];
  };
  const [code = 0] = await requests.leadersOf([transaction], ask, (each) => each);
  const about = `${topic}-${partition}`;
  const error = code instanceof ClientError ? code : errorIn({ errorCode: code }, about);
  if (error !== null) throw error;
}
