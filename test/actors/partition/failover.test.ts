// Failover scenarios that are known to lose or duplicate records in replicated logs, run without a
// network.

import { strict as assert } from "node:assert";
import { describe, test } from "node:test";
import { ErrorCode } from "../../../protocol/src/kafka/error-codes.ts";
import { ReplicaSet } from "../../support/replica-set.ts";
import { batchOf, partition, Stage } from "./stage.ts";

const NOT_LEADER = ErrorCode.NOT_LEADER_OR_FOLLOWER;

describe("an acknowledged record", () => {
  test("survives a leader failure before the followers learn the new high watermark", () => {
    const set = new ReplicaSet();
    const produced = set.produce(["a"]);
    set.copy(2);
    set.copy(3);
    assert.equal(produced.answered, true);
    set.kill(1);
    set.elect(2, [2, 3]);
    set.copyAll();
    assert.deepEqual(Stage.batches(set.fetch(0)), [0]);
    set.assertSameLogs(2, 3);
  });

  test("survives a follower's restart and then the leader's death (KIP-101)", () => {
    const set = new ReplicaSet({ replicas: [1, 2] });
    const produced = set.produce(["a"]);
    set.copy(2);
    assert.equal(produced.answered, true);
    // Node 2 has the record, but doesn't know that it's committed.
    set.kill(2);
    set.start(2);
    set.kill(1);
    set.elect(2, [2]);
    assert.deepEqual(Stage.batches(set.fetch(0)), [0]);
    set.start(1);
    set.copyAll();
    set.assertSameLogs(1, 2);
  });

  test("isn't truncated by a late message from the former leader", () => {
    const set = new ReplicaSet();
    const late = set.take(3);
    set.produce(["a"]);
    const older = set.take(3);
    set.copyAll();
    set.elect(2, [2, 3]);
    set.produce(["b"]);
    set.copyAll();
    const before = set.bytesOf(3);
    for (const taken of [late, older]) {
      assert.equal(set.give(3, taken).value.errorCode, ErrorCode.FENCED_LEADER_EPOCH);
    }
    const divergingEpoch = { epoch: 0, endOffset: 0 };
    const at = set.positionOf(3);
    const truncation = { leaderEpoch: 0, at, divergingEpoch, startAt: null };
    assert.equal(set.ask(3, "truncate", truncation).value.errorCode, ErrorCode.FENCED_LEADER_EPOCH);
    assert.deepEqual(set.bytesOf(3), before);
  });
});

