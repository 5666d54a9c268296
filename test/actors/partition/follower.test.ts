import { strict as assert } from "node:assert";
import { describe, test } from "node:test";
import { ErrorCode } from "../../../protocol/src/kafka/error-codes.ts";
import { stampBaseOffset, stampLeaderEpoch } from "../../../protocol/src/kafka/record-batch.ts";
import { unpooled } from "../../../src/base/lease.ts";
import { ReplicaSet } from "../../support/replica-set.ts";
import { batchOf, partition } from "./stage.ts";

/** Builds a batch as a leader would have stored it. */
function stored(values: readonly string[], baseOffset: number, leaderEpoch = 0): Uint8Array {
  const bytes = batchOf(values);
  stampBaseOffset(bytes, 0, baseOffset);
  stampLeaderEpoch(bytes, 0, leaderEpoch);
  return bytes;
}

const marks = { leaderEpoch: 0, highWatermark: 0, logStartOffset: 0 };

function send(
  set: ReplicaSet,
  from: number,
  batches: Uint8Array,
  more: Partial<typeof marks> = {},
) {
  return set
    .node(2)
    .ask(partition, "replicate", { ...marks, from, batches: unpooled(batches), ...more });
}

describe("appending on a follower", () => {
  test("stores several batches from one message unchanged, and replies with its position", () => {
    const set = new ReplicaSet();
    const batches = Buffer.concat([stored(["a", "b"], 0), stored(["c"], 2)]);
    const expected = { errorCode: 0, endOffset: 3, lastEpoch: 0, logStartOffset: 0 };
    assert.deepEqual(send(set, 0, batches).value, expected);
    assert.deepEqual(Buffer.from(set.bytesOf(2)), batches);
  });

  test("accepts gaps left by compaction", () => {
    const set = new ReplicaSet();
    const batches = Buffer.concat([stored(["a"], 5), stored(["c"], 9)]);
    assert.equal(send(set, 0, batches).value.endOffset, 10);
  });

  const refusals: [string, number, Uint8Array, Partial<typeof marks>, ErrorCode][] = [
    [
      "batches that don't start at the log end",
      3,
      stored(["x"], 3),
      {},
      ErrorCode.OFFSET_OUT_OF_RANGE,
    ],
    ["batches that it already has", 0, stored(["a"], 0), {}, ErrorCode.OFFSET_OUT_OF_RANGE],
    [
      "a message from an old epoch",
      1,
      stored(["x"], 1),
      { leaderEpoch: -2 },
      ErrorCode.FENCED_LEADER_EPOCH,
    ],
    [
      "a message from an unknown epoch",
      1,
      stored(["x"], 1),
      { leaderEpoch: 4 },
      ErrorCode.UNKNOWN_LEADER_EPOCH,
    ],
    ["a batch before the end of the log", 1, stored(["x"], 0), {}, ErrorCode.CORRUPT_MESSAGE],
    ["a batch from a future epoch", 1, stored(["x"], 1, 7), {}, ErrorCode.CORRUPT_MESSAGE],
    ["half a batch", 1, stored(["x"], 1).subarray(0, -5), {}, ErrorCode.CORRUPT_MESSAGE],
    ["no batch", 1, new Uint8Array(100), {}, ErrorCode.CORRUPT_MESSAGE],
  ];
  for (const [what, from, batches, more, errorCode] of refusals) {
    test(`rejects ${what}`, () => {
      const set = new ReplicaSet();
      assert.equal(send(set, 0, stored(["a"], 0)).value.errorCode, 0);
      const before = set.bytesOf(2);
      assert.equal(send(set, from, batches, more).value.errorCode, errorCode);
      assert.deepEqual(set.bytesOf(2), before);
      assert.equal(send(set, 1, stored(["b"], 1)).value.errorCode, 0, "replication continues");
    });
  }

  test("rejects the whole message if one of its batches is corrupt", () => {
    const set = new ReplicaSet();
    const good = stored(["a"], 0);
    const bad = stored(["b"], 1);
    bad[bad.length - 3]! ^= 4;
    const { value } = send(set, 0, Buffer.concat([good, bad]));
    assert.equal(value.errorCode, ErrorCode.CORRUPT_MESSAGE);
    assert.equal(set.bytesOf(2).length, 0);
    assert.equal(set.node(2).logged.filter(({ level }) => level === "warn").length, 1);
  });
});

describe("a follower's reply", () => {
  test("waits for the sync under group, and keeps the request order", () => {
    const set = new ReplicaSet({ config: { "gofka.flush.policy": "group" } });
    set.node(2).disk.hold("datasync");
    const first = send(set, 0, stored(["a"], 0));
    const second = send(set, 1, stored(["b"], 1));
    const refused = send(set, 7, stored(["c"], 7));
    assert.deepEqual([first.answered, second.answered, refused.answered], [false, false, false]);
    set.node(2).release(1);
    assert.deepEqual([first.answered, second.answered], [true, false]);
    set.node(2).disk.open();
    assert.equal(second.value.endOffset, 2);
    assert.deepEqual([refused.value.errorCode, refused.value.endOffset], [1, 2]);
  });

  test("only waits for the write under auto", () => {
    const set = new ReplicaSet();
    set.node(2).disk.hold("datasync");
    assert.equal(send(set, 0, stored(["a"], 0)).answered, true);
  });

  test("is a storage error once its disk has failed", () => {
    const set = new ReplicaSet({ config: { "gofka.flush.policy": "group" } });
    set.node(2).disk.failNext("datasync", "EIO");
    const { value } = send(set, 0, stored(["a"], 0));
    assert.equal(value.errorCode, ErrorCode.KAFKA_STORAGE_ERROR);
    assert.equal(send(set, 1, stored(["a"], 1)).value.errorCode, ErrorCode.KAFKA_STORAGE_ERROR);
  });

  test("reports a full disk, and the retry succeeds when there is room", () => {
    const set = new ReplicaSet();
    set.node(2).disk.failNext("write", "ENOSPC");
    const { value } = send(set, 0, stored(["a"], 0));
    assert.deepEqual([value.errorCode, value.endOffset], [ErrorCode.KAFKA_STORAGE_ERROR, 0]);
    assert.equal(send(set, 0, stored(["a"], 0)).value.errorCode, 0);
  });
});

