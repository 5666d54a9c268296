// Group membership under the consumer protocol (KIP-848; Kafka's ConsumerMembershipManager), which
// uses only heartbeats. Responses carry the target assignment. The member revokes partitions that
// aren't in it and acknowledges that, and receives new partitions once their owners have revoked
// them.
//
//   heartbeat -> target -> revoke removed partitions -> take over new ones -> heartbeat to acknowledge
//
// A heartbeat carries only the changes since the last acknowledged one. After a failure it carries
// everything again, because the coordinator may have missed an update.

import type { Outcome } from "../../../../protocol/src/base/outcome.ts";
import { describeError, ErrorCode } from "../../../../protocol/src/kafka/error-codes.ts";
import type { ConsumerGroupHeartbeatResponse } from "../../../../protocol/src/kafka/messages/68-consumer-group-heartbeat.ts";
import type { TimerHandle } from "../../../../protocol/src/ports.ts";
import type { WantedTopics } from "./consumer-heartbeat.ts";
import { heartbeatApi, HeartbeatBody } from "./consumer-heartbeat.ts";
import { coordinatorBusy, coordinatorMoved, isForbidden, memberExpelled } from "./member-errors.ts";
import type { MemberSurroundings } from "./member-base.ts";
import { MemberBase, NOT_IN_GROUP } from "./member-base.ts";
import type { Identity, Membership } from "./membership.ts";
import type { ReleaseKind } from "./membership.ts";
import { TargetAssignment } from "./target-assignment.ts";
import type { TopicPartition } from "./topic-partition.ts";
import { keyOf } from "./topic-partition.ts";

export type ConsumerOptions = {
  readonly groupId: string;
  readonly groupInstanceId: string | null;
  readonly memberId: string;
  /** Null lets the coordinator choose. */
  readonly serverAssignor: string | null;
  readonly rebalanceTimeoutMs: number;
  readonly rackId: string | null;
};

const JOIN_EPOCH = 0;
const LEAVE_EPOCH = -1;
/** Leave epoch of a static member. The group reserves its partitions until it returns. */
const STATIC_LEAVE_EPOCH = -2;

export class ConsumerMembership extends MemberBase<ConsumerOptions> implements Membership {
  readonly watchedTopics: readonly string[] = [];
  private readonly body: HeartbeatBody;
  private readonly target: TargetAssignment;
  private waitsForApplication = false;
  private heartbeatIntervalMs = 0;
  private timer: TimerHandle | undefined;
  /** True while a heartbeat is in flight. `wantsBeat` requests another right after it. */
  private isBeating = false;
  private wantsBeat = false;
  private failures = 0;
  /** Incremented on leaving the group, so that responses to earlier heartbeats are ignored. */
  private life = 0;

  constructor(around: MemberSurroundings, options: ConsumerOptions) {
    super(around, options, options.memberId);
    this.body = new HeartbeatBody(around.cluster, options);
    this.target = new TargetAssignment(around.cluster, () => this.advance());
  }

  get isSettled(): boolean {
    const isIn = this.identity.generationId > JOIN_EPOCH && !this.isExpelled;
    return isIn && !this.waitsForApplication && !this.target.isOpen && !this.isNewsOpen();
  }

  refreshed(): void {
    if (this.target.isOpen) this.advance();
    if (this.identity.generationId > JOIN_EPOCH && this.isNewsOpen()) this.beatSoon();
  }

  commitRefused(errorCode: number, by: Identity): void {
    if (by.generationId !== this.identity.generationId || this.isOver) return;
    if (errorCode === ErrorCode.STALE_MEMBER_EPOCH) this.beatSoon();
    else if (memberExpelled.has(errorCode)) this.expel();
    else if (errorCode === ErrorCode.FENCED_INSTANCE_ID) this.refused(errorCode, null);
  }

  suspend(): void {
    if (this.isSuspended) return;
    this.isSuspended = true;
    this.sendLeave(() => {});
    this.expel();
  }

  resume(): void {
    if (!this.isSuspended) return;
    this.isSuspended = false;
    this.advance();
  }

  leave(done: () => void): void {
    const wasIn = !this.isOver;
    this.end();
    if (wasIn) this.sendLeave(done);
    else done();
    this.identity = { ...this.identity, generationId: NOT_IN_GROUP };
  }

  // ------------------------------------------------------------ reconciliation

  private advance(): void {
    if (this.isOver || this.waitsForApplication || this.isSuspended) return;
    if (this.isExpelled) {
      this.isExpelled = false;
      if (this.owned.size > 0) return this.release([...this.owned.values()], "lost");
    }
    if (this.identity.generationId === NOT_IN_GROUP) return this.join();
    const partitions = this.target.take();
    if (partitions !== undefined) this.reconcile(partitions);
    else if (this.isNewsOpen()) this.beatSoon();
  }

  private reconcile(partitions: readonly TopicPartition[]): void {
    const wanted = new Map(partitions.map((partition) => [keyOf(partition), partition]));
    const taken = [...this.owned].filter(([key]) => !wanted.has(key));
    if (taken.length > 0) {
      this.target.putBack();
      return this.release(
        taken.map(([, partition]) => partition),
        "revoked",
      );
    }
    const added = [...wanted].filter(([key]) => !this.owned.has(key));
    for (const [key, partition] of added) this.owned.set(key, partition);
    this.waitsForApplication = true;
    this.events.granted(
      added.map(([, partition]) => partition),
      () => this.applicationDone(),
    );
  }

