// A node's history on an in-memory disk: searching, restarts, size limits and unusual names.

import assert from "node:assert/strict";
import { test } from "node:test";
import { History, historyActor } from "../../../src/actors/history/history.ts";
import { historyRef } from "../../../src/actors/history/messages.ts";
import type { GroupAssigned, HistoryEvent } from "../../../protocol/src/kafka/history-event.ts";
import type { HistoryQuery } from "../../../protocol/src/kafka/history-query.ts";
import type { Disk } from "../../../src/runtime/ports.ts";
import { memoryDisk } from "../../../src/storage/memory-disk.ts";
import { ActorHarness } from "../../support/actor-harness.ts";

const DIRECTORY = "/data/gofka-history-0";

const led = (atMs: number, leader: number, topic = "orders", offset = atMs): HistoryEvent => ({
  ...{ what: "partitions", topic, partitions: "0", atMs, offset },
  leader: [0, leader],
  inSync: [[], [leader]],
  replicas: [[leader], [leader]],
});

class Stage {
  readonly harness: ActorHarness;

  constructor(disk: Disk, bounds?: ConstructorParameters<typeof History>[3]) {
    const create: typeof historyActor.create = (settings, out, environment) =>
      new History(settings, out, environment, bounds);
    const kind = { ...historyActor, create };
    this.harness = new ActorHarness({ kinds: [kind], disk });
    this.harness.spawn(kind, "0", { directory: DIRECTORY });
  }

  note(...events: readonly HistoryEvent[]): void {
    this.harness.tell(historyRef(), "noted", { events });
  }

  assign(group: string, atMs: number, client = "app"): void {
    const members = [{ member: "m", client, host: "", instance: null, topics: [] }];
    const assignment: GroupAssigned = { what: "assigned", group, generation: atMs, atMs, members };
    this.harness.tell(historyRef(), "assigned", assignment);
  }

  write(): void {
    assert.equal(this.harness.ask(historyRef(), "flush", {}).value, null);
  }

  find(query: HistoryQuery = {}) {
    const asked = this.harness.ask(historyRef(), "find", query);
    for (let pauses = 0; !asked.answered && pauses < 100; pauses++) this.harness.advance(0);
    return asked.value;
  }

  times(query: HistoryQuery = {}): readonly number[] {
    return this.find(query).events.map(({ atMs }) => atMs);
  }
}

test("finds events immediately, and again after a restart", () => {
  const disk = memoryDisk();
  const before = new Stage(disk);
  before.note(led(10, 1), led(20, 2));
  assert.deepEqual(before.times(), [10, 20]);
  before.write();
  before.note(led(30, 1));
  assert.deepEqual(before.times(), [10, 20, 30]);
  before.write();
  const after = new Stage(disk);
  assert.deepEqual(after.find(), {
    events: [led(10, 1), led(20, 2), led(30, 1)],
    isCut: false,
    sinceMs: 10,
  });
  assert.deepEqual(after.times({ fromMs: 20, toMs: 29 }), [20]);
  assert.deepEqual(after.find({ limit: 2 }).isCut, true);
  assert.deepEqual(after.times({ limit: 2 }), [20, 30]);
});

test("doesn't store events twice when the node replays its metadata log", () => {
  const disk = memoryDisk();
  const before = new Stage(disk);
  before.note(led(10, 1), led(20, 2));
  before.write();
  const after = new Stage(disk);
  after.note(led(10, 1), led(20, 2), led(30, 3));
  after.write();
  assert.deepEqual(after.times(), [10, 20, 30]);
});

test("stamps events without a time with the current time", () => {
  const stage = new Stage(memoryDisk());
  stage.note({ what: "controller", node: 2, atMs: 0 });
  const [event] = stage.find().events;
  assert.ok(event!.atMs > 0);
});

