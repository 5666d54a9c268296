import { strict as assert } from "node:assert";
import { test } from "node:test";
import { brokerActor } from "../../../src/actors/broker/broker.ts";
import { success } from "../../../protocol/src/base/outcome.ts";
import type { MetadataRecord } from "../../../protocol/src/kafka/records/metadata-record.ts";
import { memoryDisk } from "../../../src/storage/memory-disk.ts";
import { ActorHarness } from "../../support/actor-harness.ts";
import { DiskByHand } from "../../support/disk-by-hand.ts";
import {
  BAR,
  broker,
  config,
  directories,
  directory,
  FOO,
  partition,
  Stage,
  topic,
} from "./stage.ts";

test("announces the worker to the controller until an image arrives", () => {
  const { harness } = new Stage();
  assert.deepEqual(
    harness.take().map(({ message, args }) => [message, args]),
    [["workerJoined", { workerIndex: 0 }]],
  );
  harness.advance(1_000);
  assert.equal(harness.take("workerJoined").length, 2);
  harness.tell(broker, "imageReplaced", { image: { records: [], lastOffset: 4 } });
  harness.advance(5_000);
  assert.equal(harness.take("workerJoined").length, 0);
});

test("opens partitions, then updates the front door, then confirms to the controller", () => {
  const it = new Stage();
  it.harness.take();
  it.replaceImage(topic(FOO, "foo"), partition(FOO, 0), partition(FOO, 1));
  assert.deepEqual(it.partitionsHeard(), [`opened ${FOO}-0`, `opened ${FOO}-1`]);
  it.harness.answer("opened", success({ logEndOffset: 0 }));
  assert.deepEqual(it.heard("metadataReplaced"), []);
  it.harness.answer("opened", success({ logEndOffset: 0 }));
  assert.equal(it.heard("metadataReplaced").length, 1);
  assert.deepEqual(it.heard("workerApplied"), []);
  it.harness.answer("metadataReplaced", {});
  assert.deepEqual(it.heard("workerApplied")[0]?.args, { workerIndex: 0, offset: 3 });
});

test("applies queued updates together, with removals first", () => {
  const it = new Stage();
  it.replaceImage(topic(FOO, "foo"), partition(FOO, 0));
  it.change(topic(BAR, "bar"), partition(BAR, 0));
  it.change({ kind: "RemoveTopicRecord", value: { topicId: FOO } });
  assert.deepEqual(it.partitionsHeard(), [`opened ${FOO}-0`]);
  it.answerAll();
  assert.deepEqual(it.partitionsHeard(), [`opened ${FOO}-0`, `remove ${FOO}-0`, `opened ${BAR}-0`]);
  assert.deepEqual(
    it.heard("workerApplied").map(({ args }) => args["offset"]),
    [2, 5],
  );
});

test("finishes an update even if a partition fails to open", () => {
  const it = new Stage();
  it.replaceImage(topic(FOO, "foo"), partition(FOO, 0));
  it.answerAll({ opened: { ok: false, fault: "EIO", detail: "no" } });
  assert.equal(it.heard("workerApplied").length, 1);
  assert.ok(it.harness.logged.some(({ event }) => event === "cannot open a partition"));
});

test("limits how many partitions open at a time", () => {
  const it = new Stage();
  const partitions = Array.from({ length: 1_000 }, (_, index) => partition(FOO, index));
  it.replaceImage(topic(FOO, "foo"), ...partitions);
  assert.equal(it.heard("opened").length, 16);
  it.answerAll();
  assert.equal(it.heard("opened").length, 1_000);
  assert.equal(it.heard("workerApplied").length, 1);
});

test("sends a topic config to that topic's partitions, and a broker default to all", () => {
  const it = new Stage();
  it.replaceImage(topic(FOO, "foo"), partition(FOO, 0), topic(BAR, "bar"), partition(BAR, 0));
  it.answerAll();
  const set = (
    type: number,
    resourceName: string,
    name: string,
    value: string,
  ): MetadataRecord => ({
    kind: "ConfigRecord",
    value: { resourceType: type, resourceName, name, value },
  });
  it.change(set(2, "foo", "max.message.bytes", "1000"));
  it.answerAll();
  const configured = it.heard("configure");
  assert.deepEqual(
    configured.map(({ who }) => who),
    [`partition ${FOO}-0`],
  );
  assert.equal(
    (configured[0]!.args["config"] as { maxMessageBytes: number }).maxMessageBytes,
    1000,
  );
  it.harness.take("configure");
  it.change(set(4, "", "log.retention.ms", "60000"));
  it.answerAll();
  assert.equal(it.heard("configure").length, 2);
});

