// Replicas of one partition, each with real partition and durability actors on its own simulated
// disk. The test replaces the network and the controller: it copies records from the leader to
// followers step by step, and assigns the leader and the in-sync set. `copyAll` replicates
// everything.

import { strict as assert } from "node:assert";
import { durabilityActor } from "../../src/actors/durability/durability.ts";
import type {
  FollowerReply,
  PartitionProtocol,
  PartitionSettings,
  ProduceReply,
  ReplicaFetchReply,
  Role,
} from "../../src/actors/partition/messages.ts";
import { partitionActor } from "../../src/actors/partition/partition.ts";
import { success } from "../../protocol/src/base/outcome.ts";
import type { ArgsOf, Calls, ReplyOf } from "../../src/runtime/actor.ts";
import type { IsrProposal, LogPosition } from "../../src/actors/replication/messages.ts";
import { replicatorRef } from "../../src/actors/replication/messages.ts";
import { recordBatchJobs } from "../../protocol/src/kafka/record-batch/jobs.ts";
import { unpooled } from "../../src/base/lease.ts";
import { jobRunner } from "../../src/runtime/jobs.ts";
import {
  batchOf,
  newPartition,
  partition,
  plainFetch,
  topicConfig,
  TOPIC_ID,
} from "../actors/partition/stage.ts";
import type { PendingCall } from "./actor-harness.ts";
import { ActorHarness } from "./actor-harness.ts";
import type { Position } from "./replica-node.ts";
import { promptly, ReplicaNode } from "./replica-node.ts";

export type ReplicaSetOptions = {
  readonly replicas?: readonly number[];
  readonly isr?: readonly number[];
  readonly config?: Readonly<Record<string, string>>;
  readonly topicName?: string;
  readonly seed?: number;
};

/** A leader's reply that may not have reached the follower yet. */
export type InFlightReply = {
  readonly leaderEpoch: number;
  readonly at: LogPosition;
  readonly reply: ReplicaFetchReply;
};

/**
 * True if the logs didn't diverge. Otherwise the follower's position means nothing to the leader.
 */
export function hasAgreed({ reply }: InFlightReply): boolean {
  return reply.errorCode === 0 && reply.divergingEpoch === null;
}

const runJob = jobRunner(recordBatchJobs);

export class ReplicaSet {
  readonly replicas: readonly number[];
  isr: readonly number[];
  leaderId: number;
  leaderEpoch = 0;
  partitionEpoch = 0;
  config: Readonly<Record<string, string>>;
  readonly topicName: string;
  readonly #nodes: ReadonlyMap<number, ReplicaNode>;

  constructor({
    replicas = [1, 2, 3],
    isr = replicas,
    config = {},
    topicName = "orders",
    seed = 1,
  }: ReplicaSetOptions = {}) {
    this.replicas = replicas;
    this.isr = isr;
    this.leaderId = replicas[0]!;
    this.config = config;
    this.topicName = topicName;
    this.#nodes = new Map(replicas.map((id) => [id, new ReplicaNode(id, seed)]));
    for (const id of replicas) this.start(id);
  }

  // Nodes

  /** Starts the node's process. */
  start(id: number, settings: Partial<PartitionSettings> = {}): void {
    const node = this.#node(id);
    node.brokerEpoch += 1;
    node.role = this.roleOf(id);
    const disk = promptly(node.disk);
    disk.submit({ operation: "makeDirectory", args: { path: "/data" } }, () => {});
    disk.submit({ operation: "syncDirectory", args: { path: "/" } }, () => {});
    node.harness = new ActorHarness({
      kinds: [durabilityActor, partitionActor],
      puppets: [
        ["broker", "0"],
        ["front-door", "0"],
        ["replicator", "0"],
        ["transaction-link", "0"],
      ],
      disk,
      jobs: { run: (job, done) => done(runJob(job)) },
      seed: id,
    });
    node.harness.spawn(durabilityActor, "0", { logDirectories: ["/data"] });
    node.harness.spawn(partitionActor, partition.key, {
      ...newPartition,
      nodeId: id,
      topicId: TOPIC_ID,
      topicName: this.topicName,
      role: node.role,
      hasCopies: this.replicas.length > 1,
      config: topicConfig(this.config, this.replicas.length),
      ...settings,
    });
    this.#listen(node);
  }

  /** Kills the process. Its written data survives. */
  kill(id: number): void {
    const node = this.#node(id);
    node.disk.kill();
    node.harness = undefined;
  }

  /** The seed decides which unsynced data survives. */
  cutPower(id: number): void {
    const node = this.#node(id);
    node.disk.powerCut();
    node.harness = undefined;
  }

