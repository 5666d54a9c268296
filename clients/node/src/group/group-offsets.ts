// Commits and fetches a group's offsets. Commits are sent one at a time so that they can't be
// reordered.

import type { Outcome } from "../../../../protocol/src/base/outcome.ts";
import { failure, success } from "../../../../protocol/src/base/outcome.ts";
import { ZERO_UUID } from "../../../../protocol/src/base/uuid.ts";
import { describeError, ErrorCode } from "../../../../protocol/src/kafka/error-codes.ts";
import {
  OffsetCommitRequest,
  OffsetCommitResponse,
} from "../../../../protocol/src/kafka/messages/08-offset-commit.ts";
import {
  OffsetFetchRequest,
  OffsetFetchResponse,
} from "../../../../protocol/src/kafka/messages/09-offset-fetch.ts";
import type { Draft } from "../../../../protocol/src/kafka/schema.ts";
import { ClientError } from "../client-error.ts";
import type { Cluster } from "../cluster.ts";
import type { CoordinatorLink } from "./coordinator-link.ts";
import { coordinatorMoved, isForbidden, isUnsupported } from "./member-errors.ts";
import type { Identity } from "./membership.ts";
import { mayCommit } from "./membership.ts";
import type { TopicPartition } from "./topic-partition.ts";
import { byTopic, keyOf } from "./topic-partition.ts";

export type OffsetToCommit = TopicPartition & {
  /** Offset of the next record to read. */
  readonly offset: number;
  /** Leader epoch of the last record read. Omitted or -1 if unknown. */
  readonly leaderEpoch?: number;
  readonly metadata?: string;
};

export type CommitHow = {
  /** Retries retriable errors, up to a time limit. */
  readonly persistent: boolean;
  /** Returns the member's current identity, which may change while the commit is queued. */
  readonly identity: () => Identity;
  /** Called when the coordinator rejects the commit, so that the membership can react. */
  readonly refused: (errorCode: number, by: Identity) => void;
};

type Commit = CommitHow & {
  readonly offsets: readonly OffsetToCommit[];
  readonly done: (failure: ClientError | undefined) => void;
  readonly untilMs: number;
  attempts: number;
  /** True if an earlier attempt may have been applied. */
  maybeDone: boolean;
};

const commitApi = { request: OffsetCommitRequest, response: OffsetCommitResponse };
const fetchApi = { request: OffsetFetchRequest, response: OffsetFetchResponse };
const BATCHED_FROM_VERSION = 8;
const IDS_FROM_VERSION = 10;
const WAITING_MAX = 1_000;
const GENERATION_ATTEMPTS_MAX = 4;
/** Matches Kafka's `default.api.timeout.ms`. */
const GIVE_UP_AFTER_MS = 60_000;

const moved: ReadonlySet<number> = new Set([...coordinatorMoved, ErrorCode.REQUEST_TIMED_OUT]);
/** Errors after which the coordinator may still have stored the offsets. */
const leavesOpen: ReadonlySet<number> = new Set([
  ...moved,
  ErrorCode.UNKNOWN_SERVER_ERROR,
  ErrorCode.KAFKA_STORAGE_ERROR,
]);
const passing: ReadonlySet<number> = new Set([
  ...moved,
  ErrorCode.COORDINATOR_LOAD_IN_PROGRESS,
  ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
  ErrorCode.UNKNOWN_TOPIC_ID,
  ErrorCode.UNSTABLE_OFFSET_COMMIT,
  ErrorCode.STALE_MEMBER_EPOCH,
]);

export class GroupOffsets {
  private readonly cluster: Cluster;
  private readonly link: CoordinatorLink;
  private readonly groupId: string;
  private readonly waiting: Commit[] = [];
  private isCommitting = false;

  constructor(cluster: Cluster, link: CoordinatorLink, groupId: string) {
    this.cluster = cluster;
    this.link = link;
    this.groupId = groupId;
  }

