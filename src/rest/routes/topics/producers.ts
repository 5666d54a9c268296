// The idempotent and transactional producers that a topic's leaders remember.

import Type from "typebox";
import type { Static } from "typebox";
import type { PartitionProducers } from "../../../../clients/node/src/index.ts";
import { Notices, noticesOf } from "../../catalog/notices.ts";
import { isDenial } from "../../errors.ts";
import type { ListOptions } from "../../lists.ts";
import { listFields, listQuery, pageOf } from "../../lists.ts";
import { clusterRoute } from "../../route.ts";
import { nullable, TopicName } from "../../schemas.ts";
import { describeTopic, partitionsOf } from "./current-topics.ts";

const TopicProducer = Type.Object(
  {
    producer_id: Type.Integer(),
    producer_epoch: Type.Integer(),
    transactional_id: nullable(Type.String({ description: "Needs DESCRIBE on the id." })),
    last_timestamp_ms: nullable(Type.Integer({ description: "Timestamp of its last record." })),
    partitions: Type.Array(Type.Integer()),
    open_partitions: Type.Array(Type.Integer(), {
      description: "Partitions in which it has an open transaction.",
    }),
  },
  { title: "TopicProducer" },
);
type TopicProducer = Static<typeof TopicProducer>;

const list: ListOptions<TopicProducer> = {
  text: (row) => `${row.producer_id} ${row.transactional_id ?? ""}`,
  sorts: {
    producer_id: (row) => row.producer_id,
    transactional_id: (row) => row.transactional_id,
    last_timestamp_ms: (row) => row.last_timestamp_ms,
    open_partitions: (row) => row.open_partitions.length,
  },
};

export const producerRoutes = [
  clusterRoute(
    {
      id: "listTopicProducers",
      method: "GET",
      path: "/topics/{topic_name}/producers",
      tag: "Topics",
      summary: "List a topic's idempotent and transactional producers",
      params: { topic_name: TopicName },
      query: listQuery(list),
      response: Type.Object(
        {
          ...listFields("TopicProducerList", TopicProducer),
          producers_count: Type.Integer({ description: "Ignores `search`." }),
          open_transactions_count: Type.Integer(),
          notices: Notices,
        },
        { title: "TopicProducerList" },
      ),
    },
    async (request) => {
      const { admin } = request.caller;
      const topic = await describeTopic(admin, request.params.topic_name);
      const partitions = await admin.describeProducers(partitionsOf(topic));
      const error = partitions.find((each) => each.error !== null)?.error ?? null;
      if (isDenial(error)) throw error;
      const producers = producersOf(partitions);
      if (producers.size > 0) {
        const { transactions } = await admin.listTransactions({
          producerIds: [...producers.keys()],
        });
        for (const { producerId, transactionalId } of transactions) {
          const producer = producers.get(producerId);
          if (producer !== undefined) producer.transactional_id = transactionalId;
        }
      }
      const rows = [...producers.values()];
      return {
        kind: "TopicProducerList" as const,
        ...pageOf(request, rows, list),
        producers_count: rows.length,
        open_transactions_count: rows.filter((row) => row.open_partitions.length > 0).length,
        notices: noticesOf("producers", { error }),
      };
    },
  ),
];

function producersOf(partitions: readonly PartitionProducers[]): Map<number, TopicProducer> {
  const rows = new Map<number, TopicProducer>();
  for (const { partition, producers } of partitions) {
    for (const { producerId, producerEpoch, lastTimestampMs, transactionStart } of producers) {
      const row = rows.get(producerId) ?? {
        producer_id: producerId,
        producer_epoch: producerEpoch,
        transactional_id: null,
        last_timestamp_ms: null,
        partitions: [],
        open_partitions: [],
      };
      rows.set(producerId, row);
      row.producer_epoch = Math.max(row.producer_epoch, producerEpoch);
      if (lastTimestampMs > (row.last_timestamp_ms ?? -1)) row.last_timestamp_ms = lastTimestampMs;
      row.partitions.push(partition);
      if (transactionStart !== null) row.open_partitions.push(partition);
    }
  }
  return rows;
}