describe("diverged logs", () => {
  test("are truncated once, even if the leader's message is repeated", () => {
    const set = new ReplicaSet();
    set.produce(["lost"], { acks: 1 });
    set.copy(3);
    set.elect(2, [2, 3]);
    const produced = set.produce(["kept"]);
    const batches = set.take(3);
    set.given(3, batches);
    set.copy(3);
    assert.equal(produced.answered, true);
    assert.equal(set.give(3, batches).value.errorCode, ErrorCode.OFFSET_OUT_OF_RANGE);
    set.assertSameLogs(2, 3);
  });

  test("converge after two quick failovers put different records at one offset (KIP-279)", () => {
    const set = new ReplicaSet({ replicas: [1, 2], config: { "min.insync.replicas": "1" } });
    set.produce(["common"]);
    set.copyAll();
    set.produce(["of node 1"], { acks: 1 });
    set.kill(1);
    set.elect(2, [2]);
    set.produce(["of node 2"], { acks: 1 });
    set.kill(2);
    set.start(1);
    set.elect(1, [1]);
    set.produce(["of node 1 again"], { acks: 1 });
    set.start(2);
    set.copyAll();
    set.assertSameLogs(1, 2);
    assert.deepEqual(Stage.batches(set.fetch(0)), [0, 1, 2]);
  });

  test("converge across epochs without records (KAFKA-10706)", () => {
    const set = new ReplicaSet();
    set.produce(["common"]);
    set.copyAll();
    // In epoch 0, node 2 replicates more than node 3.
    set.produce(["x"], { acks: 1 });
    set.produce(["y"], { acks: 1 });
    set.copy(2);
    // Node 3 leads twice without writing, and then node 2 takes over.
    set.elect(3);
    set.elect(-1);
    set.elect(3);
    set.elect(2);
    set.copyAll();
    set.assertSameLogs(1, 2, 3);
    set.produce(["z"]);
    set.copyAll();
    set.assertSameLogs(1, 2, 3);
    assert.deepEqual(Stage.batches(set.fetch(0)), [0, 1, 2, 3]);
    // All replicas also agree on where the epochs start.
    const ends = [2, 3, 1].map((id) => {
      set.elect(id);
      const args = { leaderEpoch: 0, currentLeaderEpoch: -1 };
      return set.ask(id, "offsetForLeaderEpoch", args).value.endOffset;
    });
    assert.deepEqual(ends, [3, 3, 3]);
  });

  test("keep their common prefix, even above the follower's high watermark", () => {
    const set = new ReplicaSet();
    const produced = set.produce(["committed"]);
    set.copy(2);
    set.copy(3);
    assert.equal(produced.answered, true);
    set.produce(["lost"], { acks: 1 });
    set.give(3, { ...set.take(3), reply: { ...set.take(3).reply, highWatermark: 0 } });
    set.elect(2);
    set.produce(["new"], { acks: 1 });
    const { value } = set.give(3, set.take(3));
    assert.deepEqual([value.errorCode, value.endOffset], [0, 1]);
  });

  test("are truncated before they adopt the new high watermark (KAFKA-14704)", () => {
    const set = new ReplicaSet();
    set.produce(["common"]);
    set.copyAll();
    set.produce(["lost"], { acks: 1 });
    set.elect(2, [2, 3]);
    set.produce(["new"]);
    set.copy(3);
    const { leaderEpoch } = set;
    const marks = { leaderEpoch, highWatermark: 2, logStartOffset: 0 };
    // The old leader's record at offset 1 isn't the committed one.
    assert.equal(set.fetch(1, 1).errorCode, NOT_LEADER);
    set.copyAll();
    set.node(1).tell(partition, "leaderAt", marks);
    set.assertSameLogs(1, 2, 3);
  });

  test("restart at the leader's log start if they end before it", () => {
    const set = new ReplicaSet({ isr: [1] });
    for (const value of ["a", "b", "c"]) set.produce([value]);
    set.ask(1, "deleteRecords", { offset: 2 });
    set.copyAll();
    assert.deepEqual(Stage.batches(set.fetch(2)), [2]);
    set.elect(2);
    set.copyAll();
    assert.deepEqual(Stage.batches(set.fetch(2)), [2]);
    assert.equal(set.fetch(1).errorCode, ErrorCode.OFFSET_OUT_OF_RANGE);
  });
});

test("accept no appends after a truncation until the checkpoint files are rewritten", () => {
  const set = new ReplicaSet();
  set.produce(["lost"], { acks: 1 });
  set.elect(2);
  const { leaderEpoch, at, reply } = set.take(1);
  const { divergingEpoch } = reply;
  assert.notEqual(divergingEpoch, null);
  const node = set.node(1);
  const truncation = node.ask(partition, "truncate", {
    leaderEpoch,
    at,
    divergingEpoch,
    startAt: null,
  });
  const full = { ok: false, fault: "ENOSPC", detail: "full" };
  node.answer("writeCheckpoints", full);
  assert.equal(truncation.value.errorCode, ErrorCode.KAFKA_STORAGE_ERROR);
  // Produce requests must wait too once it becomes the leader.
  set.elect(1);
  const produced = set.produce(["new"], { acks: 1 });
  assert.equal(produced.answered, false);
  node.answer("writeCheckpoints", full);
  assert.equal(produced.value.errorCode, ErrorCode.KAFKA_STORAGE_ERROR);
  const again = set.produce(["new"], { acks: 1 });
  node.answer("writeCheckpoints", { ok: true, value: null });
  assert.equal(again.value.baseOffset, 0);
});

