import assert from "node:assert/strict";
import { after, before, describe, it } from "node:test";
import { Gofka } from "../../../src/library/index.ts";
import { gofkaAt, rowsOf } from "./stage.ts";

describe("gofka cluster, partitions, log-dirs, transactions", () => {
  let node: Gofka;
  let run: ReturnType<typeof gofkaAt>;
  before(async () => {
    node = await Gofka.start();
    run = gofkaAt(node.bootstrapServers);
    await run("topics create orders --partitions 2");
  });
  after(async () => await node.stop());

  it("shows the brokers and reports a healthy cluster", async () => {
    const [info] = await rowsOf(run, "cluster info");
    assert.deepEqual([info!["software"], info!["topics"], info!["partitions"]], ["Gofka", 1, 2]);
    const [broker] = info!["brokers"] as readonly Readonly<Record<string, unknown>>[];
    assert.equal(broker!["address"], node.bootstrapServers);
    const health = await run("cluster health");
    assert.deepEqual(health, { code: 0, out: "healthy: 1 broker, 2 partitions\n", err: "" });
  });

  it("wait returns at once if ready, and times out otherwise", async () => {
    assert.equal((await run("cluster wait --topic orders --healthy")).code, 0);
    const late = await run("cluster wait --brokers 2 --timeout 1");
    assert.deepEqual([late.code, late.out], [3, ""]);
    assert.match(late.err, /^gofka: 1 of 2 brokers are up\n$/m);
  });

  it("waits for a cluster that hasn't started yet", async () => {
    const later = await Gofka.start();
    await later.stop();
    const waiting = gofkaAt(later.bootstrapServers)("cluster wait --timeout 60");
    await using _node = await Gofka.start({ port: later.port });
    const { code, out } = await waiting;
    assert.deepEqual([code, out], [0, ""]);
  });

  it("shows the quorum and the features", async () => {
    const [quorum] = await rowsOf(run, "cluster quorum");
    assert.equal(quorum!["leader"], 1);
    const features = await rowsOf(run, "cluster features");
    assert.ok(features.some(({ feature }) => feature === "metadata.version"));
    assert.equal((await run("cluster features --downgrade safe")).code, 2);
  });

  it("shows a setting's source before and after a change", async () => {
    const sources = async () =>
      (await rowsOf(run, "cluster configs log.retention.ms")).map(({ value, source }) => [
        value,
        source,
      ]);
    assert.deepEqual(await sources(), [[null, "default"]]);
    assert.equal((await run("cluster alter --set log.retention.ms=60000")).code, 0);
    assert.deepEqual(await sources(), [["60000", "all brokers"]]);
    assert.equal((await run("cluster alter --unset log.retention.ms")).code, 0);
    assert.deepEqual(await sources(), [[null, "default"]]);
  });

  it("shows leaders, and skips elections and moves that aren't needed", async () => {
    const leaders = await rowsOf(run, "partitions leaders orders");
    assert.deepEqual(
      leaders.map(({ leader }) => leader),
      [1, 1],
    );
    assert.match((await run("partitions elect")).err, /already have their preferred leader/);
    assert.match(
      (await run("partitions reassign orders --brokers 1")).err,
      /no replicas need to move/,
    );
    assert.match((await run("partitions reassign orders --brokers 7")).err, /broker 7 not found/);
    assert.deepEqual(await rowsOf(run, "partitions moves"), []);
  });

  it("suggests a correction for an unknown setting", async () => {
    assert.match(
      (await run("cluster configs log.retention.m")).err,
      /unknown broker setting .*did you mean/,
    );
    assert.equal((await rowsOf(run, "cluster configs log.retention.ms")).length, 1);
    assert.deepEqual(await rowsOf(run, "cluster configs 'nothing*'"), []);
  });

  it("rejects more than one resource option", async () => {
    for (const line of ["cluster configs --broker 1", "cluster alter --set a=b --group g"]) {
      const { code, err } = await run(`${line} --topic orders`);
      assert.deepEqual([code, err], [2, "gofka: use only one of --broker, --topic and --group\n"]);
    }
  });

  it("reports an unknown broker", async () => {
    for (const line of ["cluster configs", "cluster alter --set a=b", "log-dirs"]) {
      const { code, err } = await run(`${line} --broker 7`);
      assert.deepEqual([code, err.split(";")[0]], [1, "gofka: broker 7 not found"], line);
    }
  });

  it("shows log directories and their replicas", async () => {
    const [directory] = await rowsOf(run, "log-dirs orders");
    assert.equal((directory!["replicas"] as readonly unknown[]).length, 2);
    const [same] = await rowsOf(run, "log-dirs 'ord*'");
    assert.equal((same!["replicas"] as readonly unknown[]).length, 2);
    assert.match(
      (await run("log-dirs ordres")).err,
      /topic "ordres" not found; did you mean "orders"/,
    );
  });

  it("handles a cluster without transactions", async () => {
    assert.deepEqual(await rowsOf(run, "transactions list"), []);
    assert.deepEqual(await rowsOf(run, "transactions find-hanging"), []);
    assert.match(
      (await run("transactions list --state open")).err,
      /one of Empty, Ongoing, .*"open"/,
    );
    assert.match((await run("groups list --state idle")).err, /one of Stable, Empty, .*"idle"/);
    assert.match((await run("transactions describe nix")).out, /TRANSACTIONAL_ID_NOT_FOUND/);
    assert.match(
      (await run("transactions abort orders:0")).err,
      /requires --start OFFSET or --producer ID/,
    );
  });
});
