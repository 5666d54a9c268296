// The messages between leaders and followers, and how each side handles a misbehaving peer.

import assert from "node:assert/strict";
import { test } from "node:test";
import { readMessage } from "../../../src/actors/replication/wire.ts";
import { ErrorCode } from "../../../protocol/src/kafka/error-codes.ts";
import type { ReplicaNode } from "./replica-node.ts";
import { TOPIC } from "./replica-node.ts";
import { ReplicaWorld } from "./replica-world.ts";

const roomy = { fetchMaxBytes: 1_000_000, fetchResponseMaxBytes: 4_000_000, fetchBackoffMs: 1000 };

/** Node 0 leads all partitions, and node 1 has caught up. */
function following(partitions: number, config = roomy) {
  const world = new ReplicaWorld(1, 2, partitions, config);
  for (let index = 0; index < partitions; index++) world.elect(index, 0, 1);
  world.settle(1_000_000);
  const [leader, follower] = world.nodes as [ReplicaNode, ReplicaNode];
  const sent: unknown[][] = [];
  world.onSent = (_, message) => void sent.push(message as unknown[]);
  /** Injects a message from the other node on the current stream. */
  const say = (to: ReplicaNode, message: unknown): void => {
    const from = world.nodes[1 - to.nodeId]!.nodeId;
    to.receive("bulkMessage", { nodeId: from, workerIndex: 0, message });
    world.settle();
  };
  return { world, leader, follower, sent, say };
}

const isSame = ({ world }: ReturnType<typeof following>, index = 0): void => {
  const [leader, follower] = world.nodes.map((node) => node.partition(index));
  const bytes = ({ batches }: typeof leader & object) => Buffer.concat(batches.map((b) => b.bytes));
  assert.ok(bytes(follower!).equals(bytes(leader!)));
};

test("only does work for the partitions that have changed", () => {
  const { world, leader, follower } = following(400);
  const before = world.nodes.map(({ received }) => received);
  world.produce(123, 1, 100);
  world.settle();
  assert.equal(follower.partition(123).endOffset, 1);
  const received = world.nodes.map((node, at) => node.received - before[at]!);
  assert.ok(
    received.every((count) => count < 10),
    `the nodes received ${received.join(" and ")} messages`,
  );
  assert.deepEqual([leader.logged, follower.logged], [[], []]);
});

test("sends the records of many partitions in one message", () => {
  const { world, follower, sent } = following(50);
  const [leader] = world.nodes;
  // All partitions are read before the replicator gets its turn to send.
  for (let index = 0; index < 50; index++) leader!.partition(index).append(1, 100, index);
  for (const key of leader!.partitions.keys()) leader!.receive("logGrown", grown(leader!, key));
  world.drain((queue) => queue.includes("topic-"));
  world.settle();
  assert.equal(follower.partition(49).endOffset, 1);
  assert.equal(sent.filter(([kind]) => kind === "records").length, 1);
});

function grown(node: ReplicaNode, key: string): object {
  const { endOffset: logEndOffset, highWatermark, startOffset, role } = node.partitions.get(key)!;
  const { leaderEpoch } = role;
  const logStartOffset = startOffset;
  return { partition: key, leaderEpoch, logEndOffset, highWatermark, logStartOffset, errorCode: 0 };
}

test("reads once for followers at the same offset", () => {
  const world = new ReplicaWorld(1, 3, 1, roomy);
  world.elect(0, 0, 1);
  world.settle();
  const leader = world.nodes[0]!.partition(0);
  const before = leader.reads;
  for (let round = 0; round < 10; round++) {
    world.produce(0, 1, 100);
    world.settle();
  }
  assert.equal(leader.reads - before, 10);
  assert.deepEqual(
    world.nodes.map((node) => node.partition(0).endOffset),
    [10, 10, 10],
  );
});

test("a partition on a slow disk doesn't delay the others", () => {
  const config = { fetchMaxBytes: 10_000, fetchResponseMaxBytes: 40_000, fetchBackoffMs: 100 };
  const { world, follower } = following(10, config);
  for (let index = 0; index < 10; index++) {
    for (let batch = 0; batch < 100; batch++) world.produce(index, 1, 1000);
  }
  // Appends to the first six partitions never return.
  const isSlow = (queue: string): boolean => /^1#2>1#2 topic-[0-5]$/.test(queue);
  world.drain((queue) => !isSlow(queue));
  const ends = Array.from({ length: 10 }, (_, index) => follower.partition(index).endOffset);
  assert.deepEqual(ends, [0, 0, 0, 0, 0, 0, 100, 100, 100, 100]);
  world.settle();
  for (let index = 0; index < 10; index++) assert.equal(follower.partition(index).endOffset, 100);
});

test("delivers a batch that is larger than a message", () => {
  const scene = following(1);
  scene.world.produce(0, 1, 9_000_000);
  scene.world.settle();
  isSame(scene);
  const pieces = scene.sent.filter(([kind]) => kind === "records");
  assert.equal(pieces.length, 2);
});

test("sends the high watermark and log start even without records", () => {
  const { world, leader, follower } = following(1);
  world.produce(0, 10, 100);
  world.produce(0, 10, 100);
  world.settle();
  const ours = leader.partition(0);
  ours.highWatermark = 20;
  leader.grown(`${TOPIC}-0`);
  world.settle();
  assert.equal(follower.partition(0).highWatermark, 20);
  ours.startAt(10);
  leader.grown(`${TOPIC}-0`);
  world.settle();
  assert.equal(follower.partition(0).startOffset, 10);
});