test("resume after a truncation on a full disk once the leader epochs can be written", () => {
  const set = new ReplicaSet();
  set.produce(["lost"], { acks: 1 });
  // A checkpoint writes the epoch that will be truncated.
  set.advance(120_000);
  set.elect(2);
  const { leaderEpoch, at, reply } = set.take(1);
  const node = set.node(1);
  node.disk.failNext("write", "ENOSPC", 2);
  const args = { leaderEpoch, at, divergingEpoch: reply.divergingEpoch, startAt: null };
  const truncation = node.ask(partition, "truncate", args);
  assert.deepEqual(
    [truncation.value.errorCode, truncation.value.endOffset],
    [ErrorCode.KAFKA_STORAGE_ERROR, 0],
  );
  set.elect(1);
  const produced = set.produce(["new"], { acks: 1 });
  node.answer("writeCheckpoints", { ok: true, value: null });
  assert.equal(produced.value.baseOffset, 0);
});

describe("a deposed leader that doesn't know it yet", () => {
  test("neither acknowledges nor changes the in-sync set", () => {
    const set = new ReplicaSet();
    set.copyAll();
    set.elect(2, [2, 3], [2, 3]);
    const produced = set.produce(["zombie"], { at: 1 });
    set.produce(["real"]);
    set.copy(3);
    assert.equal(produced.answered, false);
    set.advance(60_000);
    assert.equal(set.proposals(1).length, 1);
    set.answerProposal(1);
    assert.equal(produced.answered, false);
    assert.deepEqual(set.isr, [2, 3]);
    set.tellRoles([1]);
    assert.equal(produced.value.errorCode, NOT_LEADER);
    set.copyAll();
    set.assertSameLogs(1, 2, 3);
  });
});

describe("a role change", () => {
  test("rejects waiting requests and ends watches", () => {
    const set = new ReplicaSet();
    const watcher = { kind: "front-door", key: "0" };
    set.node(1).tell(partition, "watch", { watcher, readCommitted: false, afterOffset: 0 });
    const replicator = { kind: "replicator", key: "0" };
    set.node(1).tell(partition, "watchLog", { watcher: replicator, leaderEpoch: 0 });
    const all = set.produce(["a"]);
    set.node(1).disk.hold("write");
    const writing = set.produce(["b"]);
    const queued = set.produce(["c"]);
    set.node(1).take();
    set.elect(2);
    assert.equal(all.value.errorCode, NOT_LEADER);
    const reported = set
      .node(1)
      .take()
      .map(({ message, args }) => [message, args["errorCode"]]);
    assert.deepEqual(reported, [
      ["partitionReadable", NOT_LEADER],
      ["logGrown", NOT_LEADER],
    ]);
    set.node(1).disk.open();
    assert.equal(writing.value.errorCode, NOT_LEADER);
    assert.equal(queued.value.errorCode, NOT_LEADER);
    set.copyAll();
    set.assertSameLogs(1, 2, 3);
  });

  test("holds an early request until the new role has started", () => {
    const set = new ReplicaSet({ config: { "gofka.flush.policy": "os" } });
    set.copyAll();
    set.node(2).disk.hold("write");
    set.produce(["a"]);
    const taken = set.take(2);
    const given = set.give(2, taken);
    set.elect(2);
    const produced = set.produce(["b"], { acks: 1 });
    assert.equal(produced.answered, false);
    set.node(2).disk.open();
    assert.equal(given.value.errorCode, NOT_LEADER);
    assert.equal(produced.value.baseOffset, 1);
  });
});

describe("a batch that was being written when its leader was deposed", () => {
  const config = { "gofka.flush.policy": "group" };

  test("is readable when the same node leads again, even without further writes", () => {
    const set = new ReplicaSet({ replicas: [1], config });
    set.node(1).disk.hold("write");
    const writing = set.produce(["a"]);
    set.elect(-1);
    set.elect(1, [1]);
    set.node(1).disk.open();
    assert.equal(writing.value.errorCode, NOT_LEADER);
    assert.equal(set.highWatermark, 1);
    assert.deepEqual(Stage.batches(set.fetch(0)), [0]);
  });

  test("is synced before it's reported to the next leader", () => {
    const set = new ReplicaSet({ replicas: [1, 2], config });
    const { disk } = set.node(1);
    disk.hold("write");
    set.produce(["a"]);
    const before = set.followsOf(1);
    set.elect(2);
    disk.hold("datasync");
    set.node(1).release(1);
    assert.equal(set.followsOf(1), before);
    disk.open();
    assert.equal(set.followsOf(1), before + 1);
  });
});

