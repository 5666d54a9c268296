// Streams of all topics whose names match a pattern.

import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { Gofka } from "../../../../src/library/index.ts";
import type { StreamsOptions } from "../../src/index.ts";
import { Streams, StreamsBuilder, text, TopologyTestDriver } from "../../src/index.ts";
import { Bench } from "./bench.ts";

const texts = { key: text, value: text };
const logger = { debug() {}, info() {}, warn() {}, error() {} };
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

function counting(pattern: RegExp, output: string) {
  const builder = new StreamsBuilder();
  builder
    .stream(pattern, texts)
    .groupBy(({ value }) => value, { key: text })
    .count()
    .toStream()
    .to(output);
  return builder.build();
}

/** The application's own topics match its pattern too. */
async function started(prefix: string, output: string, options: Partial<StreamsOptions> = {}) {
  const app = new Streams(counting(new RegExp(`^${prefix}`, "g"), output), {
    ...{ ...bench.options, logger, applicationId: `${prefix}-counts` },
    ...{ commitIntervalMs: 50, metadataMaxAgeMs: 100, heartbeatIntervalMs: 100, ...options },
  });
  await app.start();
  return app;
}

async function createWithRecord(name: string, partitions = 1): Promise<void> {
  await bench.client.createTopic({ name, partitions });
  await bench.write(name, [{ value: "a" }]);
}

const counted = (output: string, count: number) =>
  bench.until(output, (found) => found.get("a") === count);

for (const guarantee of ["at-least-once", "exactly-once"] as const) {
  test(`a pattern follows topics that are created and deleted, ${guarantee}`, async () => {
    const output = await bench.topic(1);
    await createWithRecord(`${guarantee}-eu`);
    await createWithRecord(`${guarantee}-us`, 2);
    await createWithRecord(`old-${guarantee}`);
    await using app = await started(guarantee, output, { guarantee });
    await counted(output, 2);
    await createWithRecord(`${guarantee}-asia`, 3);
    await counted(output, 3);
    await bench.client.deleteTopic(`${guarantee}-eu`);
    await createWithRecord(`${guarantee}-africa`);
    await counted(output, 4);
    assert.equal(app.error, undefined);
  });
}

test("an application starts before any topic matches", async () => {
  const output = await bench.topic(1);
  await using app = await started("later", output);
  assert.equal(app.state, "RUNNING");
  await createWithRecord("later-1");
  await counted(output, 1);
});

test("an instance discovers a new topic through a rebalance", async () => {
  const output = await bench.topic(1);
  await createWithRecord("shared-1", 2);
  await using slow = await started("shared", output, { metadataMaxAgeMs: 3_600_000 });
  await counted(output, 1);
  await createWithRecord("shared-2", 2);
  await using other = await started("shared", output, { metadataMaxAgeMs: 3_600_000 });
  await counted(output, 2);
  assert.deepEqual([slow.error, other.error], [undefined, undefined]);
});

test("a topic that two patterns match stops the application", async () => {
  await createWithRecord("twice-read");
  const builder = new StreamsBuilder();
  builder.stream(/^twice/).forEach(() => {});
  builder.stream(/-read$/).forEach(() => {});
  const app = new Streams(builder.build(), { ...bench.options, logger, applicationId: "two" });
  await assert.rejects(app.start(), /"twice-read" matches both \/\^twice\/ and \/-read\$\//);
});

test("the test driver accepts records for any matching topic", () => {
  const topology = counting(/^orders/, "counts");
  const driver = new TopologyTestDriver(topology, { applicationId: "orders" });
  driver.pipe("orders-eu", { value: "a" });
  driver.restart();
  driver.pipe("orders-us", { value: "a" });
  driver.pipe("orders-eu", { value: "a" });
  assert.deepEqual(
    driver.read("counts").map(({ value }) => value),
    [1, 2, 3],
  );
  assert.throws(
    () => driver.pipe("refunds", { value: "a" }),
    /doesn't read refunds; it reads .*\^orders/,
  );
  assert.match(topology.describe(), /Source: KSTREAM-SOURCE-0000000000 \(topics: \^orders\)/);
  assert.match(topology.toMermaid(), /\(\["\/\^orders\/"\]\)/);
});
