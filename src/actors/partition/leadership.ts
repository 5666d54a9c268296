// A leader's view of its followers during one leader epoch, and the rules for the in-sync set
// (Kafka's `Partition` and `Replica`; KIP-497, KIP-966). This class only decides; leader.ts acts on
// its decisions.
//
// The high watermark is the lowest log end in the in-sync set. While a proposal is pending, either
// set could be the one in force, so the high watermark waits for the members of both.

import type { Environment } from "../../runtime/actor.ts";
import type { IsrMember } from "../replication/messages.ts";
import type { LeaderRole, PartitionSettings } from "./messages.ts";

/**
 * How long the high watermark waits for a follower that has almost caught up. Under steady load it
 * would never catch up otherwise. The limit keeps a follower that dies just then from stalling
 * producers.
 */
const JOINING_MS = 500;
/** Pause before the high watermark waits for the same follower again. */
const WAIT_AGAIN_MS = 1_000;
/** A follower that reported within this time is assumed to be alive. */
const ALIVE_MS = 2_000;
/** A follower that was removed while silent starts with the backoff of this many rejections. */
const SILENT_REJECTIONS = 3;
/**
 * Backoff before a rejected follower is proposed again. Doubles each time, unless the follower
 * reports.
 */
const PROPOSE_BACKOFF_MS = { min: 1_000, max: 30_000 };

/** Offsets and the broker epoch are -1 until the follower's first report in this leader epoch. */
type FollowerState = {
  readonly brokerId: number;
  brokerEpoch: number;
  endOffset: number;
  logStartOffset: number;
  /** When the follower last had the whole log. */
  caughtUpMs: number;
  reportedMs: number;
  leaderEndAtReport: number;
  /** True if it's in the in-sync set or in the proposed one. */
  isMember: boolean;
  /** The high watermark waits for this non-member until then. */
  joiningUntilMs: number;
  /** Earliest time at which the high watermark may wait for it again. */
  waitAgainMs: number;
  /** How many times the controller has rejected it, and when it last did. */
  rejections: number;
  rejectedMs: number;
  /** A removal from the set is treated as a rejection until the follower reports again. */
  wasRemoved: boolean;
};

type FollowerReport = Pick<FollowerState, "brokerEpoch" | "endOffset" | "logStartOffset">;

export class Leadership {
  readonly leaderEpoch: number;
  /** First offset of this leader epoch. */
  readonly epochStart: number;
  readonly #nodeId: number;
  readonly #lagTimeMaxMs: number;
  readonly #clock: Pick<Environment, "monotonicMs">;
  #partitionEpoch: number;
  #isr: readonly number[] = [];
  #minInSync = 1;
  #isAlone = true;
  #proposed: readonly number[] | undefined;
  #followers: readonly FollowerState[] = [];

  constructor(
    role: LeaderRole,
    { nodeId, replicaLagTimeMaxMs }: Pick<PartitionSettings, "nodeId" | "replicaLagTimeMaxMs">,
    epochStart: number,
    clock: Pick<Environment, "monotonicMs">,
  ) {
    this.leaderEpoch = role.leaderEpoch;
    this.epochStart = epochStart;
    this.#nodeId = nodeId;
    this.#lagTimeMaxMs = replicaLagTimeMaxMs;
    this.#clock = clock;
    this.#partitionEpoch = role.partitionEpoch - 1;
    this.applyRole(role);
  }

  get partitionEpoch(): number {
    return this.#partitionEpoch;
  }

  /** The set that the controller has committed, including this node. */
  get isr(): readonly number[] {
    return this.#isr;
  }

  /** The set that the controller was asked for and may have committed. */
  get proposed(): readonly number[] | undefined {
    return this.#proposed;
  }

  get minInSync(): number {
    return this.#minInSync;
  }

  /** True if enough replicas are in sync for `acks=all`. */
  get hasMinInSync(): boolean {
    return this.#isr.length >= this.#minInSync;
  }

  /** True if no other replica is in sync. */
  get isAlone(): boolean {
    return this.#isAlone;
  }

  get followers(): readonly Readonly<FollowerState>[] {
    return this.#followers;
  }

  get areAllInSync(): boolean {
    return this.#followers.every(({ isMember }) => isMember);
  }

  followerOf(brokerId: number): Readonly<FollowerState> | undefined {
    return this.#followers.find((follower) => follower.brokerId === brokerId);
  }

  // ------------------------------------------------------------ changes of the set

