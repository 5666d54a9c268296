// What a leader knows of its followers, and who counts as in sync (`Partition`, `Replica` and `PartitionState`
// of Kafka; KIP-497, KIP-966). It decides and does nothing: in-sync-set.ts and acknowledgements.ts act on it.
//
// The high watermark is the least end over the in-sync set. While another set has been proposed to the
// controller and nobody knows which of the two is in force, whoever is in either of them counts.
//
// A partition without followers asks nothing of it
// but `isWritable` and `highWatermark`, once a batch.

import type { IsrMember } from "../../replication/messages.ts";
import type { Environment } from "../../../runtime/actor.ts";
import type { LeaderRole, PartitionSettings } from "../messages.ts";

/**
 * How long the high watermark waits for a follower that is about to join. Under a steady load nobody would
 * ever reach it otherwise; and one that dies at that moment must not hold up producers for long.
 */
const JOINING_MS = 500;
/** Before a follower that did not reach us is waited for again. */
const WAIT_AGAIN_MS = 1_000;
/** Who has spoken so lately is there, as far as we know. */
const JUST_HEARD_MS = 2_000;
/** Whoever was taken out without a word counts as refused so often. */
const REFUSALS_OF_SILENT = 3;
/** Before one that the controller has refused is proposed again; twice as long each time, unless it speaks. */
const PROPOSE_AGAIN_MS = { atLeast: 1_000, atMost: 30_000 };

const NOTHING_HEARD = -1;

export type Follower = {
  readonly brokerId: number;
  /** Which run of that broker speaks; -1 until it has spoken. */
  brokerEpoch: number;
  /** It has everything before; -1: nothing heard in this epoch. */
  endOffset: number;
  logStartOffset: number;
  /** When it last had everything that there was. */
  caughtUpMs: number;
  heardMs: number;
  /** Our log's end when it last spoke. */
  leaderEndThen: number;
  /** It is in the in-sync set, or in the one that has been proposed. */
  counts: boolean;
  /** The high watermark waits for it until then, ... */
  joiningUntilMs: number;
  /** ... and again from then on. */
  waitAgainMs: number;
  /** How often the controller has refused it, and when last. */
  refusals: number;
  refusedMs: number;
  /** It was taken out, which counts as refused until it speaks again. */
  isTakenOut: boolean;
};

export type Heard = {
  readonly brokerEpoch: number;
  readonly endOffset: number;
  readonly logStartOffset: number;
};

export class Leadership {
  readonly nodeId: number;
  readonly leaderEpoch: number;
  /** Where our epoch begins: everything before was written under other leaders. */
  readonly epochStart: number;
  readonly lagTimeMaxMs: number;
  partitionEpoch: number;
  /** As the controller has it, this node among them. */
  isr: readonly number[] = [];
  minInSync = 1;
  /** Enough replicas are in sync for `acks=all`. */
  isWritable = true;
  /** Nobody else is in sync: what is lost here is lost. */
  isAlone = true;
  /** What the controller has been asked for and may have granted. */
  proposed: readonly number[] | undefined;
  followers: readonly Follower[] = [];
  readonly #clock: Pick<Environment, "monotonicMs">;

  constructor(
    role: LeaderRole,
    { nodeId, replicaLagTimeMaxMs }: Pick<PartitionSettings, "nodeId" | "replicaLagTimeMaxMs">,
    epochStart: number,
    clock: Pick<Environment, "monotonicMs">,
  ) {
    this.#clock = clock;
    this.nodeId = nodeId;
    this.leaderEpoch = role.leaderEpoch;
    this.partitionEpoch = role.partitionEpoch - 1;
    this.epochStart = epochStart;
    this.lagTimeMaxMs = replicaLagTimeMaxMs;
    this.take(role);
  }

  /** The committed metadata. It may be older than what the controller has answered us. */
  take({ partitionEpoch, replicas, isr, minInSync }: LeaderRole): void {
    this.minInSync = minInSync;
    if (partitionEpoch > this.partitionEpoch) {
      const others = replicas.filter((id) => id !== this.nodeId);
      this.followers = others.map(
        (id) => this.followers.find(({ brokerId }) => brokerId === id) ?? unheard(id),
      );
      this.settled(partitionEpoch, isr);
    }
    this.isWritable = this.isr.length >= minInSync;
  }

