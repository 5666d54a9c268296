// The catalog on a cluster that is large, partly denied, or gone.

import assert from "node:assert/strict";
import { describe, it } from "node:test";
import { setImmediate as tick } from "node:timers/promises";
import {
  AclOperationTypes,
  AclResourceTypes,
  ClientError,
  Kafka,
} from "../../clients/node/src/index.ts";
import { KafkaAdmin } from "../../clients/node/src/admin/kafka-admin.ts";
import { Gofka } from "../../src/library/index.ts";
import type { Loaded, Source } from "../../src/rest/catalog/facts.ts";
import { Facts } from "../../src/rest/catalog/facts.ts";
import { until } from "../support/kafka-client.ts";
import { openCluster, serveApi, serveNode } from "./served-api.ts";

/** Facts about a cluster whose responses the test can hold back. Each value is its own weight. */
function factsOf(cluster: Map<string, number>, overrides: Partial<Source<number>> = {}) {
  const asked: (readonly string[] | null)[] = [];
  const gate = { opened: Promise.resolve() };
  const load = async (keys: readonly string[] | null): Promise<Loaded<number>> => {
    asked.push(keys);
    const values = new Map([...cluster].filter(([key]) => keys?.includes(key) ?? true));
    if (keys === null) await gate.opened;
    return { values, error: null };
  };
  const source = { load, weightOf: Number, restMs: 1_000, checkReachable: async () => {} };
  return { facts: new Facts<number>({ ...source, ...overrides }), asked, gate };
}

describe("facts", () => {
  it("asks a small cluster on every request, and shares concurrent loads", async () => {
    const cluster = new Map([["a", 1]]);
    const { facts, asked } = factsOf(cluster);
    await Promise.all([facts.all(), facts.all()]);
    cluster.set("b", 1);
    assert.equal((await facts.all()).values.size, 2);
    assert.deepEqual(asked, [null, null]);
  });

  it("asks a large cluster only for the keys that changed", async () => {
    const cluster = new Map([
      ["a", 5_000],
      ["b", 1],
    ]);
    const { facts, asked } = factsOf(cluster);
    await facts.all();
    cluster.set("c", 1).set("unannounced", 1).delete("b");
    for (const key of ["b", "c"]) facts.changed(key);
    assert.deepEqual([...(await facts.all()).values.keys()], ["a", "c"]);
    assert.deepEqual(asked, [null, ["b", "c"]]);
  });

  it("doesn't let a slow load undo a later change", async () => {
    const cluster = new Map([
      ["a", 5_000],
      ["b", 1],
    ]);
    const { facts, gate } = factsOf(cluster);
    const held = Promise.withResolvers<void>();
    gate.opened = held.promise;
    const loading = facts.all();
    await tick();
    cluster.set("c", 1).delete("b");
    await facts.freshen(["b", "c"]);
    held.resolve();
    assert.deepEqual([...(await loading).values.keys()], ["a", "c"]);
  });

  it("doesn't answer with an empty cache that was cleared during the request", async () => {
    const checkReachable = async () => facts.clear();
    const { facts } = factsOf(new Map([["a", 5_000]]), { checkReachable });
    await facts.all();
    assert.equal((await facts.all()).values.size, 1);
  });

  it("doesn't keep the result of a load that began before the cache was cleared", async () => {
    const cluster = new Map([["a", 5_000]]);
    const { facts, gate } = factsOf(cluster);
    const held = Promise.withResolvers<void>();
    gate.opened = held.promise;
    const loading = facts.all();
    cluster.set("a", 6_000);
    facts.clear();
    held.resolve();
    await loading;
    assert.equal((await facts.all()).values.get("a"), 6_000);
  });

  it("answers without the figures of a large cluster, and loads them afterward", async () => {
    const cluster = new Map([["a", 5_000]]);
    const { facts } = factsOf(cluster, { base: factsOf(cluster).facts });
    assert.equal((await facts.soon()).asOfMs, null);
    while (facts.known.asOfMs === null) await tick();
    assert.equal(facts.get("a"), 5_000);
  });

  it("doesn't serve the cache while the cluster is away", async () => {
    const checkReachable = () => Promise.reject(new ClientError("refused", "ECONNREFUSED", "away"));
    const { facts } = factsOf(new Map([["a", 5_000]]), { checkReachable });
    await facts.all();
    await assert.rejects(facts.all(), { code: "ECONNREFUSED" });
  });
});

it("lists topics and groups although the cache is cleared during the request", async (t) => {
  const api = await serveNode();
  t.after(() => api.close());
  await using admin = api.kafka.admin();
  await admin.createTopics({ topics: [{ topic: "orders" }] });
  await admin.setGroupOffsets("billing", [{ topic: "orders", partition: 0, offset: 0 }]);
  const all = t.mock.method(Facts.prototype, "all");
  t.mock.method(Facts.prototype, "soon", async function (this: Facts<unknown>) {
    for (const call of all.mock.calls) (call.this as Facts<unknown>).clear();
    return this.known;
  });
  for (const path of ["/topic-summaries", "/group-summaries"]) {
    assert.equal((await api.call("GET", path)).body.data.length, 1, path);
  }
});