  commit(
    offsets: readonly OffsetToCommit[],
    how: CommitHow,
    done: (failure: ClientError | undefined) => void,
  ): void {
    if (offsets.length === 0) return done(undefined);
    if (this.waiting.length >= WAITING_MAX) {
      return done(
        new ClientError("refused", "too many commits are waiting for an answer", this.groupId),
      );
    }
    const untilMs = this.cluster.ports.clock.monotonicMs() + GIVE_UP_AFTER_MS;
    this.waiting.push({ ...how, offsets, done, untilMs, attempts: 0, maybeDone: false });
    this.next();
  }

  private next(): void {
    const commit = this.waiting[0];
    if (this.isCommitting || commit === undefined) return;
    this.isCommitting = true;
    this.attempt(commit);
  }

  private attempt(commit: Commit): void {
    commit.attempts += 1;
    const identity = commit.identity();
    const { memberId, generationId, groupInstanceId } = identity;
    // Without a generation, the coordinator would accept this as a commit from outside the group.
    if (!mayCommit(identity)) return this.settle(commit, "UNKNOWN_MEMBER_ID");
    const body = (version: number): Draft<typeof OffsetCommitRequest> => ({
      groupId: this.groupId,
      generationIdOrMemberEpoch: generationId,
      memberId,
      groupInstanceId,
      topics: this.topicsOf(commit.offsets, version),
    });
    this.link.call(commitApi, body, (outcome) => {
      if (!outcome.ok) {
        commit.maybeDone ||= outcome.fault === "timeout" || outcome.fault === "ECONNRESET";
        if (isForbidden(outcome)) return this.settle(commit, outcome.detail);
        if (isUnsupported(outcome)) {
          return this.settle(commit, "UNSUPPORTED_VERSION", outcome.detail);
        }
        return this.maybeRetry(commit, outcome.fault);
      }
      const errorCode = worstOf(outcome.value);
      if (errorCode === ErrorCode.NONE) return this.settle(commit, undefined);
      this.refused(commit, errorCode, identity);
    });
  }

  private refused(commit: Commit, errorCode: number, identity: Identity): void {
    if (moved.has(errorCode)) this.link.forget();
    commit.maybeDone ||= leavesOpen.has(errorCode);
    const { name } = describeError(errorCode);
    if (passing.has(errorCode)) return this.maybeRetry(commit, name);
    if (commit.persistent && isRegrouping(errorCode, commit.attempts)) {
      commit.refused(errorCode, identity);
      return this.maybeRetry(commit, name);
    }
    this.settle(commit, name);
    commit.refused(errorCode, identity);
  }

  private maybeRetry(commit: Commit, code: string): void {
    const isLate = this.cluster.ports.clock.monotonicMs() >= commit.untilMs;
    if (!commit.persistent || isLate || this.cluster.isClosed) {
      return this.settle(commit, code);
    }
    this.cluster.backOff(commit.attempts, () => {
      const names = byTopic(commit.offsets).map(({ topic }) => topic);
      this.cluster.refresh(names, () => this.attempt(commit));
    });
  }

  private settle(commit: Commit, code: string | undefined, about = this.groupId): void {
    this.isCommitting = false;
    this.waiting.shift();
    const kind = commit.maybeDone ? "unknown" : "refused";
    commit.done(code === undefined ? undefined : new ClientError(kind, code, about));
    this.next();
  }

  private topicsOf(offsets: readonly OffsetToCommit[], version: number) {
    return toCommitByTopic(offsets).map(({ topic, partitions }) => ({
      ...this.named(topic, version),
      partitions,
    }));
  }

  private named(topic: string, version: number) {
    if (version < IDS_FROM_VERSION) return { name: topic, topicId: ZERO_UUID };
    return { name: "", topicId: this.cluster.topic(topic)?.topicId ?? ZERO_UUID };
  }

  // ------------------------------------------------------------ fetching offsets

