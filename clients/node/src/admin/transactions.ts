// Transactions: which there are, which partition each holds up, and the end of one that hangs.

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

export type ListedTransaction = {
  readonly transactionalId: string;
  readonly coordinator: number;
  readonly producerId: number;
  readonly state: string;
};

export type TransactionFilter = {
  readonly states?: readonly string[];
  readonly producerIds?: readonly number[];
  /** Those that have run longer than so. */
  readonly longerThanMs?: number | undefined;
  /** A regular expression of RE2. */
  readonly idPattern?: string | undefined;
};

export type ListedTransactions = {
  readonly transactions: readonly ListedTransaction[];
  readonly errors: ReadonlyMap<number, ClientError>;
};

/** Asks every broker, for each knows those that it coordinates. */
export async function listTransactions(
  requests: AdminRequests,
  { states = [], producerIds = [], longerThanMs, idPattern }: TransactionFilter = {},
): Promise<ListedTransactions> {
  const body = {
    stateFilters: states,
    producerIdFilters: producerIds,
    // A broker that does not know a filter that is wanted must not leave it out.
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

export type DescribedTransaction = {
  readonly transactionalId: string;
  readonly coordinator: number;
  readonly state: string;
  readonly producerId: number;
  readonly producerEpoch: number;
  readonly timeoutMs: number;
  /** Null: none is open. */
  readonly startedMs: number | null;
  readonly partitions: readonly TopicPartition[];
  readonly error: ClientError | null;
};

export async function describeTransactions(
  requests: AdminRequests,
  transactionalIds: readonly string[],
): Promise<DescribedTransaction[]> {
  type Told = DescribeTransactionsResponse["transactionStates"][number] & { coordinator: number };
  const ask = async (nodeId: number, some: readonly string[]): Promise<readonly Told[]> => {
    const body = { transactionalIds: some };
    const answer = await requests.broker(nodeId, describeApi, body, { mayRepeat: true });
    const told = new Map(answer.transactionStates.map((each) => [each.transactionalId, each]));
    return some.map((id) => {
      const state = told.get(id);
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

export type ActiveProducer = {
  readonly producerId: number;
  readonly producerEpoch: number;
  readonly lastSequence: number;
  readonly lastTimestampMs: number;
  readonly coordinatorEpoch: number;
  /** Where its open transaction begins; null: none is open. */
  readonly transactionStart: number | null;
};

export type PartitionProducers = TopicPartition & {
  readonly producers: readonly ActiveProducer[];
  readonly error: ClientError | null;
};

/** In the order asked. */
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
    const told = answer.topics.flatMap(({ name, partitions: each }) =>
      each.map((partition) => [name, partition.partitionIndex, partition] as const),
    );
    return inOrder(some, told);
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

export type TransactionToAbort = TopicPartition &
  Pick<ActiveProducer, "producerId" | "producerEpoch" | "coordinatorEpoch">;

/** Ends it in that partition alone, whatever its coordinator knows: for one that hangs. */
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
    const told = answer.markers[0]?.topics[0]?.partitions[0];
    return [told?.errorCode ?? ErrorCode.UNKNOWN_SERVER_ERROR];
  };
  const [code = 0] = await requests.leadersOf([transaction], ask, (each) => each);
  const about = `${topic}-${partition}`;
  const error = code instanceof ClientError ? code : errorIn({ errorCode: code }, about);
  if (error !== null) throw error;
}
