// Group membership under the classic protocol (KIP-62; Kafka's AbstractCoordinator and
// ConsumerCoordinator). Members join, the group leader assigns partitions, each member syncs to get
// its assignment, and heartbeats signal when to rejoin.
//
//   revoke -> join -> assign (leader only) -> sync -> take over -> heartbeats
//
// Eager members revoke all partitions before joining. Cooperative members keep theirs, revoke only
// those that moved after the sync, and then rejoin so that those can be reassigned (KIP-429). Only
// one step runs at a time. Events during a step are recorded and handled after it.

import type { Outcome } from "../../../../protocol/src/base/outcome.ts";
import { describeError, ErrorCode } from "../../../../protocol/src/kafka/error-codes.ts";
import {
  JoinGroupRequest,
  JoinGroupResponse,
} from "../../../../protocol/src/kafka/messages/11-join-group.ts";
import {
  SyncGroupRequest,
  SyncGroupResponse,
} from "../../../../protocol/src/kafka/messages/14-sync-group.ts";
import type { Draft, Infer, Message, Shape } from "../../../../protocol/src/kafka/schema.ts";
import type { ApiPair } from "../connection.ts";
import type { ClientAssignor, LastAssignment } from "./assignors/assignor.ts";
import { ClassicHeartbeat } from "./classic-heartbeat.ts";
import { leaveClassicGroup } from "./classic-leave.ts";
import { CONSUMER, readAssignment, subscriptionBytes } from "./consumer-protocol.ts";
import { GroupLeader } from "./group-leader.ts";
import {
  coordinatorBusy,
  coordinatorMoved,
  isForbidden,
  isUnsupported,
  memberExpelled,
} from "./member-errors.ts";
import type { MemberSurroundings } from "./member-base.ts";
import { MemberBase, NOT_IN_GROUP } from "./member-base.ts";
import type { Identity, Membership } from "./membership.ts";
import type { ReleaseKind } from "./membership.ts";
import type { TopicPartition } from "./topic-partition.ts";
import { keyOf } from "./topic-partition.ts";

export type ClassicOptions = {
  readonly groupId: string;
  readonly groupInstanceId: string | null;
  readonly assignors: readonly ClientAssignor[];
  readonly sessionTimeoutMs: number;
  readonly heartbeatIntervalMs: number;
  readonly rebalanceTimeoutMs: number;
  readonly rackId: string | null;
};

const joinApi = { request: JoinGroupRequest, response: JoinGroupResponse };
const syncApi = { request: SyncGroupRequest, response: SyncGroupResponse };

/** Added to the rebalance timeout to get the JoinGroup request timeout. */
const ANSWER_WITHIN_MS = 5_000;
const nothing: LastAssignment = { partitions: [], generationId: NOT_IN_GROUP };

export class ClassicMembership extends MemberBase<ClassicOptions> implements Membership {
  private readonly heartbeat: ClassicHeartbeat;
  private readonly leader: GroupLeader;
  private readonly isCooperative: boolean;
  /** Assignment of the last completed generation. Kept after its partitions are revoked. */
  private last: LastAssignment | undefined;
  /** Assignment from the last sync, not yet applied. */
  private assigned: ReadonlyMap<string, TopicPartition> | undefined;
  private rejoinReason: string | undefined;
  /** The party that the current step is waiting for. */
  private waitsFor: "application" | "coordinator" | undefined;
  private joinedTopics: readonly string[] = [];
  private attempts = 0;
  /** Incremented to invalidate responses to earlier attempts. */
  private turn = 0;

  constructor(around: MemberSurroundings, options: ClassicOptions) {
    super(around, options, "");
    const { cluster, link, observer } = around;
    this.isCooperative = options.assignors.every((assignor) => assignor.isCooperative);
    this.leader = new GroupLeader(cluster, options.assignors);
    this.heartbeat = new ClassicHeartbeat(cluster, link, options, {
      identity: () => this.identity,
      refused: (errorCode) => this.heartbeatRefused(errorCode),
      alive: (askedAtMs) => observer.alive?.(this.identity, askedAtMs),
    });
  }

  get isSettled(): boolean {
    const isIn = this.identity.generationId !== NOT_IN_GROUP && this.assigned === undefined;
    return (
      isIn && this.waitsFor === undefined && !this.isExpelled && this.rejoinReason === undefined
    );
  }

  get watchedTopics(): readonly string[] {
    return this.leader.watchedTopics;
  }

  refreshed(): void {
    if (this.identity.generationId === NOT_IN_GROUP) return this.advance();
    if (!isSameList(this.subscription(), this.joinedTopics)) this.rejoin("subscription changed");
    else if (this.leader.sawChange()) this.rejoin("partitions of a topic changed");
  }

  confirm(): void {
    if (this.identity.generationId !== NOT_IN_GROUP) this.heartbeat.confirm();
  }

