// Request handlers for OffsetCommit, TxnOffsetCommit and OffsetFetch. A commit is acknowledged and
// becomes visible once it's durable. Validation follows `ClassicGroup.validateOffsetCommit`.
//
// OffsetCommit is a hot path.

import type { Outcome } from "../../../../protocol/src/base/outcome.ts";
import { ZERO_UUID } from "../../../../protocol/src/base/uuid.ts";
import { ErrorCode } from "../../../../protocol/src/kafka/error-codes.ts";
import type { Cast } from "../../../runtime/actor.ts";
import type { CoordinatorRecord } from "../../coordinator/records.ts";
import { restartSession } from "../classic/rebalance.ts";
import type { ConsumerGroup, Member } from "../consumer/consumer-group.ts";
import type {
  CommitArgs,
  FetchedPartition,
  FetchOffsetsArgs,
  FetchOffsetsReply,
  TransactionalCommitArgs,
} from "../messages.ts";
import { offsetRecord } from "../records.ts";
import type { GroupState, Reply } from "../state.ts";
import type { OffsetOfPartition, OffsetStore, StoredOffset } from "./offset-store.ts";

const GROUP_ID_NOT_FOUND_FROM_VERSION = 9;

export function commitOffsets(
  g: GroupState,
  args: CommitArgs,
  replyTo: Reply<"commitOffsets">,
): void {
  const error = g.consumer ? consumerCommitError(g.consumer, args) : classicCommitError(g, args);
  if (error !== ErrorCode.NONE) return g.refuse<"commitOffsets">(replyTo, error);
  const member = g.classic.members.get(args.memberId);
  if (member !== undefined) restartSession(g, member);

  const errorCodes: ErrorCode[] = [];
  const staged = stage(g, args, errorCodes);
  if (staged.length === 0) return g.out.reply(replyTo, { errorCodes });
  const records = staged.map(({ topic, partition, stored }): CoordinatorRecord =>
    offsetRecord(g.groupId, topic, partition, stored),
  );
  g.journal.append(records, (errorCode, baseOffset) => {
    if (errorCode !== ErrorCode.NONE) {
      const isLarge = errorCode === ErrorCode.MESSAGE_TOO_LARGE;
      const reported = isLarge ? ErrorCode.INVALID_COMMIT_OFFSET_SIZE : errorCode;
      return g.refuse<"commitOffsets">(replyTo, reported);
    }
    g.offsets.commit(staged, baseOffset);
    g.out.reply(replyTo, { errorCodes });
  });
}

function classicCommitError(g: GroupState, args: CommitArgs): ErrorCode {
  const { classic } = g;
  const { generationIdOrMemberEpoch: generationId, memberId, groupInstanceId } = args;
  if (generationId < 0 && classic.state === "Empty") {
    // The caller is an admin client or a consumer with manually assigned partitions.
    return ErrorCode.NONE;
  }
  if (g.isUnknown) {
    return args.apiVersion >= GROUP_ID_NOT_FOUND_FROM_VERSION
      ? ErrorCode.GROUP_ID_NOT_FOUND
      : ErrorCode.ILLEGAL_GENERATION;
  }
  if (generationId < 0 && memberId === "" && groupInstanceId === null) {
    return ErrorCode.UNKNOWN_MEMBER_ID;
  }
  const error = classic.memberError(memberId, groupInstanceId);
  if (error !== ErrorCode.NONE) return error;
  if (generationId !== classic.generationId) return ErrorCode.ILLEGAL_GENERATION;
  // The member has joined this generation but doesn't have its assignment yet.
  return classic.state === "CompletingRebalance" ? ErrorCode.REBALANCE_IN_PROGRESS : ErrorCode.NONE;
}

/** Returns the offsets to store, and appends one code per requested partition to `errorCodes`. */
function stage(g: GroupState, args: CommitArgs, errorCodes: ErrorCode[]): OffsetOfPartition[] {
  const commitTimestampMs = g.environment.wallMs();
  const expireTimestampMs =
    args.retentionTimeMs < 0 ? -1 : commitTimestampMs + args.retentionTimeMs;
  const staged: OffsetOfPartition[] = [];
  for (const { name: topic, topicId, partitions } of args.topics) {
    for (const { partitionIndex: partition, offset, leaderEpoch, metadata } of partitions) {
      if (metadata.length > g.config.offsetMetadataBytesMax) {
        errorCodes.push(ErrorCode.OFFSET_METADATA_TOO_LARGE);
        continue;
      }
      errorCodes.push(ErrorCode.NONE);
      const times = { commitTimestampMs, expireTimestampMs };
      staged.push({
        topic,
        partition,
        stored: { offset, leaderEpoch, metadata, topicId, ...times, recordOffset: -1 },
      });
    }
  }
  return staged;
}

