// Replicators of several nodes, with model partitions. Each sender and receiver pair has its own
// queue, and a seed picks the next queue to serve, so messages are only ordered within a queue.
// Streams break, timers fire late, and nodes restart.

import assert from "node:assert/strict";
import { Prng } from "../../../src/base/prng.ts";
import type { ReplicationSettings } from "../../../src/config/broker-config.ts";
import type { PeerCommand } from "../../../src/runtime/actor.ts";
import { partitionRef } from "../../../src/actors/partition/messages.ts";
import { ModelPartition } from "./model-partition.ts";
import { ReplicaNode, TOPIC } from "./replica-node.ts";

const smallLimits = { fetchMaxBytes: 500, fetchResponseMaxBytes: 2000, fetchBackoffMs: 100 };

type Queue = { readonly name: string; waiting: (() => void)[]; place: number };

export type Stream = {
  readonly ends: readonly [ReplicaNode, ReplicaNode];
  readonly number: number;
  readonly name: string;
};

export class ReplicaWorld {
  readonly random: Prng;
  readonly nodes: ReplicaNode[] = [];
  readonly config: ReplicationSettings;
  nowMs = 0;
  /** Observes every message between nodes. */
  onSent: ((from: ReplicaNode, message: unknown) => void) | undefined;
  /** Number of acknowledgements that were checked against the follower's log. */
  claims = 0;
  readonly #queues = new Map<string, Queue>();
  /** The queues that aren't empty. */
  readonly #ready: Queue[] = [];
  readonly #timers = new Map<string, { readonly dueMs: number; readonly fire: () => void }>();
  readonly #streams = new Map<string, Stream>();
  #opened = 0;

  constructor(seed: number, nodeCount: number, partitionCount: number, config = smallLimits) {
    this.config = config;
    this.random = new Prng(seed, "replicas");
    for (let nodeId = 0; nodeId < nodeCount; nodeId++) {
      const node = new ReplicaNode(this, nodeId);
      for (let index = 0; index < partitionCount; index++) {
        node.partitions.set(partitionRef(TOPIC, index).key, new ModelPartition());
      }
      this.nodes.push(node);
      node.start(nodeId + 1);
    }
    this.register();
  }

  /** Sends the list of brokers to every node, through each node's own queue. */
  register(): void {
    const brokers = this.nodes.map(({ nodeId, brokerEpoch }) => {
      return {
        nodeId,
        brokerEpoch,
        host: `node-${nodeId}`,
        port: 1,
        incarnationId: `${brokerEpoch}`,
      };
    });
    for (const node of this.nodes) node.tell("brokersKnown", { brokers });
  }

  elect(index: number, leaderId: number, leaderEpoch: number): void {
    for (const node of this.nodes) this.configure(node, index, leaderId, leaderEpoch);
  }

  /** Queues a role change, so nodes learn of it at different times. */
  configure(node: ReplicaNode, index: number, leaderId: number, leaderEpoch: number): void {
    const { key } = partitionRef(TOPIC, index);
    this.put(`controller>${node.name} ${key}`, () => {
      const partition = node.partition(index);
      if (leaderEpoch < partition.role.leaderEpoch) return;
      if (partition.watchers.size > 0) node.grown(key, 6);
      partition.watchers.clear();
      partition.role = { leads: node.nodeId === leaderId, leaderId, leaderEpoch };
      const { endOffset, lastEpoch, role } = partition;
      const from = `${node.name} ${key}`;
      if (role.leads) return node.tell("unfollow", { topicId: TOPIC, index }, from);
      const args = { topicId: TOPIC, index, leaderId, leaderEpoch, endOffset, lastEpoch };
      node.tell("follow", args, from);
    });
  }

  /** Appends on every node that believes it leads, including a deposed leader. */
  produce(index: number, count: number, size: number): void {
    const { key } = partitionRef(TOPIC, index);
    for (const node of this.nodes) {
      const partition = node.partition(index);
      if (!partition.role.leads) continue;
      partition.append(count, size, this.random.below(256));
      if (partition.watchers.size > 0) node.grown(key);
    }
  }

  /**
   * Asserts that the follower really has the leader's batches up to the offset that it
   * acknowledges.
   */
  onReplicaAt(
    leader: ReplicaNode,
    key: string,
    args: { brokerId: number; brokerEpoch: number; leaderEpoch: number; endOffset: number },
  ): void {
    const ours = leader.partitions.get(key)!;
    const follower = this.nodes[args.brokerId]!;
    const theirs = follower.partitions.get(key)!;
    if (!ours.role.leads || ours.role.leaderEpoch !== args.leaderEpoch) return;
    if (follower.brokerEpoch !== args.brokerEpoch || theirs.role.leaderEpoch > args.leaderEpoch)
      return;
    this.claims += 1;
    const { endOffset } = args;
    const from = Math.max(ours.startOffset, theirs.startOffset);
    const upTo = ({ batches }: ModelPartition): string[] =>
      batches.filter(({ base, end }) => base >= from && end <= endOffset).map(({ id }) => id);
    assert.ok(theirs.endOffset >= endOffset, `${key}: node ${args.brokerId} says ${endOffset}`);
    assert.deepEqual(upTo(theirs), upTo(ours), `${key}: different records before ${endOffset}`);
  }

  // ------------------------------------------------------------ streams