test("filters by topic, group and node, whatever characters their names have", () => {
  const stage = new Stage(memoryDisk());
  const names = ['a"b\\c\n', "\u2028 ünï 🎈", "\ud800", "__proto__", "a", "a,b", "what"];
  const of = (group: string, atMs: number): HistoryEvent => ({
    ...{ what: "rebalance", group, generation: 1, cause: "member joined", atMs },
    ...{ client: group, member: group, host: "", reason: group, topics: [] },
  });
  stage.note(...names.flatMap((name, at) => [of(name, at + 1), led(at + 101, 1, name)]));
  stage.write();
  names.forEach((name, at) => {
    assert.deepEqual(stage.find({ group: name }).events, [of(name, at + 1)]);
    assert.deepEqual(stage.times({ topic: name }), [at + 101]);
  });
  assert.deepEqual(stage.times({ node: 5 }), []);
  assert.equal(stage.times({ node: 1 }).length, names.length);
});

test("keeps the files within their size limit by dropping the oldest events", () => {
  const disk = memoryDisk();
  const bounds = { bytesMax: 20_000, segmentBytesMax: 2_000 };
  const stage = new Stage(disk, bounds);
  for (let at = 1; at <= 400; at++) {
    // Use names that barely compress.
    stage.note(led(at, 1, `${Math.sin(at)}${Math.cos(at)}`));
    stage.write();
  }
  const listed = disk.submit({ operation: "list", args: { path: DIRECTORY } }, () => {});
  assert.ok(listed?.ok);
  const files = listed.value as readonly { sizeBytes: number }[];
  const bytes = files.reduce((sum, { sizeBytes }) => sum + sizeBytes, 0);
  assert.ok(bytes > 10_000 && bytes <= bounds.bytesMax, `${bytes} bytes`);
  const times = stage.times();
  assert.equal(times.at(-1), 400);
  assert.ok(times[0]! > 1);
  assert.equal(stage.find().sinceMs, times[0]);
  // There are no gaps, even after a restart.
  assert.equal(times.length, 401 - times[0]!);
  assert.deepEqual(new Stage(disk, bounds).times(), times);
});

test("keeps events in memory while the disk is full, and warns once", () => {
  const stage = new Stage(memoryDisk());
  stage.harness.disk.failNext("write", "ENOSPC", 2);
  stage.note(led(10, 1));
  stage.write();
  stage.note(led(20, 2));
  stage.write();
  const warningCount = (): number =>
    stage.harness.logged.filter(({ level }) => level === "warn").length;
  assert.equal(warningCount(), 1);
  assert.deepEqual(stage.times(), [10, 20]);
  stage.harness.advance(10_000);
  assert.deepEqual(stage.times(), [10, 20]);
  assert.equal(stage.harness.disk.requests.filter((each) => each.startsWith("write")).length, 3);
  assert.equal(warningCount(), 1);
  assert.equal(stage.harness.stopNodeReason, undefined);
});

test("drops and counts the oldest events when writes keep failing", () => {
  const stage = new Stage(memoryDisk());
  stage.harness.disk.failNext("create", "EIO", 1);
  const long = "x".repeat(1024 * 1024);
  for (let at = 1; at <= 6; at++) stage.note(led(at, 1, `${long}${at}`));
  assert.deepEqual(stage.times(), [4, 5, 6]);
  stage.write();
  stage.write();
  const [lost] = stage.harness.logged.filter(({ event }) =>
    event.includes("dropped history events"),
  );
  assert.equal(lost?.fields["events"], 3);
  assert.deepEqual(stage.times(), [4, 5, 6]);
});

test("truncates a torn write after a crash", () => {
  const disk = memoryDisk();
  const before = new Stage(disk);
  before.note(led(10, 1));
  before.write();
  before.note(led(20, 2));
  before.write();
  const path = `${DIRECTORY}/00000000000000000000.log`;
  const size = disk.submit({ operation: "size", args: { path } }, () => {});
  assert.ok(size?.ok);
  disk.submit({ operation: "truncate", args: { path, size: Number(size.value) - 5 } }, () => {});
  const after = new Stage(disk);
  assert.deepEqual(after.times(), [10]);
  after.note(led(20, 2), led(30, 3));
  after.write();
  assert.deepEqual(new Stage(disk).times(), [10, 20, 30]);
});