  /** Applies committed metadata, which can be older than the controller's last reply. */
  applyRole({ partitionEpoch, replicas, isr, minInSync }: LeaderRole): void {
    this.#minInSync = minInSync;
    if (partitionEpoch <= this.#partitionEpoch) return;
    const others = replicas.filter((id) => id !== this.#nodeId);
    this.#followers = others.map((id) => this.followerOf(id) ?? newFollower(id));
    this.commit(partitionEpoch, isr);
  }

  /** Applies a set that the controller has committed, and drops the pending proposal. */
  commit(partitionEpoch: number, isr: readonly number[]): void {
    const before = this.#isr;
    const nowMs = this.#clock.monotonicMs();
    this.#partitionEpoch = partitionEpoch;
    this.#isr = isr;
    this.#proposed = undefined;
    this.#isAlone = isr.every((id) => id === this.#nodeId);
    for (const follower of this.#followers) {
      const { brokerId } = follower;
      follower.joiningUntilMs = 0;
      if (isr.includes(brokerId) === before.includes(brokerId)) continue;
      // A new member gets the full lag time.
      if (isr.includes(brokerId)) follower.caughtUpMs = nowMs;
      else markRemoved(follower, nowMs);
    }
    this.#updateMembers();
  }

  propose(isr: readonly number[]): void {
    this.#proposed = isr;
    this.#updateMembers();
  }

  /** Drops a proposal that the controller has definitely rejected. */
  withdraw(): void {
    const proposed = this.#proposed ?? [];
    const nowMs = this.#clock.monotonicMs();
    this.#proposed = undefined;
    for (const follower of this.#followers) {
      if (!proposed.includes(follower.brokerId) || this.#isr.includes(follower.brokerId)) continue;
      follower.rejections += 1;
      follower.rejectedMs = nowMs;
      follower.wasRemoved = false;
      follower.waitAgainMs = nowMs + WAIT_AGAIN_MS;
      follower.joiningUntilMs = 0;
    }
    this.#updateMembers();
  }

  #updateMembers(): void {
    for (const follower of this.#followers) {
      const { brokerId } = follower;
      follower.isMember =
        this.#isr.includes(brokerId) || this.#proposed?.includes(brokerId) === true;
    }
  }

  // ------------------------------------------------------------ progress

  /** Starts the lag clock of every follower that had the whole log until this append. */
  appended(previousEnd: number): void {
    for (const follower of this.#followers) {
      if (follower.endOffset === previousEnd) follower.caughtUpMs = this.#clock.monotonicMs();
    }
  }

  /**
   * A follower that has reached the log end as of its previous report was caught up at that time
   * (Kafka's `Replica.updateFetchStateOrThrow`).
   */
  recordProgress(follower: FollowerState, report: FollowerReport, logEnd: number): void {
    const nowMs = this.#clock.monotonicMs();
    Object.assign(follower, report);
    follower.rejections = follower.wasRemoved ? 0 : Math.min(follower.rejections, 1);
    follower.wasRemoved = false;
    const isNear = report.endOffset >= follower.leaderEndAtReport;
    if (report.endOffset >= logEnd) follower.caughtUpMs = nowMs;
    else if (isNear) follower.caughtUpMs = Math.max(follower.caughtUpMs, follower.reportedMs);
    follower.reportedMs = nowMs;
    follower.leaderEndAtReport = logEnd;
    if (follower.isMember || !isNear || nowMs < follower.waitAgainMs) return;
    follower.joiningUntilMs = nowMs + JOINING_MS;
    follower.waitAgainMs = follower.joiningUntilMs + WAIT_AGAIN_MS;
  }

  /**
   * Returns the offset that the leader and every member have stored, or -1 if too few replicas are
   * in sync for the high watermark to move (KIP-966).
   */
  highWatermark(storedEnd: number): number {
    if (this.#followers.length === 0) return storedEnd;
    if (!this.hasMinInSync) return -1;
    let end = storedEnd;
    for (const { endOffset, isMember, joiningUntilMs } of this.#followers) {
      if (endOffset >= end) continue;
      if (isMember || (joiningUntilMs > 0 && this.#clock.monotonicMs() < joiningUntilMs)) {
        end = endOffset;
      }
    }
    return end;
  }

  /** Returns the lowest log start offset of the leader and the members. */
  lowWatermark(ownStart: number): number {
    let start = ownStart;
    for (const { isMember, logStartOffset } of this.#followers) {
      if (isMember) start = Math.min(start, logStartOffset);
    }
    return start;
  }

  /** Returns the lag of the slowest follower, in offsets. Skips followers that haven't reported. */
  maxLag(logEnd: number): number {
    let lag = 0;
    for (const { endOffset } of this.#followers) {
      if (endOffset >= 0) lag = Math.max(lag, logEnd - endOffset);
    }
    return lag;
  }

  // ------------------------------------------------------------ proposals

  /** Returns the set to propose, or undefined if it's unchanged or a proposal is pending. */
  wantedIsr(highWatermark: number, logEnd: number): readonly number[] | undefined {
    if (this.#proposed !== undefined) return undefined;
    const members = this.#followers.filter(({ isMember }) => isMember);
    const staying = members.filter((follower) => this.#isCaughtUp(follower, logEnd));
    const joining = this.#joining(highWatermark);
    if (joining.length === 0 && staying.length === members.length) return undefined;
    return [this.#nodeId, ...[...staying, ...joining].map(({ brokerId }) => brokerId)];
  }

  #isCaughtUp({ endOffset, caughtUpMs }: FollowerState, logEnd: number): boolean {
    return endOffset >= logEnd || this.#clock.monotonicMs() - caughtUpMs <= this.#lagTimeMaxMs;
  }

  /**
   * A follower that was rejected before is proposed alone, so that it can't get others rejected.
   */
  #joining(highWatermark: number): readonly FollowerState[] {
    const nowMs = this.#clock.monotonicMs();
    const candidates = this.#followers.filter(
      (follower) =>
        !follower.isMember &&
        nowMs >= backoffEndMs(follower) &&
        this.mayJoin(follower, highWatermark),
    );
    const neverRejected = candidates.filter(({ rejections }) => rejections === 0);
    return neverRejected.length > 0 ? neverRejected : candidates.slice(0, 1);
  }

  /**
   * A follower needs every acknowledged record to join. The high watermark alone doesn't prove
   * that: until it reaches the start of this epoch, it may trail what the previous leader
   * acknowledged.
   */
  mayJoin({ endOffset }: FollowerState, highWatermark: number): boolean {
    return endOffset >= highWatermark && endOffset >= this.epochStart;
  }

  /** Returns when the set needs checking again, or `Infinity` if nothing can change by itself. */
  nextCheckMs(highWatermark: number, logEnd: number): number {
    const nowMs = this.#clock.monotonicMs();
    let atMs = Infinity;
    for (const follower of this.#followers) {
      const { isMember, endOffset, joiningUntilMs } = follower;
      if (isMember && endOffset < logEnd) atMs = Math.min(atMs, nowMs + this.#lagTimeMaxMs / 2);
      if (isMember) continue;
      if (joiningUntilMs > nowMs) atMs = Math.min(atMs, joiningUntilMs);
      if (this.#proposed !== undefined || !this.mayJoin(follower, highWatermark)) continue;
      atMs = Math.min(atMs, backoffEndMs(follower));
    }
    return atMs;
  }

  /**
   * Adds broker epochs, so that a broker that has since lost its disk can't join (KIP-903). -1
   * skips the check.
   */
  withBrokerEpochs(isr: readonly number[]): IsrMember[] {
    return isr.map((brokerId) => ({
      brokerId,
      brokerEpoch: this.followerOf(brokerId)?.brokerEpoch ?? -1,
    }));
  }
}

function backoffEndMs({ rejections, rejectedMs }: FollowerState): number {
  if (rejections === 0) return 0;
  const { min, max } = PROPOSE_BACKOFF_MS;
  return rejectedMs + Math.min(max, min * 2 ** (rejections - 1));
}

/**
 * Proposes a removed follower again after a backoff. If it's dead, proposing it at once would stall
 * the high watermark. But waiting for its next report could take forever: it may have reported
 * already.
 */
function markRemoved(follower: FollowerState, nowMs: number): void {
  follower.caughtUpMs = -Infinity;
  follower.rejectedMs = nowMs;
  follower.wasRemoved = true;
  follower.rejections = nowMs - follower.reportedMs < ALIVE_MS ? 1 : SILENT_REJECTIONS;
}

function newFollower(brokerId: number): FollowerState {
  return {
    brokerId,
    brokerEpoch: -1,
    endOffset: -1,
    logStartOffset: -1,
    caughtUpMs: -Infinity,
    reportedMs: -Infinity,
    leaderEndAtReport: Infinity,
    isMember: false,
    joiningUntilMs: 0,
    waitAgainMs: 0,
    rejections: 0,
    rejectedMs: 0,
    wasRemoved: false,
  };
}
