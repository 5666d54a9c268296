// Finding the partition that a request names, and what to tell a client whose partition did not answer.

import type { Fault, Outcome } from "../../../protocol/src/base/outcome.ts";
import { ZERO_UUID } from "../../../protocol/src/base/uuid.ts";
import { ErrorCode } from "../../../protocol/src/kafka/error-codes.ts";
import type { MetadataImage, PartitionRegistration, TopicState } from "../../metadata/image.ts";
import type { ArgsOf, Calls, ReplyOf } from "../../runtime/actor.ts";
import type { Effect, Routine } from "../../runtime/routine.ts";
import { askAll, askEffect } from "../../runtime/routine.ts";
import type { Need, Operation } from "../../security/authorizer.ts";
import { noNeed, onTopic } from "../../security/authorizer.ts";
import type { PartitionProtocol } from "../partition/messages.ts";
import type { RequestContext } from "./request-context.ts";
import type { FrontDoorServices } from "./services.ts";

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
  { services }: RequestContext,
  topic: TopicState | undefined,
  index: number,
  currentLeaderEpoch = -1,
): PartitionRegistration | ErrorCode {
  const state = topic?.partitions[index];
  if (state === undefined) return ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
  if (state.leader === services.nodeId) {
    return services.leadership.mayServe(state) ? state : ErrorCode.NOT_LEADER_OR_FOLLOWER;
  }
  if (currentLeaderEpoch === -1 || !isReplica(services, state))
    return ErrorCode.NOT_LEADER_OR_FOLLOWER;
  if (currentLeaderEpoch < state.leaderEpoch) return ErrorCode.FENCED_LEADER_EPOCH;
  if (currentLeaderEpoch > state.leaderEpoch) return ErrorCode.UNKNOWN_LEADER_EPOCH;
  return ErrorCode.NOT_LEADER_OR_FOLLOWER;
}

/** A partition that this node has a replica of, whoever leads it. */
export function findReplica(
  { services }: RequestContext,
  topic: TopicState | undefined,
  index: number,
): PartitionRegistration | ErrorCode {
  const state = topic?.partitions[index];
  if (state === undefined) return ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
  return isReplica(services, state) ? state : ErrorCode.NOT_LEADER_OR_FOLLOWER;
}

function isReplica({ nodeId }: FrontDoorServices, { replicas }: PartitionRegistration): boolean {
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

// One question per partition of a request, all at once, and answers in the request's shape: what
// ListOffsets, OffsetForLeaderEpoch, DeleteRecords and DescribeProducers have in common.

type TopicRequest<P> = { readonly name: string; readonly partitions: readonly P[] };
type TopicResponse<A> = { readonly name: string; readonly partitions: A[] };

type PartitionQuery<K extends Calls<PartitionProtocol>, P, A> = {
  readonly timeoutMs: number;
  readonly indexOf: (partition: P) => number;
  /** Which leader epoch the client goes by, where it may say so. */
  readonly leaderEpochOf?: (partition: P) => number;
  /** Followers answer as well. */
  readonly ofAnyReplica?: true;
  readonly args: (partition: P) => ArgsOf<PartitionProtocol, K>;
  readonly answered: (partition: P, reply: ReplyOf<PartitionProtocol, K>) => A;
  /** There is no such partition here, or it did not answer. */
  readonly failed: (partition: P, errorCode: ErrorCode) => A;
};

export function* askEach<K extends Calls<PartitionProtocol>, P, A>(
  context: RequestContext,
  kind: K,
  topics: readonly TopicRequest<P>[],
  query: PartitionQuery<K, P, A>,
): Routine<TopicResponse<A>[]> {
  type Reply = ReplyOf<PartitionProtocol, K>;
  const { indexOf, args, timeoutMs, answered, failed } = query;
  const { leadership } = context.services;
  if (!leadership.isConfirmed) yield* leadership.awaitConfirmation();
  const find = (topic: TopicState | undefined, partition: P) =>
    query.ofAnyReplica === true
      ? findReplica(context, topic, indexOf(partition))
      : findPartition(context, topic, indexOf(partition), query.leaderEpochOf?.(partition));
  const questions: Effect[] = [];
  /** Per partition of the request, in order: its refusal, or none when it was asked. */
  const refusals: (ErrorCode | undefined)[] = [];
  for (const { name, partitions } of topics) {
    const topic = context.image.topicByName(name);
    for (const partition of partitions) {
      const found = find(topic, partition);
      refusals.push(typeof found === "number" ? found : undefined);
      if (typeof found === "number" || topic === undefined) continue;
      const ref = context.services.refs.of(topic, indexOf(partition));
      questions.push(askEffect(ref, kind, args(partition), timeoutMs));
    }
  }
  const outcomes = yield* askAll<Reply>(questions);
  const answerOf = (partition: P, outcome: Outcome<Reply>): A =>
    outcome.ok ? answered(partition, outcome.value) : failed(partition, errorOfFault(outcome));
  let place = 0;
  let asked = 0;
  return topics.map(({ name, partitions }) => ({
    name,
    partitions: partitions.map((partition) => {
      const refusal = refusals[place++];
      return refusal === undefined
        ? answerOf(partition, outcomes[asked++]!)
        : failed(partition, refusal);
    }),
  }));
}

// What some requests come to in Kafka, which reads them into a map: a topic named twice is one topic,
// of a partition named twice the last word counts, and a topic without partitions is none.

type Topic<P> = { readonly name: string; readonly partitions: readonly P[] };

export function mergedTopics<P>(
  topics: readonly Topic<P>[],
  indexOf: (partition: P) => number,
): readonly Topic<P>[] {
  const byName = new Map<string, Map<number, P>>();
  for (const { name, partitions } of topics) {
    if (partitions.length === 0) continue;
    const byIndex = byName.get(name) ?? new Map<number, P>();
    for (const partition of partitions) byIndex.set(indexOf(partition), partition);
    byName.set(name, byIndex);
  }
  return [...byName].map(([name, byIndex]) => ({ name, partitions: [...byIndex.values()] }));
}

// Isolation levels as Fetch and ListOffsets name them: 0 reads everything, 1 what is committed.

export const READ_COMMITTED = 1;

export function isIsolationLevel(level: number): boolean {
  return level === 0 || level === READ_COMMITTED;
}
