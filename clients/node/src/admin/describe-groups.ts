// Describes groups: their state, members and assignments. Each group type has its own API, which
// doesn't know groups of other types, so the APIs are tried in turn until every group is found.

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

/** A member's partitions of one topic. */
export type AssignedTopic = { readonly topic: string; readonly partitions: readonly number[] };

/** A member of a group. */
export type DescribedMember = {
  /** Member id, unique within the group. */
  readonly memberId: string;
  /** Group instance id of a static member, otherwise null. */
  readonly instanceId: string | null;
  /** The member's client id. */
  readonly clientId: string;
  /** Address that the member connected from. */
  readonly host: string;
  /** Assigned partitions. Empty in streams groups, which assign tasks instead. */
  readonly assignment: readonly AssignedTopic[];
};

/** A group and its members. */
export type DescribedGroup = {
  /** Group id. */
  readonly groupId: string;
  /** Group type, or `unknown` if the group couldn't be described. */
  readonly type: "classic" | "consumer" | "share" | "streams" | "unknown";
  /** Group state, such as `Stable` or `Empty`. */
  readonly state: string;
  /** Protocol type, such as `consumer` for a group that reads topics. */
  readonly protocolType: string;
  /** Name of the partition assignor. */
  readonly assignor: string;
  /** Group epoch, or -1 for a classic group. */
  readonly epoch: number;
  /** Node id of the group coordinator, or -1 if unknown. */
  readonly coordinator: number;
  /** Current members. */
  readonly members: readonly DescribedMember[];
  /** Error for this group, or null on success. */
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

type GroupReply = { readonly errorCode: number; readonly group: DescribedGroup };
type GroupDescriber = (
  requests: AdminRequests,
  nodeId: number,
  groupIds: readonly string[],
) => Promise<readonly GroupReply[]>;

const withoutOperations = { includeAuthorizedOperations: false };

/** Returns the groups in the order requested. */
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
      (reply) => reply.errorCode,
    );
    rest = rest.filter((groupId, at) => {
      const answer = answers[at]!;
      const isNotServed = answer instanceof ClientError && answer.code === "refused";
      const before = found.get(groupId);
      if (isNotServed) return true;
      const group = answer instanceof ClientError ? missing(groupId, answer) : answer.group;
      found.set(groupId, group);
      const isOther = isMissing(group);
      // If no API finds the group, keep the first API's error.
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
  return errorOf(ErrorCode.GROUP_ID_NOT_FOUND, `group ${groupId} doesn't exist`);
}

function missing(groupId: string, error: ClientError): DescribedGroup {
  return {
    ...{ groupId, type: "unknown", state: "", protocolType: "", assignor: "", epoch: -1 },
    ...{ coordinator: -1, members: [], error },
  };
}

/** Sorts the responses into request order. */
function ordered<T extends { readonly groupId: string; readonly errorCode: number }>(
  groupIds: readonly string[],
  groups: readonly T[],
  describe: (group: T) => DescribedGroup,
): readonly GroupReply[] {
  const byId = new Map(groups.map((group) => [group.groupId, group]));
  return groupIds.map((groupId) => {
    const group = byId.get(groupId);
    if (group === undefined) {
      return { errorCode: 0, group: missing(groupId, noSuchGroup(groupId)) };
    }
    return { errorCode: group.errorCode, group: describe(group) };
  });
}

const classic: GroupDescriber = async (requests, nodeId, groupIds) => {
  const body = { ...withoutOperations, groups: groupIds };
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

const consumer: GroupDescriber = async (requests, nodeId, groupIds) => {
  const body = { ...withoutOperations, groupIds };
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

const share: GroupDescriber = async (requests, nodeId, groupIds) => {
  const body = { ...withoutOperations, groupIds };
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

const streams: GroupDescriber = async (requests, nodeId, groupIds) => {
  const body = { ...withoutOperations, groupIds };
  const { groups } = await requests.broker(nodeId, streamsApi, body, { mayRepeat: true });
  return ordered(groupIds, groups, (group) => ({
    ...common({ ...group, assignorName: "" }, nodeId, "streams"),
    members: group.members.map(({ memberId, instanceId, clientId, clientHost }) => ({
      ...{ memberId, instanceId, clientId, assignment: [] },
      host: hostOf(clientHost),
    })),
  }));
};

type EpochGroup = {
  readonly groupId: string;
  readonly groupState: string;
  readonly groupEpoch: number;
  readonly assignorName: string;
  readonly errorCode: number;
  readonly errorMessage: string | null;
};

function common(group: EpochGroup, coordinator: number, type: "consumer" | "share" | "streams") {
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

/** Kafka prefixes the address with a slash. */
function hostOf(clientHost: string): string {
  return clientHost.replace(/^\//, "");
}

/** Clients define this format, so an undecodable assignment is treated as empty. */
function assignmentIn(protocolType: string, bytes: Uint8Array): readonly AssignedTopic[] {
  if (protocolType !== "consumer") return [];
  try {
    return decodeAssignment(bytes);
  } catch (error) {
    if (error instanceof WireError) return [];
    throw error;
  }
}
