// Runs a group actor with puppets for its coordinator and its partition. Writes are acknowledged
// immediately or when the test says so, and can be replayed into a new group.

import { strict as assert } from "node:assert";
import { inspect } from "node:util";
import { groupActor } from "../../../src/actors/group/group.ts";
import type {
  CommitArgs,
  DescribedGroup,
  FetchOffsetsArgs,
  FetchOffsetsReply,
  JoinArgs,
  JoinReply,
  LeavingMember,
  LeftMember,
  PartitionErrors,
  Rebalance,
  Refused,
  SyncReply,
  TransactionalCommitArgs,
} from "../../../src/actors/group/messages.ts";
import { groupRef, isRefused, noTopics } from "../../../src/actors/group/messages.ts";
import type { TransactionalAppend } from "../../../src/actors/group-coordinator/messages.ts";
import { resolveBrokerSettings } from "../../../src/config/broker-config.ts";
import type { GroupSettings } from "../../../src/config/group-config.ts";
import type { HistoryEvent } from "../../../protocol/src/kafka/history-event.ts";
import { ErrorCode } from "../../../protocol/src/kafka/error-codes.ts";
import { buildBatch } from "../../../protocol/src/kafka/record-batch.ts";
import { ZERO_UUID } from "../../../protocol/src/base/uuid.ts";
import type { PendingCall } from "../../support/actor-harness.ts";
import { ActorHarness } from "../../support/actor-harness.ts";
import { endMarker, GroupLog, toCommit } from "./group-log.ts";
import { bytes, subscription } from "./member-bytes.ts";

export { bytes, subscription, text } from "./member-bytes.ts";

export const COORDINATOR_KEY = "OOOOOOOOOOOOOOOOOOOOOA-0";
export const DELETED_TOPIC_ID = "DDDDDDDDDDDDDDDDDDDDDA";
export const GROUP_ID = "readers";
export const group = groupRef(COORDINATOR_KEY, GROUP_ID);

const broker = resolveBrokerSettings({ "node.id": "1", "log.dirs": "/data" });
assert.ok("settings" in broker);

/** Kafka's defaults, but with no initial rebalance delay. */
export const groupConfig: GroupSettings = {
  ...broker.settings.group,
  initialRebalanceDelayMs: 0,
};

export type Protocols = Readonly<Record<string, Uint8Array>>;
type JoinOptions = Partial<Omit<JoinArgs, "protocols">> & { readonly protocols?: Protocols };

/** Returns the reply, and fails if the request was refused. */
export function answerOf<R>(asked: PendingCall<R | Refused>): R {
  const { value } = asked;
  assert.ok(!isRefused(value as object), `refused: ${inspect(value)}`);
  return value as R;
}

export function refusalOf(asked: PendingCall<unknown>): ErrorCode {
  const value = asked.value as object;
  assert.ok(isRefused(value), `not refused: ${inspect(value)}`);
  return value.refused;
}

export type StageOptions = {
  readonly config?: Partial<GroupSettings>;
  /** The log to load the group from. */
  readonly log?: GroupLog;
  readonly seed?: number;
};

export class GroupStage {
  readonly harness: ActorHarness;
  readonly log: GroupLog;
  /** If true, writes wait for `settle`. */
  isHeld = false;
  config: GroupSettings;

  constructor({ config = {}, log = new GroupLog(), seed = 1 }: StageOptions = {}) {
    this.config = { ...groupConfig, ...config };
    this.log = log;
    this.harness = new ActorHarness({
      kinds: [groupActor],
      puppets: [
        ["group-coordinator", COORDINATOR_KEY],
        ["partition", COORDINATOR_KEY],
        ["history", "0"],
      ],
      seed,
    });
    this.harness.spawn(groupActor, group.key, {
      groupId: GROUP_ID,
      topicId: COORDINATOR_KEY.slice(0, -2),
      index: 0,
      config: this.config,
      records: this.log.stored(),
      topics: noTopics,
    });
    this.#soon();
  }

  /** Returns the same group after a node restart. */
  restart(options: Omit<StageOptions, "log"> = {}): GroupStage {
    return new GroupStage({ config: this.config, ...options, log: this.log });
  }

  /** Answers the group's writes until there are no more. */
  settle(errorCode: ErrorCode = ErrorCode.NONE): void {
    for (let [write] = this.writes(); write !== undefined; [write] = this.writes()) {
      const baseOffset = this.log.endOffset;
      if (errorCode === ErrorCode.NONE) this.log.append(write.args["batch"] as Uint8Array);
      this.harness.answer("produce", {
        errorCode,
        baseOffset,
        logAppendTimeMs: -1,
        logStartOffset: 0,
        recordErrors: [],
        errorMessage: null,
      });
      if (this.isHeld) return;
    }
  }

  /** Returns the unanswered writes. */
  writes() {
    return this.harness.unanswered("produce");
  }