test("writes checkpoints periodically, reads them at startup, and removes entries of deleted topics", () => {
  const it = new Stage((files) => files.makeDirectory(`${directory}/foo-0`));
  it.replaceImage(topic(FOO, "foo"), partition(FOO, 0));
  it.answerAll();
  it.harness.advance(60_000);
  it.answerAll();
  assert.equal(it.checkpoint("recovery-point-offset-checkpoint"), "0\n1\nfoo 0 7\n");
  assert.equal(it.checkpoint("log-start-offset-checkpoint"), "0\n1\nfoo 0 3\n");
  assert.equal(it.checkpoint("replication-offset-checkpoint"), "0\n1\nfoo 0 9\n");
  assert.equal(it.checkpoint("cleaner-offset-checkpoint"), "0\n1\nfoo 0 5\n");

  const next = new Stage(() => {}, it.disk);
  next.replaceImage(topic(FOO, "foo"), partition(FOO, 0));
  const settings = next.harness.spawned("partition", `${FOO}-0`) as Record<string, unknown>;
  assert.equal(settings["recoveryPoint"], 7);
  assert.equal(settings["logStartOffset"], 3);
  next.answerAll();

  // The topic's entries leave the files before its directory is removed.
  next.change({ kind: "RemoveTopicRecord", value: { topicId: FOO } });
  assert.equal(next.heard("remove").length, 1);
  assert.equal(next.checkpoint("log-start-offset-checkpoint"), "0\n0\n");
});

test("doesn't apply the checkpoints of a deleted topic to a new one with the same name", () => {
  const it = new Stage((files) => {
    files.writeText(`${directory}/log-start-offset-checkpoint`, "0\n1\nfoo 0 500\n");
  });
  it.replaceImage(topic(FOO, "foo"), partition(FOO, 0));
  const settings = it.harness.spawned("partition", `${FOO}-0`) as Record<string, unknown>;
  assert.equal(settings["logStartOffset"], 0);
  assert.equal(it.checkpoint("log-start-offset-checkpoint"), "0\n0\n");
});

test("holds forgetCheckpoints until the files have been read", () => {
  const disk = memoryDisk();
  const files = new DiskByHand(disk);
  files.makeDirectory(directory);
  files.writeText(`${directory}/log-start-offset-checkpoint`, "0\n1\nfoo 0 500\n");
  const harness = new ActorHarness({ kinds: [brokerActor], puppets: [["controller", "0"]], disk });
  harness.disk.hold("list");
  const settings = { nodeId: 1, config: config(), directories };
  harness.spawn(brokerActor, "0", settings);
  const asked = harness.ask(broker, "forgetCheckpoints", {
    logDirectory: directory,
    directories: ["foo-0"],
  });
  assert.equal(asked.answered, false);
  harness.disk.open();
  assert.deepEqual(asked.value, success(null));
  assert.equal(files.readText(`${directory}/log-start-offset-checkpoint`), "0\n0\n");
});

test("logs a warning for a damaged checkpoint file", () => {
  const it = new Stage((files) => {
    files.writeText(`${directory}/recovery-point-offset-checkpoint`, "nonsense");
  });
  it.replaceImage(topic(FOO, "foo"), partition(FOO, 0));
  it.answerAll();
  assert.equal(it.heard("workerApplied").length, 1);
  assert.ok(
    it.harness.logged.some(({ event }) => event === "ignored an unreadable offset checkpoint file"),
  );
});

test("removes leftovers of deleted topics at startup", () => {
  const it = new Stage((files) => {
    files.makeDirectory(`${directory}/old-0.abc-delete`);
    files.writeText(`${directory}/old-0.abc-delete/00000000000000000000.log`, "bytes");
  });
  assert.deepEqual(it.files.list(directory), []);
});

test("renames a directory with an unknown topic id as a stray", () => {
  const it = new Stage((files) => {
    files.makeDirectory(`${directory}/gone-0`);
    files.writeText(`${directory}/gone-0/partition.metadata`, `version: 0\ntopic_id: ${BAR}`);
    files.makeDirectory(`${directory}/nameless-0`);
    files.makeDirectory(`${directory}/__cluster_metadata-0`);
  });
  it.replaceImage();
  it.answerAll();
  const names = it.files.list(directory);
  assert.equal(names.length, 3);
  assert.ok(names.includes("nameless-0"));
  assert.ok(names.includes("__cluster_metadata-0"));
  assert.ok(names.some((name) => /^gone-0\.[A-Za-z0-9_]+-stray$/.test(name)));
});