test("an empty last segment doesn't hide the earlier ones", () => {
  const disk = memoryDisk();
  const bounds = { bytesMax: 1_000_000, segmentBytesMax: 1 };
  const before = new Stage(disk, bounds);
  before.note(led(10, 1));
  before.write();
  before.harness.disk.failNext("write", "ENOSPC");
  before.note(led(20, 2));
  before.write();
  const after = new Stage(disk, bounds);
  after.note(led(10, 1), led(20, 2));
  after.write();
  assert.deepEqual(after.times(), [10, 20]);
});

test("returns an event once if it's written during a search", () => {
  const stage = new Stage(memoryDisk());
  stage.note(led(10, 1));
  stage.write();
  stage.note(led(20, 2));
  stage.harness.disk.hold("read");
  const asked = stage.harness.ask(historyRef(), "find", {});
  stage.write();
  stage.harness.disk.open();
  assert.deepEqual(
    asked.value.events.map(({ atMs }) => atMs),
    [10, 20],
  );
});

test("filters by kind", () => {
  const stage = new Stage(memoryDisk());
  stage.note(led(10, 1, "node"), { what: "node", node: 1, is: "away", atMs: 20 });
  stage.write();
  assert.deepEqual(stage.times({ kinds: ["node"] }), [20]);
  assert.deepEqual(stage.times({ kinds: ["partitions", "setting"], node: 1 }), [10]);
});

test("reads no file again when polled for newer events, and still finds them", () => {
  const disk = memoryDisk();
  const before = new Stage(disk);
  before.note(led(10, 1));
  before.write();
  const stage = new Stage(disk);
  assert.deepEqual(stage.times({ fromMs: 11 }), []);
  const requests = stage.harness.disk.requests.length;
  assert.deepEqual(stage.find({ fromMs: 11 }), { events: [], isCut: false, sinceMs: 10 });
  assert.equal(stage.harness.disk.requests.length, requests);
  stage.note(led(30, 2), led(5, 3, "orders", 31));
  stage.write();
  assert.deepEqual(stage.times({ fromMs: 11 }), [30]);
});

test("returns a group's last assignment only on request, also after a restart", () => {
  const disk = memoryDisk();
  const before = new Stage(disk);
  for (const [group, atMs] of [
    ["a", 10],
    ["a", 20],
    ["b", 25],
    ["a", 30],
  ] as const)
    before.assign(group, atMs);
  before.write();
  for (const stage of [before, new Stage(disk)]) {
    const at = (toMs: number) => stage.find({ group: "a", toMs, assignment: true });
    assert.deepEqual(
      [9, 29, 99].map((toMs) => at(toMs).assignment?.atMs),
      [undefined, 20, 30],
    );
    assert.equal(at(9).assignmentsSinceMs, 10);
    assert.deepEqual(stage.find({ group: "a" }), { events: [], isCut: false, sinceMs: null });
  }
});

test("drops old assignments at their own size limit, and keeps the other events", () => {
  const stage = new Stage(memoryDisk(), { bytesMax: 40_000, segmentBytesMax: 2_000 });
  stage.note(led(1, 1));
  for (let at = 2; at <= 400; at++) {
    stage.assign("huge", at, `${Math.sin(at)}${Math.cos(at)}`);
    stage.write();
  }
  const { assignment, assignmentsSinceMs } = stage.find({ group: "huge", assignment: true });
  assert.equal(assignment?.atMs, 400);
  assert.ok(assignmentsSinceMs! > 340, `${assignmentsSinceMs}`);
  assert.deepEqual(stage.times(), [1]);
});
