// Argument validation: typos are rejected, and harmless extra properties are accepted.

import { strict as assert } from "node:assert";
import { after, before, describe, it } from "node:test";
import type { KafkaAdmin, KafkaConsumer, KafkaProducer } from "../../src/index.ts";
import { Kafka } from "../../src/index.ts";
import { until } from "../../../../test/support/kafka-client.ts";
import type { TestedBroker } from "./broker.ts";
import { testedBroker } from "./broker.ts";

const topic = "arguments";
const messages = [{ value: "v" }];

let node: TestedBroker;
let kafka: Kafka;
let clients: { producer: KafkaProducer; consumer: KafkaConsumer; admin: KafkaAdmin };
before(async () => {
  node = await testedBroker();
  kafka = new Kafka({ brokers: node.bootstrapServers });
  const consumer = kafka.consumer({ groupId: "arguments" });
  clients = { producer: kafka.producer(), consumer, admin: kafka.admin() };
  await clients.admin.createTopics({ topics: [{ topic, numPartitions: 2 }] });
  await consumer.subscribe({ topic });
  await consumer.run({ eachMessage: () => {} });
});
after(async () => {
  await Promise.all(Object.values(clients).map((client) => client.disconnect()));
  await node.stop();
});

/** Calls a method without type checks, as JavaScript can. */
async function call(client: object, method: string, ...given: unknown[]): Promise<unknown> {
  return await Reflect.apply(Reflect.get(client, method) as () => unknown, client, given);
}

type Slip = readonly [method: string, given: readonly unknown[], problem: RegExp];

const slips: Readonly<Record<keyof typeof clients, readonly Slip[]>> = {
  producer: [
    ["send", [{ topic, messages, acks: 0 }], /acks is an option of kafka\.producer\(\)/],
    ["send", [{ topic, messages, compression: 1 }], /compression is an option of kafka\.producer/],
    ["send", [{ topic, messages, partition: 1 }], /partition belongs in each message/],
    ["send", [{ topic, messages, key: "k" }], /key belongs in each message/],
    ["send", [{ topic, message: messages }], /did you mean messages\?/],
    ["send", [{ topic, messages: [{ value: "v", partiton: 1 }] }], /did you mean partition\?/],
    ["send", [{ topic, messages: [{ value: "v", header: {} }] }], /did you mean headers\?/],
    ["send", [{ topic, messages: [{ value: "v", Key: "k" }] }], /did you mean key\?/],
    ["send", [{ topic, messages: [{ value: "v", kye: "k" }] }], /did you mean key\?/],
    ["send", [{ topic, messages: [{ value: "v", headers: new Map() }] }], /headers have to be/],
    ["send", [{ topic, messages: [{ value: "v", partition: "length" }] }], /partition has to be/],
    ["send", [{ topic, messages: [{ value: "v", timestamp: "Infinity" }] }], /timestamp has to/],
    ["send", [], /needs an object/],
    ["sendBatch", [{ topicMessages: [{ topic, messages }], acks: 1 }], /acks is an option of/],
    ["sendBatch", [{ topicMessage: [] }], /did you mean topicMessages\?/],
    ["disconnect", [{ timout: 5 }], /did you mean timeout\?/],
    ["on", ["producer.connect"], /listener has to be a function/],
  ],
  consumer: [
    ["subscribe", [{ topic, fromBegining: true }], /did you mean fromBeginning\?/],
    ["subscribe", [{ topic, from_beginning: true }], /did you mean fromBeginning\?/],
    ["subscribe", [{ topic, fromBeginning: "false" }], /fromBeginning has to be true or false/],
    ["subscribe", [{ topics: topic }], /topics has to be an array/],
    ["subscribe", [{ topic, offsetReset: "earliest" }], /did you mean fromBeginning\?/],
    ["subscribe", [{ topic, partitions: [0] }], /partitions has to be omitted: use assign/],
    ["seek", [{ topic, partition: 0, offset: null }], /seek needs offset/],
    ["seek", [{ topic, partition: 0, offset: true }], /offset has to be a whole number/],
    ["pause", [[{ topic, partitons: [0] }]], /did you mean partitions\?/],
    ["run", [{ partitionsConsumedConcurrently: Infinity }], /has to be a number from 1 to/],
    ["pause", [[topic]], /is not an object/],
    ["commitOffsets", [[{ topic, offset: 0 }]], /needs partition/],
    ["assign", [[{ topic, partition: 0, ofset: 5 }]], /did you mean offset\?/],
  ],
  admin: [
    ["createTopics", [{ topics: [{ topic: "a", numPartition: 3 }] }], /mean numPartitions\?/],
    ["createTopics", [{ topics: [{ topic: "b", partitions: 3 }] }], /mean numPartitions\?/],
    ["createTopics", [{ topics: [{ topic: "c", configs: {} }] }], /mean configEntries\?/],
    ["createTopics", [{ topics: [{ topic: "d" }], dryRun: true }], /mean validateOnly\?/],
    ["createTopics", [{ topics: [{ topic: "e" }], numPartitions: 3 }], /set it on each topic/],
    ["deleteTopics", [{ topics: ["f"], validateOnly: true }], /validateOnly has to be omitted/],
    ["deleteTopics", [{ topics: "g" }], /topics has to be an array/],
    ["deleteGroups", ["h"], /groupIds has to be an array/],
    ["deleteAcls", [{ filters: [{ name: topic }] }], /has no option name/],
    ["deleteTopicRecords", [{ topic, partitions: [{ partition: 0, offset: "" }] }], /offset/],
    ["resetOffsets", [{ groupId: "i", topic, earlest: true }], /did you mean earliest\?/],
    ["resetOffsets", [{ groupId: "i", topic, fromBeginning: true }], /did you mean earliest\?/],
    ["fetchTopicOffsetsByTimestamp", [topic, "soon"], /timestamp has to be/],
    ["electLeaders", ["prefered"], /type has to be one of preferred, unclean/],
    ["listOffsets", [[{ topic, partition: 0, at: "first" }]], /at has to be/],
    ["alterQuotas", [[], { validateonly: true }], /did you mean validateOnly\?/],
    ["updateFeatures", [[{ feature: "f", level: 1, type: "down" }]], /type has to be one of/],
    ["createDelegationToken", [{ lifetime: 5 }], /did you mean lifetimeMs\?/],
    [
      "alterConfigs",
      [{ resources: [{ type: 2, name: topic, configEntries: [{ name: "retention.ms" }] }] }],
      /needs value/,
    ],
    [
      "alterPartitionReassignments",
      [{ topics: [{ topic, partitionAssignment: [{ partition: 0, replica: [1] }] }] }],
      /did you mean replicas\?/,
    ],
  ],
};

