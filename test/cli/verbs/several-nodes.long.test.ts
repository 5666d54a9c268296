// Commands against three nodes: reassignments, elections, and output while nodes are down.

import assert from "node:assert/strict";
import { after, before, describe, it } from "node:test";
import { Gofka } from "../../../src/library/index.ts";
import { until } from "../../support/kafka-client.ts";
import { gofkaAt, rowsOf } from "./stage.ts";

describe("gofka against three nodes", () => {
  let cluster: Awaited<ReturnType<typeof Gofka.startCluster>>;
  let run: ReturnType<typeof gofkaAt>;
  const placesOf = async (topic: string) =>
    (await rowsOf(run, `partitions leaders ${topic}`)).map(({ replicas }) => replicas);
  const node = (nodeId: number) => cluster.nodes.find((each) => each.nodeId === nodeId)!;
  const wholeAgain = async () =>
    assert.equal((await run("cluster wait --brokers 3 --healthy --timeout 60")).code, 0);

  before(async () => {
    const config = { "broker.session.timeout.ms": 3000, "broker.heartbeat.interval.ms": 300 };
    cluster = await Gofka.startCluster({ config });
    run = gofkaAt(cluster.bootstrapServers);
    await wholeAgain();
  });
  after(async () => await cluster.stop());

  it("shows a reassignment plan and runs it only after confirmation", async () => {
    await run("topics create orders --assignment 1:2,2:1");
    await run("produce orders", { stdin: "a\nb\nc\n" });
    const asked = await run("partitions reassign orders --brokers 2,3", { says: ["n"] });
    assert.equal(asked.code, 1);
    assert.match(asked.err, /orders +0 +1,2 +(?:2,3|3,2)/);
    assert.deepEqual(await placesOf("orders"), [
      [1, 2],
      [2, 1],
    ]);
    const moved = await run("partitions reassign orders:0 --brokers 2,3", { says: ["y"] });
    assert.equal(moved.code, 0, moved.err);
    const [first, second] = await placesOf("orders");
    assert.deepEqual(
      [(first as number[]).toSorted((a, b) => a - b), second],
      [
        [2, 3],
        [2, 1],
      ],
    );
    assert.match((await run("partitions reassign orders:7 --brokers 1")).err, /no partition 7/);
  });

  it("reports the errors of a plan in a dry run", async () => {
    await run("topics create planned --assignment 1");
    const partitions = [
      { topic: "Planned", partition: 0, replicas: [2] },
      { topic: "planned", partition: 0, replicas: [7] },
    ];
    const stdin = JSON.stringify({ partitions });
    const { code, out } = await run("partitions reassign --from-file - --dry-run", { stdin });
    assert.equal(code, 1);
    assert.match(out, /partition 0 of "Planned" not found\n.*broker 7 not found\n$/);
  });

  it("cancels a move to an unresponsive node", async () => {
    await run("topics create stuck --assignment 1");
    node(3).pause();
    await run("partitions reassign stuck --brokers 3 --yes --no-wait");
    const [move] = await rowsOf(run, "partitions moves");
    assert.deepEqual([move!["topic"], move!["adding"]], ["stuck", [3]]);
    // A command doesn't wait for moves that it didn't start.
    const other = await run("partitions reassign orders --brokers 1,2 --yes");
    assert.equal(other.code, 0, other.err);
    assert.match(
      (await run("partitions reassign orders --cancel")).err,
      /no reassignments in progress/,
    );
    const dry = await run("partitions reassign --cancel --dry-run --yes");
    assert.match(dry.err, /dry run: nothing was changed/);
    assert.equal((await rowsOf(run, "partitions moves")).length, 1);
    const cancelled = await run("partitions reassign --cancel --yes");
    assert.equal(cancelled.code, 0, cancelled.err);
    assert.deepEqual(await rowsOf(run, "partitions moves"), []);
    assert.deepEqual(await placesOf("stuck"), [[1]]);
    node(3).resume();
    await wholeAgain();
  });

  it("retries records while too few replicas are in sync, and reports unwritten lines", async () => {
    await run("topics create scarce --assignment 1:2 --config min.insync.replicas=2");
    await node(2).kill();
    await until("a replica is missing", async () => {
      const [row] = await rowsOf(run, "partitions leaders scarce");
      return String(row!["inSync"]) === "1";
    });
    const stdin = "1\n2\n3\n";
    const refused = await run("produce scarce --skip 1 --timeout 1", { stdin });
    assert.equal(refused.code, 1);
    assert.match(refused.err, /lines 2 to 3 were not written: NOT_ENOUGH_REPLICAS/);
    assert.match(refused.err, /may be temporary; raise --timeout/);
    assert.match(refused.err, /\n0 records written; run the command again\n$/);
    const patient = run("produce scarce", { stdin });
    await node(2).start();
    const { code, err } = await patient;
    assert.equal(code, 0, err);
    assert.match(err, /3 records written to scarce\n$/);
    await wholeAgain();
  });

  it("elects an out-of-sync replica only with --unclean --yes", async () => {
    await run("topics create precious --assignment 3:1");
    await node(1).kill();
    await until("only node 3 is in sync", async () => {
      const [row] = await rowsOf(run, "partitions leaders precious");
      return String(row!["inSync"]) === "3";
    });
    await run("produce precious", { stdin: "gone\n" });
    await node(3).kill();
    await node(1).start();
    await until("the partition has no leader", async () => {
      const [row] = await rowsOf(run, "partitions leaders precious");
      return row!["leader"] === null;
    });
    assert.match((await run("partitions elect precious")).out, /PREFERRED_LEADER_NOT_AVAILABLE/);
    const asked = await run("partitions elect precious --unclean");
    assert.equal(asked.code, 2);
    assert.match(asked.err, /permanently lost/);
    assert.equal((await run("partitions elect precious --unclean --yes")).code, 0);
    const [row] = await rowsOf(run, "partitions leaders precious");
    assert.equal(row!["leader"], 1);
    await node(3).start();
    await wholeAgain();
    assert.equal((await run("partitions elect precious")).code, 0);
    const [again] = await rowsOf(run, "partitions leaders precious");
    assert.equal(again!["leader"], 3);
  });

  it("lowers a feature level only with --downgrade, and raises it again", async () => {
    const levelOf = async () =>
      (await rowsOf(run, "cluster features")).find(({ feature }) => feature === "group.version")!;
    assert.equal((await levelOf())["level"], 1);
    const refused = await run("cluster features --set group.version=0 --yes");
    assert.match(refused.err, /lowering it to 0 requires --downgrade safe/);
    assert.match((await run("cluster features --set group.versio=1 --yes")).err, /did you mean/);
    const down = await run("cluster features --set group.version=0 --downgrade safe --yes");
    assert.equal(down.code, 0, down.err);
    assert.equal((await levelOf())["level"], 0);
    assert.equal((await run("cluster features --set group.version=1 --yes")).code, 0);
    assert.equal((await levelOf())["level"], 1);
  });

  it("reports incomplete results when only one node responds", async () => {
    await run("topics create lone --assignment 3:1:2,1:2:3");
    await node(1).kill();
    await node(2).kill();
    const one = gofkaAt(node(3).bootstrapServers);
    const health = await one("cluster health --timeout 5");
    assert.equal(health.code, 3);
    assert.match(health.out, /broker 1 is not responding/);
    assert.match(health.out, /broker 2 is not responding/);
    assert.match(health.out, /the metadata quorum has no leader/);
    const quorum = await one("cluster quorum --timeout 5");
    assert.match(quorum.err, /the metadata quorum has no leader.*gofka cluster health/);
    const described = await one("topics describe lone --timeout 5");
    assert.equal(described.code, 1);
    assert.match(described.err, /offsets are unavailable: .*gofka doctor/);
    const group = await one("groups describe billing --timeout 5");
    assert.match(group.err, /cannot list all groups, so "billing" may exist/);
    const doctor = await one("doctor --timeout 5");
    assert.match(doctor.out, /start broker 1; if it is running/);
    const directories = await one("log-dirs --format json --timeout 5");
    const [gone] = JSON.parse(directories.out) as readonly { readonly bytes: unknown }[];
    assert.equal(gone!.bytes, null);
  });
});
