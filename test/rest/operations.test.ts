// Nodes, transactions, users, quotas and connectors on one node with logins and ACLs. Moves between
// nodes are in reassignments.long.test.ts.

import assert from "node:assert/strict";
import type { RequestListener } from "node:http";
import { after, describe, test } from "node:test";
import type { SaslOptions } from "../../clients/node/src/index.ts";
import { Kafka } from "../../clients/node/src/index.ts";
import { copyProgress } from "../../src/reports/reassignments.ts";
import { ConnectClient } from "../../src/rest/routes/operations/connect-client.ts";
import { FAILED_CONNECTOR, mockConnect } from "./mock-connect.ts";
import { startOperatedNode } from "./operated-node.ts";
import { serveApi } from "./served-api.ts";

const connect = await mockConnect();
const node = await startOperatedNode();
const { brokers, kafka, admin } = node;
const connectUrl = connect.url.replace("//", "//ops:p%40ss@");
const api = await serveApi(node.clusterFor("root", { connectUrl }));
const viewer = await serveApi(node.clusterFor("viewer", { connectUrl }));
const guest = await serveApi(node.clusterFor("guest", { connectUrl }));
const readOnly = await serveApi(node.clusterFor("root", { isReadOnly: true }));
after(async () => {
  connect.close();
  const closed = await Promise.allSettled(
    [api, viewer, guest, readOnly].map((each) => each.close()),
  );
  await node.stop();
  assert.deepEqual(
    closed.filter(({ status }) => status === "rejected"),
    [],
  );
});

describe("nodes", () => {
  test("have their address, load and disk use", async () => {
    await using producer = kafka.producer();
    await producer.send({
      topic: "orders",
      messages: [{ value: "x".repeat(5_000), partition: 1 }],
    });
    const { directories, size_bytes, ...rest } = (await viewer.call("GET", "/node-summaries/1"))
      .body;
    assert.deepEqual(rest, {
      ...{ node_id: 1, address: brokers, rack: "east", is_fenced: false, is_controller: true },
      ...{ leaders_count: 3, replicas_count: 3, out_of_sync_count: 0, electable_count: 0 },
    });
    assert.ok(size_bytes > 5_000);
    const largest = { topic_name: "orders", partition_id: 1, size_bytes };
    assert.deepEqual(directories[0].largest_replicas[0], largest);
    assert.equal((await api.call("GET", "/node-summaries/9")).status, 404);
  });

  test("are listed without disks and controller for a user who may not describe the cluster", async () => {
    const {
      data: [row],
      notices,
    } = (await guest.call("GET", "/node-summaries")).body;
    assert.match(notices[0].message, /disks.*DESCRIBE on the cluster/);
    assert.deepEqual([row.address, row.directories, row.is_controller], [brokers, null, null]);
    assert.equal((await guest.call("GET", "/quorum")).status, 403);
  });

  test("form a quorum and agree on feature levels", async () => {
    const { leader_id, members } = (await api.call("GET", "/quorum")).body;
    assert.deepEqual([leader_id, members[0].role, members[0].lag], [1, "leader", 0]);
    const [feature] = (await api.call("GET", "/features?search=gofka.version")).body.data;
    assert.equal(feature.level, feature.max_level);
  });
});