  /**
   * Returns offsets by partition key, omitting partitions without a commit. Classic members pass no
   * identity, because OffsetFetch doesn't check their generation.
   */
  committed(
    partitions: readonly TopicPartition[],
    identity: Identity | undefined,
    done: (outcome: Outcome<ReadonlyMap<string, OffsetToCommit>>) => void,
  ): void {
    const topics = byTopic(partitions);
    const body = (version: number): Draft<typeof OffsetFetchRequest> => {
      const asked = topics.map(({ topic, partitions: partitionIndexes }) => ({
        ...this.named(topic, version),
        partitionIndexes,
      }));
      if (version < BATCHED_FROM_VERSION) {
        return { groupId: this.groupId, topics: asked, requireStable: version >= 7 };
      }
      const member = identity === undefined ? {} : ofMember(identity);
      const groups = [{ groupId: this.groupId, ...member, topics: asked }];
      return { groups, requireStable: true };
    };
    this.link.call(fetchApi, body, (outcome) => {
      done(outcome.ok ? this.readCommitted(outcome.value, topics) : outcome);
    });
  }

  private readCommitted(
    response: OffsetFetchResponse,
    asked: readonly { readonly topic: string }[],
  ): Outcome<ReadonlyMap<string, OffsetToCommit>> {
    const { errorCode, topics } = response.groups[0] ?? response;
    if (moved.has(errorCode)) this.link.forget();
    if (errorCode !== ErrorCode.NONE) return failure("refused", describeError(errorCode).name);
    const names = new Map(
      asked.map(({ topic }) => [this.cluster.topic(topic)?.topicId ?? ZERO_UUID, topic]),
    );
    const committed = new Map<string, OffsetToCommit>();
    for (const reply of topics) {
      const topic = reply.name === "" && "topicId" in reply ? names.get(reply.topicId) : reply.name;
      for (const { partitionIndex: partition, errorCode: error, ...rest } of reply.partitions) {
        if (error !== ErrorCode.NONE) return failure("refused", describeError(error).name);
        if (topic === undefined || rest.committedOffset < 0n) continue;
        const offset = Number(rest.committedOffset);
        const metadata = rest.metadata ?? "";
        const leaderEpoch = rest.committedLeaderEpoch;
        const found = { topic, partition, offset, leaderEpoch, metadata };
        committed.set(keyOf({ topic, partition }), found);
      }
    }
    return success(committed);
  }
}

/**
 * True if the error stems from a rebalance. A member that keeps its partitions can retry the commit
 * once it has the new generation.
 */
function isRegrouping(errorCode: number, attempts: number): boolean {
  if (errorCode === ErrorCode.REBALANCE_IN_PROGRESS) return true;
  return errorCode === ErrorCode.ILLEGAL_GENERATION && attempts < GENERATION_ATTEMPTS_MAX;
}

/** Converts offsets to the request format. */
export function toCommitByTopic(offsets: readonly OffsetToCommit[]) {
  const byKey = new Map(offsets.map((each) => [keyOf(each), each]));
  return byTopic(offsets).map(({ topic, partitions }) => ({
    topic,
    partitions: partitions.map((partition) => {
      const { offset, leaderEpoch = -1, metadata = "" } = byKey.get(keyOf({ topic, partition }))!;
      return {
        partitionIndex: partition,
        committedOffset: BigInt(offset),
        committedLeaderEpoch: leaderEpoch,
        committedMetadata: metadata,
      };
    }),
  }));
}

function ofMember({ memberId, generationId }: Identity) {
  return { memberId, memberEpoch: generationId };
}

/** Prefers a permanent error over a transient one. */
function worstOf({ topics }: OffsetCommitResponse): number {
  const codes = topics.flatMap(({ partitions }) => partitions.map(({ errorCode }) => errorCode));
  const errors = codes.filter((code) => code !== ErrorCode.NONE);
  return errors.find((code) => !passing.has(code)) ?? errors[0] ?? ErrorCode.NONE;
}