  /** This set is in force now, and what has been proposed is not any more. */
  settled(partitionEpoch: number, isr: readonly number[]): void {
    const before = this.isr;
    const nowMs = this.#clock.monotonicMs();
    this.partitionEpoch = partitionEpoch;
    this.isr = isr;
    this.proposed = undefined;
    this.isWritable = isr.length >= this.minInSync;
    this.isAlone = isr.every((id) => id === this.nodeId);
    for (const follower of this.followers) {
      const { brokerId } = follower;
      follower.joiningUntilMs = 0;
      if (isr.includes(brokerId) === before.includes(brokerId)) continue;
      // Whoever is in sync from now on has its time from now on.
      if (isr.includes(brokerId)) follower.caughtUpMs = nowMs;
      else takenOut(follower, nowMs);
    }
    this.#count();
  }

  propose(isr: readonly number[]): void {
    this.proposed = isr;
    this.#count();
  }

  /** The controller has certainly not granted it (`Partition.handleAlterPartitionError`). */
  withdraw(): void {
    const { proposed = [] } = this;
    const nowMs = this.#clock.monotonicMs();
    this.proposed = undefined;
    for (const follower of this.followers) {
      if (!proposed.includes(follower.brokerId) || this.isr.includes(follower.brokerId)) continue;
      follower.refusals += 1;
      follower.refusedMs = nowMs;
      follower.isTakenOut = false;
      follower.waitAgainMs = nowMs + WAIT_AGAIN_MS;
      follower.joiningUntilMs = 0;
    }
    this.#count();
  }