  /** Corrupts one byte of the node's first segment. */
  spoil(id: number, position: number): void {
    const path = `/data/${this.topicName}-0/00000000000000000000.log`;
    const byte = this.bytesOf(id)[position]! ^ 0xff;
    const args = { path, position, chunks: [Uint8Array.of(byte)] };
    promptly(this.#node(id).disk).submit({ operation: "write", args }, () => {});
  }

  /** Removes bytes from the end of the first segment, leaving later segments unchanged. */
  shorten(id: number, byBytes: number): void {
    const path = `/data/${this.topicName}-0/00000000000000000000.log`;
    const port = promptly(this.#node(id).disk);
    const size = port.submit({ operation: "size", args: { path } }, () => {});
    assert.ok(size?.ok === true);
    const args = { path, size: (size.value as number) - byBytes };
    port.submit({ operation: "truncate", args }, () => {});
  }

  isUp(id: number): boolean {
    return this.#node(id).harness !== undefined;
  }

  /** Returns the last role that the node was given. */
  toldTo(id: number): Role {
    return this.#node(id).role;
  }

  node(id: number): ActorHarness {
    return this.#node(id).up;
  }

  #node(id: number): ReplicaNode {
    return this.#nodes.get(id)!;
  }

  get #up(): ReplicaNode[] {
    return [...this.#nodes.values()].filter(({ harness }) => harness !== undefined);
  }

  advance(byMs: number): void {
    for (const { up } of this.#up) up.advance(byMs);
  }

  // Controller

  roleOf(id: number): Role {
    const { leaderEpoch, leaderId, partitionEpoch, replicas, isr } = this;
    if (id !== leaderId) {
      return { leads: false, leaderEpoch, leaderId, isInSync: isr.includes(id) };
    }
    const { minInSyncReplicas } = topicConfig(this.config);
    const minInSync = Math.min(minInSyncReplicas, replicas.length);
    return { leads: true, leaderEpoch, partitionEpoch, replicas, isr, minInSync };
  }

  /** Elects a leader, or none with -1. Only the nodes in `told` are notified. */
  elect(leaderId: number, isr = this.isr, told: readonly number[] = this.replicas): void {
    this.leaderId = leaderId;
    this.leaderEpoch += 1;
    this.partitionEpoch += 1;
    this.isr = isr;
    this.tellRoles(told);
  }

  /** Changes the in-sync set without changing the leader. */
  setIsr(isr: readonly number[], told: readonly number[] = this.replicas): void {
    this.isr = isr;
    this.partitionEpoch += 1;
    this.tellRoles(told);
  }

  configure(config: Readonly<Record<string, string>>): void {
    this.config = config;
    this.tellRoles(this.replicas);
  }

  tellRoles(told: readonly number[]): void {
    const config = topicConfig(this.config, this.replicas.length);
    for (const node of this.#up.filter(({ id }) => told.includes(id))) {
      node.role = this.roleOf(node.id);
      node.up.tell(partition, "configure", { config, role: node.role });
      this.#listen(node);
    }
  }

  /** Returns the leader's pending proposals. */
  proposals(id = this.leaderId): IsrProposal[] {
    return this.node(id)
      .unanswered("proposeIsr")
      .map(({ args }) => args as IsrProposal);
  }

  /** Replies to the oldest proposal, granting it if it's up to date. */
  answerProposal(id = this.leaderId): void {
    const [proposal] = this.proposals(id);
    assert.ok(proposal !== undefined, `node ${id} has proposed nothing`);
    const { leaderEpoch, partitionEpoch, newIsr } = proposal;
    const isFenced = leaderEpoch !== this.leaderEpoch;
    const isOld = partitionEpoch !== this.partitionEpoch;
    const errorCode = isFenced ? 74 : isOld ? 95 : 0;
    if (errorCode === 0) {
      this.isr = newIsr.map(({ brokerId }) => brokerId);
      this.partitionEpoch += 1;
    }
    this.refuseProposal(errorCode, id);
  }

  /** Applies the proposal without replying to the leader. */
  grantSilently({ leaderEpoch, partitionEpoch, newIsr }: IsrProposal): void {
    if (leaderEpoch !== this.leaderEpoch || partitionEpoch !== this.partitionEpoch) return;
    this.isr = newIsr.map(({ brokerId }) => brokerId);
    this.partitionEpoch += 1;
  }

  refuseProposal(errorCode: number, id = this.leaderId): void {
    const { leaderEpoch, partitionEpoch, isr } = this;
    const answer = { errorCode, leaderEpoch, partitionEpoch, isr };
    this.node(id).answer("proposeIsr", answer);
  }

  // Replicators

  /** Processes the messages sent to a follower's replicator. */
  #listen(node: ReplicaNode): void {
    for (const { args } of node.up.take("follow")) {
      node.follows += 1;
      node.position = { logStartOffset: 0, ...(args as LogPosition) };
    }
  }

  followsOf(id: number): number {
    this.#listen(this.#node(id));
    return this.#node(id).follows;
  }

  positionOf(id: number): Position {
    this.#listen(this.#node(id));
    return this.#node(id).position;
  }

  /** Reads on a follower's behalf from the node that it considers its leader. */
  take(id: number, maxBytes = 1_000_000): InFlightReply {
    const { endOffset: offset, lastEpoch } = this.positionOf(id);
    const { role } = this.#node(id);
    const { leaderEpoch } = role;
    const from = role.leads ? id : role.leaderId;
    const args = { brokerId: id, leaderEpoch, offset, lastEpoch, maxBytes };
    const reply = this.node(from).ask(partition, "replicaFetch", args).value;
    return { leaderEpoch, at: { endOffset: offset, lastEpoch }, reply };
  }

  /** Delivers the leader's reply to the follower. */
  give(id: number, { leaderEpoch, at, reply }: InFlightReply): PendingCall<FollowerReply> {
    const { divergingEpoch, highWatermark, logStartOffset, records: batches } = reply;
    const isBehind = reply.errorCode === 1;
    if (divergingEpoch !== null || isBehind) {
      const startAt = isBehind ? logStartOffset : null;
      return this.ask(id, "truncate", { leaderEpoch, at, divergingEpoch, startAt });
    }
    assert.equal(reply.errorCode, 0);
    const marks = { highWatermark, logStartOffset };
    return this.ask(id, "replicate", { leaderEpoch, from: at.endOffset, batches, ...marks });
  }

  /** Like `give`, but also updates the follower's position from its reply. */
  given(id: number, taken: InFlightReply): FollowerReply {
    const { value } = this.give(id, taken);
    if (value.endOffset >= 0) this.#node(id).position = value;
    return value;
  }

  /** Reports a follower's position to the leader. */
  report(id: number, at: Partial<Position> = {}): void {
    const node = this.#node(id);
    const { endOffset, logStartOffset } = { ...this.positionOf(id), ...at };
    const { brokerEpoch, role } = node;
    const { leaderEpoch } = role;
    const args = { brokerId: id, brokerEpoch, leaderEpoch, endOffset, logStartOffset };
    this.node(role.leads ? id : role.leaderId).tell(partition, "replicaAt", args);
  }

  /** Runs one round of read, append and report. Returns false if the follower made no progress. */
  copy(id: number): boolean {
    const node = this.#node(id);
    const before = JSON.stringify(this.positionOf(id));
    const taken = this.take(id);
    const given = this.give(id, taken);
    if (!given.answered) return false;
    assert.equal(given.value.errorCode, 0);
    node.position = given.value;
    if (hasAgreed(taken)) this.report(id);
    return JSON.stringify(this.positionOf(id)) !== before;
  }

  /** Replicates until all running nodes are in sync and have the leader's high watermark. */
  copyAll(): void {
    const followers = this.#up.map(({ id }) => id).filter((id) => id !== this.leaderId);
    for (let round = 0, moved = true; moved; round++) {
      assert.ok(round < 100, "the replicas don't converge");
      moved = followers.map((id) => this.copy(id)).includes(true);
      while (this.proposals().length > 0) {
        this.answerProposal();
        moved = true;
      }
    }
    for (const id of followers) this.copy(id);
  }

  /** Calls a node's partition. Requests to write checkpoint files complete immediately. */
  ask<K extends Calls<PartitionProtocol>>(
    id: number,
    kind: K,
    args: ArgsOf<PartitionProtocol, K>,
  ): PendingCall<ReplyOf<PartitionProtocol, K>> {
    const node = this.node(id);
    const asked = node.ask(partition, kind, args);
    while (node.unanswered("writeCheckpoints").length > 0) {
      node.answer("writeCheckpoints", success(null));
    }
    return asked;
  }

  // Clients

  produce(
    values: readonly string[] | Uint8Array,
    { acks = -1, at = this.leaderId } = {},
  ): PendingCall<ProduceReply> {
    const batch = values instanceof Uint8Array ? unpooled(values) : batchOf(values);
    return this.node(at).ask(partition, "produce", { batch, acks, produceVersion: 13 });
  }

  fetch(fetchOffset: number, at = this.leaderId) {
    return this.node(at).ask(partition, "fetch", { ...plainFetch, fetchOffset }).value;
  }

  /** High watermark that the leader reports to clients. */
  get highWatermark(): number {
    return this.fetch(0).highWatermark;
  }

  /** Returns the concatenated segments of a node's log. */
  bytesOf(id: number): Uint8Array {
    const { disk } = this.#node(id);
    const port = promptly(disk);
    const directory = `/data/${this.topicName}-0`;
    const chunks = disk
      .paths()
      .filter((path) => path.startsWith(directory) && path.endsWith(".log"))
      .map((path) => {
        const args = { path, position: 0, length: 2 ** 30 };
        const read = port.submit({ operation: "read", args }, () => {});
        assert.ok(read?.ok === true);
        return read.value as Uint8Array;
      });
    return Buffer.concat(chunks);
  }

  assertSameLogs(...ids: readonly number[]): void {
    const [first, ...others] = ids;
    const bytes = this.bytesOf(first!);
    for (const id of others) assert.deepEqual(this.bytesOf(id), bytes, `node ${id}`);
  }
}

export const replicator = replicatorRef(0);