describe("a newly elected leader", () => {
  test("doesn't return the latest offset until it knows what is committed", () => {
    const set = new ReplicaSet();
    const produced = set.produce(["a"]);
    set.copy(2);
    set.copy(3);
    assert.equal(produced.answered, true);
    set.elect(2);
    const latest = (version: number, timestamp = -1) => {
      const args = { timestamp, readCommitted: false, currentLeaderEpoch: -1, version };
      return set.ask(2, "listOffset", args).value;
    };
    assert.equal(latest(11).errorCode, ErrorCode.OFFSET_NOT_AVAILABLE);
    assert.equal(latest(4).errorCode, ErrorCode.LEADER_NOT_AVAILABLE);
    assert.equal(latest(11, -3).errorCode, ErrorCode.OFFSET_NOT_AVAILABLE);
    assert.equal(latest(11, 5).errorCode, ErrorCode.OFFSET_NOT_AVAILABLE);
    assert.equal(latest(11, -2).offset, 0);
    set.copyAll();
    assert.equal(latest(11).offset, 1);
  });

  test("knows the sequence numbers of idempotent producers", () => {
    const set = new ReplicaSet();
    const sent = (baseSequence: number): Uint8Array =>
      batchOf([`record ${baseSequence}`], { producerId: 7, producerEpoch: 0, baseSequence });
    const answers = [0, 1, 2, 3, 4].map((sequence) => set.produce(sent(sequence)));
    set.copy(2);
    set.copy(3);
    assert.ok(answers.every(({ answered }) => answered));
    set.kill(1);
    set.elect(3, [2, 3]);
    // The client got no responses, and retries all five batches.
    const again = [0, 1, 2, 3, 4].map((sequence) => set.produce(sent(sequence)));
    assert.equal(set.produce(sent(6)).value.errorCode, ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER);
    const next = set.produce(sent(5));
    set.copyAll();
    assert.deepEqual(
      again.map(({ value }) => value.baseOffset),
      [0, 1, 2, 3, 4],
    );
    assert.equal(next.value.baseOffset, 5);
    assert.deepEqual(Stage.batches(set.fetch(0)), [0, 1, 2, 3, 4, 5]);
  });
});

describe("gofka.flush.policy=auto", () => {
  const syncs = (set: ReplicaSet): number =>
    set.node(1).disk.requests.filter((request) => /^datasync .*\.log$/.test(request)).length;

  test("skips the sync while other replicas are in sync, and waits for it when alone", () => {
    const set = new ReplicaSet();
    set.node(1).disk.hold("datasync");
    const two = set.produce(["a"]);
    set.copy(2);
    set.copy(3);
    assert.equal(two.answered, true);
    assert.equal(syncs(set), 0);
    const waiting = set.produce(["b"]);
    set.setIsr([1]);
    assert.equal(syncs(set), 1, "the lone leader syncs what its followers held");
    const alone = set.produce(["c"]);
    assert.deepEqual([waiting.answered, alone.answered], [false, false]);
    set.node(1).release(1);
    assert.deepEqual([waiting.answered, alone.answered], [true, false]);
    set.node(1).disk.open();
    assert.equal(alone.answered, true);
  });

  test("stops waiting for the leader's disk once a follower joins", () => {
    const set = new ReplicaSet({ isr: [1] });
    set.node(1).disk.hold("datasync");
    const produced = set.produce(["a"]);
    set.copy(2);
    assert.equal(produced.answered, false);
    set.answerProposal();
    assert.equal(produced.answered, true);
  });
});