  #count(): void {
    const { isr, proposed } = this;
    for (const follower of this.followers) {
      const { brokerId } = follower;
      follower.counts = isr.includes(brokerId) || proposed?.includes(brokerId) === true;
    }
  }

  /** The high watermark waits for every follower. */
  get areAllInSync(): boolean {
    return this.followers.every(({ counts }) => counts);
  }

  followerOf(brokerId: number): Follower | undefined {
    return this.followers.find((follower) => follower.brokerId === brokerId);
  }

  /**
   * Up to where all that have to have it have it; -1: it does not move, for too few are in sync (KIP-966).
   * `ownEnd`: what counts here by the topic's flush policy.
   */
  highWatermark(ownEnd: number): number {
    const { followers } = this;
    if (followers.length === 0) return ownEnd;
    if (!this.isWritable) return -1;
    let end = ownEnd;
    for (const follower of followers) {
      if (follower.endOffset >= end) continue;
      if (
        follower.counts ||
        (follower.joiningUntilMs > 0 && this.#clock.monotonicMs() < follower.joiningUntilMs)
      ) {
        end = follower.endOffset;
      }
    }
    return end;
  }

  /** Something was appended at `previousEnd`: whoever had everything until now begins to lag. */
  appended(previousEnd: number): void {
    for (const follower of this.followers) {
      if (follower.endOffset === previousEnd) follower.caughtUpMs = this.#clock.monotonicMs();
    }
  }

  /** `Replica.updateFetchStateOrThrow`: also who has what there was when it last spoke has caught up by then. */
  heard(follower: Follower, heard: Heard, logEnd: number): void {
    const nowMs = this.#clock.monotonicMs();
    Object.assign(follower, heard);
    follower.refusals = follower.isTakenOut ? 0 : Math.min(follower.refusals, 1);
    follower.isTakenOut = false;
    if (heard.endOffset >= logEnd) follower.caughtUpMs = nowMs;
    else if (heard.endOffset >= follower.leaderEndThen) {
      follower.caughtUpMs = Math.max(follower.caughtUpMs, follower.heardMs);
    }
    const isNear = heard.endOffset >= follower.leaderEndThen;
    follower.heardMs = nowMs;
    follower.leaderEndThen = logEnd;
    if (follower.counts || !isNear || nowMs < follower.waitAgainMs) return;
    follower.joiningUntilMs = nowMs + JOINING_MS;
    follower.waitAgainMs = follower.joiningUntilMs + WAIT_AGAIN_MS;
  }

  /** When it is to be seen whether somebody has come, is to be proposed again or lags; `Infinity`: never. */
  lookAgainMs(highWatermark: number, logEnd: number): number {
    const nowMs = this.#clock.monotonicMs();
    let atMs = Infinity;
    for (const follower of this.followers) {
      const { counts, endOffset, joiningUntilMs } = follower;
      if (counts && endOffset < logEnd) atMs = Math.min(atMs, nowMs + this.lagTimeMaxMs / 2);
      if (counts) continue;
      if (joiningUntilMs > nowMs) atMs = Math.min(atMs, joiningUntilMs);
      if (this.proposed !== undefined || !this.mayJoin(follower, highWatermark)) continue;
      atMs = Math.min(atMs, proposeFromMs(follower));
    }
    return atMs;
  }

  isCaughtUp({ endOffset, caughtUpMs }: Follower, logEnd: number): boolean {
    return endOffset >= logEnd || this.#clock.monotonicMs() - caughtUpMs <= this.lagTimeMaxMs;
  }

  /**
   * Whether it has all that was ever acknowledged: up to the high watermark, and past where our epoch began,
   * for until then the high watermark may be behind what an earlier leader has acknowledged.
   */
  mayJoin({ endOffset }: Follower, highWatermark: number): boolean {
    return endOffset >= highWatermark && endOffset >= this.epochStart;
  }

  /** The in-sync set as it ought to be; undefined: as it is, or one has been proposed already. */
  wantedIsr(highWatermark: number, logEnd: number): readonly number[] | undefined {
    if (this.proposed !== undefined) return undefined;
    const members = this.followers.filter(({ counts }) => counts);
    const staying = members.filter((follower) => this.isCaughtUp(follower, logEnd));
    const joining = this.#joining(highWatermark);
    if (joining.length === 0 && staying.length === members.length) return undefined;
    return [this.nodeId, ...[...staying, ...joining].map(({ brokerId }) => brokerId)];
  }

  /** One that has been refused comes alone, or others would be refused with it. */
  #joining(highWatermark: number): readonly Follower[] {
    const nowMs = this.#clock.monotonicMs();
    const able = this.followers.filter(
      (follower) =>
        !follower.counts &&
        nowMs >= proposeFromMs(follower) &&
        this.mayJoin(follower, highWatermark),
    );
    const welcome = able.filter(({ refusals }) => refusals === 0);
    return welcome.length > 0 ? welcome : able.slice(0, 1);
  }

  /** With the run of each broker, so that nobody joins who has lost its disk since (KIP-903). -1: not checked. */
  membersOf(isr: readonly number[]): IsrMember[] {
    return isr.map((brokerId) => ({
      brokerId,
      brokerEpoch: this.followerOf(brokerId)?.brokerEpoch ?? -1,
    }));
  }

  /** The least log start of all that are in sync. */
  lowWatermark(ownStart: number): number {
    let start = ownStart;
    for (const { counts, logStartOffset } of this.followers) {
      if (counts) start = Math.min(start, logStartOffset);
    }
    return start;
  }
}

function proposeFromMs({ refusals, refusedMs }: Follower): number {
  if (refusals === 0) return 0;
  const { atLeast, atMost } = PROPOSE_AGAIN_MS;
  return refusedMs + Math.min(atMost, atLeast * 2 ** (refusals - 1));
}

/**
 * It may be gone, and then the high watermark would wait for it while it is proposed. Or it has come again already, for
 * it may have heard of this before us, and has nothing more to say.
 */
function takenOut(follower: Follower, nowMs: number): void {
  follower.caughtUpMs = -Infinity;
  follower.refusedMs = nowMs;
  follower.isTakenOut = true;
  follower.refusals = nowMs - follower.heardMs < JUST_HEARD_MS ? 1 : REFUSALS_OF_SILENT;
}

function unheard(brokerId: number): Follower {
  return {
    brokerId,
    brokerEpoch: -1,
    endOffset: NOTHING_HEARD,
    logStartOffset: NOTHING_HEARD,
    caughtUpMs: -Infinity,
    heardMs: -Infinity,
    leaderEndThen: Infinity,
    counts: false,
    joiningUntilMs: 0,
    waitAgainMs: 0,
    refusals: 0,
    refusedMs: 0,
    isTakenOut: false,
  };
}
