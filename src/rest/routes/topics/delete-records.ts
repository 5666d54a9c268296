// Deletes the oldest records of a topic. A preview returns offsets, and the deletion takes exactly
// those, so it spares the records that were written in between.

import Type from "typebox";
import { Catalog } from "../../catalog/catalog.ts";
import { clusterRoute } from "../../route.ts";
import { Long, Natural, strict, TopicName } from "../../schemas.ts";
import { Adjusted, fixedTargets, PartitionIds, PARTITIONS_MAX, planFor } from "./offset-targets.ts";
import { checkDistinct, describeTopic, partitionsOf } from "./current-topics.ts";

const PlannedDeletion = Type.Object(
  {
    partition_id: Type.Integer(),
    offset: Type.Integer({ description: "First offset to keep." }),
    records: Type.Integer({ description: "Number of offsets before it." }),
    adjusted: Adjusted,
  },
  { title: "PlannedDeletion" },
);

const previewDeleteRecords = clusterRoute(
  {
    id: "previewDeleteRecords",
    method: "POST",
    path: "/topics/{topic_name}/records:preview-delete",
    tag: "Topics",
    summary: "Show which records a deletion would remove",
    writes: false,
    params: { topic_name: TopicName },
    body: strict(
      { before: Type.Union([...fixedTargets]), partitions: Type.Optional(PartitionIds) },
      "PreviewDeleteRecordsRequest",
    ),
    response: Type.Object(
      { kind: Type.Literal("DeletionPreview"), data: Type.Array(PlannedDeletion) },
      { title: "DeletionPreview" },
    ),
  },
  async ({ caller: { admin }, params, body }) => {
    const topic = await describeTopic(admin, params.topic_name);
    const plan = await planFor(admin, body.before, partitionsOf(topic, body.partitions));
    return {
      kind: "DeletionPreview" as const,
      data: plan.map(({ partition, offset, begin, adjusted }) => {
        return { partition_id: partition, offset, records: offset - begin, adjusted };
      }),
    };
  },
);

const deleteRecords = clusterRoute(
  {
    id: "deleteRecords",
    method: "POST",
    path: "/topics/{topic_name}/records:delete",
    tag: "Topics",
    summary: "Delete the records before these offsets",
    params: { topic_name: TopicName },
    body: strict(
      {
        offsets: Type.Array(strict({ partition_id: Natural, offset: Long }), {
          minItems: 1,
          maxItems: PARTITIONS_MAX,
        }),
      },
      "DeleteRecordsRequest",
    ),
  },
  async ({ caller, params: { topic_name: topic }, body }) => {
    const partitions = body.offsets.map(({ partition_id: partition, offset }) => ({
      partition,
      offset,
    }));
    const numbers = partitions.map(({ partition }) => partition);
    checkDistinct(numbers.map((partition) => ({ topic, partition })));
    // Otherwise a wrong number would leave the deletion half done.
    partitionsOf(await describeTopic(caller.admin, topic), numbers);
    await caller.admin
      .deleteTopicRecords({ topic, partitions })
      .finally(() => caller.state(Catalog).topicChanged(topic));
  },
);

export const deleteRecordsRoutes = [previewDeleteRecords, deleteRecords];
