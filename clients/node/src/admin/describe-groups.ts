// One group: its state, its members, and what each of them reads. The kinds of groups have an API each, which knows
// nothing of the others' groups: they are asked in turn for those that are still missing.

import { ErrorCode } from "../../../../protocol/src/kafka/error-codes.ts";
import {
  DescribeGroupsRequest,
  DescribeGroupsResponse,
} from "../../../../protocol/src/kafka/messages/15-describe-groups.ts";
import {
  ConsumerGroupDescribeRequest,
  ConsumerGroupDescribeResponse,
} from "../../../../protocol/src/kafka/messages/69-consumer-group-describe.ts";
import {
  ShareGroupDescribeRequest,
  ShareGroupDescribeResponse,
} from "../../../../protocol/src/kafka/messages/77-share-group-describe.ts";
import {
  StreamsGroupDescribeRequest,
  StreamsGroupDescribeResponse,
} from "../../../../protocol/src/kafka/messages/89-streams-group-describe.ts";
import { decodeAssignment } from "../../../../protocol/src/kafka/records/consumer-protocol/reading.ts";
import { WireError } from "../../../../protocol/src/kafka/wire.ts";
import { ClientError } from "../client-error.ts";
import { errorIn, errorOf } from "./answers.ts";
import type { AdminRequests } from "./requests.ts";
import { KeyType } from "./requests.ts";

export type AssignedTopic = { readonly topic: string; readonly partitions: readonly number[] };

export type DescribedMember = {
  readonly memberId: string;
  readonly instanceId: string | null;
  readonly clientId: string;
  readonly host: string;
  /** Streams groups have tasks, and no topics of their own. */
  readonly assignment: readonly AssignedTopic[];
};

export type DescribedGroup = {
  readonly groupId: string;
  readonly type: "classic" | "consumer" | "share" | "streams" | "unknown";
  readonly state: string;
  /** `consumer` for those that read topics. */
  readonly protocolType: string;
  /** Who shares out the partitions. */
  readonly assignor: string;
  /** -1: not told, as of classic groups. */
  readonly epoch: number;
  readonly coordinator: number;
  readonly members: readonly DescribedMember[];
  readonly error: ClientError | null;
};

const classicApi = { request: DescribeGroupsRequest, response: DescribeGroupsResponse };
const consumerApi = {
  request: ConsumerGroupDescribeRequest,
  response: ConsumerGroupDescribeResponse,
};
const shareApi = { request: ShareGroupDescribeRequest, response: ShareGroupDescribeResponse };
const streamsApi = {
  request: StreamsGroupDescribeRequest,
  response: StreamsGroupDescribeResponse,
};

type Told = { readonly errorCode: number; readonly group: DescribedGroup };
type Kind = (
  requests: AdminRequests,
  nodeId: number,
  groupIds: readonly string[],
) => Promise<readonly Told[]>;

const isSeen = { includeAuthorizedOperations: false };

/** In the order asked. */
export async function describeGroups(
  requests: AdminRequests,
  groupIds: readonly string[],
): Promise<DescribedGroup[]> {
  const found = new Map<string, DescribedGroup>();
  let rest = groupIds;
  for (const kind of [classic, consumer, share, streams]) {
    if (rest.length === 0) break;
    const ask = async (nodeId: number, some: readonly string[]) =>
      await kind(requests, nodeId, some);
    const answers = await requests.coordinatorsOf(
      rest,
      KeyType.GROUP,
      ask,
      (told) => told.errorCode,
    );
    rest = rest.filter((groupId, at) => {
      const answer = answers[at]!;
      const isNotServed = answer instanceof ClientError && answer.code === "refused";
      const before = found.get(groupId);
      if (isNotServed) return true;
      const group = answer instanceof ClientError ? missing(groupId, answer) : answer.group;
      found.set(groupId, group);
      const isOther = isMissing(group);
      // What the first one says of a group that nobody has is as good as the last one's.
      if (isOther && before !== undefined) found.set(groupId, before);
      return isOther;
    });
  }
  return groupIds.map((groupId) => found.get(groupId) ?? missing(groupId, noSuchGroup(groupId)));
}

function isMissing({ error, state }: DescribedGroup): boolean {
  const codes = ["GROUP_ID_NOT_FOUND", "UNSUPPORTED_VERSION", "INVALID_REQUEST"];
  return error === null ? state === "Dead" : codes.includes(error.code);
}

function noSuchGroup(groupId: string): ClientError {
  return errorOf(ErrorCode.GROUP_ID_NOT_FOUND, `there is no group ${groupId}`);
}

