// A node's REST API in a cluster and after failures: it reaches every node as its caller, explains
// a node that is too old, and recovers when a thread dies.

import assert from "node:assert/strict";
import { once } from "node:events";
import { Agent } from "node:http";
import { join } from "node:path";
import type { TestContext } from "node:test";
import { describe, it } from "node:test";
import type { Worker } from "node:worker_threads";
import { unpackNode } from "../released/released-node.ts";
import { eventually, freePorts } from "../support/node-cluster.ts";
import { runGofka, runProgram } from "../support/node-process.ts";
import { scratchDirectory } from "../support/scratch.ts";
import { allow, apiAt, as, authorizer, CLUSTER, plainUsers, startWithApi } from "./node-api.ts";

/** Three nodes whose client listener requires a login, and advertises unreachable addresses. */
async function planNodes(t: TestContext) {
  const [folder, ports] = [scratchDirectory(t), await freePorts(6)];
  const voters = [1, 2, 3].map((nodeId) => `${nodeId}@127.0.0.1:${ports[nodeId + 2]}`);
  return (nodeId: number, release: "old" | "new", workers = 0) => {
    const inside = `PLAINTEXT://127.0.0.1:${ports[nodeId - 1]}`;
    const settings = {
      "node.id": nodeId,
      "controller.quorum.voters": voters.join(),
      "controller.listener.names": "CONTROLLER",
      listeners: `${inside},SASL_PLAINTEXT://127.0.0.1:0,CONTROLLER://127.0.0.1:${ports[nodeId + 2]}`,
      "advertised.listeners": `${inside},SASL_PLAINTEXT://node-${nodeId}.invalid:9092`,
      "log.dirs": join(folder, `node-${nodeId}`),
      ...{ ...plainUsers("admin", "ann"), ...authorizer, "super.users": "User:admin" },
      ...(nodeId === 1 && { "gofka.http.port": 0 }),
    };
    const set = Object.entries(settings).flatMap(([key, value]) => ["--set", `${key}=${value}`]);
    const words = ["start", "--hosts", String(workers), ...set];
    if (release === "new") return runGofka(t, words);
    return runProgram(t, [unpackNode("node-2", join(folder, "released")), ...words]);
  };
}

describe("a node's REST API", () => {
  it("reaches the other nodes as its caller, and names a node that is too old", async (t) => {
    const start = await planNodes(t);
    const nodes = [start(1, "new", 2), start(2, "new"), start(3, "old")] as const;
    await Promise.all(nodes.map((node) => node.ready()));
    const api = apiAt((await nodes[0].heard(/^Console: (\S+)/m))[1]!);
    const post = (user: string, path: string, body: unknown) =>
      api.call("POST", CLUSTER + path, body, as(user));
    const replicas_assignments = { 0: [1], 1: [1], 2: [2], 3: [3] };
    for (const [topic_name, host] of [
      ["here", "127.0.0.1"],
      ["elsewhere", "10.0.0.1"],
    ] as const) {
      const created = await post("admin", "/topics", { topic_name, replicas_assignments });
      assert.equal(created.status, 201, created.text);
      assert.equal((await post("admin", "/acls", allow("ann", topic_name, host))).status, 201);
    }
    const produce = async (topic: string, nodeId: number) => {
      const record = { partition_id: nodeId, value: { type: "STRING", data: "x".repeat(600_000) } };
      return (await post("ann", `/topics/${topic}/records`, record)).body;
    };
    const reaches = (nodeId: number) =>
      eventually(`node ${nodeId} takes the record`, async () => {
        return (await produce("here", nodeId)).error_code === 200;
      });
    await reaches(1);
    await reaches(2);
    assert.equal((await produce("elsewhere", 2)).error_code, 40301);
    assert.match((await produce("here", 3)).message, /node 3 runs an older Gofka/);

    nodes[2].signal("SIGTERM");
    await nodes[2].ended();
    await start(3, "new").ready();
    await reaches(3);
  });

  it("closes its connections when the HTTP thread dies, and works again afterward", async () => {
    const started = new Promise<Worker>((resolve) => process.once("worker", resolve));
    await using api = await startWithApi();
    const openConnections = async () => {
      const { text } = await api.get("/metrics");
      const lines = text.matchAll(
        /^kafka_server_socket_server_metrics_connection_count\S* (\d+)/gm,
      );
      return [...lines].reduce((sum, [, count]) => sum + Number(count), 0);
    };
    assert.equal(await api.principal(), "User:ANONYMOUS");
    assert.ok((await openConnections()) > 0);
    const thread = await started;
    await Promise.all([once(thread, "exit"), thread.terminate()]);
    await eventually("the connections are closed", async () => (await openConnections()) === 0);
    assert.equal(await api.principal(), "User:ANONYMOUS");
  });

  it("answers health checks when the API has all the connections that it may have", async (t) => {
    await using api = await startWithApi();
    const statuses = [];
    for (let count = 0; count <= 512; count++) {
      const agent = new Agent({ keepAlive: true });
      t.after(() => agent.destroy());
      statuses.push((await api.get(CLUSTER, { agent })).status);
    }
    assert.deepEqual(statuses.slice(-2), [200, 503]);
    assert.equal((await api.get("/health/ready")).status, 200);
  });

  it("turns away an address that max.connections.per.ip shuts out", async () => {
    await using api = await startWithApi({
      "max.connections.per.ip": 0,
      "max.connections.per.ip.overrides": "10.0.0.1:5",
    });
    const { status, body } = await api.get(CLUSTER);
    assert.equal(status, 503);
    assert.match(body.message, /max\.connections\.per\.ip of node \d is 0 for 127\.0\.0\.1/);
  });
});