it("serves a large cluster's cached list while a broker is busy, but not once it's away", async (t) => {
  const api = await serveNode();
  t.after(() => api.close());
  await api.call("POST", "/topics", { topic_name: "wide", partitions_count: 1_001 });
  await api.call("GET", "/topics");
  const answer = Promise.withResolvers<never>();
  const check = t.mock.method(KafkaAdmin.prototype, "describeCluster", () => answer.promise);
  await until("a check that hangs", async () => {
    assert.equal((await api.call("GET", "/topics")).status, 200);
    return check.mock.callCount() > 0;
  });
  answer.reject(new ClientError("unknown", "timeout", "no answer"));
  assert.equal((await api.call("GET", "/topics")).status, 503);
});

it("shows a write in the cached list of a large cluster at once", async (t) => {
  const api = await serveNode();
  t.after(() => api.close());
  await api.call("POST", "/topics", { topic_name: "wide", partitions_count: 1_001 });
  const listed = async (search = "") => {
    const { data, totals } = (await api.call("GET", `/topic-summaries?search=${search}`)).body;
    return [data.map((row: { topic_name: string }) => row.topic_name), totals.partitions_count];
  };
  assert.deepEqual(await listed(), [["wide"], 1_001]);
  await api.call("POST", "/topics", { topic_name: "new", partitions_count: 1 });
  assert.deepEqual(await listed(), [["new", "wide"], 1_002]);
  await api.call("PATCH", "/topics/new", { partitions_count: 3 });
  assert.deepEqual(await listed("new"), [["new"], 1_004]);
  await api.call("DELETE", "/topics/new");
  assert.deepEqual(await listed(), [["wide"], 1_001]);
});

it("says what a user with partial access doesn't see", async () => {
  const module = "org.apache.kafka.common.security.plain.PlainLoginModule required";
  const users = `username="admin" password="p" user_admin="p" user_ann="p" user_ops="p"`;
  await using node = await Gofka.start({
    config: {
      listeners: "SASL_PLAINTEXT://127.0.0.1:0",
      "security.inter.broker.protocol": "SASL_PLAINTEXT",
      "sasl.enabled.mechanisms": "PLAIN",
      "sasl.mechanism.inter.broker.protocol": "PLAIN",
      "listener.name.sasl_plaintext.plain.sasl.jaas.config": `${module} ${users};`,
      "authorizer.class.name": "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
      "super.users": "User:admin",
    },
    logLevel: "error",
  });
  const brokers = node.bootstrapServers;
  const optionsOf = (username: string) =>
    ({ brokers, sasl: { mechanism: "plain", username, password: "p" } }) as const;
  await using admin = new Kafka(optionsOf("admin")).admin();
  await admin.createTopics({ topics: [{ topic: "open" }, { topic: "secret" }] });
  for (const id of ["open", "secret"]) {
    await admin.setGroupOffsets(id, [{ topic: "open", partition: 0, offset: 0 }]);
  }
  const { TOPIC, GROUP, CLUSTER } = AclResourceTypes;
  const allow = (user: string, resourceType: number, resourceName: string) => ({
    ...{ principal: `User:${user}`, host: "*", resourceType, resourceName },
    ...{ resourcePatternType: 3, permissionType: 3, operation: AclOperationTypes.DESCRIBE },
  });
  const both = ["ann", "ops"].flatMap((user) => [
    allow(user, TOPIC, "open"),
    allow(user, GROUP, "open"),
  ]);
  await admin.createAcls({ acl: [...both, allow("ops", CLUSTER, "kafka-cluster")] });
  const clusters = ["admin", "ann", "ops"].map((name) => {
    const login = { principal: `User:${name}`, options: optionsOf(name), expiresMs: Infinity };
    return openCluster(brokers, { name, logIn: async () => login });
  });
  const api = await serveApi(...clusters);
  const seen = async (user: string, list: string, column: string) => {
    const response = await fetch(`${api.url}/v3/clusters/${user}/${list}-summaries`);
    const { data, notices } = (await response.json()) as Record<string, Record<string, unknown>[]>;
    assert.ok(notices!.every(({ reason }) => reason === "denied"));
    return [data!.map((row) => row[column]), notices!.map(({ about }) => about)];
  };
  try {
    assert.deepEqual(await seen("admin", "topic", "topic_name"), [["open", "secret"], []]);
    assert.deepEqual(await seen("ann", "topic", "bytes"), [[null], ["topics", "sizes"]]);
    assert.deepEqual(await seen("ann", "group", "lag"), [[0], ["groups"]]);
    assert.deepEqual(await seen("ops", "topic", "bytes"), [[0], ["topics", "lags"]]);
    assert.deepEqual(await seen("ops", "group", "lag"), [[0, null], ["lags"]]);
  } finally {
    await api.close();
  }
});
