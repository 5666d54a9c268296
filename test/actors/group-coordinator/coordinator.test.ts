import { strict as assert } from "node:assert";
import { test } from "node:test";
import { ErrorCode } from "../../../protocol/src/kafka/error-codes.ts";
import { buildBatch } from "../../../protocol/src/kafka/record-batch.ts";
import { unpooled } from "../../../src/base/lease.ts";
import { partition, TOPIC_ID } from "../coordinator/stage.ts";
import { coordinator, CoordinatorStage } from "./stage.ts";

test("creates groups on their first request, lists them, and restores them after a restart", () => {
  const stage = new CoordinatorStage();
  assert.deepEqual(stage.ids(), []);
  stage.commit("a", 5);
  stage.commit("b", 7);
  stage.join("c");
  assert.deepEqual(stage.ids(), ["a", "b", "c"]);
  assert.deepEqual(stage.ids(["empty"]), ["a", "b"]);
  assert.deepEqual(stage.ids(["Stable", "CompletingRebalance"]), ["c"]);
  assert.deepEqual(stage.ids([], ["Classic"]), ["a", "b", "c"]);
  assert.deepEqual(stage.ids([], ["share"]), []);

  const later = stage.restart();
  assert.deepEqual(later.ids(), ["a", "b"], "c was never stored");
  assert.deepEqual([later.offset("a"), later.offset("b")], [5, 7]);
  const loaded = later.harness.logged.find(
    ({ event }) => event === "loaded groups from a partition of __consumer_offsets",
  );
  assert.deepEqual([loaded?.fields["groups"], loaded?.fields["records"]], [2, 2]);
});

test("returns COORDINATOR_LOAD_IN_PROGRESS until the log is loaded", () => {
  const first = new CoordinatorStage();
  first.commit("a", 5);
  const stage = first.restart({ isHeld: true });
  const refused = { refused: ErrorCode.COORDINATOR_LOAD_IN_PROGRESS };
  assert.deepEqual(stage.fetch("a").value, refused);
  assert.deepEqual(stage.commit("b", 1).value, refused);
  assert.equal(stage.list().errorCode, ErrorCode.COORDINATOR_LOAD_IN_PROGRESS);
  stage.harness.disk.open();
  stage.harness.advance(20);
  assert.equal(stage.offset("a"), 5);
});

test("returns NOT_COORDINATOR if the log can't be read", () => {
  const stage = new CoordinatorStage();
  stage.commit("a", 5);
  const broken = new CoordinatorStage(
    {},
    {
      submit: (request, done) =>
        request.operation === "read"
          ? { ok: false, fault: "EIO", detail: "broken" }
          : stage.disk.submit(request, done),
    },
  );
  assert.deepEqual(broken.fetch("a").value, { refused: ErrorCode.NOT_COORDINATOR });
  assert.deepEqual(broken.ids(), []);
});

test("stops the actor of a group without state, including one that was only queried", () => {
  const stage = new CoordinatorStage();
  const actors = () => stage.harness.worker.stats().actors;
  const before = actors();
  assert.equal(stage.offset("nobody"), -1);
  assert.deepEqual([stage.ids(), actors()], [[], before]);
  stage.commit("a", 1);
  assert.equal(actors(), before + 1);
  stage.ask("deleteGroup", { groupId: "a" });
  assert.deepEqual([stage.ids(), actors()], [[], before]);
  assert.deepEqual(stage.restart().ids(), []);
});

test("counts and skips records without a group ID", () => {
  const stage = new CoordinatorStage();
  const timestampMs = 1_700_000_000_000;
  const strange = [Uint8Array.of(0), Uint8Array.of(0, 1, 0x7f, 0xff, 65)];
  const records = strange.map((key) => ({ key, value: Uint8Array.of(1), timestampMs }));
  const batch = buildBatch(records);
  stage.harness.ask(partition, "produce", { batch: unpooled(batch), acks: -1, produceVersion: 13 });
  stage.commit("a", 3);
  const later = stage.restart();
  assert.equal(later.offset("a"), 3);
  const warned = later.harness.logged.find(({ level }) => level === "warn");
  assert.equal(warned?.fields["unreadable"], 2);
});

