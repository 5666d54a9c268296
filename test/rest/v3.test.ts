// Confluent's v3 routes for clusters, topics, configs, groups and ACLs.

import assert from "node:assert/strict";
import { after, describe, test } from "node:test";
import { Kafka } from "../../clients/node/src/index.ts";
import { Gofka } from "../../src/library/index.ts";
import { openCluster, serveApi } from "./served-api.ts";

const PLAIN = "org.apache.kafka.common.security.plain.PlainLoginModule required";
const node = await Gofka.start({
  config: {
    listeners: "SASL_PLAINTEXT://127.0.0.1:0",
    "sasl.enabled.mechanisms": "PLAIN",
    "listener.name.sasl_plaintext.plain.sasl.jaas.config": `${PLAIN} user_root="x" user_ann="x";`,
    "authorizer.class.name": "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
    "super.users": "User:root",
    "num.partitions": 2,
    "auto.create.topics.enable": false,
    "group.initial.rebalance.delay.ms": 0,
  },
});
const brokers = node.bootstrapServers;
const optionsOf = (username: string) =>
  ({
    brokers,
    sasl: { mechanism: "plain", username, password: "x" },
    retry: { maxRetryTime: 10 },
  }) as const;
const serveAs = (user: string) =>
  serveApi(
    openCluster(brokers, {
      logIn: async () => ({ principal: null, options: optionsOf(user), expiresMs: Infinity }),
    }),
  );
const [api, ann] = [await serveAs("root"), await serveAs("ann")];
after(() => Promise.all([api.close(), ann.close(), node.stop()]));

const get = async (path: string) => (await api.call("GET", path)).body;
const pluck = (list: { data: Record<string, unknown>[] }, field: string) =>
  list.data.map((item) => item[field]);
async function outcome(...request: Parameters<typeof api.call>) {
  const { status, body } = await api.call(...request);
  return body?.error_code === undefined ? [status] : [status, body.error_code];
}
const create = (topic_name: string, more = {}) =>
  api.call("POST", "/topics", { topic_name, ...more });

const { cluster_id } = await get("");
const [brokerId] = pluck(await get("/brokers"), "broker_id") as [number];
const base = `${api.url}/v3/clusters/${cluster_id}`;