// ------------------------------------------------------------ TxnOffsetCommit
//
// The offsets take effect when the producer's transaction commits. The group validates the member
// (KIP-447), and the coordinator's partition validates the producer.

type PendingCommit = {
  readonly producerId: number;
  readonly staged: readonly OffsetOfPartition[];
  readonly errorCodes: readonly ErrorCode[];
  readonly replyTo: Reply<"commitInTransaction">;
};

/** Part of the group actor's protocol. */
export type TransactionalCommitCasts = {
  committedInTransaction: Cast<{
    outcome: Outcome<{ errorCode: ErrorCode; baseOffset: number }>;
    context: PendingCommit;
  }>;
};

export function commitInTransaction(
  g: GroupState,
  args: TransactionalCommitArgs,
  replyTo: Reply<"commitInTransaction">,
): void {
  const error = transactionalCommitError(g, args);
  if (error !== ErrorCode.NONE) return g.refuse<"commitInTransaction">(replyTo, error);
  const errorCodes: ErrorCode[] = [];
  const staged = stage(g, { ...args, retentionTimeMs: -1 }, errorCodes);
  if (staged.length === 0) return g.out.reply(replyTo, { errorCodes });
  g.offsets.transactions.begin(staged);
  const { groupId } = g;
  const { transactionalId, producerId, producerEpoch, adds } = args;
  const records = staged.map(({ topic, partition, stored }) =>
    offsetRecord(groupId, topic, partition, stored),
  );
  g.out.ask(
    g.coordinator,
    "appendInTransaction",
    { groupId, transactionalId, producerId, producerEpoch, adds, records },
    {
      timeoutMs: Infinity,
      context: { producerId, staged, errorCodes, replyTo },
      into: "committedInTransaction",
    },
  );
}

export function committedInTransaction(
  g: GroupState,
  { outcome, context }: TransactionalCommitCasts["committedInTransaction"]["args"],
): void {
  const { producerId, staged, errorCodes, replyTo } = context;
  const errorCode = outcome.ok ? outcome.value.errorCode : ErrorCode.NOT_COORDINATOR;
  if (!outcome.ok || errorCode !== ErrorCode.NONE) {
    g.offsets.transactions.failed(staged);
    return g.refuse<"commitInTransaction">(replyTo, errorCode);
  }
  g.offsets.transactions.written(producerId, staged, outcome.value.baseOffset);
  g.out.reply(replyTo, { errorCodes });
}

function transactionalCommitError(g: GroupState, args: TransactionalCommitArgs): ErrorCode {
  const { classic, consumer } = g;
  const { generationIdOrMemberEpoch: generationId, memberId, groupInstanceId } = args;
  // Producers didn't identify the member before KIP-447, and it's still optional.
  if (generationId < 0 && memberId === "" && groupInstanceId === null) return ErrorCode.NONE;
  if (consumer !== undefined) {
    // Every TxnOffsetCommit version carries the member epoch.
    const error = consumerCommitError(consumer, { ...args, apiVersion: EPOCH_FROM_VERSION });
    return error === ErrorCode.STALE_MEMBER_EPOCH ? ErrorCode.ILLEGAL_GENERATION : error;
  }
  if (generationId < 0 && classic.state === "Empty") return ErrorCode.NONE;
  if (g.isUnknown) return ErrorCode.ILLEGAL_GENERATION;
  const error = classic.memberError(memberId, groupInstanceId);
  if (error !== ErrorCode.NONE) return error;
  return generationId === classic.generationId ? ErrorCode.NONE : ErrorCode.ILLEGAL_GENERATION;
}

// ------------------------------------------------------------ OffsetFetch
//
// A missing offset or an unknown group returns offset -1, without an error
// (`OffsetMetadataManager.fetchOffsets`). With `requireStable`, partitions that have a pending
// transactional offset return UNSTABLE_OFFSET_COMMIT.