for (const name of ["consumer", "admin", "producer"] as const) {
  describe(`the ${name}`, () => {
    for (const [method, given, message] of slips[name]) {
      it(`rejects ${method}(${JSON.stringify(given).slice(1, -1)})`, async () => {
        await assert.rejects(call(clients[name], method, ...given), { name: "TypeError", message });
      });
    }
  });
}

describe("a transaction", () => {
  it("rejects options that belong to the producer", async () => {
    await using producer = kafka.producer({ transactionalId: "arguments" });
    const transaction = await producer.transaction();
    await assert.rejects(call(transaction, "send", { topic, messages, acks: 1 }), /acks is an/);
    await call(transaction, "send", { topic, messages, acks: -1 });
    await transaction.commit();
  });
});

describe("extra properties", () => {
  it("from kafkajs are accepted if they have no effect", async () => {
    const { admin } = clients;
    const topics = [{ topic: "extra", numPartitions: null, owner: "billing" }];
    await call(admin, "createTopics", { topics, waitForLeaders: true, timeout: 5_000 });
    await using producer = kafka.producer({ compression: "gzip" });
    const options = { acks: -1, compression: 1, timeout: 30_000 };
    await call(producer, "send", { topic: "extra", messages, ...options });
    await call(producer, "sendBatch", { topicMessages: [{ topic, messages }], ...options });
    await call(admin, "fetchOffsets", { groupId: "arguments", resolveOffsets: false });
    await call(admin, "deleteTopics", { topics: ["extra"], timeout: 5_000 });
  });

  it("on a consumed message or batch are accepted by send", async () => {
    await using producer = kafka.producer();
    const consumed = { topic: "other", partition: 1, offset: "7", size: 9, attributes: 0 };
    const own = {
      batchContext: {},
      isControlRecord: false,
      timestamp: -1,
      id: 1,
      seq: 2,
      day: 3,
      type: "t",
    };
    const batch = { topic, partition: 1, highWatermark: 8 };
    const sent = await call(producer, "send", {
      ...batch,
      messages: [{ value: "v", ...consumed, ...own }],
    });
    assert.equal((sent as { partition: number }[])[0]?.partition, 1);
  });
});

describe("a partition", () => {
  it("returned by assignment() or paused() can be paused and resumed on its own", () => {
    const { consumer } = clients;
    consumer.pause(consumer.assignment().filter(({ partition }) => partition === 1));
    assert.deepEqual(consumer.paused(), [{ topic, partition: 1 }]);
    consumer.resume(consumer.paused());
    assert.deepEqual(consumer.paused(), []);
  });

  it("can be passed as a string", async () => {
    await using consumer = kafka.consumer({ groupId: "text" });
    await using producer = kafka.producer();
    await producer.send({ topic, messages: [{ value: "v", partition: 0 }] });
    await call(consumer, "assign", [{ topic, partition: "0", offset: "0" }]);
    let count = 0;
    await consumer.run({ eachMessage: () => void count++ });
    await until("a message", () => count > 0);
    await call(consumer, "pause", [{ topic, partitions: ["0"] }]);
    assert.deepEqual(consumer.paused(), [{ topic, partition: 0 }]);
    await call(consumer, "seek", { topic, partition: "0", offset: 1 });
    await consumer.commitOffsets();
    await call(consumer, "commitOffsets", [{ topic, partition: "0", offset: "1" }]);
  });
});

describe("new Kafka()", () => {
  for (const [ca, problem] of [
    [{ file: "ca.p12", pasword: "x" }, /did you mean password\?/],
    [{ path: "ca.pem" }, /ssl: ca needs file/],
    [5, /ssl: ca is not an object/],
  ] as const) {
    it(`rejects ssl: { ca: ${JSON.stringify(ca)} }`, () => {
      assert.throws(() => new Kafka({ brokers: "127.0.0.1:1", ssl: { ca: ca as never } }), problem);
    });
  }
});
