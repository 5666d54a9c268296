import assert from "node:assert/strict";
import { after, before, describe, it } from "node:test";
import type { KafkaAdmin } from "../../src/index.ts";
import {
  AclOperationTypes,
  AclPermissionTypes,
  AclResourceTypes,
  ClientError,
  ConfigResourceTypes,
  Kafka,
  ResourcePatternTypes,
} from "../../src/index.ts";
import { Gofka } from "../../../../src/library/index.ts";
import { producing } from "../../../../test/cli/verbs/records.ts";

const hasCode =
  (code: string) =>
  (error: unknown): boolean =>
    error instanceof ClientError && error.code === code;

describe("kafka.admin()", () => {
  let node: Gofka;
  let admin: KafkaAdmin;
  before(async () => {
    node = await Gofka.start({
      config: {
        "authorizer.class.name": "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
        "super.users": "User:ANONYMOUS",
      },
    });
    admin = new Kafka({ brokers: node.bootstrapServers }).admin();
  });
  after(async () => {
    await admin.disconnect();
    await node.stop();
  });

  it("creates topics, and returns false if they already exist", async () => {
    const topics = [{ topic: "orders", numPartitions: 2, replicationFactor: 1 }];
    assert.equal(await admin.createTopics({ topics }), true);
    assert.equal(await admin.createTopics({ topics }), false);
    assert.deepEqual(await admin.listTopics(), ["orders"]);
    const bad = [{ topic: "a/b" }, { topic: "c/d" }];
    await assert.rejects(
      admin.createTopics({ topics: bad }),
      /INVALID_TOPIC.*\(and 1 more errors\)/,
    );
    assert.equal(
      await admin.createPartitions({ topicPartitions: [{ topic: "orders", count: 3 }] }),
      true,
    );
    const { topics: found } = await admin.fetchTopicMetadata({ topics: ["orders"] });
    assert.deepEqual(
      found[0]!.partitions.map(({ leader }) => leader),
      [1, 1, 1],
    );
    await assert.rejects(
      admin.fetchTopicMetadata({ topics: ["nix"] }),
      hasCode("UNKNOWN_TOPIC_OR_PARTITION"),
    );
  });

  it("splits a large topic list across several controller requests", async () => {
    const names = Array.from({ length: 1_500 }, (_, number) => `many-${number}`);
    await admin.createTopics({ topics: names.map((topic) => ({ topic, numPartitions: 1 })) });
    assert.equal((await admin.listTopics()).length, 1_501);
    await admin.deleteTopics({ topics: names });
    assert.equal((await admin.listTopics()).length, 1);
  });

  it("looks up offsets, sets group offsets and deletes records", async () => {
    await producing(node, "orders", ["a", "b", "c"], 1);
    const offsets = await admin.fetchTopicOffsets("orders");
    assert.deepEqual(offsets[1], { partition: 1, offset: 3, high: 3, low: 0 });
    const young = await admin.fetchTopicOffsetsByTimestamp("orders", 32_503_680_000_000);
    assert.deepEqual(
      young.map(({ offset }) => offset),
      [0, 3, 0],
    );
    await admin.setOffsets({
      groupId: "g",
      topic: "orders",
      partitions: [{ partition: 1, offset: "1" }],
    });
    assert.deepEqual(await admin.fetchOffsets({ groupId: "g" }), [
      { topic: "orders", partitions: [{ partition: 1, offset: 1, metadata: "" }] },
    ]);
    assert.equal((await admin.describeGroupProgress(["g"]))[0]!.lag, 2);
    await admin.resetOffsets({ groupId: "g", topic: "orders" });
    assert.equal((await admin.describeGroupProgress(["g"]))[0]!.lag, 0);
    await admin.deleteTopicRecords({ topic: "orders", partitions: [{ partition: 1, offset: 2 }] });
    assert.equal((await admin.fetchTopicOffsets("orders"))[1]!.low, 2);
    assert.deepEqual(
      (await admin.listGroups()).groups.map(({ groupId }) => groupId),
      ["g"],
    );
    await admin.deleteGroups(["g"]);
    await assert.rejects(admin.deleteGroups(["g"]), hasCode("GROUP_ID_NOT_FOUND"));
  });

  it("changes only the configs that are named", async () => {
    const resource = { type: ConfigResourceTypes.TOPIC, name: "orders" };
    const change = async (name: string, value: string | null) =>
      await admin.alterConfigs({ resources: [{ ...resource, configEntries: [{ name, value }] }] });
    await change("retention.ms", "5000");
    await change("max.message.bytes", "999");
    const own = async () => {
      const { resources } = await admin.describeConfigs({ resources: [resource] });
      const set = resources[0]!.configEntries.filter(({ isDefault }) => !isDefault);
      return set.map(({ configName, configValue }) => `${configName}=${configValue}`).toSorted();
    };
    assert.deepEqual(await own(), ["max.message.bytes=999", "retention.ms=5000"]);
    await change("retention.ms", null);
    assert.deepEqual(await own(), ["max.message.bytes=999"]);
    await assert.rejects(change("retention.ms", "soon"), hasCode("INVALID_CONFIG"));
  });

  it("creates and deletes ACLs, users and quotas", async () => {
    const acl = {
      ...{ resourceType: AclResourceTypes.TOPIC, resourceName: "orders" },
      ...{ resourcePatternType: ResourcePatternTypes.LITERAL, principal: "User:alice", host: "*" },
      ...{ operation: AclOperationTypes.READ, permissionType: AclPermissionTypes.ALLOW },
    };
    assert.equal(await admin.createAcls({ acl: [acl] }), true);
    assert.deepEqual(await admin.describeAcls({ principal: "User:alice" }), [acl]);
    assert.deepEqual(await admin.deleteAcls({ filters: [{ principal: "User:alice" }] }), [acl]);
    assert.deepEqual(await admin.describeAcls(), []);

    const mechanism = "SCRAM-SHA-256";
    await admin.alterScramUsers({ upsertions: [{ user: "alice", mechanism, password: "s" }] });
    assert.deepEqual(
      (await admin.describeScramUsers()).map(({ user }) => user),
      ["alice"],
    );
    await admin.alterScramUsers({ deletions: [{ user: "alice", mechanism }] });
    assert.deepEqual(await admin.describeScramUsers(), []);

    const values = { producer_byte_rate: 1000 };
    await admin.alterQuotas([{ entity: { user: "alice" }, values }]);
    assert.deepEqual(await admin.describeQuotas(), [{ entity: { user: "alice" }, values }]);
    await admin.alterQuotas([{ entity: { user: "alice" }, values: { producer_byte_rate: null } }]);
    assert.deepEqual(await admin.describeQuotas(), []);
  });

  it("describes the cluster, quorum, features and log directories", async () => {
    const { brokers, clusterId } = await admin.describeCluster();
    assert.deepEqual([brokers.length, clusterId.length], [1, 22]);
    assert.equal((await admin.describeQuorum()).leaderId, 1);
    assert.ok((await admin.describeFeatures()).some(({ feature }) => feature === "gofka.version"));
    assert.equal((await admin.describeLogDirs({ topics: ["orders"] }))[0]!.replicas.length, 3);
    assert.deepEqual((await admin.listTransactions()).transactions, []);
    const producers = await admin.describeProducers([{ topic: "orders", partition: 1 }]);
    assert.equal(producers[0]!.error, null);
    const leaders = await admin.electLeaders("preferred", [{ topic: "orders", partition: 0 }]);
    assert.deepEqual(leaders, [{ topic: "orders", partition: 0, error: null }]);
    assert.deepEqual(await admin.listPartitionReassignments(), []);
  });

  it("describes and pings brokers, and lists the caller's operations", async () => {
    const { brokers, controller } = await admin.describeBrokers();
    const found = brokers.map(({ nodeId, rack, isFenced }) => [nodeId, rack, isFenced]);
    assert.deepEqual([found, controller], [[[1, null, false]], 1]);
    assert.equal(await admin.pingBroker(1), null);
    assert.notEqual(await admin.withTimeout(200).pingBroker(7), null);
    assert.ok((await admin.describeClusterOperations()).includes(AclOperationTypes.ALTER));
  });

  it("reports errors per topic and per config resource", async () => {
    const [orders, missing] = await admin.describeTopics(["orders", "nix"]);
    assert.deepEqual([orders!.error, orders!.partitions.length], [null, 3]);
    assert.equal(missing!.error?.code, "UNKNOWN_TOPIC_OR_PARTITION");
    assert.ok((await admin.describeTopics()).some(({ name }) => name === "orders"));
    const [known, unknown] = await admin.describeResourceConfigs([
      { type: "topic", name: "orders", keys: ["cleanup.policy"] },
      { type: "topic", name: "nix" },
    ]);
    assert.deepEqual(
      known!.configs.map(({ value }) => value),
      ["delete"],
    );
    assert.equal(unknown!.error?.code, "UNKNOWN_TOPIC_OR_PARTITION");
  });

  it("lists group states, and fetches the offsets of several groups", async () => {
    await admin.setOffsets({
      groupId: "many",
      topic: "orders",
      partitions: [{ partition: 1, offset: 3 }],
    });
    const { groups, errors } = await admin.listGroupStates();
    const listed = groups.find(({ groupId }) => groupId === "many");
    assert.deepEqual([listed?.state, listed?.coordinator, errors.size], ["Empty", 1, 0]);
    const fetched = await admin.fetchGroupOffsets(["many", "unknown"]);
    assert.deepEqual(
      fetched.map(({ offsets }) => offsets.map(({ offset }) => offset)),
      [[3], []],
    );
  });

  it("returns a topic's history, and rejects an invalid query", async () => {
    const { events, silent } = (await admin.describeHistory({ topic: "orders" }))!;
    assert.deepEqual([events[0]!.because, silent], ["the topic was created", []]);
    await assert.rejects(admin.describeHistory({ limit: 1.5 }), TypeError);
  });

  it("shares connections and listeners with a client that has a shorter timeout", async () => {
    const apis: string[] = [];
    const remove = admin.on(admin.events.REQUEST, ({ payload }) => apis.push(payload.apiName));
    await admin.withTimeout(5_000).listTopics();
    remove();
    assert.deepEqual(apis, ["Metadata"]);
    assert.throws(() => admin.withTimeout(0), TypeError);
  });
});
