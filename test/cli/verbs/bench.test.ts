// `gofka bench` prints the same lines as Kafka's performance tools.

import assert from "node:assert/strict";
import { after, before, describe, it } from "node:test";
import { Gofka } from "../../../src/library/index.ts";
import { TestClient } from "../../support/kafka-client.ts";
import { gofka } from "./stage.ts";

describe("gofka bench", () => {
  let node: Gofka;
  const run = (line: string) =>
    gofka(line, { set: { GOFKA_BOOTSTRAP_SERVER: node.bootstrapServers } });
  before(async () => {
    node = await Gofka.start();
    using client = new TestClient(node.bootstrapServers);
    await client.createTopic("load", 2);
  });
  after(async () => await node.stop());

  it("produces records and consumes them again", async () => {
    const produced = await run("bench produce load --records 1000 --record-size 50");
    assert.equal(produced.code, 0, produced.err);
    assert.match(
      produced.out,
      /^1000 records sent, \d+\.\d+ records\/sec \(\d+\.\d\d MB\/sec\), \d+\.\d\d ms avg latency, \d+\.\d\d ms max latency, \d+ ms 50th, \d+ ms 95th, \d+ ms 99th, \d+ ms 99\.9th\.\n$/,
    );
    const { out } = await run("bench consume load");
    const [names = "", values = ""] = out.split("\n");
    const row = new Map(names.split(", ").map((name, at) => [name, values.split(", ")[at]]));
    assert.equal(row.get("data.consumed.in.nMsg"), "1000");
    assert.equal(Number(row.get("data.consumed.in.MB")), Number((50_000 / 1024 / 1024).toFixed(4)));
    assert.equal(row.size, 10);
  });

  it("respects --throughput", async () => {
    const { out } = await run("bench produce load --records 300 --throughput 1000");
    const rate = Number(/, ([\d.]+) records\/sec/.exec(out)![1]);
    assert.ok(rate <= 1_500, `${rate}`);
  });

  it("measures end-to-end latency", async () => {
    const { out, err } = await run("bench e2e load --records 20");
    assert.match(
      out,
      /^Avg latency: \d+\.\d{4} ms\nPercentiles: 50th = \d+, 99th = \d+, 99\.9th = \d+\n$/,
      err,
    );
  });
});
