// OffsetFetch: v1-10. How far groups have read.
//
// Version notes:
// - v2: no topics named means all; an error of the group stands by itself, before in each partition
// - v7: offsets of transactions that are not over may be waited for (KIP-447)
// - v8: several groups (KIP-709)
// - v10: topics by id

import { ZERO_UUID } from "../../../../protocol/src/base/uuid.ts";
import { ErrorCode } from "../../../../protocol/src/kafka/error-codes.ts";
import {
  OffsetFetchRequest,
  OffsetFetchResponse,
} from "../../../../protocol/src/kafka/messages/09-offset-fetch.ts";
import type { Need } from "../../../security/need.ts";
import { noNeed, onGroup } from "../../../security/need.ts";
import type { FetchedPartition, FetchOffsetsReply, Refused } from "../../group/messages.ts";
import { isRefused } from "../../group/messages.ts";
import { needOfTopic } from "../lookup.ts";
import { askGroups, stillCoordinates } from "../groups/ask-group.ts";
import type { RequestContext } from "../request-context.ts";
import { handler } from "./handler.ts";

const GROUP_ERROR_FROM_VERSION = 2;
const BATCHED_FROM_VERSION = 8;
const IDS_FROM_VERSION = 10;

type AskedTopic = {
  readonly name: string;
  readonly topicId: string;
  readonly partitionIndexes: readonly number[];
};
type AskedGroup<T = AskedTopic> = {
  readonly groupId: string;
  readonly memberId: string | null;
  readonly memberEpoch: number;
  readonly topics: readonly T[] | null;
};
/** `knownAs`: what the group is asked for; undefined: nobody knows the id. */
type KnownTopic = AskedTopic & { readonly knownAs: string | undefined };

export const offsetFetch = handler({
  request: OffsetFetchRequest,
  response: OffsetFetchResponse,
  versions: [1, 10],
  access: ({ whole, each, shown, inEach }) => [
    inEach({
      of: "groups",
      into: "groups",
      access: (rules) => [
        rules.whole({
          needs: ({ groupId }) => onGroup("DESCRIBE", groupId),
          refused: (errorCode, { groupId }) => ({ groupId, topics: [], errorCode }),
        }),
        rules.each({ of: "topics", into: "topics", needs: toDescribe, refused: refusedTopic }),
        rules.shown({ in: "topics", needs: toDescribe }),
      ],
    }),
    // The same for the only group of older versions.
    whole({
      needs: ({ groupId }, { apiVersion }) =>
        apiVersion < BATCHED_FROM_VERSION ? onGroup("DESCRIBE", groupId) : noNeed,
      refused: (errorCode, request, context) => failOnly(context, onlyGroup(request), errorCode),
    }),
    each({ of: "topics", into: "topics", needs: toDescribe, refused: refusedTopic }),
    shown({ in: "topics", needs: toDescribe }),
  ],

  *handle(context, request) {
    const isBatched = context.apiVersion >= BATCHED_FROM_VERSION;
    const named = isBatched ? request.groups : [onlyGroup(request)];
    const groups = named.map((group) => withNames(context, group));
    const timeoutMs = context.config.requestTimeoutMs;
    const asked = groups.map((group) => argsFor(context, group, request.requireStable));
    // Who asks so goes on with a transaction from there: from an old offset it would write again what is committed.
    const isCurrent = !request.requireStable || (yield* stillCoordinates(context));
    const replies = isCurrent
      ? yield* askGroups(context, "fetchOffsets", asked, timeoutMs)
      : groups.map(() => ({ refused: ErrorCode.NOT_COORDINATOR }));
    const answers = groups.map((group, i) => answerFor(context, group, replies[i]!));
    if (isBatched) return { groups: answers };
    const { topics, errorCode } = answers[0]!;
    return errorCode === ErrorCode.NONE
      ? { topics, errorCode }
      : failOnly(context, groups[0]!, errorCode);
  },
});

type NamedTopic = { readonly name?: string; readonly topicId?: string };