  #soon(): void {
    if (!this.isHeld) this.settle();
  }

  advance(byMs: number): void {
    // Advance in steps, so that writes are answered along the way.
    for (let left = byMs; left > 0; left -= Math.min(left, 500)) {
      this.harness.advance(Math.min(left, 500));
      this.#soon();
    }
  }

  tell(kind: "expireOffsets" | "drain"): void {
    this.harness.tell(group, kind, {});
    this.#soon();
  }

  deleteTopics(...names: readonly string[]): void {
    const topics = names.map((name) => ({ name, topicId: DELETED_TOPIC_ID }));
    this.harness.tell(group, "topicsDeleted", { topics });
    this.#soon();
  }

  configure(config: Partial<GroupSettings>): void {
    this.config = { ...this.config, ...config };
    this.harness.tell(group, "configure", { config: this.config });
  }

  // ------------------------------------------------------------ requests

  join(options: JoinOptions = {}): PendingCall<JoinReply> {
    const asked = this.joinAtOnce(options);
    // With no delay, the initial rebalance still waits for simultaneous joins.
    if (this.config.initialRebalanceDelayMs === 0) this.harness.advance(0);
    this.#soon();
    return asked;
  }

  /** Joins without running the timers that are due. */
  joinAtOnce({ protocols = { range: subscription("t") }, ...more }: JoinOptions = {}) {
    const asked = this.harness.ask(group, "joinGroup", {
      groupId: GROUP_ID,
      memberId: "",
      groupInstanceId: null,
      clientId: "client",
      clientHost: "/127.0.0.1",
      sessionTimeoutMs: 10_000,
      rebalanceTimeoutMs: 30_000,
      protocolType: "consumer",
      protocols: Object.entries(protocols).map(([name, metadata]) => ({ name, metadata })),
      requiresKnownMemberId: false,
      supportsSkippingAssignment: true,
      reason: null,
      ...more,
    });
    this.#soon();
    return asked as PendingCall<JoinReply>;
  }

  sync(
    { memberId, generationId }: Pick<JoinReply, "memberId" | "generationId">,
    assignments: Readonly<Record<string, string>> = {},
    more: Partial<{ groupInstanceId: string; protocolType: string; protocolName: string }> = {},
  ): PendingCall<SyncReply> {
    const asked = this.harness.ask(group, "syncGroup", {
      groupId: GROUP_ID,
      memberId,
      generationId,
      groupInstanceId: null,
      protocolType: null,
      protocolName: null,
      assignments: Object.entries(assignments).map(([id, assignment]) => ({
        memberId: id,
        assignment: bytes(assignment),
      })),
      ...more,
    });
    this.#soon();
    return asked as PendingCall<SyncReply>;
  }

  heartbeat(
    { memberId, generationId }: Pick<JoinReply, "memberId" | "generationId">,
    groupInstanceId: string | null = null,
  ): ErrorCode {
    const args = { groupId: GROUP_ID, memberId, generationId, groupInstanceId };
    const asked = this.harness.ask(group, "heartbeat", args);
    return answerOf(asked as PendingCall<{ errorCode: ErrorCode } | Refused>).errorCode;
  }

  leave(...members: readonly Partial<LeavingMember>[]): ErrorCode[] {
    const leaving = members.map((member) => ({
      memberId: "",
      groupInstanceId: null,
      reason: null,
      ...member,
    }));
    const asked = this.harness.ask(group, "leaveGroup", { groupId: GROUP_ID, members: leaving });
    this.#soon();
    const reply = asked.value as { members: readonly LeftMember[] } | Refused;
    return isRefused(reply) ? [reply.refused] : reply.members.map(({ errorCode }) => errorCode);
  }

  /** Commits offsets given as `{ "t-0": 5 }`. */
  commit(
    offsets: Readonly<Record<string, number>>,
    more: Partial<Omit<CommitArgs, "topics">> & { metadata?: string; topicId?: string } = {},
  ): PendingCall<PartitionErrors | Refused> {
    const { metadata = "", topicId = ZERO_UUID, ...rest } = more;
    const asked = this.harness.ask(group, "commitOffsets", {
      groupId: GROUP_ID,
      generationIdOrMemberEpoch: -1,
      memberId: "",
      groupInstanceId: null,
      retentionTimeMs: -1,
      apiVersion: 8,
      topics: toCommit(offsets, { metadata, topicId }),
      ...rest,
    });
    this.#soon();
    return asked as PendingCall<PartitionErrors | Refused>;
  }

  /** Commits offsets given as `{ "t-0": 5 }` in the producer's transaction. */
  commitInTransaction(
    producerId: number,
    offsets: Readonly<Record<string, number>>,
    more: Partial<Omit<TransactionalCommitArgs, "topics">> & { topicId?: string } = {},
  ): PendingCall<PartitionErrors | Refused> {
    const { topicId = ZERO_UUID, ...rest } = more;
    const asked = this.harness.ask(group, "commitInTransaction", {
      groupId: GROUP_ID,
      generationIdOrMemberEpoch: -1,
      memberId: "",
      groupInstanceId: null,
      apiVersion: 5,
      transactionalId: "copier",
      producerId,
      producerEpoch: 0,
      adds: true,
      topics: toCommit(offsets, { metadata: "", topicId }),
      ...rest,
    });
    if (!this.isHeld) this.settleInTransaction();
    return asked as PendingCall<PartitionErrors | Refused>;
  }

  /**
   * Writes or rejects the oldest transactional commit. Call the returned function to deliver the
   * reply.
   */
  writeInTransaction(errorCode: ErrorCode = ErrorCode.NONE): () => void {
    const [append] = this.harness.unanswered("appendInTransaction");
    assert.ok(append !== undefined);
    const baseOffset = this.log.endOffset;
    if (errorCode === ErrorCode.NONE) {
      const { producerId, producerEpoch, records } = append.args as TransactionalAppend;
      const drafts = records.map(({ key, value }) => ({ key, value, timestampMs: 0 }));
      this.log.append(buildBatch(drafts, { producerId, producerEpoch, transactional: true }));
    }
    return () => this.harness.answer("appendInTransaction", { errorCode, baseOffset });
  }

  settleInTransaction(errorCode: ErrorCode = ErrorCode.NONE): void {
    while (this.harness.unanswered("appendInTransaction").length > 0) {
      this.writeInTransaction(errorCode)();
    }
  }

  endTransaction(producerId: number, isCommit: boolean): void {
    this.log.append(endMarker(producerId, isCommit));
    this.harness.tell(group, "transactionEnded", { producerId, isCommit });
    this.#soon();
  }

  /** Returns all committed offsets as `{ "t-0": 5 }`. */
  offsets(): Record<string, number> {
    return this.fetch({ requireStable: false, topics: null });
  }

  /** Fetches stable offsets for partitions of topic `t`. An error appears as its negated code. */
  stableOffsets(...partitions: readonly number[]): Record<string, number> {
    const topics = [{ name: "t", topicId: ZERO_UUID, partitions }];
    return this.fetch({ requireStable: true, topics });
  }

  fetch(args: Pick<FetchOffsetsArgs, "requireStable" | "topics">): Record<string, number> {
    const who = { groupId: GROUP_ID, memberId: null, memberEpoch: -1 };
    const asked = this.harness.ask(group, "fetchOffsets", { ...who, ...args });
    const { topics } = answerOf(asked as PendingCall<FetchOffsetsReply | Refused>);
    return Object.fromEntries(
      topics.flatMap(({ name, partitions }) =>
        partitions.map(({ partitionIndex, offset, errorCode }) => [
          `${name}-${partitionIndex}`,
          errorCode === ErrorCode.NONE ? Number(offset) : -errorCode,
        ]),
      ),
    );
  }

  describe(): DescribedGroup | Refused {
    return this.harness.ask(group, "describeGroup", { groupId: GROUP_ID }).value as
      | DescribedGroup
      | Refused;
  }

  /** "unknown" if the group doesn't exist. */
  get state(): string {
    const described = this.describe();
    return isRefused(described) ? "unknown" : described.state;
  }

  delete(): PendingCall<{ errorCode: ErrorCode } | Refused> {
    const asked = this.harness.ask(group, "deleteGroup", { groupId: GROUP_ID });
    this.#soon();
    return asked as PendingCall<{ errorCode: ErrorCode } | Refused>;
  }

  deleteOffsets(topics: Readonly<Record<string, readonly number[]>>) {
    const asked = this.harness.ask(group, "deleteOffsets", {
      groupId: GROUP_ID,
      topics: Object.entries(topics).map(([name, partitions]) => ({ name, partitions })),
    });
    this.#soon();
    return asked as PendingCall<PartitionErrors | Refused>;
  }

  /** Returns the events that the group reported to the node's history. */
  historyEvents(): readonly HistoryEvent[] {
    const noted = this.harness.heard.filter(({ message }) => message === "noted");
    return noted.flatMap(({ args }) => args["events"] as readonly HistoryEvent[]);
  }

  rebalances(): readonly Rebalance[] {
    const asked = this.harness.ask(group, "rebalances", { groupId: GROUP_ID });
    return answerOf(asked as PendingCall<{ rebalances: readonly Rebalance[] } | Refused>)
      .rebalances;
  }

  // ------------------------------------------------------------ scenarios

  /**
   * Builds a stable group of `count` members. The first is the leader, and each is assigned its
   * index.
   */
  stable(count: number, options: JoinOptions = {}): JoinReply[] {
    const first = this.join(options);
    const known: JoinReply[] = [first.value];
    const leader = first.value;
    this.sync(leader, { [leader.memberId]: "0" });
    for (let i = 1; i < count; i++) {
      const joining = [this.join(options)];
      joining.push(...known.map(({ memberId }) => this.join({ ...options, memberId })));
      const replies = joining.map((asked) => asked.value);
      known.splice(0, Infinity, ...replies.slice(1), replies[0]!);
      const assignments = known.map(({ memberId }, index) => [memberId, String(index)] as const);
      const leads = known.find(({ memberId, leader: id }) => memberId === id)!;
      for (const member of known) {
        this.sync(member, member === leads ? Object.fromEntries(assignments) : {});
      }
    }
    assert.equal(this.state, "Stable");
    return known;
  }
}