test("doesn't rename a directory that is in use", () => {
  const it = new Stage();
  it.replaceImage(topic(FOO, "foo"), partition(FOO, 0));
  it.answerAll();
  const args = { logDirectory: directory, directory: "foo-0", topicId: FOO, index: 0 };
  const ask = (asOf: number): string => {
    const { value } = it.harness.ask(broker, "retireDirectory", { ...args, asOf });
    return value.ok ? "done" : value.fault;
  };
  assert.equal(ask(1_000), "refused");
  // A caller with an older image is asking on behalf of a topic that's already deleted.
  assert.equal(ask(-1), "EEXIST");
});

test("doesn't mistake the directory of a topic being deleted for a newer topic's", () => {
  const it = new Stage();
  it.replaceImage(topic(FOO, "__consumer_offsets"), partition(FOO, 0));
  it.answerAll();
  it.change({ kind: "RemoveTopicRecord", value: { topicId: FOO } });
  // Its coordinator stops first.
  assert.deepEqual(it.heard("remove"), []);
  const args = {
    logDirectory: directory,
    directory: "__consumer_offsets-0",
    topicId: FOO,
    index: 0,
  };
  const { value } = it.harness.ask(broker, "retireDirectory", { ...args, asOf: -1 });
  assert.equal(value.ok ? "done" : value.fault, "refused");
});

test("never opens a topic that is created and deleted during another update", () => {
  const it = new Stage();
  it.replaceImage(topic(FOO, "foo"), partition(FOO, 0));
  it.change(topic(BAR, "bar"), partition(BAR, 0));
  it.change({ kind: "RemoveTopicRecord", value: { topicId: BAR } });
  it.answerAll();
  assert.equal(it.heard("opened").length, 1);
  // The front door gets every update, and the controller only the latest offset.
  assert.equal(it.heard("metadataChanged").length, 2);
  assert.equal(it.heard("workerApplied").length, 2);
});

test("drain closes every partition, writes their checkpoints, and reports a clean result", () => {
  const it = new Stage();
  it.replaceImage(topic(FOO, "foo"), partition(FOO, 0), partition(FOO, 1));
  it.answerAll();
  const drained = it.harness.ask(broker, "drain", { withinMs: 1_000 });
  it.answerAll();
  assert.deepEqual(drained.value, { notClean: [], left: 0 });
  assert.equal(it.checkpoint("recovery-point-offset-checkpoint"), "0\n2\nfoo 0 9\nfoo 1 9\n");
  it.harness.advance(600_000);
  assert.deepEqual(it.heard("checkpoint"), []);
});

test("drain isn't clean if a partition didn't close cleanly", () => {
  const it = new Stage();
  it.replaceImage(topic(FOO, "foo"), partition(FOO, 0));
  it.answerAll();
  const unclean = it.harness.ask(broker, "drain", { withinMs: 1_000 });
  it.answerAll({ close: { clean: false, recoveryPoint: 1, logStartOffset: 0, highWatermark: 1 } });
  assert.deepEqual(unclean.value, { notClean: [directory], left: 0 });
});

function withPartitions(count: number): Stage {
  const it = new Stage();
  const partitions = Array.from({ length: count }, (_, index) => partition(FOO, index));
  it.replaceImage(topic(FOO, "foo"), ...partitions);
  it.answerAll();
  return it;
}

test("drain continues on the next call if it runs out of time", () => {
  const it = withPartitions(40);
  const first = it.harness.ask(broker, "drain", { withinMs: 1_000 });
  assert.equal(it.heard("close").length, 16);
  it.harness.advance(600);
  it.answerAll();
  // 24 partitions, plus the checkpoints.
  assert.deepEqual(first.value, { notClean: [], left: 25 });
  const second = it.harness.ask(broker, "drain", { withinMs: 1_000 });
  it.answerAll();
  assert.deepEqual(second.value, { notClean: [], left: 0 });
  assert.equal(it.heard("close").length, 40);
  assert.equal(it.checkpoint("recovery-point-offset-checkpoint")?.split("\n").length, 43);
});

test("drain waits only once for a hung data directory", () => {
  const it = withPartitions(40);
  const first = it.harness.ask(broker, "drain", { withinMs: 1_000 });
  it.harness.advance(1_000);
  assert.deepEqual(first.value, { notClean: [directory], left: 1 });
  const second = it.harness.ask(broker, "drain", { withinMs: 1_000 });
  assert.deepEqual(second.value, { notClean: [directory], left: 0 });
  assert.equal(it.heard("close").length, 16);
});
