// The client against a broker with the API versions of Kafka 2.1.

import { strict as assert } from "node:assert";
import { after, before, describe, it } from "node:test";
import type { ClientError } from "../../src/index.ts";
import { Kafka } from "../../src/index.ts";
import { until } from "../../../../test/support/kafka-client.ts";
import type { OldKafka } from "../../../../test/support/old-kafka.ts";
import { startOldKafka } from "../../../../test/support/old-kafka.ts";

let broker: OldKafka;
let kafka: Kafka;
before(async () => {
  broker = await startOldKafka();
  kafka = new Kafka({ brokers: broker.bootstrapServers });
});
after(async () => await broker.stop());

async function newTopic(topic: string, numPartitions = 1): Promise<string> {
  await using admin = kafka.admin();
  await admin.createTopics({ topics: [{ topic, numPartitions }] });
  return topic;
}

describe("Kafka 2.1", () => {
  it("commits a transaction after an aborted one", async () => {
    const topic = await newTopic("transactions");
    await using producer = kafka.producer({ transactionalId: "t" });
    const transact = (value: string) =>
      producer.transaction(async (transaction) => {
        await transaction.send({ topic, messages: [{ value }] });
        if (value === "no") throw new Error(value);
      });
    await transact("a");
    await assert.rejects(transact("no"), /^Error: no$/);
    await transact("b");
    const read: string[] = [];
    await using consumer = kafka.consumer({ groupId: "reader" });
    await consumer.subscribe({ topic, fromBeginning: true });
    await consumer.run({ eachMessage: ({ message }) => void read.push(String(message.value)) });
    await until("both", () => read.length === 2);
    assert.deepEqual(read, ["a", "b"]);
  });

  it("describes the cluster", async () => {
    await using admin = kafka.admin();
    const { brokers, clusterId, controller } = await admin.describeCluster();
    assert.deepEqual([brokers.length, controller], [1, brokers[0]?.nodeId]);
    assert.match(clusterId, /^[\w-]{22}$/);
  });

  it("changes one config of a topic and keeps the others", async () => {
    const topic = await newTopic("configured");
    await using admin = kafka.admin();
    const set = (name: string, value: string | null) =>
      admin.alterConfigs({
        resources: [{ type: 2, name: topic, configEntries: [{ name, value }] }],
      });
    const own = async () => {
      const { resources } = await admin.describeConfigs({ resources: [{ type: 2, name: topic }] });
      const changed = resources[0]!.configEntries.filter(({ isDefault }) => !isDefault);
      return changed.map(({ configName, configValue }) => `${configName}=${configValue}`);
    };
    await set("retention.ms", "5000");
    await set("cleanup.policy", "compact");
    assert.deepEqual((await own()).toSorted(), ["cleanup.policy=compact", "retention.ms=5000"]);
    await set("retention.ms", null);
    assert.deepEqual(await own(), ["cleanup.policy=compact"]);
  });

  it("rejects a static member with an explanation", async () => {
    const topic = await newTopic("static");
    await using consumer = kafka.consumer({ groupId: "g", groupInstanceId: "one" });
    await consumer.subscribe({ topic });
    const run = consumer.run({ eachMessage: () => {} });
    await assert.rejects(run, (error: ClientError) => {
      assert.equal(error.code, "UNSUPPORTED_VERSION");
      assert.match(error.message, /does not support groupInstanceId \(JoinGroupRequest v3\)/);
      return true;
    });
  });

  it("assigns a pattern subscriber its partitions before run() resolves", async () => {
    await newTopic("pattern-1", 3);
    await using consumer = kafka.consumer({ groupId: "p" });
    await consumer.subscribe({ topics: [/^pattern-/] });
    await consumer.run({ eachMessage: () => {} });
    assert.equal(consumer.assignment().length, 3);
  });
});
