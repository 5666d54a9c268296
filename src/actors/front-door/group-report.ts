// Group reports for the embedding API: members, lag, and rebalance history.

import { lagOf } from "../../../protocol/src/base/lag.ts";
import type { Outcome } from "../../../protocol/src/base/outcome.ts";
import { ErrorCode } from "../../../protocol/src/kafka/error-codes.ts";
import { decodeAssignment } from "../../../protocol/src/kafka/records/consumer-protocol/reading.ts";
import { WireError } from "../../../protocol/src/kafka/wire.ts";
import type { MetadataImage } from "../../metadata/image.ts";
import type { ReplyOf } from "../../runtime/actor.ts";
import type { Effect, Routine } from "../../runtime/routine.ts";
import { askAll, askEffect, sleep } from "../../runtime/routine.ts";
import type { GroupCoordinatorProtocol } from "../group-coordinator/messages.ts";
import type { FetchOffsetsReply, GroupRequests, GroupSummary, Refused } from "../group/messages.ts";
import { isRefused } from "../group/messages.ts";
import type { PartitionProtocol } from "../partition/messages.ts";
import { askGroup, coordinatorsOf } from "./ask-group.ts";
import type { GroupMember, GroupPartition, GroupReport } from "./messages.ts";
import type { FrontDoorServices } from "./services.ts";

const TIMEOUT_MS = 10_000;
/** Retry interval while a coordinator is loading. */
const LOADING_PAUSE_MS = 20;
const LOADING_PAUSES_MAX = 500;

const latest = { timestamp: -1, readCommitted: false, currentLeaderEpoch: -1, version: 11 };
const earliest = { ...latest, timestamp: -2 };

type Members = {
  readonly summary: Omit<GroupSummary, "groupId">;
  readonly protocolName: string;
  readonly members: readonly GroupMember[];
  /** Maps `topic-partition` to the owning member's id. */
  readonly owners: ReadonlyMap<string, string>;
};

export function* listedGroups(services: FrontDoorServices): Routine<readonly GroupSummary[]> {
  const all: GroupSummary[] = [];
  for (const ref of coordinatorsOf({ image: services.image, services })) {
    for (let pauses = 0; pauses <= LOADING_PAUSES_MAX; pauses++) {
      const question = askEffect(ref, "listGroups", { states: [], types: [] }, TIMEOUT_MS);
      const [listed] = yield* askAll<ReplyOf<GroupCoordinatorProtocol, "listGroups">>([question]);
      if (!listed!.ok) break;
      for (const { groupId, state, protocolType, groupType } of listed!.value.groups) {
        all.push({ groupId, state, protocolType, groupType });
      }
      if (listed!.value.errorCode !== ErrorCode.COORDINATOR_LOAD_IN_PROGRESS) break;
      yield* sleep(LOADING_PAUSE_MS);
    }
  }
  return all;
}

export function* reportGroup(
  services: FrontDoorServices,
  groupId: string,
): Routine<GroupReport | null> {
  const described = yield* describe(services, groupId);
  if (described === undefined) return null;
  const history = yield* ask(services, "rebalances", { groupId });
  const stored = yield* ask(services, "fetchOffsets", {
    groupId,
    memberId: null,
    memberEpoch: -1,
    requireStable: false,
    topics: null,
  });
  const { summary, protocolName, members, owners } = described;
  const known = progress(isRefused(stored) ? { topics: [] } : stored, owners);
  const partitions = yield* withLag(services, known);
  return {
    groupId,
    ...summary,
    protocolName,
    members,
    partitions,
    lag: sumOf(partitions),
    rebalances: isRefused(history) ? [] : history.rebalances,
  };
}

/** Total lag, or null if any partition's lag is unknown. */
function sumOf(partitions: readonly GroupPartition[]): number | null {
  let sum = 0;
  for (const { lag } of partitions) {
    if (lag === null) return null;
    sum += lag;
  }
  return partitions.length === 0 ? null : sum;
}

function* ask<K extends keyof GroupRequests>(
  services: FrontDoorServices,
  kind: K,
  args: GroupRequests[K]["args"],
): Routine<GroupRequests[K]["reply"] | Refused> {
  for (let pauses = 0; ; pauses++) {
    const reply = yield* askGroup({ image: services.image, services }, kind, args, TIMEOUT_MS);
    if (!isRefused(reply as object) || pauses === LOADING_PAUSES_MAX) return reply;
    if ((reply as Refused).refused !== ErrorCode.COORDINATOR_LOAD_IN_PROGRESS) return reply;
    yield* sleep(LOADING_PAUSE_MS);
  }
}