function missing(groupId: string, error: ClientError): DescribedGroup {
  return {
    ...{ groupId, type: "unknown", state: "", protocolType: "", assignor: "", epoch: -1 },
    ...{ coordinator: -1, members: [], error },
  };
}

/** Answers in the order asked, whatever order they came in. */
function ordered<T extends { readonly groupId: string; readonly errorCode: number }>(
  groupIds: readonly string[],
  groups: readonly T[],
  describe: (group: T) => DescribedGroup,
): readonly Told[] {
  const byId = new Map(groups.map((group) => [group.groupId, group]));
  return groupIds.map((groupId) => {
    const group = byId.get(groupId);
    if (group === undefined) {
      return { errorCode: 0, group: missing(groupId, noSuchGroup(groupId)) };
    }
    return { errorCode: group.errorCode, group: describe(group) };
  });
}

const classic: Kind = async (requests, nodeId, groupIds) => {
  const body = { ...isSeen, groups: groupIds };
  const { groups } = await requests.broker(nodeId, classicApi, body, { mayRepeat: true });
  return ordered(groupIds, groups, (group) => ({
    groupId: group.groupId,
    type: "classic",
    state: group.groupState,
    protocolType: group.protocolType,
    assignor: group.protocolData,
    epoch: -1,
    coordinator: nodeId,
    members: group.members.map((member) => ({
      memberId: member.memberId,
      instanceId: member.groupInstanceId,
      clientId: member.clientId,
      host: hostOf(member.clientHost),
      assignment: assignmentIn(group.protocolType, member.memberAssignment),
    })),
    error: group.groupState === "Dead" ? noSuchGroup(group.groupId) : errorIn(group, group.groupId),
  }));
};

const consumer: Kind = async (requests, nodeId, groupIds) => {
  const body = { ...isSeen, groupIds };
  const { groups } = await requests.broker(nodeId, consumerApi, body, { mayRepeat: true });
  return ordered(groupIds, groups, (group) => ({
    ...common(group, nodeId, "consumer"),
    members: group.members.map(({ assignment, ...member }) => ({
      memberId: member.memberId,
      instanceId: member.instanceId,
      clientId: member.clientId,
      host: hostOf(member.clientHost),
      assignment: topicsIn(assignment),
    })),
  }));
};

const share: Kind = async (requests, nodeId, groupIds) => {
  const body = { ...isSeen, groupIds };
  const { groups } = await requests.broker(nodeId, shareApi, body, { mayRepeat: true });
  return ordered(groupIds, groups, (group) => ({
    ...common(group, nodeId, "share"),
    members: group.members.map(({ assignment, ...member }) => ({
      memberId: member.memberId,
      instanceId: null,
      clientId: member.clientId,
      host: hostOf(member.clientHost),
      assignment: topicsIn(assignment),
    })),
  }));
};

const streams: Kind = async (requests, nodeId, groupIds) => {
  const body = { ...isSeen, groupIds };
  const { groups } = await requests.broker(nodeId, streamsApi, body, { mayRepeat: true });
  return ordered(groupIds, groups, (group) => ({
    ...common({ ...group, assignorName: "" }, nodeId, "streams"),
    members: group.members.map(({ memberId, instanceId, clientId, clientHost }) => ({
      ...{ memberId, instanceId, clientId, assignment: [] },
      host: hostOf(clientHost),
    })),
  }));
};

type NewGroup = {
  readonly groupId: string;
  readonly groupState: string;
  readonly groupEpoch: number;
  readonly assignorName: string;
  readonly errorCode: number;
  readonly errorMessage: string | null;
};

function common(group: NewGroup, coordinator: number, type: "consumer" | "share" | "streams") {
  return {
    groupId: group.groupId,
    type,
    state: group.groupState,
    protocolType: type,
    assignor: group.assignorName,
    epoch: group.groupEpoch,
    coordinator,
    error: errorIn(group, group.groupId),
  };
}

function topicsIn({
  topicPartitions,
}: {
  readonly topicPartitions: readonly {
    readonly topicName: string;
    readonly partitions: readonly number[];
  }[];
}): readonly AssignedTopic[] {
  return topicPartitions.map(({ topicName: topic, partitions }) => ({ topic, partitions }));
}

/** Kafka writes a slash before an address. */
function hostOf(clientHost: string): string {
  return clientHost.replace(/^\//, "");
}

/** It is the clients' own format; what cannot be read tells nothing. */
function assignmentIn(protocolType: string, bytes: Uint8Array): readonly AssignedTopic[] {
  if (protocolType !== "consumer") return [];
  try {
    return decodeAssignment(bytes);
  } catch (error) {
    if (error instanceof WireError) return [];
    throw error;
  }
}