describe("a follower with a damaged batch", () => {
  for (const [what, recoveryPoint] of [
    ["lost in a power failure", 0],
    ["corrupted on disk", 4],
  ] as const) {
    test(`fetches everything again from a batch ${what}`, () => {
      const set = new ReplicaSet();
      const places = ["a", "b", "c", "d"].map((value) => {
        const position = set.bytesOf(1).length;
        set.produce([value]);
        return position;
      });
      set.copyAll();
      set.kill(2);
      set.setIsr([1, 3]);
      set.spoil(2, places[1]! + 65);
      set.start(2, { recoveryPoint });
      assert.equal(set.positionOf(2).endOffset, 1);
      const reports = set.node(2).take("replicaFailed").length;
      assert.equal(reports, recoveryPoint === 0 ? 0 : 1, "it must give up its eligibility");
      set.copyAll();
      set.assertSameLogs(1, 2, 3);
      assert.deepEqual(new Set(set.isr), new Set([1, 2, 3]));
    });
  }
});

describe("a follower of a compacted log", () => {
  const batchBytes = stored(["a"], 0).length;
  // Two batches in each segment.
  const small = { "cleanup.policy": "compact", "internal.segment.bytes": `${2 * batchBytes}` };

  for (const policy of ["auto", "group"]) {
    test(`fetches everything again after losing the end of a segment but not the next segment (${policy})`, () => {
      const set = new ReplicaSet({ config: { ...small, "gofka.flush.policy": policy } });
      for (const value of ["a", "b", "c", "d", "e"]) set.produce([value]);
      set.copyAll();
      set.kill(2);
      set.setIsr([1, 3]);
      set.shorten(2, batchBytes);
      set.start(2);
      assert.equal(set.positionOf(2).endOffset, 1);
      set.copyAll();
      set.assertSameLogs(1, 2, 3);
      assert.deepEqual(new Set(set.isr), new Set([1, 2, 3]));
    });
  }

  test("keeps the batches after gaps that its leader has too, after being killed", () => {
    const set = new ReplicaSet({ config: small });
    const batches = [0, 3, 7, 12, 20].map((offset) => stored(["a"], offset));
    assert.equal(send(set, 0, Buffer.concat(batches)).value.endOffset, 21);
    set.kill(2);
    set.start(2);
    assert.equal(set.positionOf(2).endOffset, 21);
    assert.equal(set.node(2).take("replicaFailed").length, 0);
  });

  test("keeps its log when it becomes the leader, and when it follows again", () => {
    const set = new ReplicaSet({ config: small });
    for (const value of ["a", "b", "c", "d"]) set.produce([value]);
    set.copyAll();
    for (const id of [1, 2, 3]) set.kill(id);
    set.shorten(2, batchBytes);
    set.leaderId = 2;
    set.isr = [2];
    set.start(2);
    assert.deepEqual([set.fetch(0).errorCode, set.highWatermark], [0, 4]);
    set.start(1);
    set.elect(1, [1, 2]);
    assert.equal(set.positionOf(2).endOffset, 4);
  });
});

test("a leader that lost power keeps its log up to the first missing batch, and others can follow it", () => {
  const set = new ReplicaSet();
  for (const value of ["a", "b", "c"]) set.produce([value]);
  set.copyAll();
  for (const id of [1, 2, 3]) set.kill(id);
  set.spoil(1, set.bytesOf(1).length / 2);
  for (const id of [1, 2, 3]) set.start(id);
  set.elect(1, [1]);
  set.copyAll();
  set.assertSameLogs(1, 2, 3);
  assert.deepEqual([set.fetch(0).errorCode, set.highWatermark], [0, 1]);
});

describe("the log start on a follower", () => {
  test("follows the leader's up to the high watermark, with or without records", () => {
    const set = new ReplicaSet();
    const batches = Buffer.concat([stored(["a"], 0), stored(["b"], 1)]);
    const at = { highWatermark: 1, logStartOffset: 2 };
    assert.equal(send(set, 0, batches, at).value.logStartOffset, 1);
    const nothing = new Uint8Array(0);
    assert.equal(send(set, 2, nothing, { ...at, highWatermark: 2 }).value.logStartOffset, 2);
  });

  test("must move on every in-sync replica before DeleteRecords returns", () => {
    const set = new ReplicaSet();
    set.produce(["a"]);
    set.produce(["b"]);
    set.copyAll();
    const deleted = set.ask(1, "deleteRecords", { offset: 1 });
    assert.equal(deleted.answered, false);
    set.copy(2);
    assert.equal(deleted.answered, false);
    set.copy(3);
    assert.deepEqual(deleted.value, { errorCode: 0, lowWatermark: 1 });
  });
});