describe("reassignments", () => {
  test("reject a plan or a move that can't work", async () => {
    const plan = (fields: object) =>
      api.call("POST", "/reassignments:plan", { topic_names: ["orders"], ...fields });
    assert.match((await plan({ node_ids: [7] })).body.message, /node 7 doesn't exist/);
    assert.match((await plan({ replication_factor: 2 })).body.message, /2 replicas need as many/);
    assert.equal((await plan({ topic_names: ["absent"] })).status, 404);
    const move = { topic_name: "orders", partition_id: 0, replicas: [1] };
    const start = async (...data: object[]) =>
      (await api.call("POST", "/reassignments", { data })).status;
    assert.equal(await start({ ...move, partition_id: 5 }), 404);
    assert.equal(await start({ ...move, replicas: [7] }), 400);
    assert.equal(await start({ ...move, replicas: [1, 1] }), 400);
    assert.equal(await start(move, move), 400);
  });

  test("can be planned but not started in a read-only console", async () => {
    const { body } = await readOnly.call("POST", "/reassignments:plan", {
      topic_names: ["orders"],
    });
    assert.deepEqual([body.data, body.total_bytes], [[], 0]);
    assert.equal((await readOnly.call("POST", "/reassignments:cancel", {})).status, 403);
  });

  test("count each new replica's bytes, up to the size of the largest old one", () => {
    const place = { topic: "orders", partition: 0 };
    const directories = [100, 90, 40, 120].map((bytes, nodeId) => ({
      ...{
        nodeId,
        path: "/data",
        totalBytes: null,
        usableBytes: null,
        isCordoned: false,
        error: null,
      },
      replicas: [{ ...place, bytes, offsetLag: 0, isFuture: false }],
    }));
    const progressOf = copyProgress(directories);
    const progress = progressOf({ ...place, from: [0, 1], to: [1, 2, 3, 4] });
    assert.deepEqual(progress, { copiedBytes: 140, totalBytes: 300 });
    assert.equal(progressOf({ ...place, from: [9], to: [2] }), null);
  });
});

test("lists, describes, finds and aborts an open transaction", async () => {
  const id = "till/1 <b>";
  await using producer = kafka.producer({ transactionalId: id });
  const transaction = await producer.transaction();
  await transaction.send({ topic: "orders", messages: [{ value: "open", partition: 0 }] });
  const listed = (await api.call("GET", "/transactions?state=Ongoing")).body;
  assert.deepEqual([listed.open_count, listed.data], [1, [listed.oldest_open]]);
  assert.deepEqual((await api.call("GET", "/transactions?state=Empty")).body.data, []);
  const one = (await api.call("GET", `/transactions/${encodeURIComponent(id)}`)).body;
  const place = { topic_name: "orders", partition_id: 0 };
  assert.deepEqual([one.partitions, one.start_ms], [[place], listed.data[0].start_ms]);
  assert.equal((await api.call("GET", "/transactions/absent")).status, 404);

  const search = "/hanging-transactions?older_than_ms=0";
  assert.deepEqual((await api.call("GET", search)).body.data, []);
  // Coordinators hide the transaction from this user, as if they had lost it.
  const { data, skipped_partitions_count, skipped_errors } = (await viewer.call("GET", search))
    .body;
  assert.deepEqual([skipped_partitions_count, skipped_errors], [1, ["TOPIC_AUTHORIZATION_FAILED"]]);
  assert.deepEqual([data[0].producer_id, data[0].start_offset], [one.producer_id, 0]);

  const wanted = { ...place, producer_id: one.producer_id, start_offset: 0 };
  assert.equal((await viewer.call("POST", "/transactions:abort", wanted)).status, 403);
  for (const wrong of [{ start_offset: 1 }, { partition_id: 9 }, { topic_name: "absent" }]) {
    const { status } = await api.call("POST", "/transactions:abort", { ...wanted, ...wrong });
    assert.equal(status, 404);
  }
  assert.equal((await api.call("POST", "/transactions:abort", wanted)).status, 204);
  assert.deepEqual((await viewer.call("GET", search)).body.data, []);
  await transaction.abort();
  const [ended] = (await api.call("GET", "/transactions")).body.data;
  assert.notEqual(ended.state, "Ongoing");
});

test("creates a user, changes the password of both mechanisms, and deletes the user", async () => {
  const user = "ann/<i>";
  const path = `/users/${encodeURIComponent(user)}`;
  const logsIn = async (mechanism: string, password: string): Promise<boolean> => {
    const sasl = { mechanism, username: user, password } as SaslOptions;
    await using client = new Kafka({ brokers, sasl }).admin();
    return await client.describeCluster().then(
      () => true,
      () => false,
    );
  };
  const created = await api.call("POST", "/users", { user_name: user, password: "first-secret" });
  assert.equal(created.status, 201);
  assert.deepEqual((await api.call("GET", "/users")).body.data, [created.body]);
  assert.doesNotMatch(JSON.stringify(created), /first-secret/);
  assert.equal(
    (await api.call("POST", "/users", { user_name: user, password: "other" })).status,
    409,
  );
  assert.ok(await logsIn("scram-sha-512", "first-secret"));

  await admin.alterScramUsers({
    upsertions: [{ user, mechanism: "SCRAM-SHA-256", password: "old" }],
  });
  assert.equal((await api.call("PUT", `${path}/password`, { password: "new" })).status, 204);
  assert.ok((await logsIn("scram-sha-256", "new")) && (await logsIn("scram-sha-512", "new")));

  assert.equal((await viewer.call("DELETE", path)).status, 403);
  assert.equal((await api.call("DELETE", path)).status, 204);
  assert.deepEqual((await api.call("GET", "/users")).body.data, []);
  assert.equal((await api.call("PUT", `${path}/password`, { password: "new" })).status, 404);
});

test("sets and removes quotas, also for default entities", async () => {
  const alter = async (entity: object, limits: object) =>
    (await api.call("POST", "/quotas:alter", { entity, limits })).status;
  const entity = { user: "ann", client_id: null };
  assert.equal(await alter(entity, { producer_byte_rate: 1_024, request_percentage: 12.5 }), 204);
  assert.equal(await alter(entity, { producer_byte_rate: null }), 204);
  const { data } = (await api.call("GET", "/quotas")).body;
  assert.deepEqual(data, [{ kind: "KafkaQuota", entity, limits: { request_percentage: 12.5 } }]);
  assert.equal(await alter({}, { producer_byte_rate: 1 }), 400);
  assert.equal(await alter({ ip: "db.example" }, { connection_creation_rate: 1 }), 400);
  assert.equal(await alter(entity, { producer_byte_rate: 0 }), 400);
  assert.equal((await guest.call("GET", "/quotas")).status, 403);
});

describe("connectors", () => {
  const restart = async (as: typeof api, connector_name: string) =>
    (await as.call("POST", "/connectors:restart", { connector_name, only_failed: true })).status;

  test("are listed with their failures, and without secrets", async () => {
    const { body } = await viewer.call("GET", "/connectors");
    assert.deepEqual([body.connectors_count, body.running_count, body.failed_count], [2, 1, 1]);
    assert.match(body.data[0].tasks[1].trace, /login with \[hidden\] failed.*ssl=true.*java:88/s);
    assert.doesNotMatch(JSON.stringify(body), /hunter2|url-secret|query-secret/);
    assert.equal(connect.requests.at(-1)!.authorization, `Basic ${btoa("ops:p@ss")}`);
    assert.equal((await readOnly.call("GET", "/connectors")).status, 404);
  });

  test("aren't contacted without the permission, or for a name that isn't a path segment", async () => {
    const count = connect.requests.length;
    assert.equal((await guest.call("GET", "/connectors")).status, 403);
    assert.equal(await restart(viewer, FAILED_CONNECTOR), 403);
    assert.deepEqual([await restart(api, ".."), await restart(api, "\ud800")], [404, 400]);
    assert.equal(connect.requests.length, count);
  });

  test("restart by their encoded name", async () => {
    assert.equal(await restart(api, FAILED_CONNECTOR), 204);
    assert.match(
      connect.requests.at(-1)!.line,
      /%2Fto%20db%3F\/restart\?includeTasks=true&onlyFailed=true$/,
    );
    assert.equal(await restart(api, "absent"), 404);
  });

  test("report a broken server without quoting it, and follow no redirect", async () => {
    const cases: readonly [RequestListener, RegExp][] = [
      [(_, out) => out.writeHead(302, { location: "/elsewhere" }).end(), /redirects aren't/],
      [(_, out) => out.writeHead(500).end("hunter2"), /status 500$/],
      [(_, out) => out.writeHead(401).end(), /rejected the login/],
      [(_, out) => out.end("<html>hunter2"), /isn't a list of connectors/],
      [(_, out) => out.end('["old"]'), /isn't a list of connectors/],
      [(_, out) => out.end(Buffer.alloc(17 * 1024 * 1024)), /larger than 16 MiB/],
      [(_, out) => out.destroy(), /can't be reached$/],
    ];
    for (const [instead, message] of cases) {
      connect.behavior.instead = instead;
      const { status, body } = await api.call("GET", "/connectors");
      assert.equal(status, 502);
      assert.match(body.message, message);
    }
    assert.ok(connect.requests.every(({ line }) => !line.includes("elsewhere")));
    connect.behavior.instead = (_, out) => out.write("{");
    await assert.rejects(new ConnectClient(connect.url, 50).connectors(), { status: 504 });
  });
});
