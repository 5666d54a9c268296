// One topic's partitions, with their replicas, offsets and sizes.

import Type from "typebox";
import type { Static } from "typebox";
import { Notices } from "../../catalog/notices.ts";
import type { ListOptions } from "../../lists.ts";
import { listFields, listQuery, pageOf } from "../../lists.ts";
import { clusterRoute } from "../../route.ts";
import { nullable, TopicName } from "../../schemas.ts";
import { describeTopic, figuresOf } from "./current-topics.ts";

const nodeIds = (description: string) => Type.Array(Type.Integer(), { description });

const PartitionSummary = Type.Object(
  {
    partition_id: Type.Integer(),
    leader_id: nullable(Type.Integer()),
    replicas: nodeIds("The first is the preferred leader."),
    in_sync_replicas: nodeIds("Replicas that have all committed records."),
    start_offset: nullable(Type.Integer()),
    end_offset: nullable(Type.Integer()),
    records: nullable(Type.Integer({ description: "End minus start offset." })),
    bytes: nullable(Type.Integer({ description: "Size of the largest replica." })),
  },
  { title: "PartitionSummary" },
);
type PartitionSummary = Static<typeof PartitionSummary>;

const list: ListOptions<PartitionSummary> = {
  text: (row) => `${row.partition_id}`,
  sorts: {
    partition_id: (row) => row.partition_id,
    leader_id: (row) => row.leader_id,
    in_sync_replicas: (row) => row.in_sync_replicas.length,
    start_offset: (row) => row.start_offset,
    end_offset: (row) => row.end_offset,
    records: (row) => row.records,
    bytes: (row) => row.bytes,
  },
};

export const partitionRoutes = [
  clusterRoute(
    {
      id: "listPartitionSummaries",
      method: "GET",
      path: "/topics/{topic_name}/partition-summaries",
      tag: "Topics",
      summary: "List a topic's partitions with their replicas, offsets and sizes",
      params: { topic_name: TopicName },
      query: listQuery(list),
      response: Type.Object(
        { ...listFields("PartitionSummaryList", PartitionSummary), notices: Notices },
        { title: "PartitionSummaryList" },
      ),
    },
    async (request) => {
      const { admin } = request.caller;
      const topic = await describeTopic(admin, request.params.topic_name);
      const { offsets, sizes, notices } = await figuresOf(admin, topic);
      const rows = topic.partitions.map(({ partition, leader, replicas, isr }) => {
        const [start = null, end = null] = [offsets?.starts[partition], offsets?.ends[partition]];
        return {
          partition_id: partition,
          leader_id: leader < 0 ? null : leader,
          replicas: [...replicas],
          in_sync_replicas: [...isr],
          start_offset: start,
          end_offset: end,
          records: start === null || end === null ? null : Math.max(0, end - start),
          bytes: sizes?.partitionBytes[partition] ?? null,
        };
      });
      return { kind: "PartitionSummaryList" as const, ...pageOf(request, rows, list), notices };
    },
  ),
];
