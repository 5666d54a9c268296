// Handlers that commit, fetch and delete a group's offsets.

import { ZERO_UUID } from "../../../../protocol/src/base/uuid.ts";
import { ErrorCode } from "../../../../protocol/src/kafka/error-codes.ts";
import {
  OffsetCommitRequest,
  OffsetCommitResponse,
} from "../../../../protocol/src/kafka/messages/08-offset-commit.ts";
import {
  OffsetFetchRequest,
  OffsetFetchResponse,
} from "../../../../protocol/src/kafka/messages/09-offset-fetch.ts";
import {
  TxnOffsetCommitRequest,
  TxnOffsetCommitResponse,
} from "../../../../protocol/src/kafka/messages/28-txn-offset-commit.ts";
import {
  OffsetDeleteRequest,
  OffsetDeleteResponse,
} from "../../../../protocol/src/kafka/messages/47-offset-delete.ts";
import type { Routine } from "../../../runtime/routine.ts";
import type { Need } from "../../../security/authorizer.ts";
import {
  allOf,
  noNeed,
  onGroup,
  onTopic,
  onTransactionalId,
} from "../../../security/authorizer.ts";
import type {
  CommitArgs,
  FetchedPartition,
  FetchOffsetsReply,
  PartitionErrors,
  Refused,
} from "../../group/messages.ts";
import { isRefused } from "../../group/messages.ts";
import { askGroup, askGroups, stillCoordinates } from "../ask-group.ts";
import { needOfTopic, topicOf } from "../ask-partition.ts";
import { isStaleRefusal } from "../ask-transaction.ts";
import type { RequestContext } from "../request-context.ts";
import { handler } from "./handler.ts";

// ------------------------------------------------------------ OffsetCommit
//
// Responds once the offsets are durable.
// - v2-v4: per-request retention time
// - v6: leader epochs
// - v7: static members (KIP-345)
// - v10: topic ids

const IDS_FROM_VERSION = 10;

type CommitTopic = OffsetCommitRequest["topics"][number];

export const offsetCommit = handler({
  request: OffsetCommitRequest,
  response: OffsetCommitResponse,
  versions: [2, 10],
  access: ({ whole, each }) => [
    whole({
      needs: ({ groupId }) => onGroup("READ", groupId),
      refused: (errorCode, { topics }) => ({
        topics: topics.map((topic) => refusedCommit(errorCode, topic)),
      }),
    }),
    each({
      of: "topics",
      into: "topics",
      needs: (topic, context) => needOfTopic("READ", topic, context),
      refused: refusedCommit,
    }),
  ],

  *handle(context, request) {
    const { group } = context.config;
    const byId = context.apiVersion >= IDS_FROM_VERSION;
    const answers = yield* commitKnown(context, request.topics, byId, (topics) =>
      askGroup(
        context,
        "commitOffsets",
        {
          groupId: request.groupId,
          generationIdOrMemberEpoch: request.generationIdOrMemberEpoch,
          memberId: request.memberId,
          groupInstanceId: request.groupInstanceId,
          retentionTimeMs: request.retentionTimeMs,
          apiVersion: context.apiVersion,
          topics,
        },
        group.offsetsCommitTimeoutMs,
      ),
    );
    return {
      topics: answers.map(({ topic: { name, topicId }, partitions }) => ({
        name,
        topicId,
        partitions,
      })),
    };
  },
});

function refusedCommit(errorCode: ErrorCode, { name, topicId, partitions }: CommitTopic) {
  const refused = partitions.map(({ partitionIndex }) => ({ partitionIndex, errorCode }));
  return { name, topicId, partitions: refused };
}

// ------------------------------------------------------------ TxnOffsetCommit
//
// Commits offsets that take effect when the producer's transaction commits.
// - v2: leader epochs; earlier versions report a loading coordinator as unavailable
// - v3: member id and generation (KIP-447)
// - v4: TRANSACTION_ABORTABLE (KIP-890)
// - v5: adds the group to the transaction, replacing AddOffsetsToTxn
// - v6 (topic ids) is unstable in Kafka and not supported

const LOADING_FROM_VERSION = 2;
const ABORTABLE_FROM_VERSION = 4;
const ADDS_FROM_VERSION = 5;