test("loads the rest of a group when one record has an unknown format", () => {
  const stage = new CoordinatorStage();
  stage.commit("a", 3);
  // An offset of "a" with a future value version, and a future record type.
  const unknown = [
    Uint8Array.of(0, 1, 0, 1, 97, 0, 1, 117, 0, 0, 0, 0),
    Uint8Array.of(0, 99, 0, 1, 97),
  ];
  const records = unknown.map((key) => ({
    key,
    value: Uint8Array.of(0, 99, 1),
    timestampMs: 1_700_000_000_000,
  }));
  stage.harness.ask(partition, "produce", {
    batch: unpooled(buildBatch(records)),
    acks: -1,
    produceVersion: 13,
  });
  const later = stage.restart();
  assert.deepEqual([later.offset("a"), later.offset("a", "u")], [3, -1]);
  const events = later.harness.logged.map(({ level, event }) => `${level}: ${event}`);
  assert.ok(events.includes("error: skipped an unreadable group record in __consumer_offsets"));
  assert.ok(
    events.includes("warn: skipped a group record of an unknown type in __consumer_offsets"),
  );
});

test("loads the latest offsets from a log that takes many fetches", () => {
  const stage = new CoordinatorStage({ offsetsLoadBufferBytes: 200 });
  for (let i = 1; i <= 200; i++) stage.commit(`g${i % 7}`, i, "t", i % 3);
  const later = stage.restart();
  for (let i = 200 - 20; i <= 200; i++) assert.equal(later.offset(`g${i % 7}`, "t", i % 3), i);
});

test("passes topic deletions and expiration checks to every group", () => {
  const stage = new CoordinatorStage({ offsetsRetentionCheckIntervalMs: 600_000 });
  stage.commit("a", 1);
  stage.commit("b", 2);
  stage.commit("b", 3, "u");
  stage.harness.tell(coordinator, "topicsDeleted", { topics: [{ name: "t", topicId: TOPIC_ID }] });
  assert.deepEqual([stage.offset("a"), stage.offset("b"), stage.offset("b", "u")], [-1, -1, 3]);
  assert.deepEqual(stage.ids(), ["b"]);
  stage.harness.clock.jumpWall(stage.config.offsetsRetentionMs);
  stage.harness.advance(600_000);
  assert.deepEqual(stage.ids(), []);
});

test("a settings change doesn't postpone the offset expiration check", () => {
  const stage = new CoordinatorStage({ offsetsRetentionCheckIntervalMs: 600_000 });
  stage.commit("a", 1);
  stage.harness.clock.jumpWall(stage.config.offsetsRetentionMs);
  stage.harness.advance(500_000);
  stage.harness.tell(coordinator, "configure", { config: stage.config });
  stage.harness.advance(100_000);
  assert.deepEqual(stage.ids(), []);
});

test("removes more offsets than fit in one batch", () => {
  const long = "x".repeat(200);
  const commitMany = (stage: CoordinatorStage): void => {
    for (let from = 0; from < 8_000; from += 1_000) {
      const partitions = Array.from({ length: 1_000 }, (_, at) => from + at);
      assert.deepEqual(new Set(stage.commitAll(long, 1, "t", partitions)), new Set([0]));
    }
    assert.equal(stage.offset(long, "t", 7_999), 1);
  };
  const isNothingLeft = (stage: CoordinatorStage): void => {
    assert.deepEqual(stage.ids(), []);
    assert.deepEqual(stage.restart().ids(), []);
  };
  const deleted = new CoordinatorStage();
  commitMany(deleted);
  assert.deepEqual(deleted.ask("deleteGroup", { groupId: long }).value, { errorCode: 0 });
  isNothingLeft(deleted);

  const expired = new CoordinatorStage({ offsetsRetentionCheckIntervalMs: 600_000 });
  commitMany(expired);
  expired.harness.clock.jumpWall(expired.config.offsetsRetentionMs);
  expired.harness.advance(600_000);
  isNothingLeft(expired);

  const withoutTopic = new CoordinatorStage();
  commitMany(withoutTopic);
  const topics = [{ name: "t", topicId: TOPIC_ID }];
  withoutTopic.harness.tell(coordinator, "topicsDeleted", { topics });
  isNothingLeft(withoutTopic);
});