describe("topics", () => {
  test("creates a topic with the broker's defaults, in Confluent's shape", async () => {
    const self = `${base}/topics/orders`;
    const topic = {
      kind: "KafkaTopic",
      metadata: { self, resource_name: `crn:///kafka=${cluster_id}/topic=orders` },
      cluster_id,
      topic_name: "orders",
      is_internal: false,
      replication_factor: 1,
      partitions_count: 2,
      partitions: { related: `${self}/partitions` },
      configs: { related: `${self}/configs` },
      partition_reassignments: { related: `${self}/partitions/-/reassignment` },
      authorized_operations: [],
    };
    assert.deepEqual(await create("orders"), { status: 201, body: topic });
    assert.deepEqual((await get("/topics?search=ORDERS")).data, [topic]);
    assert.deepEqual(await outcome("POST", "/topics", { topic_name: "orders" }), [400, 40002]);
    const sized = { topic_name: "orders", partitions_count: 1, replication_factor: 1 };
    assert.deepEqual(await outcome("POST", "/topics", sized), [400, 40002]);
  });

  test("creates nothing with validate_only", async () => {
    const { status, body } = await create("trial", { partitions_count: 5, validate_only: true });
    assert.deepEqual([status, body.partitions_count], [200, 5]);
    assert.deepEqual(await outcome("GET", "/topics/trial"), [404, 40403]);
  });

  test("places replicas, adds partitions, and deletes", async () => {
    const replicas_assignments = { 0: [brokerId], 1: [brokerId], 2: [brokerId] };
    assert.equal((await create("placed", { replicas_assignments })).body.partitions_count, 3);
    assert.equal(
      (await api.call("PATCH", "/topics/placed", { partitions_count: 4 })).body.partitions_count,
      4,
    );
    assert.deepEqual(pluck(await get("/topics/placed/partitions"), "partition_id"), [0, 1, 2, 3]);
    assert.deepEqual(
      await outcome("PATCH", "/topics/placed", { partitions_count: 1 }),
      [400, 40002],
    );
    assert.deepEqual(await outcome("GET", "/topics/placed/partitions/4"), [404, 40403]);
    assert.deepEqual(await outcome("DELETE", "/topics/placed"), [204]);
    assert.deepEqual(await outcome("DELETE", "/topics/placed"), [404, 40403]);
  });

  test("explains an invalid request", async () => {
    const cases: [object, RegExp][] = [
      [{ topic_name: undefined }, /^body needs the field "topic_name"$/],
      [{ partitions: 1 }, /^body has the unknown field "partitions"$/],
      [
        { replication_factor: 40_000 },
        /^body.replication_factor must be an integer from -1 up to 32767$/,
      ],
      [
        { configs: [{ name: "a", value: [] }] },
        /^body.configs.0.value must be a string or a number .* or null$/,
      ],
      [{ configs: [{ name: "a", value: "é".repeat(20_000) }] }, /exceeds 32767 bytes/],
      [{ replicas_assignments: { 1: [brokerId] } }, /from 0, without gaps/],
      [{ replicas_assignments: { a: [] } }, /unknown field "a"/],
      [{ topic_name: "\ud800" }, /isn't valid Unicode/],
    ];
    for (const [fields, message] of cases) {
      const { status, body } = await create("invalid", fields);
      assert.equal(status, 400);
      assert.match(body.message, message);
    }
  });

  test("pages a sorted list", async () => {
    for (const name of ["page-b", "page-c", "page-a"]) await create(name);
    const first = await get("/topics?search=page-&sort=-topic_name&page_size=2");
    assert.deepEqual(
      [pluck(first, "topic_name"), first.metadata.total_size],
      [["page-c", "page-b"], 3],
    );
    const last = await get(first.metadata.next.slice(api.clusterUrl.length));
    assert.deepEqual([pluck(last, "topic_name"), last.metadata.next], [["page-a"], null]);
  });
});

describe("configs", () => {
  const valueAt = async (path: string) => (await get(path)).value;

  test("sets, validates and resets a topic's configs, and names each value's source", async () => {
    await create("tuned", { configs: [{ name: "retention.ms", value: 1_000_000 }] });
    const path = "/topics/tuned/configs";
    const { value, source, is_default } = await get(`${path}/retention.ms`);
    assert.deepEqual([value, source, is_default], ["1000000", "DYNAMIC_TOPIC_CONFIG", false]);
    const data = [
      { name: "retention.ms", operation: "DELETE" },
      { name: "compression.type", value: "gzip" },
    ];
    assert.deepEqual(await outcome("POST", `${path}:alter`, { data, validate_only: true }), [204]);
    assert.equal(await valueAt(`${path}/compression.type`), "producer");
    await api.call("POST", `${path}:alter`, { data });
    assert.equal((await get(`${path}/retention.ms`)).is_default, true);
    assert.deepEqual((await get(`${path}/compression.type`)).synonyms, [
      { name: "compression.type", value: "gzip", source: "DYNAMIC_TOPIC_CONFIG" },
      { name: "compression.type", value: "producer", source: "DEFAULT_CONFIG" },
    ]);
    const all = await get("/topics/-/configs?search=tuned");
    assert.deepEqual(new Set(all.data), new Set((await get(path)).data));
    assert.deepEqual(await outcome("PUT", `${path}/retention.ms`, { value: "soon" }), [400, 40002]);
    assert.deepEqual(await outcome("PUT", `${path}/retention.ms`, {}), [400, 40002]);
    assert.deepEqual(await outcome("PUT", `${path}/no.such`, { value: "1" }), [404, 404]);
  });

  test("sets a default for all brokers, which one broker overrides and new topics get", async () => {
    const [shared, own] = [
      "/broker-configs/compression.type",
      `/brokers/${brokerId}/configs/compression.type`,
    ];
    await api.call("PUT", shared, { value: "lz4" });
    assert.equal((await get(own)).source, "DYNAMIC_DEFAULT_BROKER_CONFIG");
    assert.deepEqual(
      pluck(await get("/topics/new/default-configs?search=compression.type"), "value"),
      ["lz4"],
    );
    await api.call("PUT", own, { value: "zstd" });
    assert.deepEqual([await valueAt(shared), await valueAt(own)], ["lz4", "zstd"]);
    assert.ok(pluck(await get("/brokers/-/configs"), "value").includes("zstd"));
    for (const path of [shared, own]) assert.deepEqual(await outcome("DELETE", path), [204]);
    assert.deepEqual(await outcome("GET", shared), [404, 404]);
    assert.deepEqual(await outcome("GET", "/brokers/99/configs"), [404, 404]);
  });
});

test("reports a group's consumers and lag, and every link leads to its resource", async (t) => {
  await create("read");
  const entries = [0, 0, 0, 1].map((partition_id, at) => ({ id: `${at}`, partition_id }));
  await api.call("POST", "/topics/read/records:batch", { entries });
  const [groupId, kafka] = ["a/b <c>", new Kafka({ ...optionsOf("root"), clientId: "app" })];
  await using admin = kafka.admin();
  await admin.setOffsets({
    groupId,
    topic: "read",
    partitions: [
      { partition: 0, offset: 1 },
      { partition: 1, offset: 0 },
    ],
  });
  const path = `/consumer-groups/${encodeURIComponent(groupId)}`;
  const idle = await get(`${path}/lag-summary`);
  assert.deepEqual(
    [idle.total_lag, idle.max_lag, idle.max_lag_partition_id, idle.max_lag_consumer_id],
    [3, 2, 0, ""],
  );

  const consumer = kafka.consumer({ groupId });
  t.after(() => consumer.disconnect());
  await consumer.subscribe({ topics: ["read"] });
  await new Promise(
    (resolve) =>
      void consumer.run({ autoCommit: false, eachMessage: async (each) => resolve(each) }),
  );
  const [group] = (await get("/consumer-groups")).data;
  assert.deepEqual(group, await get(path));
  assert.deepEqual(
    [group.state, group.is_simple, group.partition_assignor !== ""],
    ["STABLE", false, true],
  );
  const [lag] = (await get(`${path}/lags?sort=-lag`)).data;
  assert.deepEqual(
    [lag.current_offset, lag.log_end_offset, lag.lag, lag.client_id],
    [1, 3, 2, "app"],
  );
  assert.deepEqual(await outcome("GET", "/consumer-groups/none/lags"), [404, 404]);

  const links = new Set([`${api.url}/v3/clusters`, `${base}${path}/lags`]);
  const kinds = new Set<string>();
  for (const link of links) {
    const response = await fetch(link);
    const text = await response.text();
    assert.equal(response.status, /partitions\/\d+\/reassignment$/.test(link) ? 404 : 200, link);
    if (response.ok) kinds.add(JSON.parse(text).kind);
    const found = [...text.matchAll(/"(?:self|related)":"([^"]+)"/g)].map(([, url]) => url!);
    for (const url of found) if (!/configs\/|\/topics\/(?!read|-)/.test(url)) links.add(url);
  }
  for (const kind of [
    "Broker",
    "Replica",
    "Partition",
    "Consumer",
    "ConsumerAssignment",
    "ConsumerLag",
  ]) {
    assert.ok(kinds.has(`Kafka${kind}`) && kinds.has(`Kafka${kind}List`), kind);
  }
});

test("creates, finds and deletes ACLs, which bind the user's requests", async () => {
  for (const name of ["ann-1", "secret"]) await create(name);
  const acl = {
    resource_type: "TOPIC",
    resource_name: "ann-",
    pattern_type: "PREFIXED",
    principal: "User:ann",
    host: "*",
    operation: "READ",
    permission: "ALLOW",
  };
  assert.equal((await ann.call("POST", "/topics/ann-1/records", {})).body.error_code, 40301);
  assert.deepEqual(await outcome("POST", "/acls", acl), [201]);
  assert.deepEqual(
    await outcome("POST", "/acls:batch", { data: [{ ...acl, operation: "WRITE" }] }),
    [201],
  );
  const matching = await get("/acls?pattern_type=MATCH&resource_name=ann-1");
  assert.deepEqual(pluck(matching, "operation"), ["READ", "WRITE"]);

  assert.deepEqual(pluck((await ann.call("GET", "/topics")).body, "topic_name"), ["ann-1"]);
  const { body: own } = await ann.call("GET", "/topics/ann-1?include_authorized_operations=true");
  assert.deepEqual(own.authorized_operations, ["READ", "WRITE", "DESCRIBE"]);
  assert.deepEqual((await ann.call("GET", "/topics/-/configs")).body.data, []);
  assert.equal((await ann.call("DELETE", "/topics/ann-1")).body.error_code, 40301);
  assert.equal((await ann.call("POST", "/topics/ann-1/records", {})).body.error_code, 200);
  assert.equal((await ann.call("POST", "/topics/secret/records", {})).body.error_code, 40301);

  assert.deepEqual(await outcome("DELETE", "/acls?principal=User:ann"), [400, 400]);
  const { body } = await api.call("DELETE", `/acls?${new URLSearchParams(acl).toString()}`);
  assert.deepEqual(
    [body.data, pluck(await get("/acls"), "operation")],
    [[matching.data[0]], ["WRITE"]],
  );
});

test("names the reason why v2 wrote nothing", async () => {
  const headers = { "content-type": "application/vnd.kafka.json.v2+json" };
  const codeOf = async (url: string) => {
    const response = await fetch(url, {
      method: "POST",
      headers,
      body: '{"records":[{"value":1}]}',
    });
    return [response.status, JSON.parse(await response.text()).error_code];
  };
  await create("small");
  assert.deepEqual(await codeOf(`${api.url}/topics/missing`), [404, 40401]);
  assert.deepEqual(await codeOf(`${api.url}/topics/small/partitions/7`), [404, 40402]);
  assert.deepEqual(await codeOf(`${ann.url}/topics/small`), [403, 40301]);
});