export const txnOffsetCommit = handler({
  request: TxnOffsetCommitRequest,
  response: TxnOffsetCommitResponse,
  versions: [0, 5],
  access: ({ whole, each }) => [
    whole({
      needs: ({ transactionalId, groupId }) =>
        allOf(onTransactionalId("WRITE", transactionalId), onGroup("READ", groupId)),
      refused: refusedAll,
    }),
    each({
      of: "topics",
      into: "topics",
      needs: ({ name }) => onTopic("READ", name),
      refused: refusedTxnCommit,
    }),
  ],

  *handle(context, request) {
    if (request.groupId === "") return refusedAll(ErrorCode.INVALID_GROUP_ID, request);
    const { apiVersion, config } = context;
    const answers = yield* commitKnown(context, request.topics, false, (topics) =>
      askGroup(
        context,
        "commitInTransaction",
        {
          groupId: request.groupId,
          generationIdOrMemberEpoch: request.generationId,
          memberId: request.memberId,
          groupInstanceId: request.groupInstanceId,
          apiVersion,
          transactionalId: request.transactionalId,
          producerId: request.producerId,
          producerEpoch: request.producerEpoch,
          adds: apiVersion >= ADDS_FROM_VERSION,
          topics,
        },
        config.group.offsetsCommitTimeoutMs,
      ),
    );
    const codes = answers.flatMap(({ partitions }) => partitions.map(({ errorCode }) => errorCode));
    if (yield* isStaleRefusal(context.services, request.transactionalId, codes)) {
      return refusedAll(ErrorCode.NOT_COORDINATOR, request);
    }
    const topics = answers.map(({ topic: { name }, partitions }) => ({
      name,
      isKnown: partitions.every(({ isKnown }) => isKnown),
      partitions: unknownFirst(partitions).map(({ partitionIndex, errorCode }) => ({
        partitionIndex,
        errorCode: errorForVersion(apiVersion, errorCode),
      })),
    }));
    return {
      topics: unknownFirst(topics).map(({ name, partitions }) => ({ name, partitions })),
    };
  },
});

/** Matches Kafka's order (`TxnOffsetCommitResponse.Builder`). */
function unknownFirst<T extends { readonly isKnown: boolean }>(answers: readonly T[]): T[] {
  return answers.toSorted((a, b) => Number(a.isKnown) - Number(b.isKnown));
}

function errorForVersion(apiVersion: number, errorCode: ErrorCode): ErrorCode {
  if (apiVersion < LOADING_FROM_VERSION && errorCode === ErrorCode.COORDINATOR_LOAD_IN_PROGRESS) {
    return ErrorCode.COORDINATOR_NOT_AVAILABLE;
  }
  if (apiVersion < ABORTABLE_FROM_VERSION && errorCode === ErrorCode.TRANSACTION_ABORTABLE) {
    return ErrorCode.INVALID_TXN_STATE;
  }
  return errorCode;
}

function refusedAll(errorCode: ErrorCode, { topics }: TxnOffsetCommitRequest) {
  return { topics: topics.map((topic) => refusedTxnCommit(errorCode, topic)) };
}

function refusedTxnCommit(
  errorCode: ErrorCode,
  { name, partitions }: TxnOffsetCommitRequest["topics"][number],
) {
  const refused = partitions.map(({ partitionIndex }) => ({ partitionIndex, errorCode }));
  return { name, partitions: refused };
}

// ------------------------------------------------------------ shared by both commits

type TopicToCommit = {
  readonly name: string;
  readonly topicId?: string;
  readonly partitions: readonly {
    readonly partitionIndex: number;
    readonly committedOffset: bigint;
    readonly committedLeaderEpoch: number;
    readonly committedMetadata: string | null;
  }[];
};
type CommitResult = {
  readonly partitionIndex: number;
  readonly errorCode: ErrorCode;
  /** Whether the partition exists and was passed to the group. */
  readonly isKnown: boolean;
};

/**
 * Calls `commit` with the partitions that exist, and fails the others. Skips the call if none of
 * the requested partitions exist. Results are in request order.
 */