  private release(partitions: readonly TopicPartition[], kind: ReleaseKind): void {
    this.waitsForApplication = true;
    this.events.release(partitions, kind, () => {
      for (const partition of partitions) this.owned.delete(keyOf(partition));
      this.applicationDone();
    });
  }

  private applicationDone(): void {
    this.waitsForApplication = false;
    this.advance();
  }

  /** True if the subscription or owned partitions changed since the last acknowledged heartbeat. */
  private isNewsOpen(): boolean {
    return this.body.hasNews(this.wanted(), [...this.owned.values()]);
  }

  private wanted(): WantedTopics {
    return { topics: this.subscription(), pattern: this.pattern() };
  }

  // ------------------------------------------------------------ heartbeats

  private join(): void {
    this.identity = { ...this.identity, generationId: JOIN_EPOCH };
    this.body.resendAll();
    this.beatSoon();
  }

  private beatSoon(): void {
    if (this.isBeating) this.wantsBeat = true;
    else this.beat();
  }

  private beat(): void {
    this.stopTimer();
    this.isBeating = true;
    this.wantsBeat = false;
    const { life } = this;
    const askedAtMs = this.cluster.ports.clock.monotonicMs();
    // Report partitions as owned until they're revoked, and new ones only after taking them over.
    const body = this.body.next(this.identity, this.wanted(), [...this.owned.values()]);
    this.link.call(heartbeatApi, body, (outcome) => {
      if (life !== this.life) return;
      this.isBeating = false;
      this.onResponse(outcome, askedAtMs);
    });
  }

  private onResponse(outcome: Outcome<ConsumerGroupHeartbeatResponse>, askedAtMs: number): void {
    if (!outcome.ok) {
      if (isForbidden(outcome)) return this.fail(outcome.detail, "not allowed to join this group");
      if (outcome.fault === "refused" && !this.link.isKnown) return this.retryLater();
      if (outcome.fault === "refused") return this.fail("UNSUPPORTED_VERSION", outcome.detail);
      return this.retryLater();
    }
    const { errorCode, memberId, memberEpoch, assignment, errorMessage } = outcome.value;
    if (coordinatorMoved.has(errorCode)) this.link.forget();
    if (coordinatorBusy.has(errorCode)) return this.retryLater();
    if (memberExpelled.has(errorCode)) return this.expel();
    if (errorCode !== ErrorCode.NONE) return this.refused(errorCode, errorMessage);
    this.failures = 0;
    this.body.answered();
    this.heartbeatIntervalMs = outcome.value.heartbeatIntervalMs;
    const id = memberId ?? this.identity.memberId;
    this.identity = { ...this.identity, memberId: id, generationId: memberEpoch };
    this.observer.alive?.(this.identity, askedAtMs);
    if (assignment !== null) {
      this.target.set(assignment.topicPartitions);
      this.reportAssignment(askedAtMs);
    }
    if (this.wantsBeat) this.beat();
    else this.wait(this.heartbeatIntervalMs);
    this.advance();
  }

  private reportAssignment(askedAtMs: number): void {
    const assigned = this.target.known();
    this.observer.decided?.(this.identity, [...this.owned.values()], assigned, askedAtMs);
  }

  private wait(delayMs: number): void {
    this.stopTimer();
    this.timer = this.cluster.ports.clock.startTimer(delayMs, () => this.beatSoon());
  }

  private stopTimer(): void {
    if (this.timer !== undefined) this.cluster.ports.clock.stopTimer(this.timer);
    this.timer = undefined;
  }

  private retryLater(): void {
    this.failures += 1;
    this.body.resendAll();
    // Cap the backoff at the heartbeat interval, so that the session doesn't expire.
    const { retryBackoffMs } = this.cluster.options;
    const longestMs = this.heartbeatIntervalMs === 0 ? Infinity : this.heartbeatIntervalMs;
    const delayMs = Math.min(retryBackoffMs * 2 ** (this.failures - 1), longestMs, 1_000);
    this.wait(delayMs);
  }

  private sendLeave(done: () => void): void {
    const { groupId, groupInstanceId } = this.options;
    const { memberId, generationId } = this.identity;
    if (generationId === NOT_IN_GROUP) return done();
    const memberEpoch = groupInstanceId === null ? LEAVE_EPOCH : STATIC_LEAVE_EPOCH;
    const body = { groupId, memberId, memberEpoch, instanceId: groupInstanceId };
    this.link.call(heartbeatApi, body, () => done());
  }

  // ------------------------------------------------------------ leaving the group

  private expel(): void {
    this.stopBeating();
    this.target.forget();
    this.identity = { ...this.identity, generationId: NOT_IN_GROUP };
    this.isExpelled = true;
    this.observer.expelled?.();
    this.advance();
  }

  private refused(errorCode: number, errorMessage: string | null): void {
    const about = errorMessage ?? "the group coordinator rejected this member";
    this.fail(describeError(errorCode).name, about);
  }

  protected end(): void {
    this.isOver = true;
    this.stopBeating();
  }

  private stopBeating(): void {
    this.life += 1;
    this.isBeating = false;
    this.wantsBeat = false;
    this.stopTimer();
  }
}
