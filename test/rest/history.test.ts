// The overview, the history, past moments and change notices, against one node.

import assert from "node:assert/strict";
import { after, before, describe, it } from "node:test";
import type { KafkaAdmin } from "../../clients/node/src/index.ts";
import {
  AclOperationTypes,
  AclPermissionTypes,
  AclResourceTypes,
  ResourcePatternTypes,
} from "../../clients/node/src/index.ts";
import { pause } from "../../protocol/src/base/timers.ts";
import { openCluster, serveApi, serveNode } from "./served-api.ts";

type Change = { type: string; subject: string; sentence: string; from_ms: number; to_ms: number };

describe("history routes", () => {
  let api: Awaited<ReturnType<typeof serveNode>>;
  let admin: KafkaAdmin;
  const get = async (path: string) => {
    const { status, body } = await api.call("GET", path);
    assert.equal(status, 200, JSON.stringify(body));
    return body;
  };
  /** Repeats a request until `holds` accepts its response. */
  const until = async <Body>(path: string, holds: (body: Body) => boolean): Promise<Body> => {
    for (let tries = 1; ; tries++) {
      const body = await get(path);
      if (holds(body)) return body;
      assert.ok(tries < 200, JSON.stringify(body));
      await pause(50);
    }
  };
  const changes = async (query: string): Promise<Change[]> => (await get(`/history?${query}`)).data;
  const setRetention = (value: string) =>
    admin.alterConfigs({
      resources: [{ type: 2, name: "orders", configEntries: [{ name: "retention.ms", value }] }],
    });
  const deny = (resourceType: number, resourceName: string) =>
    admin.createAcls({
      acl: [
        {
          ...{ resourceType, resourceName, resourcePatternType: ResourcePatternTypes.LITERAL },
          ...{ principal: "User:ANONYMOUS", host: "*" },
          ...{ operation: AclOperationTypes.ALL, permissionType: AclPermissionTypes.DENY },
        },
      ],
    });

  before(async () => {
    api = await serveNode({
      config: {
        "authorizer.class.name": "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
        "allow.everyone.if.no.acl.found": true,
        "group.initial.rebalance.delay.ms": 0,
      },
    });
    admin = api.kafka.admin();
  });
  after(async () => {
    await admin.disconnect();
    await api.close();
  });

  it("describes a new cluster as healthy and empty", async () => {
    const { status, headline, topics_count, groups_count, has_history, hidden } =
      await get("/overview");
    assert.deepEqual(
      [status, topics_count, groups_count, has_history, hidden],
      ["ok", 0, 0, true, []],
    );
    assert.equal(headline, "The cluster is healthy: its node is up.");
  });

  it("streams a notice when a topic is created", async () => {
    const response = await fetch(`${api.clusterUrl}/events`);
    const reader = response.body!.pipeThrough(new TextDecoderStream()).getReader();
    const next = async () => JSON.parse((await reader.read()).value!.slice("data: ".length));
    assert.deepEqual((await next()).changed, []);
    const configEntries = [{ name: "retention.ms", value: "1000000" }];
    await admin.createTopics({
      topics: [{ topic: "orders", numPartitions: 2, configEntries }, { topic: "secret" }],
    });
    const { changed, is_reachable } = await next();
    assert.deepEqual([changed, is_reachable], [["topics", "settings"], true]);
    await reader.cancel();
  });

  it("filters, searches and pages the changes, and marks them on the timeline", async () => {
    await setRetention("2000000");
    const { data } = await until<{ data: Change[] }>(
      "/history?page_size=1",
      (page) => page.data[0]!.type === "settings",
    );
    const [setting] = data as [Change];
    assert.deepEqual(
      [data.length, setting.sentence],
      [1, "retention.ms set to 2000000 (was 1000000)"],
    );
    const subjects = async (query: string) => (await changes(query)).map(({ subject }) => subject);
    assert.deepEqual(await subjects("topic_name=orders"), ["orders", "orders:0-1"]);
    assert.deepEqual(await subjects("search=SECRET"), ["secret:0"]);
    assert.deepEqual(await subjects(`type=settings&to_ms=${setting.to_ms - 1}`), []);
    assert.deepEqual(await subjects(`from_ms=${setting.to_ms}`), ["orders"]);
    assert.equal((await api.call("GET", "/history?topic_name=a&node_id=1")).status, 400);
    assert.equal((await get("/timeline")).marks.at(-1).at_ms, setting.to_ms);
    assert.deepEqual((await get("/timeline?to_ms=5000")).marks, []);
  });

  it("shows a topic and the cluster as they were", async () => {
    const [setting, creation] = (await changes("topic_name=orders")) as [Change, Change];
    await admin.createPartitions({ topicPartitions: [{ topic: "orders", count: 4 }] });
    const then = await get(`/topics/orders/moment?at_ms=${setting.to_ms - 1}`);
    assert.deepEqual(
      then.partitions.map((each: { leader_id: number }) => each.leader_id),
      [1, 1],
    );
    const [{ value, current_value }] = then.settings;
    assert.deepEqual([value, current_value], ["1000000", "2000000"]);
    assert.deepEqual(
      (await get(`/topics/orders/moment?at_ms=${creation.from_ms - 1}`)).partitions,
      [],
    );
    const { nodes, partitions } = await get(`/moment?at_ms=${setting.to_ms}`);
    assert.deepEqual(
      [nodes[0].state, partitions.topics_count, partitions.partitions_count],
      ["serving", 2, 3],
    );
  });

  it("says from when on the history is recorded", async () => {
    for (const path of ["/moment", "/topics/orders/moment"]) {
      const { partitions, partitions_coverage: coverage } = await get(`${path}?at_ms=1000`);
      assert.deepEqual(
        [partitions, coverage.gap],
        [null, "The history doesn't reach back that far."],
      );
      assert.ok(coverage.since_ms > 1_000);
    }
  });

  for (const protocol of ["classic", "consumer"] as const) {
    it(`shows and explains a past assignment with the ${protocol} protocol`, async () => {
      const consumer = api.kafka.consumer({ groupId: protocol, protocol });
      await consumer.subscribe({ topics: ["orders", "secret"] });
      await consumer.run({ eachMessage: async () => {} });
      const path = `/consumer-groups/${protocol}`;
      const { assigned_ms: atMs } = await until<{ assigned_ms: number; members: unknown }>(
        `${path}/moment?at_ms=${2 ** 50}`,
        ({ members }) => members !== null,
      );
      await consumer.disconnect();
      const [{ topics }] = (await get(`${path}/moment?at_ms=${atMs}`)).members;
      assert.deepEqual(Object.fromEntries(topics.map(Object.values)), {
        orders: "0-3",
        secret: "0",
      });
      const earlier = await get(`${path}/moment?at_ms=${atMs - 60_000}`);
      assert.deepEqual([earlier.members, earlier.members_coverage.since_ms], [null, atMs]);
      assert.deepEqual((await get(`${path}/moment?at_ms=${2 ** 50}`)).members, []);
      const [episode] = (await get(`${path}/explanation`)).episodes;
      assert.match(episode.sentences[0], /1 member joined and 1 member left/);
    });
  }

  it("lists a group that is behind, with the reason", async () => {
    const producer = api.kafka.producer();
    await producer.send({ topic: "orders", messages: [{ partition: 0, value: "a" }] });
    await producer.disconnect();
    await admin.setOffsets({
      groupId: "<b>idle",
      topic: "orders",
      partitions: [{ partition: 0, offset: 0 }],
    });
    const { lagging_groups: groups, topics_count, stored_bytes } = await get("/overview");
    const idle = groups.find(
      (each: { consumer_group_id: string }) => each.consumer_group_id === "<b>idle",
    );
    assert.deepEqual([idle.lag, idle.topic_names, topics_count], [1, ["orders"], 2]);
    assert.match(idle.reason, /no members/);
    assert.ok(stored_bytes > 0);
    assert.equal((await get("/series?span=day")).step_ms, 300_000);
    assert.equal((await api.call("GET", "/series?topic_name=a&consumer_group_id=b")).status, 400);
  });

  it("reuses the figures of a large cluster until something changes", async () => {
    const partitionsAre = (count: number) =>
      until<{ partitions_count: number; as_of_ms: number }>(
        "/overview",
        (each) => each.partitions_count === count,
      );
    await admin.createTopics({ topics: [{ topic: "wide", numPartitions: 3_000 }] });
    let previousMs = (await partitionsAre(3_005)).as_of_ms;
    await until<{ as_of_ms: number }>("/overview", ({ as_of_ms: asOfMs }) => {
      const isReused = asOfMs === previousMs;
      previousMs = asOfMs;
      return isReused;
    });
    await admin.deleteTopics({ topics: ["wide"] });
    await partitionsAre(5);
  });

  it("serves the overview of a cluster without a history, and says that it keeps none", async (t) => {
    // The client returns null for Apache Kafka.
    t.mock.method(Object.getPrototypeOf(admin), "describeHistory", async () => null);
    const other = await serveApi(openCluster(api.node.bootstrapServers));
    try {
      const { body } = await other.call("GET", "/overview");
      assert.deepEqual([body.status, body.has_history, body.changes], ["ok", false, []]);
      for (const path of [
        "/history",
        "/timeline",
        "/series",
        "/moment?at_ms=1",
        "/consumer-groups/g/explanation",
      ]) {
        assert.equal((await other.call("GET", path)).body.error_code, 40410, path);
      }
    } finally {
      await other.close();
    }
  });

  it("hides what the caller may not describe, and says so", async () => {
    const { from_ms, to_ms } = (await changes("consumer_group_id=classic"))[0]!;
    const { members_coverage } = await get(`/consumer-groups/classic/moment?at_ms=${from_ms}`);
    await deny(AclResourceTypes.TOPIC, "secret");
    await deny(AclResourceTypes.GROUP, "consumer");
    await deny(AclResourceTypes.CLUSTER, "kafka-cluster");
    const { hidden, stored_bytes } = await until<{ hidden: string[]; stored_bytes: unknown }>(
      "/overview",
      (overview) => overview.hidden.length > 0,
    );
    assert.match(hidden[0]!, /You need DESCRIBE on the cluster/);
    assert.equal(stored_bytes, null);
    const past = await get(`/consumer-groups/classic/moment?at_ms=${members_coverage.since_ms}`);
    assert.deepEqual([past.hides_topics, past.members[0].topics.length], [true, 1]);
    for (const path of ["/topics/secret", "/consumer-groups/consumer"]) {
      assert.equal((await api.call("GET", `${path}/moment?at_ms=${to_ms}`)).status, 403);
    }
    assert.equal(
      (await admin.describeHistory({ group: "consumer", assignment: true }))!.assignment,
      undefined,
    );
    assert.doesNotMatch(JSON.stringify(await changes("include_internal=true")), /secret|ANONYMOUS/);
  });
});