function* commitKnown<T extends TopicToCommit>(
  { image }: RequestContext,
  topics: readonly T[],
  byId: boolean,
  commit: (known: CommitArgs["topics"]) => Routine<PartitionErrors | Refused>,
): Routine<{ topic: T; partitions: CommitResult[] }[]> {
  const named = topics.filter(({ partitions }) => partitions.length > 0);
  const resolved = named.map((topic) => {
    const { name, topicId = ZERO_UUID } = topic;
    const state = topicOf(image, name, topicId, byId);
    const unknown =
      state === undefined && byId
        ? ErrorCode.UNKNOWN_TOPIC_ID
        : ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
    // Captured now, because the topic can gain partitions before the group replies.
    const existing = new Set(
      topic.partitions
        .map(({ partitionIndex }) => partitionIndex)
        .filter((index) => state?.partitions[index] !== undefined),
    );
    return {
      topic,
      unknown,
      existing,
      name: state?.name ?? name,
      topicId: state?.topicId ?? topicId,
    };
  });
  const known = resolved.map(({ topic, name, topicId, existing }) => ({
    name,
    topicId,
    partitions: topic.partitions
      .filter(({ partitionIndex }) => existing.has(partitionIndex))
      .map((partition) => ({
        partitionIndex: partition.partitionIndex,
        offset: partition.committedOffset,
        leaderEpoch: partition.committedLeaderEpoch,
        metadata: partition.committedMetadata ?? "",
      })),
  }));
  const asked = known.filter(({ partitions }) => partitions.length > 0);
  const isNothingLeft = asked.length === 0 && topics.length > 0;
  const reply = isNothingLeft ? { errorCodes: [] } : yield* commit(asked);
  let at = 0;
  return resolved.map(({ topic, unknown, existing }) => ({
    topic,
    partitions: topic.partitions.map(({ partitionIndex }) => {
      if (!existing.has(partitionIndex))
        return { partitionIndex, errorCode: unknown, isKnown: false };
      const errorCode = isRefused(reply) ? reply.refused : reply.errorCodes[at++]!;
      return { partitionIndex, errorCode, isKnown: true };
    }),
  }));
}

// ------------------------------------------------------------ OffsetFetch
//
// - v2: null topics means all; group errors move from the partitions to the top level
// - v7: can require offsets without pending transactions (KIP-447)
// - v8: multiple groups (KIP-709)
// - v10: topic ids

const GROUP_ERROR_FROM_VERSION = 2;
const BATCHED_FROM_VERSION = 8;

