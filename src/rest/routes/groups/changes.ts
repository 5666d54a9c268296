// Resets and deletes a group's offsets, and deletes groups. A preview returns offsets, and the reset
// commits exactly those, whatever has been written in between.

import Type from "typebox";
import type { KafkaAdmin, TopicPartition } from "../../../../clients/node/src/index.ts";
import { counted } from "../../../reports/text.ts";
import type { Caller } from "../../caller.ts";
import { Catalog } from "../../catalog/catalog.ts";
import { ApiError } from "../../errors.ts";
import { clusterRoute } from "../../route.ts";
import { Long, Name, Natural, nullable, strict, TopicName } from "../../schemas.ts";
import {
  Adjusted,
  fixedTargets,
  PartitionIds,
  PARTITIONS_MAX,
  planFor,
  shiftTarget,
} from "../topics/offset-targets.ts";
import { checkDistinct, describeExisting, partitionsOf } from "../topics/current-topics.ts";
import { describeGroup } from "./one-group.ts";

const TOPICS_MAX = 10_000;
const path = "/consumer-groups/{consumer_group_id}";
const params = { consumer_group_id: Name };

const PlannedReset = Type.Object(
  {
    topic_name: Type.String(),
    partition_id: Type.Integer(),
    current_offset: nullable(Type.Integer()),
    offset: Type.Integer(),
    lag: Type.Integer({ description: "Lag after the reset." }),
    change: nullable(
      Type.Integer({ description: "Records to skip, or to read again if negative." }),
    ),
    adjusted: Adjusted,
  },
  { title: "PlannedReset" },
);

const previewOffsetReset = clusterRoute(
  {
    id: "previewOffsetReset",
    method: "POST",
    path: `${path}/offsets:preview-reset`,
    tag: "Groups",
    summary: "Show the offsets that a reset would commit",
    writes: false,
    params,
    body: strict(
      {
        to: Type.Union([...fixedTargets, shiftTarget]),
        topics: Type.Optional(
          Type.Array(strict({ topic_name: TopicName, partitions: Type.Optional(PartitionIds) }), {
            minItems: 1,
            maxItems: TOPICS_MAX,
            description: "Default: the partitions with committed offsets.",
          }),
        ),
      },
      "PreviewOffsetResetRequest",
    ),
    response: Type.Object(
      { kind: Type.Literal("ResetPreview"), data: Type.Array(PlannedReset) },
      { title: "ResetPreview" },
    ),
  },
  async ({ caller: { admin }, params: { consumer_group_id: groupId }, body }) => {
    const offsets = (await describeGroup(admin, groupId)).partitions.flatMap((each) =>
      each.committed === null ? [] : [{ ...each, offset: each.committed }],
    );
    const partitions = body.topics === undefined ? offsets : await chosen(admin, body.topics);
    if (partitions.length === 0) {
      throw new ApiError(409, `group "${groupId}" has no committed offsets; name its topics`);
    }
    const plan = await planFor(admin, body.to, partitions, { groupId, offsets });
    return {
      kind: "ResetPreview" as const,
      data: plan.map(({ topic, partition, before, offset, begin, end, adjusted }) => ({
        topic_name: topic,
        partition_id: partition,
        current_offset: before,
        offset,
        lag: end - offset,
        change: before === null ? null : offset - Math.min(Math.max(before, begin), end),
        adjusted,
      })),
    };
  },
);

const resetOffsets = clusterRoute(
  {
    id: "resetOffsets",
    method: "POST",
    path: `${path}/offsets:reset`,
    tag: "Groups",
    summary: "Commit these offsets for a group that has no members",
    params,
    body: strict(
      {
        offsets: Type.Array(
          strict({ topic_name: TopicName, partition_id: Natural, offset: Long }),
          {
            minItems: 1,
            maxItems: PARTITIONS_MAX,
          },
        ),
      },
      "ResetOffsetsRequest",
    ),
  },
  async ({ caller, params: { consumer_group_id: id }, body }) => {
    const { admin } = caller;
    const { type } = await describeStopped(admin, id);
    const offsets = body.offsets.map(({ topic_name: topic, partition_id: partition, offset }) => {
      return { topic, partition, offset };
    });
    checkDistinct(offsets);
    // Otherwise a wrong name would leave the reset half done.
    await chosen(
      admin,
      offsets.map(({ topic, partition }) => ({ topic_name: topic, partitions: [partition] })),
    );
    const set =
      type === "share" ? admin.setShareOffsets(id, offsets) : admin.setGroupOffsets(id, offsets);
    await changing(caller, id, set);
  },
);

const deleteOffsets = clusterRoute(
  {
    id: "deleteOffsets",
    method: "POST",
    path: `${path}/offsets:delete`,
    tag: "Groups",
    summary: "Delete a group's offsets in topics that it no longer reads",
    params,
    body: strict(
      { topic_names: Type.Array(TopicName, { minItems: 1, maxItems: TOPICS_MAX }) },
      "DeleteOffsetsRequest",
    ),
  },
  async ({ caller, params: { consumer_group_id: id }, body }) => {
    const { admin } = caller;
    const { type, partitions } = await describeGroup(admin, id);
    const names = new Set(body.topic_names);
    const within = partitions.filter(({ topic }) => names.has(topic));
    const known = new Set(within.map(({ topic }) => topic));
    const missing = body.topic_names.find((name) => !known.has(name));
    if (missing !== undefined) {
      throw new ApiError(404, `group "${id}" has no offsets in topic "${missing}"`);
    }
    const deleted =
      type === "share" ? admin.deleteShareOffsets(id, [...names]) : admin.deleteOffsets(id, within);
    await changing(caller, id, deleted);
  },
);

const deleteGroup = clusterRoute(
  {
    id: "deleteGroup",
    method: "DELETE",
    path,
    tag: "Groups",
    summary: "Delete a group that has no members, and its offsets",
    params,
  },
  async ({ caller, params: { consumer_group_id: id } }) => {
    await describeStopped(caller.admin, id);
    await changing(caller, id, caller.admin.deleteGroups([id]));
  },
);

export const groupChangeRoutes = [previewOffsetReset, resetOffsets, deleteOffsets, deleteGroup];

/** Returns each partition once. Rejects if one doesn't exist. */
async function chosen(
  admin: KafkaAdmin,
  wanted: readonly { readonly topic_name: string; readonly partitions?: readonly number[] }[],
): Promise<TopicPartition[]> {
  const byTopic = Map.groupBy(wanted, (each) => each.topic_name);
  return (await describeExisting(admin, [...byTopic.keys()])).flatMap((topic) => {
    const parts = byTopic.get(topic.name) ?? [];
    const isWhole = parts.some(({ partitions }) => partitions === undefined);
    return partitionsOf(topic, isWhole ? undefined : parts.flatMap((each) => each.partitions!));
  });
}

async function describeStopped(admin: KafkaAdmin, id: string) {
  const group = await describeGroup(admin, id);
  if (group.members.length === 0) return group;
  const members = counted(group.members.length, "member");
  throw new ApiError(409, `group "${id}" has ${members}; stop its consumers first`);
}

/** A change that failed may still have been applied in part. */
async function changing(caller: Caller, id: string, change: Promise<void>): Promise<void> {
  await change.finally(() => caller.state(Catalog).groupChanged(id));
}
