// Lists transactions, finds hanging ones, and aborts them.

import Type from "typebox";
import type { Static } from "typebox";
import type {
  DescribedTransaction,
  KafkaAdmin,
  ListedTransaction,
} from "../../../../clients/node/src/index.ts";
import { findOpenTransaction, isOpen, transactionStates } from "../../../reports/transactions.ts";
import { ApiError } from "../../errors.ts";
import type { ListOptions } from "../../lists.ts";
import { listFields, listQuery, pageOf } from "../../lists.ts";
import { clusterRoute } from "../../route.ts";
import { Long, Name, Natural, nullable, oneOf, strict, TopicName } from "../../schemas.ts";
import { currentPartitions, describeTopic, partitionsOf } from "../topics/current-topics.ts";

const tag = "Transactions";

const partitionFields = { topic_name: TopicName, partition_id: Natural };
const summaryFields = {
  transactional_id: Type.String(),
  state: Type.String({ description: "For example Ongoing or CompleteCommit." }),
  producer_id: Type.Integer(),
  coordinator_id: Type.Integer(),
  start_ms: nullable(Type.Integer({ description: "Null if no transaction is open." })),
};
const Summary = Type.Object(summaryFields, { title: "KafkaTransactionSummary" });
type Summary = Static<typeof Summary>;

const Transaction = Type.Object(
  {
    kind: Type.Literal("KafkaTransaction"),
    ...summaryFields,
    producer_epoch: Type.Integer(),
    timeout_ms: Type.Integer(),
    partitions: Type.Array(Type.Object(partitionFields)),
  },
  { title: "KafkaTransaction" },
);

const Hanging = Type.Object(
  {
    ...partitionFields,
    producer_id: Type.Integer(),
    start_offset: Type.Integer(),
    last_timestamp_ms: Type.Integer({ description: "Timestamp of the producer's last record." }),
    transactional_id: nullable(Type.String()),
  },
  { title: "KafkaHangingTransaction" },
);

const listing: ListOptions<Summary> = {
  text: (row) => row.transactional_id,
  sorts: {
    transactional_id: (row) => row.transactional_id,
    state: (row) => row.state,
    producer_id: (row) => row.producer_id,
    start_ms: (row) => row.start_ms,
  },
};

const hangingListing: ListOptions<Static<typeof Hanging>> = {
  text: (row) => `${row.topic_name} ${row.transactional_id ?? ""}`,
  sorts: { last_timestamp_ms: (row) => row.last_timestamp_ms, topic_name: (row) => row.topic_name },
};

function summaryOf(transaction: ListedTransaction | DescribedTransaction): Summary {
  const { transactionalId, state, producerId, coordinator } = transaction;
  return {
    transactional_id: transactionalId,
    state,
    producer_id: producerId,
    coordinator_id: coordinator,
    // A coordinator keeps the start time of a transaction that has ended.
    start_ms: isOpen(state) && "startedMs" in transaction ? transaction.startedMs : null,
  };
}

/** Describes the open transactions in one call, for their start times. */
async function summariesOf(
  admin: KafkaAdmin,
  listed: readonly ListedTransaction[],
): Promise<Summary[]> {
  const open = listed.filter(({ state }) => isOpen(state)).map((each) => each.transactionalId);
  const described = await admin.describeTransactions(open);
  const byId = new Map(
    described.filter(({ error }) => !error).map((each) => [each.transactionalId, each]),
  );
  return listed.map((each) => summaryOf(byId.get(each.transactionalId) ?? each));
}

/** Skips partitions that can't be checked, on which the client's search would fail. */
async function findHanging(admin: KafkaAdmin, topic?: string, olderThanMs?: number) {
  const partitions = await currentPartitions(admin, topic === undefined ? undefined : [topic]);
  const described = await admin.describeProducers(partitions.filter(({ leader }) => leader >= 0));
  const checked = described.filter(({ error }) => error === null);
  const suspects = checked.filter(({ producers }) =>
    producers.some((each) => each.transactionStart !== null),
  );
  const reasons = new Set(described.flatMap(({ error }) => error?.code ?? []));
  if (described.length < partitions.length) reasons.add("LEADER_NOT_AVAILABLE");
  return {
    found: await admin.findHangingTransactions(suspects, olderThanMs),
    counts: {
      checked_partitions_count: checked.length,
      skipped_partitions_count: partitions.length - checked.length,
      skipped_errors: [...reasons],
    },
  };
}