test("removes the offsets of a topic that is deleted during loading", () => {
  const first = new CoordinatorStage();
  first.commit("a", 1);
  first.commit("a", 2, "u");
  const stage = first.restart({ isHeld: true });
  stage.harness.tell(coordinator, "topicsDeleted", { topics: [{ name: "t", topicId: TOPIC_ID }] });
  stage.harness.disk.open();
  stage.harness.advance(20);
  assert.deepEqual([stage.offset("a"), stage.offset("a", "u")], [-1, 2]);
  assert.equal(stage.restart().offset("a"), -1);
});

test("removes the offsets of a topic that was deleted while the group had no coordinator", () => {
  const [before, now, other] = ["BBBBBBBBBBBBBBBBBBBBBA", TOPIC_ID, "UUUUUUUUUUUUUUUUUUUUUA"];
  const first = new CoordinatorStage();
  first.commitTo(before!, "a", 500);
  first.commitTo(other!, "a", 7, "u");
  first.commit("b", 3);
  const stage = first.restart({ isHeld: true });
  const topics = [
    { name: "t", topicId: now!, partitionCount: 1 },
    { name: "u", topicId: other!, partitionCount: 1 },
  ];
  stage.harness.tell(coordinator, "topicsChanged", { topics: { version: 9, topics } });
  stage.harness.disk.open();
  stage.harness.advance(20);
  assert.deepEqual([stage.offset("a"), stage.offset("a", "u")], [-1, 7]);
  assert.equal(stage.offset("b"), 3, "an offset without a topic ID is kept");
  // Other nodes may know topics that this coordinator doesn't know yet.
  stage.commitTo("NNNNNNNNNNNNNNNNNNNNNA", "a", 1, "new");
  assert.equal(stage.offset("a", "new"), 1);
  assert.equal(stage.restart().offset("a"), -1);
});

test("passes a settings change to every group", () => {
  const stage = new CoordinatorStage();
  stage.commit("a", 1);
  const config = { ...stage.config, offsetMetadataBytesMax: 0, membersMax: 1 };
  stage.harness.tell(coordinator, "configure", { config });
  stage.join("a");
  assert.equal(stage.join("new").value !== undefined, true);
  const { value } = stage.join("a");
  assert.equal("errorCode" in value ? value.errorCode : -1, ErrorCode.GROUP_MAX_SIZE_REACHED);
});

test("draining rejects new requests, fails parked ones and finishes writes in flight", () => {
  const stage = new CoordinatorStage();
  const member = stage.join("a").value;
  assert.ok("memberId" in member);
  const parked = stage.join("a");
  assert.ok(!parked.answered);
  stage.harness.disk.hold(() => true);
  const committing = stage.commit("b", 1);
  stage.harness.tell(coordinator, "drain", {});
  assert.ok("errorCode" in parked.value);
  assert.equal(parked.value.errorCode, ErrorCode.NOT_COORDINATOR);
  assert.deepEqual(stage.fetch("b").value, { refused: ErrorCode.NOT_COORDINATOR });
  assert.ok(!committing.answered);
  stage.harness.disk.open();
  assert.deepEqual(committing.value, { errorCodes: [0] });
});

test("resigning stops the groups and fails their parked requests", () => {
  const stage = new CoordinatorStage();
  stage.join("a");
  const parked = stage.join("a");
  const resigned = stage.harness.ask(coordinator, "resign", {});
  assert.ok(resigned.answered);
  assert.equal(parked.outcome?.ok, false);
  assert.deepEqual(stage.fetch("a").value, { refused: ErrorCode.NOT_COORDINATOR });
});

test("10,000 abandoned joins to different groups leave no actors behind", () => {
  const stage = new CoordinatorStage();
  const before = stage.harness.worker.stats().actors;
  for (let i = 0; i < 10_000; i++) {
    stage.ask("joinGroup", {
      groupId: `g${i}`,
      memberId: "",
      groupInstanceId: null,
      clientId: "c",
      clientHost: "/127.0.0.1",
      sessionTimeoutMs: 10_000,
      rebalanceTimeoutMs: 30_000,
      protocolType: "consumer",
      protocols: [{ name: "range", metadata: new Uint8Array(0) }],
      requiresKnownMemberId: true,
      supportsSkippingAssignment: true,
      reason: null,
    });
  }
  assert.equal(stage.harness.worker.stats().actors, before + 10_000);
  stage.harness.advance(10_000);
  assert.equal(stage.harness.worker.stats().actors, before);
});
