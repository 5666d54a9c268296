// One group: its members, and its offset and lag in each partition.

import Type from "typebox";
import type { Static } from "typebox";
import type { GroupProgress } from "../../../../clients/node/src/index.ts";
import { lagOf } from "../../catalog/group-facts.ts";
import type { ListOptions } from "../../lists.ts";
import { listOf, listQuery, pageOf } from "../../lists.ts";
import { clusterRoute } from "../../route.ts";
import { Name, nullable } from "../../schemas.ts";
import { describeGroup } from "./one-group.ts";

const Lag = nullable(Type.Integer({ description: "Unread records. Null if unknown." }));

const GroupMember = Type.Object(
  {
    consumer_id: Type.String(),
    instance_id: nullable(Type.String()),
    client_id: Type.String(),
    host: Type.String(),
    assignment: Type.Array(
      Type.Object({ topic_name: Type.String(), partitions: Type.Array(Type.Integer()) }),
    ),
    lag: Lag,
  },
  { title: "GroupMember" },
);

const GroupDetails = Type.Object(
  {
    kind: Type.Literal("GroupDetails"),
    consumer_group_id: Type.String(),
    type: Type.String(),
    protocol_type: Type.String(),
    state: Type.String(),
    partition_assignor: Type.String(),
    coordinator_id: Type.Integer(),
    partitions_count: Type.Integer(),
    unavailable_count: Type.Integer({ description: "Partitions whose end offset is unknown." }),
    lag: Lag,
    topics: Type.Array(Type.Object({ topic_name: Type.String(), lag: Lag }), {
      description: "Omits topics on which you don't have DESCRIBE.",
    }),
    members: Type.Array(GroupMember),
  },
  { title: "GroupDetails" },
);

const GroupOffset = Type.Object(
  {
    topic_name: Type.String(),
    partition_id: Type.Integer(),
    offset: nullable(Type.Integer({ description: "Committed offset: the next one to read." })),
    end_offset: nullable(Type.Integer()),
    lag: Lag,
    consumer_id: nullable(Type.String()),
    client_id: nullable(Type.String()),
  },
  { title: "GroupOffset" },
);

const list: ListOptions<Static<typeof GroupOffset>> = {
  text: (row) => `${row.topic_name} ${row.client_id ?? ""}`,
  sorts: {
    topic_name: (row) => row.topic_name,
    partition_id: (row) => row.partition_id,
    offset: (row) => row.offset,
    end_offset: (row) => row.end_offset,
    lag: (row) => row.lag,
    client_id: (row) => row.client_id,
  },
};

const getGroupDetails = clusterRoute(
  {
    id: "getGroupDetails",
    method: "GET",
    path: "/group-summaries/{consumer_group_id}",
    tag: "Groups",
    summary: "Describe a group's members, assignments and lag",
    params: { consumer_group_id: Name },
    response: GroupDetails,
  },
  async ({ caller, params }) => {
    const group = await describeGroup(caller.admin, params.consumer_group_id);
    return {
      kind: "GroupDetails" as const,
      consumer_group_id: group.groupId,
      type: group.type,
      protocol_type: group.protocolType,
      state: group.state,
      partition_assignor: group.assignor,
      coordinator_id: group.coordinator,
      partitions_count: group.partitions.length,
      unavailable_count: group.partitions.filter(({ end, lag }) => (end ?? lag) === null).length,
      lag: group.lag,
      topics: lagOf(group).topics.map(({ topic, lag }) => ({ topic_name: topic, lag })),
      members: membersOf(group),
    };
  },
);

const listGroupOffsets = clusterRoute(
  {
    id: "listGroupOffsets",
    method: "GET",
    path: "/consumer-groups/{consumer_group_id}/offsets",
    tag: "Groups",
    summary: "List a group's offset, lag and member in each partition",
    params: { consumer_group_id: Name },
    query: listQuery(list),
    response: listOf("GroupOffsetList", GroupOffset),
  },
  async (request) => {
    const group = await describeGroup(request.caller.admin, request.params.consumer_group_id);
    const rows = group.partitions.map(({ topic, partition, committed, end, lag, member }) => ({
      topic_name: topic,
      partition_id: partition,
      offset: committed,
      end_offset: end,
      lag,
      consumer_id: member?.memberId ?? null,
      client_id: member?.clientId ?? null,
    }));
    return { kind: "GroupOffsetList" as const, ...pageOf(request, rows, list) };
  },
);

export const groupDetailRoutes = [getGroupDetails, listGroupOffsets];

function membersOf({ members, partitions }: GroupProgress) {
  const lags = new Map<string, number>();
  for (const { member, lag } of partitions) {
    if (member === null || lag === null) continue;
    lags.set(member.memberId, (lags.get(member.memberId) ?? 0) + lag);
  }
  return members.map(({ memberId, instanceId, clientId, host, assignment }) => ({
    consumer_id: memberId,
    instance_id: instanceId,
    client_id: clientId,
    host,
    assignment: assignment.map((each) => ({ topic_name: each.topic, partitions: each.partitions })),
    lag: lags.get(memberId) ?? null,
  }));
}