function toDescribe({ name = "", topicId = ZERO_UUID }: NamedTopic, context: RequestContext): Need {
  return needOfTopic("DESCRIBE", { name, topicId }, context);
}

function refusedTopic(
  errorCode: ErrorCode,
  { name, topicId, partitionIndexes }: Omit<AskedTopic, "topicId"> & { readonly topicId?: string },
) {
  const partitions = partitionIndexes.map((index) => failed(index, errorCode));
  return { name, ...(topicId === undefined ? {} : { topicId }), partitions };
}

function failOnly({ apiVersion }: RequestContext, { topics }: AskedGroup, errorCode: ErrorCode) {
  return apiVersion >= GROUP_ERROR_FROM_VERSION
    ? { topics: [], errorCode }
    : { topics: (topics ?? []).map((asked) => refusedTopic(errorCode, asked)) };
}

function onlyGroup({ groupId, topics }: OffsetFetchRequest): AskedGroup {
  const named = topics?.map((topic) => ({ ...topic, topicId: ZERO_UUID })) ?? null;
  return { groupId, memberId: null, memberEpoch: -1, topics: named };
}

/** Topics come and go until there is an answer, which is to what was asked. */
function withNames(context: RequestContext, group: AskedGroup): AskedGroup<KnownTopic> {
  const nameOf = ({ name, topicId }: AskedTopic): string | undefined =>
    usesIds(context) ? context.image.topicById(topicId)?.name : name;
  const topics = group.topics?.map((topic) => ({ ...topic, knownAs: nameOf(topic) })) ?? null;
  return { ...group, topics };
}

/** A topic id that nobody knows asks the group for nothing. */
function argsFor(context: RequestContext, group: AskedGroup<KnownTopic>, requireStable: boolean) {
  const { groupId, memberId, memberEpoch } = group;
  const topics =
    group.topics?.flatMap(({ knownAs: name, topicId, partitionIndexes: partitions }) =>
      name === undefined
        ? []
        : [{ name, topicId: usesIds(context) ? topicId : ZERO_UUID, partitions }],
    ) ?? null;
  return { groupId, memberId, memberEpoch, requireStable, topics };
}

function usesIds({ apiVersion }: RequestContext): boolean {
  return apiVersion >= IDS_FROM_VERSION;
}

function answerFor(
  context: RequestContext,
  group: AskedGroup<KnownTopic>,
  reply: FetchOffsetsReply | Refused,
) {
  const { groupId } = group;
  if (isRefused(reply)) return { groupId, topics: [], errorCode: reply.refused };
  const errorCode = ErrorCode.NONE;
  if (group.topics === null) return { groupId, topics: everything(context, reply), errorCode };
  let asked = 0;
  const topics = group.topics.map(({ name, topicId, knownAs, partitionIndexes }) => {
    const partitions =
      knownAs === undefined
        ? partitionIndexes.map((index) => failed(index, ErrorCode.UNKNOWN_TOPIC_ID))
        : reply.topics[asked++]!.partitions.map(answered);
    return { name, topicId, partitions };
  });
  return { groupId, topics, errorCode };
}

/** By id, topics that are gone cannot be told. */
function everything(context: RequestContext, { topics }: FetchOffsetsReply) {
  return topics.flatMap(({ name, partitions }) => {
    const topicId = context.image.topicByName(name)?.topicId;
    if (topicId === undefined && usesIds(context)) return [];
    return [{ name, topicId: topicId ?? ZERO_UUID, partitions: partitions.map(answered) }];
  });
}

function answered(partition: FetchedPartition) {
  return {
    partitionIndex: partition.partitionIndex,
    committedOffset: partition.offset,
    committedLeaderEpoch: partition.leaderEpoch,
    metadata: partition.metadata,
    errorCode: partition.errorCode,
  };
}

function failed(partitionIndex: number, errorCode: ErrorCode) {
  return answered({ partitionIndex, offset: -1n, leaderEpoch: -1, metadata: "", errorCode });
}