/** Describes a classic or consumer group. Returns undefined if it doesn't exist. */
function* describe(services: FrontDoorServices, groupId: string): Routine<Members | undefined> {
  const classic = yield* ask(services, "describeGroup", { groupId });
  if (!isRefused(classic)) {
    const { state, protocolType, protocolName, members } = classic;
    return {
      summary: { state, protocolType, groupType: "classic" },
      protocolName,
      members: members.map(memberOf),
      owners: owners(
        members.map(({ memberId, assignment }) => [memberId, assignedIn(protocolType, assignment)]),
      ),
    };
  }
  const consumers = yield* ask(services, "describeConsumerGroup", { groupId });
  if (isRefused(consumers)) return undefined;
  const { state, assignorName: protocolName, members } = consumers;
  return {
    summary: { state, protocolType: "consumer", groupType: "consumer" },
    protocolName,
    members: members.map((each) => memberOf({ ...each, groupInstanceId: each.instanceId })),
    owners: owners(
      members.map(({ memberId, assigned }) => [
        memberId,
        assigned.map(({ topicId, partitions }) => ({
          topic: nameOf(services.image, topicId),
          partitions,
        })),
      ]),
    ),
  };
}

function memberOf({ memberId, groupInstanceId, clientId, clientHost }: GroupMember): GroupMember {
  return { memberId, groupInstanceId, clientId, clientHost };
}

function nameOf(image: MetadataImage, topicId: string): string {
  return image.topicById(topicId)?.name ?? topicId;
}

type Assigned = readonly { readonly topic: string; readonly partitions: readonly number[] }[];

function owners(assigned: readonly (readonly [string, Assigned])[]): Map<string, string> {
  const byPartition = new Map<string, string>();
  for (const [memberId, topics] of assigned) {
    for (const { topic, partitions } of topics) {
      for (const partition of partitions) byPartition.set(`${topic}-${partition}`, memberId);
    }
  }
  return byPartition;
}

/** Clients define the assignment format, so an unreadable one is treated as empty. */
function assignedIn(protocolType: string, assignment: Uint8Array): Assigned {
  if (protocolType !== "consumer") return [];
  try {
    return decodeAssignment(assignment);
  } catch (error) {
    if (error instanceof WireError) return [];
    throw error;
  }
}

type Progress = Omit<GroupPartition, "logEndOffset" | "lag">;

/** Partitions that have a committed offset or an owner. */
function progress(
  { topics }: FetchOffsetsReply,
  owned: ReadonlyMap<string, string>,
): readonly Progress[] {
  const left = new Map(owned);
  const known: Progress[] = [];
  for (const { name: topic, partitions } of topics) {
    for (const { partitionIndex: partition, offset, metadata } of partitions) {
      const key = `${topic}-${partition}`;
      const memberId = left.get(key) ?? null;
      left.delete(key);
      known.push({ topic, partition, committedOffset: Number(offset), metadata, memberId });
    }
  }
  for (const [key, memberId] of left) {
    const dash = key.lastIndexOf("-");
    const [topic, partition] = [key.slice(0, dash), Number(key.slice(dash + 1))];
    known.push({ topic, partition, committedOffset: null, metadata: "", memberId });
  }
  const byTopic = (a: Progress, b: Progress): number =>
    a.topic === b.topic ? a.partition - b.partition : a.topic < b.topic ? -1 : 1;
  return known.toSorted(byTopic);
}

function* withLag(
  services: FrontDoorServices,
  known: readonly Progress[],
): Routine<GroupPartition[]> {
  const questions: Effect[] = [];
  const isAsked = known.map(({ topic: name, partition }) => {
    const topic = services.image.topicByName(name);
    if (topic?.partitions[partition]?.leader !== services.nodeId) return false;
    const ref = services.refs.of(topic, partition);
    questions.push(askEffect(ref, "listOffset", earliest, TIMEOUT_MS));
    questions.push(askEffect(ref, "listOffset", latest, TIMEOUT_MS));
    return true;
  });
  const offsets = (yield* askAll<ListedOffset>(questions)).map(offsetIn);
  let place = 0;
  return known.map((each, i) => {
    const [start, end] =
      isAsked[i] === true ? [offsets[place++]!, offsets[place++]!] : [null, null];
    const { committedOffset } = each;
    const isKnown = start !== null && end !== null && committedOffset !== null;
    return { ...each, logEndOffset: end, lag: isKnown ? lagOf(committedOffset, start, end) : null };
  });
}

type ListedOffset = ReplyOf<PartitionProtocol, "listOffset">;

function offsetIn(answer: Outcome<ListedOffset>): number | null {
  return answer.ok && answer.value.errorCode === ErrorCode.NONE ? answer.value.offset : null;
}