  commitRefused(errorCode: number, by: Identity): void {
    // Ignore this during a join: it may refer to the previous generation, and the join response
    // supersedes it.
    const isCurrent = by.generationId === this.identity.generationId;
    if (!isCurrent || this.waitsFor === "coordinator" || this.isOver) return;
    if (errorCode === ErrorCode.REBALANCE_IN_PROGRESS) this.rejoin("group is rebalancing");
    else if (memberExpelled.has(errorCode) || errorCode === ErrorCode.FENCED_INSTANCE_ID) {
      this.memberRefused(errorCode);
    }
  }

  suspend(): void {
    if (this.isSuspended) return;
    this.isSuspended = true;
    this.turn += 1;
    if (this.waitsFor === "coordinator") this.waitsFor = undefined;
    const { identity } = this;
    this.expel("the application did not poll within the maximum poll interval", "");
    leaveClassicGroup(this.link, this.options.groupId, identity, "poll timeout", () => {});
  }

  resume(): void {
    if (!this.isSuspended) return;
    this.isSuspended = false;
    this.rejoinReason ??= "";
    this.advance();
  }

  leave(done: () => void): void {
    this.end();
    const reason = "the consumer is closed";
    leaveClassicGroup(this.link, this.options.groupId, this.identity, reason, done);
    this.identity = { ...this.identity, generationId: NOT_IN_GROUP };
  }

  // ------------------------------------------------------------ state machine

  rejoin(reason: string): void {
    this.rejoinReason ??= reason;
    this.advance();
  }

  private advance(): void {
    if (this.isOver || this.waitsFor !== undefined || this.isSuspended) return;
    if (this.isExpelled) {
      this.isExpelled = false;
      if (this.owned.size > 0) return this.release([...this.owned.values()], "lost");
    }
    if (this.assigned !== undefined) return this.takeOver(this.assigned);
    if (this.rejoinReason === undefined) return;
    const toGiveUp = [...this.owned.values()].filter((each) => this.mustGoBeforeJoin(each));
    if (toGiveUp.length > 0) return this.release(toGiveUp, "revoked");
    this.join();
  }

  private mustGoBeforeJoin({ topic }: TopicPartition): boolean {
    return !this.isCooperative || !this.subscription().includes(topic);
  }

  private release(partitions: readonly TopicPartition[], kind: ReleaseKind): void {
    this.waitsFor = "application";
    this.events.release(partitions, kind, () => {
      for (const partition of partitions) this.owned.delete(keyOf(partition));
      this.waitsFor = undefined;
      this.advance();
    });
  }

  private takeOver(assigned: ReadonlyMap<string, TopicPartition>): void {
    const taken = [...this.owned].filter(([key]) => !assigned.has(key));
    if (taken.length > 0) {
      // These partitions can't be reassigned until we rejoin without them.
      this.rejoinReason ??= "revoked moved partitions";
      return this.release(
        taken.map(([, partition]) => partition),
        "revoked",
      );
    }
    const added = [...assigned].filter(([key]) => !this.owned.has(key));
    this.assigned = undefined;
    for (const [key, partition] of added) this.owned.set(key, partition);
    this.waitsFor = "application";
    this.events.granted(
      added.map(([, partition]) => partition),
      () => {
        this.waitsFor = undefined;
        this.advance();
      },
    );
  }

  // ------------------------------------------------------------ join and sync

  private join(): void {
    const { groupId, groupInstanceId, sessionTimeoutMs, rebalanceTimeoutMs } = this.options;
    this.waitsFor = "coordinator";
    const turn = ++this.turn;
    this.heartbeat.stop();
    const reason = this.rejoinReason === "" ? null : (this.rejoinReason ?? null);
    this.joinedTopics = [...this.subscription()];
    const body = {
      groupId,
      sessionTimeoutMs,
      rebalanceTimeoutMs,
      memberId: this.identity.memberId,
      groupInstanceId,
      protocolType: CONSUMER,
      protocols: this.options.assignors.map((assignor) => ({
        name: assignor.name,
        metadata: this.metadataFor(assignor),
      })),
      reason,
    };
    // The coordinator waits up to the rebalance timeout for the other members.
    const withinMs = rebalanceTimeoutMs + ANSWER_WITHIN_MS;
    this.ask(joinApi, body, { turn, withinMs }, (answer) => {
      const { errorCode, memberId } = answer;
      if (errorCode === ErrorCode.MEMBER_ID_REQUIRED) {
        this.identity = { ...this.identity, memberId };
        this.waitsFor = undefined;
        return this.advance();
      }
      if (errorCode !== ErrorCode.NONE) return this.refused(errorCode);
      this.rejoinReason = undefined;
      this.identity = { ...this.identity, memberId, generationId: answer.generationId };
      this.joined(answer, turn);
    });
  }

  private metadataFor(assignor: ClientAssignor): Uint8Array {
    const owned = {
      partitions: [...this.owned.values()],
      generationId: this.last?.generationId ?? NOT_IN_GROUP,
    };
    const userData = assignor.userDataFor?.(this.last) ?? null;
    return subscriptionBytes(
      this.joinedTopics,
      owned.partitions.length > 0 ? owned : nothing,
      userData,
      this.options.rackId,
    );
  }

