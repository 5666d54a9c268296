// A classic group member that consumes nothing. It joins, computes assignments if it's the leader,
// sends heartbeats, and rejoins on a rebalance.

import { setTimeout as sleep } from "node:timers/promises";
import { ErrorCode } from "../../protocol/src/kafka/error-codes.ts";
import {
  JoinGroupRequest,
  JoinGroupResponse,
} from "../../protocol/src/kafka/messages/11-join-group.ts";
import {
  HeartbeatRequest,
  HeartbeatResponse,
} from "../../protocol/src/kafka/messages/12-heartbeat.ts";
import {
  LeaveGroupRequest,
  LeaveGroupResponse,
} from "../../protocol/src/kafka/messages/13-leave-group.ts";
import {
  SyncGroupRequest,
  SyncGroupResponse,
} from "../../protocol/src/kafka/messages/14-sync-group.ts";
import { ConsumerProtocolSubscription } from "../../protocol/src/kafka/records/consumer-protocol/consumer-protocol-subscription.ts";
import { Writer } from "../../protocol/src/kafka/wire.ts";
import { LoadConnection } from "./connection.ts";

const joinApi = { request: JoinGroupRequest, response: JoinGroupResponse, version: 9 };
const syncApi = { request: SyncGroupRequest, response: SyncGroupResponse, version: 5 };
const beatApi = { request: HeartbeatRequest, response: HeartbeatResponse, version: 4 };
const leaveApi = { request: LeaveGroupRequest, response: LeaveGroupResponse, version: 5 };

function subscription(): Uint8Array {
  const writer = new Writer();
  writer.int16(0);
  ConsumerProtocolSubscription.at(0).encode(writer, { topics: ["bench"], userData: null });
  return writer.finish();
}

const metadata = subscription();
const share = new Uint8Array(64);

export type Settled = (member: Member, generationId: number, size: number) => void;

export class Member {
  readonly latenciesMs: number[] = [];
  private readonly connection: LoadConnection;
  private readonly groupId: string;
  private readonly intervalMs: number;
  private readonly settled: Settled;
  private memberId = "";
  private generationId = -1;
  private isLeaving = false;

  private constructor(
    connection: LoadConnection,
    groupId: string,
    intervalMs: number,
    settled: Settled,
  ) {
    this.connection = connection;
    this.groupId = groupId;
    this.intervalMs = intervalMs;
    this.settled = settled;
  }

  static async connect(
    bootstrap: string,
    groupId: string,
    intervalMs: number,
    settled: Settled,
  ): Promise<Member> {
    const connection = await LoadConnection.open(bootstrap);
    return new Member(connection, groupId, intervalMs, settled);
  }

  start(): void {
    void this.run();
  }

  async leave(): Promise<void> {
    this.isLeaving = true;
    const { groupId, memberId } = this;
    const members = [{ memberId, groupInstanceId: null, reason: null }];
    await this.connection.ask(leaveApi, { groupId, members });
    this.connection.close();
  }

  /** Disconnects without leaving the group, so the session has to expire. */
  close(): void {
    this.isLeaving = true;
    this.connection.close();
  }

  private async run(): Promise<void> {
    while (!this.isLeaving) {
      if (!(await this.join())) continue;
      await this.beat();
    }
  }

  /** Joins the next generation. Returns false if the join has to be retried. */
  private async join(): Promise<boolean> {
    const { groupId, memberId, connection } = this;
    const joined = await connection.ask(joinApi, {
      ...{ groupId, memberId, groupInstanceId: null, reason: null, protocolType: "consumer" },
      ...{ sessionTimeoutMs: 45_000, rebalanceTimeoutMs: 60_000 },
      protocols: [{ name: "range", metadata }],
    });
    if (joined.errorCode === ErrorCode.MEMBER_ID_REQUIRED) this.memberId = joined.memberId;
    if (joined.errorCode === ErrorCode.UNKNOWN_MEMBER_ID) this.memberId = "";
    if (joined.errorCode !== ErrorCode.NONE) return false;
    const { generationId, members, protocolType, protocolName } = joined;
    this.memberId = joined.memberId;
    const synced = await connection.ask(syncApi, {
      ...{ groupId, generationId, memberId: joined.memberId, groupInstanceId: null },
      ...{ protocolType, protocolName },
      // Each assignment carries the group's size, so members can report it.
      assignments: members.map((each) => {
        const assignment = share.slice();
        new DataView(assignment.buffer).setInt32(0, members.length);
        return { memberId: each.memberId, assignment };
      }),
    });
    if (synced.errorCode !== ErrorCode.NONE) return false;
    this.generationId = generationId;
    const { buffer, byteOffset } = synced.assignment;
    this.settled(this, generationId, new DataView(buffer, byteOffset).getInt32(0));
    return true;
  }

  private async beat(): Promise<void> {
    const { groupId, memberId, generationId } = this;
    // Spread the heartbeats over the interval.
    await sleep(Math.random() * this.intervalMs, undefined, { ref: false });
    while (!this.isLeaving) {
      const sentMs = performance.now();
      const body = { groupId, memberId, generationId, groupInstanceId: null };
      const { errorCode } = await this.connection.ask(beatApi, body);
      if (errorCode !== ErrorCode.NONE) return;
      this.latenciesMs.push(performance.now() - sentMs);
      await sleep(this.intervalMs, undefined, { ref: false });
    }
  }
}

/** The members of one group. Detects when all of them have reached the same generation. */
export class Crowd {
  readonly members: Member[] = [];
  private readonly generations = new Map<Member, { generationId: number; size: number }>();
  private wanted = 0;
  private done: (() => void) | undefined;

  async connect(
    count: number,
    bootstrap: string,
    groupId: string,
    intervalMs: number,
  ): Promise<void> {
    const connecting = Array.from({ length: count }, () =>
      Member.connect(bootstrap, groupId, intervalMs, (member, generationId, size) => {
        this.generations.set(member, { generationId, size });
        this.checkStable();
      }),
    );
    this.members.push(...(await Promise.all(connecting)));
  }

  start(): void {
    for (const member of this.members) member.start();
  }

  /** Resolves once `count` members have their assignments for the same generation. */
  stable(count: number): Promise<void> {
    this.wanted = count;
    return new Promise((resolve) => {
      this.done = resolve;
      this.checkStable();
    });
  }

  forget(member: Member): void {
    this.generations.delete(member);
    this.members.splice(this.members.indexOf(member), 1);
  }

  private checkStable(): void {
    if (this.done === undefined || this.generations.size !== this.wanted) return;
    const [first, ...others] = this.generations.values();
    if (first?.size !== this.wanted) return;
    if (others.some(({ generationId }) => generationId !== first.generationId)) return;
    this.done();
    this.done = undefined;
  }

  close(): void {
    for (const member of this.members) member.close();
  }
}