export function fetchOffsets(
  offsets: OffsetStore,
  { topics, requireStable }: Pick<FetchOffsetsArgs, "topics" | "requireStable">,
): FetchOffsetsReply {
  const isUnstable = (topic: string, index: number): boolean =>
    requireStable && offsets.transactions.has(topic, index);
  if (topics === null) return { topics: allOffsets(offsets, isUnstable) };
  return {
    topics: topics.map(({ name, topicId, partitions }) => ({
      name,
      partitions: partitions.map((index) =>
        isUnstable(name, index)
          ? unstable(index)
          : fetched(index, ofSameTopic(offsets.get(name, index), topicId)),
      ),
    })),
  };
}

/** Ignores an offset that belongs to a deleted topic with the same name. */
function ofSameTopic(stored: StoredOffset | undefined, topicId: string): StoredOffset | undefined {
  if (stored === undefined || topicId === ZERO_UUID || stored.topicId === ZERO_UUID) return stored;
  return stored.topicId === topicId ? stored : undefined;
}

function allOffsets(
  offsets: OffsetStore,
  isUnstable: (topic: string, index: number) => boolean,
): FetchOffsetsReply["topics"] {
  return [...offsets.topics].map(([name, partitions]) => ({
    name,
    partitions: [...partitions].map(([index, stored]) =>
      isUnstable(name, index) ? unstable(index) : fetched(index, stored),
    ),
  }));
}

function unstable(index: number): FetchedPartition {
  return { ...fetched(index, undefined), errorCode: ErrorCode.UNSTABLE_OFFSET_COMMIT };
}

function fetched(partitionIndex: number, stored: StoredOffset | undefined): FetchedPartition {
  return {
    partitionIndex,
    offset: stored?.offset ?? -1n,
    leaderEpoch: stored?.leaderEpoch ?? -1,
    metadata: stored?.metadata ?? "",
    errorCode: ErrorCode.NONE,
  };
}

// ------------------------------------------------------------ validating consumer group members
//
// See `ConsumerGroup.validateOffset{Commit,Fetch}`.

/** First OffsetCommit version that can carry a member epoch instead of a generation. */
const EPOCH_FROM_VERSION = 9;

function consumerCommitError(
  group: ConsumerGroup,
  args: Omit<CommitArgs, "retentionTimeMs">,
): ErrorCode {
  const { generationIdOrMemberEpoch: epoch, memberId, apiVersion, topics } = args;
  // The caller is an admin client or a consumer with manually assigned partitions.
  if (epoch < 0 && group.members.size === 0) return ErrorCode.NONE;
  const member = group.members.get(memberId);
  if (member === undefined) return ErrorCode.UNKNOWN_MEMBER_ID;
  if (member.classic === null && apiVersion < EPOCH_FROM_VERSION) {
    return ErrorCode.UNSUPPORTED_VERSION;
  }
  if (epoch === member.memberEpoch) return ErrorCode.NONE;
  // The member may not have seen its new epoch yet. It can still commit partitions that it has
  // owned since the epoch it sent (KIP-1251).
  const ownsAll =
    epoch < member.memberEpoch &&
    topics.every(({ topicId, partitions }) =>
      partitions.every(({ partitionIndex }) => {
        const since =
          member.assigned.get(topicId)?.get(partitionIndex) ??
          member.pendingRevocation.get(topicId)?.get(partitionIndex);
        return since !== undefined && epoch >= since;
      }),
    );
  return ownsAll ? ErrorCode.NONE : staleEpoch(member);
}

export function consumerFetchError(
  group: ConsumerGroup,
  { memberId, memberEpoch }: FetchOffsetsArgs,
): ErrorCode {
  if (memberId === null && memberEpoch < 0) return ErrorCode.NONE;
  const member = group.members.get(memberId ?? "");
  if (member === undefined) return ErrorCode.UNKNOWN_MEMBER_ID;
  return memberEpoch === member.memberEpoch ? ErrorCode.NONE : staleEpoch(member);
}

function staleEpoch({ classic }: Member): ErrorCode {
  return classic === null ? ErrorCode.STALE_MEMBER_EPOCH : ErrorCode.ILLEGAL_GENERATION;
}
