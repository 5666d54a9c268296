// Finding the partition that a request names, and what to tell a client whose partition did not answer.

import type { Fault } from "../../../protocol/src/base/outcome.ts";
import { ZERO_UUID } from "../../../protocol/src/base/uuid.ts";
import type { MetadataImage, PartitionRegistration, TopicState } from "../../metadata/image.ts";
import { ErrorCode } from "../../../protocol/src/kafka/error-codes.ts";
import type { Operation } from "../../security/authorizer.ts";
import type { Need } from "../../security/need.ts";
import { noNeed, onTopic } from "../../security/need.ts";
import type { FrontDesk } from "./front-desk.ts";
import type { RequestContext } from "./request-context.ts";

/** By id or by name, as the version of the request has it. */
export function topicOf(
  image: MetadataImage,
  name: string,
  topicId: string,
  byId: boolean,
): TopicState | undefined {
  return byId ? image.topicById(topicId) : image.topicByName(name);
}

/** What it takes to do something with a topic that is named by id or by name. An unknown id is no secret. */
export function needOfTopic(
  operation: Operation,
  { name, topicId }: { readonly name: string | null; readonly topicId: string },
  { image }: RequestContext,
): Need {
  if (topicId === ZERO_UUID) return onTopic(operation, name ?? "");
  const found = image.topicById(topicId);
  return found === undefined ? noNeed : onTopic(operation, found.name);
}

/**
 * A partition that this node leads, or why it is not to be had here. A follower, too, first looks whether the
 * client goes by the right leader epoch (`Partition.checkCurrentLeaderEpoch`); -1: it does not say.
 */
export function findPartition(
  { desk }: RequestContext,
  topic: TopicState | undefined,
  index: number,
  currentLeaderEpoch = -1,
): PartitionRegistration | ErrorCode {
  const state = topic?.partitions[index];
  if (state === undefined) return ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
  if (state.leader === desk.nodeId) {
    return desk.standing.maySpeakFor(state) ? state : ErrorCode.NOT_LEADER_OR_FOLLOWER;
  }
  if (currentLeaderEpoch === -1 || !isReplica(desk, state)) return ErrorCode.NOT_LEADER_OR_FOLLOWER;
  if (currentLeaderEpoch < state.leaderEpoch) return ErrorCode.FENCED_LEADER_EPOCH;
  if (currentLeaderEpoch > state.leaderEpoch) return ErrorCode.UNKNOWN_LEADER_EPOCH;
  return ErrorCode.NOT_LEADER_OR_FOLLOWER;
}

/** A partition that this node has a replica of, whoever leads it. */
export function findReplica(
  { desk }: RequestContext,
  topic: TopicState | undefined,
  index: number,
): PartitionRegistration | ErrorCode {
  const state = topic?.partitions[index];
  if (state === undefined) return ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
  return isReplica(desk, state) ? state : ErrorCode.NOT_LEADER_OR_FOLLOWER;
}

function isReplica({ nodeId }: FrontDesk, { replicas }: PartitionRegistration): boolean {
  return replicas.includes(nodeId);
}

/**
 * A partition that gives no answer is being opened, moved or removed, or its worker is being replaced:
 * the client asks for metadata and comes again. An answer that is merely late is told as such, for
 * the request may have been carried out.
 */
export function errorOfFault({ fault }: Fault): ErrorCode {
  return fault === "timeout" ? ErrorCode.REQUEST_TIMED_OUT : ErrorCode.NOT_LEADER_OR_FOLLOWER;
}