  private joined(answer: JoinGroupResponse, turn: number): void {
    if (answer.leader !== answer.memberId) {
      this.leader.resign();
      return this.sync(answer, [], turn);
    }
    this.leader.lead(answer, (outcome) => {
      if (turn !== this.turn) return;
      if (outcome.ok) return this.sync(answer, outcome.value, turn);
      if (outcome.fault === "refused") return this.fail("refused", outcome.detail);
      this.rejoinReason ??= "leader failed to refresh topic metadata";
      this.retryLater();
    });
  }

  private sync(
    { generationId, memberId, protocolName }: JoinGroupResponse,
    assignments: readonly { readonly memberId: string; readonly assignment: Uint8Array }[],
    turn: number,
  ): void {
    const { groupId, groupInstanceId } = this.options;
    const generation = { groupId, generationId, memberId, groupInstanceId };
    const body = { ...generation, protocolType: CONSUMER, protocolName, assignments };
    const askedAtMs = this.cluster.ports.clock.monotonicMs();
    this.ask(syncApi, body, { turn, withinMs: 0 }, ({ errorCode, assignment }) => {
      if (errorCode !== ErrorCode.NONE) {
        this.rejoinReason ??= "SyncGroup was denied";
        return this.refused(errorCode);
      }
      const read = readAssignment(assignment);
      if (!read.ok) return this.fail("corrupt", read.detail);
      const assignor = this.options.assignors.find(({ name }) => name === protocolName);
      assignor?.onAssignment?.(read.value.userData);
      this.synced(read.value.partitions, askedAtMs);
    });
  }

  private synced(partitions: readonly TopicPartition[], askedAtMs: number): void {
    const { generationId } = this.identity;
    this.attempts = 0;
    this.last = { partitions, generationId };
    this.assigned = new Map(partitions.map((partition) => [keyOf(partition), partition]));
    if (!isSameList(this.subscription(), this.joinedTopics)) {
      this.rejoinReason ??= "subscription changed";
    }
    this.observer.decided?.(this.identity, [...this.owned.values()], partitions, askedAtMs);
    this.waitsFor = undefined;
    this.heartbeat.start();
    this.advance();
  }

  private ask<Q extends Shape, R extends Shape>(
    api: ApiPair<Q, R>,
    body: Draft<Message<Q>>,
    { turn, withinMs }: { readonly turn: number; readonly withinMs: number },
    onResponse: (answer: Infer<Message<R>>) => void,
  ): void {
    const timeoutMs = Math.max(this.cluster.options.requestTimeoutMs, withinMs);
    const done = (outcome: Outcome<Infer<Message<R>>>): void => {
      if (turn !== this.turn || this.isOver) return;
      if (outcome.ok) return onResponse(outcome.value);
      if (isForbidden(outcome)) return this.fail(outcome.detail, "not allowed to join this group");
      if (isUnsupported(outcome)) return this.fail("UNSUPPORTED_VERSION", outcome.detail);
      this.rejoinReason ??= "no answer from the coordinator";
      this.retryLater();
    };
    this.link.call(api, body, done, { timeoutMs, parked: true });
  }

  // ------------------------------------------------------------ errors

  /** Handles an error response to JoinGroup or SyncGroup. */
  private refused(errorCode: number): void {
    if (coordinatorMoved.has(errorCode)) this.link.forget();
    if (isPassing(errorCode)) return this.retryLater();
    this.waitsFor = undefined;
    this.memberRefused(errorCode);
  }

  private memberRefused(errorCode: number): void {
    const { name } = describeError(errorCode);
    if (errorCode === ErrorCode.ILLEGAL_GENERATION) return this.expel(name, this.identity.memberId);
    if (memberExpelled.has(errorCode)) return this.expel(name, "");
    if (!isPassing(errorCode)) this.fail(name, "the group coordinator rejected this member");
  }

  private heartbeatRefused(errorCode: number): void {
    if (coordinatorMoved.has(errorCode)) this.link.forget();
    if (errorCode === ErrorCode.REBALANCE_IN_PROGRESS) this.rejoin("group is rebalancing");
    else this.memberRefused(errorCode);
  }

  /** Handles removal from the group. Other members may already own our partitions. */
  private expel(reason: string, memberId: string): void {
    this.heartbeat.stop();
    this.leader.resign();
    this.identity = { ...this.identity, memberId, generationId: NOT_IN_GROUP };
    this.assigned = undefined;
    this.isExpelled = true;
    this.observer.expelled?.();
    this.rejoin(reason);
  }

  private retryLater(): void {
    const { turn } = this;
    this.attempts += 1;
    this.cluster.backOff(this.attempts, () => {
      if (turn !== this.turn || this.isOver) return;
      this.waitsFor = undefined;
      this.advance();
    });
  }

  protected end(): void {
    this.isOver = true;
    this.turn += 1;
    this.heartbeat.stop();
  }
}

function isPassing(errorCode: number): boolean {
  return coordinatorBusy.has(errorCode) || errorCode === ErrorCode.REBALANCE_IN_PROGRESS;
}

function isSameList(a: readonly string[], b: readonly string[]): boolean {
  return a.length === b.length && a.every((each, index) => each === b[index]);
}
