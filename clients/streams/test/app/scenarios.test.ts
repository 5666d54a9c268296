// Applications through restarts in the middle of windows and joins, upgrades, and topics that grow
// or are deleted.

import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { setTimeout as pause } from "node:timers/promises";
import { Kafka } from "../../../node/src/index.ts";
import { Gofka } from "../../../../src/library/index.ts";
import { int64, Streams, StreamsBuilder, text, tumbling } from "../../src/index.ts";
import type { StreamsOptions } from "../../src/index.ts";
import { Bench } from "./bench.ts";

const serdes = { key: text, value: text };
let node: Gofka;
let bench: Bench;
before(async () => {
  node = await Gofka.start();
  bench = new Bench(node);
});
after(async () => {
  bench.close();
  await node.stop();
});

const start = async (builder: StreamsBuilder, options: Omit<StreamsOptions, "brokers">) => {
  const app = new Streams(builder.build(), { ...bench.options, commitIntervalMs: 50, ...options });
  await app.start();
  return app;
};

test("stream time survives a restart, so late records stay late", async () => {
  const [input, output] = [await bench.topic(1), await bench.topic(1)];
  const run = async (values: readonly [string, number][], wanted: readonly string[]) => {
    const builder = new StreamsBuilder();
    builder
      .stream(input, serdes)
      .groupByKey()
      .windowedBy(tumbling(10))
      .count()
      .toStream()
      .map(
        ({ key, value }) => ({ key: key.key, value: `${key.key}@${key.start}=${value}` }),
        serdes,
      )
      .to(output);
    const app = await start(builder, { applicationId: "windows", cacheBytesMax: 0 });
    for (const [key, timestampMs] of values) {
      await bench.write(input, [{ key, value: "x", timestampMs }]);
    }
    assert.deepEqual(await bench.values(output, wanted.length), wanted);
    await app.close();
  };
  await run(
    [
      ["a", 5],
      ["a", 100],
    ],
    ["a@0=1", "a@100=1"],
  );
  await run(
    [
      ["a", 7],
      ["a", 101],
    ],
    ["a@0=1", "a@100=1", "a@100=2"],
  );
});

test("a join resumes after a restart when one side has no new records", async () => {
  const [left, right, output] = [await bench.topic(1), await bench.topic(1), await bench.topic(1)];
  const run = async (value: string, wanted: readonly string[]) => {
    const builder = new StreamsBuilder();
    const table = builder.table(right, serdes);
    builder
      .stream(left, serdes)
      .join(table, (one, other) => `${one} ${other}`, { value: text })
      .to(output);
    const app = await start(builder, { applicationId: "join" });
    await bench.write(left, [{ key: "k", value }]);
    assert.deepEqual(await bench.values(output, wanted.length), wanted);
    await app.close();
  };
  await bench.write(right, [{ key: "k", value: "there" }]);
  await run("hello", ["hello there"]);
  await run("again", ["hello there", "again there"]);
});

test("a stateless application follows new partitions, and fails if its topic is deleted", async () => {
  const [input, output] = [await bench.topic(1), await bench.topic(1)];
  const builder = new StreamsBuilder();
  builder.stream(input, serdes).to(output);
  const logger = { debug() {}, info() {}, warn() {}, error() {} };
  const app = await start(builder, { applicationId: "grown", metadataMaxAgeMs: 200, logger });
  await bench.client.createPartitions(input, 2);
  await bench.write(input, [{ partition: 1, value: "new" }]);
  assert.deepEqual(await bench.values(output, 1), ["new"]);
  await bench.client.deleteTopic(input);
  await assert.rejects(
    app.finished(),
    new RegExp(`reads ${input}, which the cluster doesn't have`),
  );
});

test("two versions run side by side although one reads more topics", async () => {
  const [kept, added] = [await bench.topic(2), await bench.topic(2)];
  const output = await bench.topic(1);
  const version = async (topics: readonly string[]) => {
    const builder = new StreamsBuilder();
    for (const topic of topics) builder.stream(topic, serdes).to(output);
    return await start(builder, { applicationId: "versions" });
  };
  const next = await version([kept, added]);
  const before = await version([kept]);
  const values = ["a", "b"];
  await bench.write(
    added,
    values.map((value, partition) => ({ value, partition })),
  );
  assert.deepEqual((await bench.values(output, 2)).toSorted(), values);
  assert.deepEqual([next.state, before.state], ["RUNNING", "RUNNING"]);
  await Promise.all([next.close(), before.close()]);
});

test("warns when the stores have rows but the group's offsets are gone", async () => {
  const [input, output] = [await bench.topic(1), await bench.topic(1)];
  const warnings: string[] = [];
  const warn = (line: string): void => void warnings.push(line);
  const logger = { debug() {}, info() {}, warn, error: warn };
  const run = async (wanted: number) => {
    const builder = new StreamsBuilder();
    builder.stream(input, serdes).groupByKey().count({ store: "counts" }).toStream().to(output);
    const app = await start(builder, { applicationId: "forgotten", logger });
    await bench.write(input, [{ key: "a", value: "x" }]);
    await bench.until(output, (counts) => counts.get("a") === wanted);
    await app.close();
  };
  await run(1);
  await run(2);
  assert.deepEqual(warnings, []);
  const admin = new Kafka(bench.options).admin();
  await admin.connect();
  await admin.deleteGroups(["forgotten"]);
  await admin.disconnect();
  await run(5);
  assert.match(
    warnings.join(),
    /group forgotten has no committed offsets .* Reset the application/,
  );
});

test("warns about internal topics whose retention is too short", async () => {
  const input = await bench.topic(1);
  const warnings: string[] = [];
  const warn = (line: string): void => void warnings.push(line);
  const logger = { debug() {}, info() {}, warn, error: warn };
  // Created by hand, with the default retention of a week.
  for (const store of ["all", "hours", "minutes"]) {
    await bench.client.createTopic({ name: `by-hand-${store}-changelog`, partitions: 1 });
  }
  const builder = new StreamsBuilder();
  const groups = builder.stream(input, serdes).groupByKey();
  groups.count({ store: "all" });
  groups.windowedBy(tumbling("200h")).count({ store: "hours" });
  groups.windowedBy(tumbling("1m")).count({ store: "minutes" });
  const app = await start(builder, { applicationId: "by-hand", logger });
  while (warnings.length < 2) await pause(10);
  await app.close();
  assert.match(
    warnings[0]!,
    /by-hand-all-changelog deletes records after 604800000 ms.*set cleanup.policy=compact f/,
  );
  assert.match(
    warnings[1]!,
    /by-hand-hours-changelog.*=compact,delete and retention.ms=806400000 f/,
  );
  assert.equal(warnings.length, 2);
});

test("writes the changelog with Java's topic name and format", async () => {
  const [input, output] = [await bench.topic(1), await bench.topic(1)];
  const builder = new StreamsBuilder();
  builder.stream(input, serdes).groupByKey().count({ store: "kept" }).toStream().to(output);
  const app = await start(builder, { applicationId: "names" });
  await bench.write(input, [{ key: "a", value: "x" }]);
  await bench.until(output, (counts) => counts.get("a") === 1);
  await app.close();
  const consumer = bench.client.consumer([
    { topic: "names-kept-changelog", partition: 0, offset: 0 },
  ]);
  for await (const { key, value } of consumer) {
    assert.equal(Buffer.from(key!).toString(), "a");
    assert.equal(int64.deserialize(value!), 1);
    break;
  }
  const configs = await bench.client.topicConfigs("names-kept-changelog");
  assert.equal(configs.get("cleanup.policy"), "compact");
});