test("keeps the stream when leader and follower swap roles", () => {
  const { world, leader } = following(1);
  const [stream] = world.streams;
  world.elect(0, 1, 2);
  // Run everything except timers.
  world.drain(() => true);
  world.produce(0, 1, 100);
  world.drain(() => true);
  assert.equal(leader.partition(0).endOffset, 1);
  assert.equal(world.streams[0], stream);
});

test("an empty follower starts at the leader's log start", () => {
  const scene = following(1);
  const { world, leader, follower } = scene;
  world.produce(0, 10, 100);
  leader.partition(0).startAt(10);
  world.produce(0, 10, 100);
  follower.start(9);
  follower.partitions.get(`${TOPIC}-0`)!.batches = [];
  world.register();
  world.configure(follower, 0, 0, 1);
  world.settle();
  isSame(scene);
  assert.equal(follower.partition(0).startOffset, 10);
});

// ------------------------------------------------------------ misbehaving peers

const session = [2, 1];

test("ends the subscription of a follower that acknowledges more than it was sent", () => {
  const scene = following(1);
  const { world, leader, say } = scene;
  say(leader, ["have", session, [[1, 1_000_000, 0, 0]]]);
  say(leader, ["have", session, [[1, 1_000_000, 0, 0]]]);
  assert.equal(leader.logged.length, 1);
  assert.match(leader.logged[0]!, /it acknowledged records that were never sent/);
  world.produce(0, 1, 100);
  world.settle();
  isSame(scene);
});

test("discards records that don't continue the log, and resubscribes", () => {
  const scene = following(1);
  const { world, follower, say } = scene;
  world.produce(0, 1, 100);
  world.settle();
  const { bytes } = follower.partition(0).batches[0]!;
  say(follower, ["records", [[1, 0, 1, 0, 0, bytes, 0]]]);
  assert.equal(follower.partition(0).refused, 0);
  assert.equal(follower.logged.length, 1);
  assert.match(follower.logged[0]!, /received offsets 0 to 1, but expected 1 next/);
  world.produce(0, 1, 100);
  world.settle();
  isSame(scene);
});

test("rejects a leader that sends or announces more than the limits allow", () => {
  for (const item of [
    [1, 0, 1, 0, 0, new Uint8Array(30_000_000), 0],
    [1, 0, 1, 0, 0, new Uint8Array(10), 2 ** 50],
  ]) {
    const { follower, say } = following(1);
    say(follower, ["records", [item]]);
    assert.equal(follower.partition(0).endOffset, 0);
    assert.equal(follower.logged.length, 1, follower.logged.join());
  }
});

test("rejects every subscription to an unknown partition", () => {
  const { leader, sent, say } = following(1);
  const items = Array.from({ length: 1000 }, (_, at) => [at + 10, "other", at, 1, 0, -1, 0]);
  say(leader, ["follow", session, [1000, 1000, 1000], items]);
  assert.equal(sent.filter(([kind]) => kind === "ended").length, 1000);
});

test("doesn't serve a follower with a stale broker epoch", () => {
  const { leader, sent, world } = following(1);
  const brokers = world.nodes.map(({ nodeId, brokerEpoch }) => {
    const epoch = nodeId === 1 ? 7 : brokerEpoch;
    return { nodeId, brokerEpoch: epoch, host: "", port: 1, incarnationId: "" };
  });
  leader.receive("brokersKnown", { brokers });
  assert.deepEqual(sent, [["ended", 1, ErrorCode.STALE_BROKER_EPOCH]]);
  const message = ["follow", session, [1000, 1000, 1000], [[5, TOPIC, 0, 1, 0, -1, 0]]];
  leader.receive("bulkMessage", { nodeId: 1, workerIndex: 0, message });
  assert.deepEqual(sent.at(-1), ["ended", 5, ErrorCode.STALE_BROKER_EPOCH]);
});

test("rejects malformed messages", () => {
  const right = ["have", session, [[1, 2, 3, 4]]];
  assert.deepEqual(readMessage(right), right);
  for (const wrong of [
    undefined,
    {},
    [],
    ["constructor"],
    ["have"],
    ["have", session],
    ["have", session, [[1, 2, 3]]],
    ["have", session, [[1, 2, 3, -1]]],
    ["have", session, [[1, 2, 3, 0.5]]],
    ["have", [1], []],
    ["have", session, Array.from({ length: 100_000 }, () => [1, 2, 3, 4])],
    ["records", [[1, 2, 3, 4, 5, "text", 0]]],
    ["follow", session, [1, 1, 1], [[1, "t".repeat(1000), 0, 0, 0, 0, 0]]],
    ["ended", 1, 1e6],
  ]) {
    assert.equal(readMessage(wrong), undefined, JSON.stringify(wrong)?.slice(0, 80));
  }
});

test("resubscribes to everything after a malformed message", () => {
  for (const to of [0, 1]) {
    const scene = following(3);
    const { world, say } = scene;
    say(world.nodes[to]!, ["nonsense"]);
    for (let index = 0; index < 3; index++) world.produce(index, 1, 100);
    world.settle();
    for (let index = 0; index < 3; index++) isSame(scene, index);
  }
});
