// `gofka history` after a rolling restart.

import assert from "node:assert/strict";
import { after, before, describe, it } from "node:test";
import { Gofka } from "../../../src/library/index.ts";
import { gofkaAt, rowsOf } from "./stage.ts";

describe("gofka history after a rolling restart", () => {
  let cluster: Awaited<ReturnType<typeof Gofka.startCluster>>;
  let run: ReturnType<typeof gofkaAt>;
  const linesOf = async (options = "") =>
    (await run(`history ${options}`)).out.trimEnd().split("\n").slice(1);

  before(async () => {
    cluster = await Gofka.startCluster({ config: { "group.initial.rebalance.delay.ms": 0 } });
    run = gofkaAt(cluster.bootstrapServers);
    const healthy = async () =>
      assert.equal((await run("cluster wait --brokers 3 --healthy --timeout 60")).code, 0);
    await healthy();
    await run("topics create orders pay --partitions 6 --replicas 3");
    await run("produce orders", { stdin: "a\n" });
    await run("consume orders --group billing --count 1");
    for (const node of cluster.nodes) {
      await healthy();
      await node.stop();
      await node.start();
    }
    await healthy();
  });
  after(async () => await cluster.stop());

  it("merges the partitions that a stop changed, and hides internal topics", async () => {
    const { out, err } = await run("history");
    assert.doesNotMatch(out, /__consumer_offsets/);
    assert.match(err, /internal topics are hidden; use --internal/);
    assert.match(out, /orders:0-5 +created on nodes 1, 2, 3/);
    for (const nodeId of [1, 2, 3]) {
      const stop = new RegExp(`orders:0-5, pay:0-5 .*node ${nodeId} is no longer in sync`, "g");
      assert.equal(out.match(stop)?.length, 1, out);
    }
  });

  it("shows internal topics on request", async () => {
    assert.match((await run("history --internal")).out, /__consumer_offsets:0-49/);
    assert.match((await run("history --topic __consumer_offsets")).out, /__consumer_offsets:0-49/);
  });

  it("applies --limit to lines", async () => {
    const shown = await linesOf("--topic orders --limit 4");
    assert.equal(shown.length, 4);
    assert.match(shown.join("\n"), /node 3 is no longer in sync/);
  });

  it("lists every change in JSON", async () => {
    const rows = await rowsOf(run, "history --limit 10000");
    assert.ok(rows.length > 2 * (await linesOf()).length);
    assert.ok(rows.some(({ about }) => String(about).startsWith("__consumer_offsets:")));
  });
});
