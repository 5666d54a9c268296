// Resolves the topics and partitions that a request names, and sends queries to those partitions.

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

/** Looks up a topic by id or by name, depending on the request version. */
export function topicOf(
  image: MetadataImage,
  name: string,
  topicId: string,
  byId: boolean,
): TopicState | undefined {
  return byId ? image.topicById(topicId) : image.topicByName(name);
}

/**
 * The permission needed for a topic that's given by id or by name. An unknown id needs none,
 * because it reveals nothing.
 */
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
 * Returns the partition if this node leads it, or an error code. Followers check the client's
 * leader epoch first, like Kafka's `Partition.checkCurrentLeaderEpoch`. An epoch of -1 skips the
 * check.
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

/** Returns the partition if this node has a replica of it, whether as leader or follower. */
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
 * Error code for a partition that didn't reply. Usually it's being opened, moved or removed, or its
 * worker is restarting, so the client should refresh its metadata and retry. A timeout gets its own
 * code because the request may have been applied.
 */
export function errorOfFault({ fault }: Fault): ErrorCode {
  return fault === "timeout" ? ErrorCode.REQUEST_TIMED_OUT : ErrorCode.NOT_LEADER_OR_FOLLOWER;
}

// ------------------------------------------------------------ one query per partition

type TopicRequest<P> = { readonly name: string; readonly partitions: readonly P[] };
type TopicResponse<A> = { readonly name: string; readonly partitions: A[] };

type PartitionQuery<K extends Calls<PartitionProtocol>, P, A> = {
  readonly timeoutMs: number;
  readonly indexOf: (partition: P) => number;
  /** The client's current leader epoch, for APIs that have one. */
  readonly leaderEpochOf?: (partition: P) => number;
  /** Set if followers can serve the query too. */
  readonly ofAnyReplica?: true;
  readonly args: (partition: P) => ArgsOf<PartitionProtocol, K>;
  readonly answered: (partition: P, reply: ReplyOf<PartitionProtocol, K>) => A;
  /** Called if the partition isn't on this node or didn't reply. */
  readonly failed: (partition: P, errorCode: ErrorCode) => A;
};

/** Queries all partitions of a request in parallel, and returns the results in request order. */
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
  /** One entry per requested partition: its error code, or undefined if it was queried. */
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

// ------------------------------------------------------------ request fields

type Topic<P> = { readonly name: string; readonly partitions: readonly P[] };

/**
 * Deduplicates a request the way Kafka's maps do: repeated topics are merged, the last entry of a
 * repeated partition wins, and topics without partitions are dropped.
 */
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

/** The other isolation level of Fetch and ListOffsets is 0, read_uncommitted. */
export const READ_COMMITTED = 1;

export function isIsolationLevel(level: number): boolean {
  return level === 0 || level === READ_COMMITTED;
}