type RequestedTopic = {
  readonly name: string;
  readonly topicId: string;
  readonly partitionIndexes: readonly number[];
};
type RequestedGroup<T = RequestedTopic> = {
  readonly groupId: string;
  readonly memberId: string | null;
  readonly memberEpoch: number;
  readonly topics: readonly T[] | null;
};
/** `knownAs` is the topic's name, or undefined if its id is unknown. */
type KnownTopic = RequestedTopic & { readonly knownAs: string | undefined };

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
        rules.each({ of: "topics", into: "topics", needs: toDescribe, refused: refusedFetch }),
        rules.shown({ in: "topics", needs: toDescribe }),
      ],
    }),
    // The same rules for the single group of older versions.
    whole({
      needs: ({ groupId }, { apiVersion }) =>
        apiVersion < BATCHED_FROM_VERSION ? onGroup("DESCRIBE", groupId) : noNeed,
      refused: (errorCode, request, context) => failOnly(context, onlyGroup(request), errorCode),
    }),
    each({ of: "topics", into: "topics", needs: toDescribe, refused: refusedFetch }),
    shown({ in: "topics", needs: toDescribe }),
  ],

  *handle(context, request) {
    const isBatched = context.apiVersion >= BATCHED_FROM_VERSION;
    const named = isBatched ? request.groups : [onlyGroup(request)];
    const groups = named.map((group) => withNames(context, group));
    const timeoutMs = context.config.requestTimeoutMs;
    const asked = groups.map((group) => argsFor(context, group, request.requireStable));
    // These clients resume a transaction from the offset. A stale offset would duplicate committed
    // output.
    const isCurrent = !request.requireStable || (yield* stillCoordinates(context));
    const replies = isCurrent
      ? yield* askGroups(context, "fetchOffsets", asked, timeoutMs)
      : groups.map(() => ({ refused: ErrorCode.NOT_COORDINATOR }));
    const answers = groups.map((group, i) => groupResponse(context, group, replies[i]!));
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

function refusedFetch(
  errorCode: ErrorCode,
  {
    name,
    topicId,
    partitionIndexes,
  }: Omit<RequestedTopic, "topicId"> & { readonly topicId?: string },
) {
  const partitions = partitionIndexes.map((index) => failedPartition(index, errorCode));
  return { name, ...(topicId === undefined ? {} : { topicId }), partitions };
}

function failOnly(
  { apiVersion }: RequestContext,
  { topics }: RequestedGroup,
  errorCode: ErrorCode,
) {
  return apiVersion >= GROUP_ERROR_FROM_VERSION
    ? { topics: [], errorCode }
    : { topics: (topics ?? []).map((asked) => refusedFetch(errorCode, asked)) };
}

function onlyGroup({ groupId, topics }: OffsetFetchRequest): RequestedGroup {
  const named = topics?.map((topic) => ({ ...topic, topicId: ZERO_UUID })) ?? null;
  return { groupId, memberId: null, memberEpoch: -1, topics: named };
}

/** Resolves names once up front, because topics can change before the group replies. */
function withNames(context: RequestContext, group: RequestedGroup): RequestedGroup<KnownTopic> {
  const nameOf = ({ name, topicId }: RequestedTopic): string | undefined =>
    usesIds(context) ? context.image.topicById(topicId)?.name : name;
  const topics = group.topics?.map((topic) => ({ ...topic, knownAs: nameOf(topic) })) ?? null;
  return { ...group, topics };
}

/** Unknown topic ids aren't passed to the group. */
function argsFor(
  context: RequestContext,
  group: RequestedGroup<KnownTopic>,
  requireStable: boolean,
) {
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

function groupResponse(
  context: RequestContext,
  group: RequestedGroup<KnownTopic>,
  reply: FetchOffsetsReply | Refused,
) {
  const { groupId } = group;
  if (isRefused(reply)) return { groupId, topics: [], errorCode: reply.refused };
  const errorCode = ErrorCode.NONE;
  if (group.topics === null) return { groupId, topics: allOffsets(context, reply), errorCode };
  let asked = 0;
  const topics = group.topics.map(({ name, topicId, knownAs, partitionIndexes }) => {
    const partitions =
      knownAs === undefined
        ? partitionIndexes.map((index) => failedPartition(index, ErrorCode.UNKNOWN_TOPIC_ID))
        : reply.topics[asked++]!.partitions.map(partitionResponse);
    return { name, topicId, partitions };
  });
  return { groupId, topics, errorCode };
}

/** Versions that use topic ids omit deleted topics. */
function allOffsets(context: RequestContext, { topics }: FetchOffsetsReply) {
  return topics.flatMap(({ name, partitions }) => {
    const topicId = context.image.topicByName(name)?.topicId;
    if (topicId === undefined && usesIds(context)) return [];
    return [{ name, topicId: topicId ?? ZERO_UUID, partitions: partitions.map(partitionResponse) }];
  });
}

function partitionResponse(partition: FetchedPartition) {
  return {
    partitionIndex: partition.partitionIndex,
    committedOffset: partition.offset,
    committedLeaderEpoch: partition.leaderEpoch,
    metadata: partition.metadata,
    errorCode: partition.errorCode,
  };
}

function failedPartition(partitionIndex: number, errorCode: ErrorCode) {
  return partitionResponse({
    partitionIndex,
    offset: -1n,
    leaderEpoch: -1,
    metadata: "",
    errorCode,
  });
}

// ------------------------------------------------------------ OffsetDelete
//
// Deletes a group's offsets for topics that it doesn't subscribe to (KIP-496).

export const offsetDelete = handler({
  request: OffsetDeleteRequest,
  response: OffsetDeleteResponse,
  versions: [0, 0],
  access: ({ whole, each }) => [
    whole({ needs: ({ groupId }) => onGroup("DELETE", groupId), refused: refusedDeletion }),
    each({
      of: "topics",
      into: "topics",
      needs: ({ name }) => onTopic("READ", name),
      refused: (errorCode, { name, partitions }) => ({
        name,
        partitions: partitions.map(({ partitionIndex }) => ({ partitionIndex, errorCode })),
      }),
    }),
  ],

  *handle(context, { groupId, topics }) {
    if (groupId === "") return refusedDeletion(ErrorCode.INVALID_GROUP_ID);
    // Captured now, because the image can change before the group replies.
    const known = topics.map(({ name, partitions }) => ({
      name,
      indexes: new Set(
        partitions
          .map(({ partitionIndex }) => partitionIndex)
          .filter((index) => context.image.topicByName(name)?.partitions[index] !== undefined),
      ),
    }));
    const asked = known.map(({ name, indexes }) => ({ name, partitions: [...indexes] }));
    const args = { groupId, topics: asked };
    const reply = yield* askGroup(context, "deleteOffsets", args, context.config.requestTimeoutMs);
    if (isRefused(reply)) return refusedDeletion(reply.refused);
    let place = 0;
    const answered = topics.map(({ name, partitions }, i) => {
      const codes = new Map(
        [...known[i]!.indexes].map((index) => [index, reply.errorCodes[place++]!]),
      );
      return {
        name,
        partitions: partitions.map(({ partitionIndex }) => ({
          partitionIndex,
          errorCode: codes.get(partitionIndex) ?? ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
        })),
      };
    });
    return { errorCode: ErrorCode.NONE, topics: answered };
  },
});

function refusedDeletion(errorCode: ErrorCode) {
  return { errorCode, topics: [] };
}
