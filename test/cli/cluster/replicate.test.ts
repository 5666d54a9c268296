// `gofka cluster replicate`, and how `gofka cluster status` reports missing replicas.

import { strict as assert } from "node:assert";
import { it } from "node:test";
import { showStatus } from "../../../src/cli/cluster/status.ts";
import { replicate } from "../../../src/cli/cluster/replicate.ts";
import { readPlan } from "../../../src/cli/cluster/plan.ts";
import { Client } from "../../../clients/node/src/promises.ts";
import { Gofka } from "../../../src/library/index.ts";
import { tcpSockets } from "../../../src/net/sockets.ts";
import { realClock } from "../../../protocol/src/adapters/clock.ts";
import { isWhole, partitionsAt } from "../../support/failover/leader-view.ts";
import { until } from "../../support/kafka-client.ts";
import { gofkaAt } from "../verbs/stage.ts";

it("adds replicas to every partition and waits until they are in sync", async (t) => {
  await using cluster = await Gofka.startCluster({});
  const plan = readPlan(cluster.directory)!;
  const [{ port }] = plan.nodes as [(typeof plan.nodes)[number]];
  using client = new Client(
    { sockets: tcpSockets, clock: realClock },
    { bootstrap: [{ host: "127.0.0.1", port }] },
  );
  for (const name of ["a", "b"]) {
    await client.createTopic({ name, partitions: 4, replicationFactor: 1 });
  }
  const producer = client.producer();
  await Promise.all([0, 1, 2, 3].map((partition) => producer.send("a", { value: "1", partition })));
  const said: string[] = [];
  const say = (line: string) => void said.push(line);

  assert.equal(await replicate(plan.nodes, 3, say), 0);
  assert.deepEqual(
    [said[0], said.at(-1)],
    ["adding replicas to 8 of 8 partitions", "all 8 partitions have 3 replicas in sync"],
  );
  for (const name of ["a", "b"]) {
    const partitions = (await partitionsAt(cluster.nodes[0]!.bootstrapServers, name))!;
    assert.ok(isWhole(partitions) && partitions.every(({ replicas }) => replicas.length === 3));
  }

  // A lower count removes nothing.
  said.length = 0;
  assert.equal(await replicate(plan.nodes, 2, say), 0);
  assert.deepEqual(said, ["all 8 partitions have 2 replicas in sync"]);
  await assert.rejects(replicate(plan.nodes, 4, say), /^StartRefused: 4 replicas need 4 nodes/);

  await cluster.nodes[2]!.kill();
  const written = t.mock.method(process.stdout, "write", () => true);
  let shown = "";
  for (let tries = 0; tries < 100 && !shown.includes("8 are under-replicated"); tries++) {
    written.mock.resetCalls();
    assert.equal(await showStatus(plan, plan.nodes, cluster.directory), 3);
    shown = written.mock.calls.map((call) => String(call.arguments[0])).join("");
  }
  written.mock.restore();
  assert.match(
    shown,
    /^partitions: 8; node 1 leads \d, node 2 leads \d, node 3 leads 0; 8 are under-replicated/m,
  );
  assert.match(shown, /^a-0 +[12] +([12]),([12]) +3$/m);
});

it("status exits with 3 while a topic has fewer replicas than the default", async (t) => {
  const config = { "default.replication.factor": 3, "min.insync.replicas": 2 };
  await using cluster = await Gofka.startCluster({ config });
  const plan = readPlan(cluster.directory)!;
  const run = gofkaAt(cluster.bootstrapServers);
  await run("topics create thin --replicas 2");
  await until("every node knows the topic", async () => {
    const runs = cluster.nodes.map((node) => gofkaAt(node.bootstrapServers)("topics list"));
    return (await Promise.all(runs)).every(({ out }) => out.includes("thin"));
  });
  const written = t.mock.method(process.stdout, "write", () => true);
  const code = await showStatus(plan, plan.nodes, cluster.directory);
  written.mock.restore();
  assert.equal(code, 3);
  assert.match(written.mock.calls.map((call) => call.arguments[0]).join(""), /thin \(2 of 3\)/);
});