  peer(node: ReplicaNode, command: PeerCommand): void {
    if (command.do === "dial") node.dialled.add(command.nodeId);
    if (command.do === "forget") {
      node.dialled.delete(command.nodeId);
      const stream = this.#streams.get(pairOf(node.nodeId, command.nodeId));
      if (stream !== undefined) this.breakStream(stream);
    }
    if (command.do !== "send") return;
    const other = this.nodes[command.nodeId]!;
    const stream = this.#streams.get(pairOf(node.nodeId, other.nodeId));
    const { message } = command;
    this.onSent?.(node, message);
    // The stream has broken, and the node is about to find out.
    if (stream === undefined) return;
    const args = { nodeId: node.nodeId, workerIndex: 0, message: structuredClone(message) };
    other.tell("bulkMessage", args, `${stream.name} ${node.nodeId}`);
  }

  #openStreams(): void {
    for (const node of this.nodes) {
      for (const other of node.dialled) {
        if (!this.#streams.has(pairOf(node.nodeId, other)))
          this.openStream(node, this.nodes[other]!);
      }
    }
  }

  /**
   * Replaces an existing stream. Its messages in flight still arrive, alongside the new stream's.
   */
  openStream(node: ReplicaNode, other: ReplicaNode): void {
    const ends = [node, other] as const;
    const number = ++this.#opened;
    const stream = { ends, number, name: `stream ${number}` };
    const before = this.#streams.get(pairOf(node.nodeId, other.nodeId));
    this.#streams.set(pairOf(node.nodeId, other.nodeId), stream);
    if (before !== undefined) this.#close(before);
    for (const [at, end] of ends.entries()) {
      const { nodeId } = ends[1 - at]!;
      // The stream's messages follow on the same queue.
      this.put(`${stream.name} ${nodeId}>${end.name}`, () => {
        // The stream was replaced before it opened here.
        if ((end.streams.get(nodeId)?.number ?? 0) > stream.number) return;
        end.streams.set(nodeId, stream);
        end.receive("bulkOpened", { nodeId, workerIndex: 0 });
      });
    }
  }

  /** Breaks a stream. Some of its messages in flight still arrive. */
  breakStream(stream: Stream): void {
    const { ends, name } = stream;
    if (!this.#streams.delete(pairOf(ends[0].nodeId, ends[1].nodeId))) return;
    for (const [at, end] of ends.entries()) {
      const queue = this.#queues.get(`${name} ${ends[1 - at]!.nodeId}>${end.name}`);
      queue?.waiting.splice(this.random.below(queue.waiting.length + 1));
    }
    this.#close(stream);
  }

  #close(stream: Stream): void {
    const { ends, name } = stream;
    for (const [at, end] of ends.entries()) {
      const { nodeId } = ends[1 - at]!;
      this.put(`${name} ${nodeId}>${end.name}`, () => {
        // A replaced stream doesn't report that it closed.
        if (end.streams.get(nodeId) !== stream) return;
        end.streams.delete(nodeId);
        end.receive("bulkClosed", { nodeId, workerIndex: 0, detail: "broke" });
      });
    }
  }

  get streams(): readonly Stream[] {
    return [...this.#streams.values()];
  }

  // ------------------------------------------------------------ time and order

  put(name: string, act: () => void): void {
    const queue = this.#queues.get(name) ?? { name, waiting: [], place: -1 };
    this.#queues.set(name, queue);
    queue.waiting.push(act);
    if (queue.place < 0) queue.place = this.#ready.push(queue) - 1;
  }

  #serve(queue: Queue): void {
    const act = queue.waiting.shift();
    if (queue.waiting.length === 0) this.#remove(queue);
    act?.();
  }

  #remove(queue: Queue): void {
    this.#queues.delete(queue.name);
    const last = this.#ready.pop()!;
    if (last !== queue) this.#ready[queue.place] = last;
    last.place = queue.place;
    queue.place = -1;
  }

  startTimer(name: string, delayMs: number, fire: () => void): void {
    this.#timers.set(name, { dueMs: this.nowMs + delayMs, fire });
  }

  /** Drops the streams and queues of a node's run that has ended. */
  forget(run: string): void {
    for (const stream of this.streams) {
      if (stream.ends.some(({ name }) => name === run)) this.breakStream(stream);
    }
    for (const queue of this.#queues.values()) {
      const { name } = queue;
      if (name.startsWith(`${run}>`) || name.includes(`>${run}`)) this.#remove(queue);
    }
    for (const name of this.#timers.keys()) {
      if (name.startsWith(`${run} `)) this.#timers.delete(name);
    }
  }

  /** Returns false when there's nothing left to do. */
  step(): boolean {
    const ready = this.#ready;
    if (ready.length > 0 && this.random.float() > 0.02) {
      this.#serve(ready[this.random.below(ready.length)]!);
      return true;
    }
    this.#openStreams();
    const [next] = [...this.#timers].sort(([, a], [, b]) => a.dueMs - b.dueMs);
    if (next === undefined) return ready.length > 0;
    this.#timers.delete(next[0]);
    this.nowMs = Math.max(this.nowMs, next[1].dueMs);
    next[1].fire();
    return true;
  }

  /** Serves only the matching queues, in order, until they're empty. */
  drain(isServed: (queue: string) => boolean): void {
    for (;;) {
      const queue = this.#ready.find(({ name }) => isServed(name));
      if (queue === undefined) return;
      this.#serve(queue);
    }
  }

  settle(stepsMax = 100_000): void {
    for (let steps = 0; this.step(); steps++)
      assert.ok(steps < stepsMax, "the world never settles");
  }
}

function pairOf(a: number, b: number): string {
  return `${Math.min(a, b)}-${Math.max(a, b)}`;
}