export const transactionRoutes = [
  clusterRoute(
    {
      id: "listTransactions",
      method: "GET",
      path: "/transactions",
      tag,
      summary: "List the transactional ids that you may describe",
      query: {
        ...listQuery(listing),
        state: Type.Optional(oneOf(transactionStates)),
      },
      response: Type.Object(
        {
          ...listFields("KafkaTransactionList", Summary),
          transactions_count: Type.Integer({
            description: "Ignores the filters, like the next two.",
          }),
          open_count: Type.Integer(),
          oldest_open: nullable(Summary),
          unavailable_coordinators: Type.Array(
            Type.Object({ node_id: Type.Integer(), message: Type.String() }),
            { description: "The transactions of these nodes are missing." },
          ),
        },
        { title: "KafkaTransactionList" },
      ),
    },
    async (request) => {
      const { admin } = request.caller;
      const { transactions, errors } = await admin.listTransactions();
      const all = await summariesOf(admin, transactions);
      const rows = all.filter(({ state }) => state === (request.query.state ?? state));
      const [oldest = null] = all
        .filter((row) => row.start_ms !== null)
        .sort((a, b) => a.start_ms! - b.start_ms!);
      return {
        kind: "KafkaTransactionList",
        ...pageOf(request, rows, listing),
        transactions_count: all.length,
        open_count: all.filter(({ state }) => isOpen(state)).length,
        oldest_open: oldest,
        unavailable_coordinators: [...errors].map(([node_id, { message }]) => ({
          node_id,
          message,
        })),
      } as const;
    },
  ),

  clusterRoute(
    {
      id: "getTransaction",
      method: "GET",
      path: "/transactions/{transactional_id}",
      tag,
      summary: "Describe a transaction",
      params: { transactional_id: Name },
      response: Transaction,
    },
    async ({ caller, params }) => {
      const found = (await caller.admin.describeTransactions([params.transactional_id]))[0]!;
      if (found.error !== null) throw found.error;
      return {
        kind: "KafkaTransaction",
        ...summaryOf(found),
        producer_epoch: found.producerEpoch,
        timeout_ms: found.timeoutMs,
        partitions: found.partitions.map(({ topic, partition }) => ({
          topic_name: topic,
          partition_id: partition,
        })),
      } as const;
    },
  ),

  clusterRoute(
    {
      id: "listHangingTransactions",
      method: "GET",
      path: "/hanging-transactions",
      tag,
      summary: "Find transactions that no coordinator will end; by default after 15 idle minutes",
      query: {
        ...listQuery(hangingListing),
        topic_name: Type.Optional(TopicName),
        older_than_ms: Type.Optional(Long),
      },
      response: Type.Object(
        {
          ...listFields("KafkaHangingTransactionList", Hanging),
          checked_partitions_count: Type.Integer(),
          skipped_partitions_count: Type.Integer(),
          skipped_errors: Type.Array(Type.String(), { description: "Kafka's error names." }),
        },
        { title: "KafkaHangingTransactionList" },
      ),
    },
    async (request) => {
      const { caller, query } = request;
      const { found, counts } = await findHanging(
        caller.admin,
        query.topic_name,
        query.older_than_ms,
      );
      const rows = found.map((each) => ({
        topic_name: each.topic,
        partition_id: each.partition,
        producer_id: each.producerId,
        start_offset: each.start,
        last_timestamp_ms: each.lastTimestampMs,
        transactional_id: each.transactionalId,
      }));
      const page = pageOf(request, rows, hangingListing);
      return { kind: "KafkaHangingTransactionList", ...page, ...counts } as const;
    },
  ),

  clusterRoute(
    {
      id: "abortTransaction",
      method: "POST",
      path: "/transactions:abort",
      tag,
      summary: "Abort a hanging transaction in one partition, bypassing its coordinator",
      // With both, a repeated request can't abort the producer's next transaction.
      body: strict(
        { ...partitionFields, producer_id: Long, start_offset: Long },
        "AbortTransactionRequest",
      ),
    },
    async ({ caller: { admin }, body }) => {
      const {
        topic_name: topic,
        partition_id: partition,
        producer_id: producerId,
        start_offset: start,
      } = body;
      // The client would retry an unknown partition, as if it only lacked a leader.
      const partitions = partitionsOf(await describeTopic(admin, topic), [partition]);
      const { producers, error } = (await admin.describeProducers(partitions))[0]!;
      if (error !== null) throw error;
      const found = findOpenTransaction(producers, { start, producerId });
      if (found === undefined) {
        const place = `offset ${start} of ${topic}-${partition}`;
        throw new ApiError(404, `producer ${producerId} has no open transaction at ${place}`);
      }
      await admin.abortTransaction({ topic, partition, ...found });
    },
  ),
];
