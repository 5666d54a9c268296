// Stopping or seeking while handlers are running: their finished work is committed exactly once.

import { strict as assert } from "node:assert";
import { after, before, describe, it } from "node:test";
import { Kafka } from "../../src/index.ts";
import type { KafkaConsumer } from "../../src/index.ts";
import { until } from "../../../../test/support/kafka-client.ts";
import type { TestedBroker } from "./broker.ts";
import { testedBroker } from "./broker.ts";

let node: TestedBroker;
let kafka: Kafka;
before(async () => {
  node = await testedBroker();
  const logger = {
    debug() {},
    info() {},
    warn() {},
    error: (text: string) => void logged.push(text),
  };
  kafka = new Kafka({ brokers: node.bootstrapServers, logger });
});
after(async () => await node.stop());

const logged: string[] = [];
let names = 0;

/** Creates a topic with ten messages, and a consumer that reads it from the beginning. */
async function reader(): Promise<{ topic: string; consumer: KafkaConsumer }> {
  const topic = `interrupted-${names++}`;
  await using admin = kafka.admin();
  await admin.createTopics({ topics: [{ topic, numPartitions: 1 }] });
  await using producer = kafka.producer();
  const messages = Array.from({ length: 10 }, (_, at) => ({ value: `${at}` }));
  await producer.send({ topic, messages });
  const consumer = kafka.consumer({ groupId: topic });
  await consumer.subscribe({ topic, fromBeginning: true });
  return { topic, consumer };
}

async function committed(groupId: string): Promise<number | undefined> {
  await using admin = kafka.admin();
  return (await admin.fetchOffsets({ groupId }))[0]?.partitions[0]?.offset;
}

describe("stopping while a handler is running", () => {
  for (const [what, offset, leaves] of [
    ["commits the whole batch", 10, false],
    ["commits only the resolved offsets if the handler noticed the stop", 4, true],
  ] as const) {
    it(what, async () => {
      const { topic, consumer } = await reader();
      const [begun, goOn] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()];
      await consumer.run({
        eachBatch: async ({ isRunning, resolveOffset }) => {
          begun.resolve();
          await goOn.promise;
          if (leaves && !isRunning()) resolveOffset(3);
        },
      });
      await begun.promise;
      const stopped = consumer.disconnect();
      goOn.resolve();
      await stopped;
      assert.equal(await committed(topic), offset);
    });
  }

  it("still lets the handler commit", async () => {
    const { topic, consumer } = await reader();
    const [begun, goOn] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()];
    await consumer.run({
      autoCommit: false,
      eachMessage: async ({ partition, message }) => {
        begun.resolve();
        await goOn.promise;
        await consumer.commitOffsets([{ topic, partition, offset: message.offset + 1 }]);
      },
    });
    await begun.promise;
    const stopped = consumer.disconnect();
    goOn.resolve();
    await stopped;
    assert.equal(await committed(topic), 1);
  });
});

describe("stopping during startup", () => {
  for (const answers of [1, 2, 3, 4, 5]) {
    it(`works after ${answers} responses`, async () => {
      const consumer = kafka.consumer({ groupId: "beginning" });
      await consumer.subscribe({ topic: "not-there-yet" });
      let received = 0;
      const stopped = new Promise<void>((resolve) => {
        consumer.on("consumer.network.request", () => {
          if (++received === answers) resolve(consumer.disconnect());
        });
      });
      await consumer.run({ eachMessage: () => {} });
      await stopped;
    });
  }
});

describe("seek", () => {
  it("takes effect when called during a batch", async () => {
    const { topic, consumer } = await reader();
    const firsts: (number | null)[] = [];
    await consumer.run({
      eachBatch: ({ batch }) => {
        firsts.push(batch.firstOffset());
        if (firsts.length === 1) consumer.seek({ topic, partition: 0, offset: 7 });
      },
    });
    await until("the next batch", () => firsts.length === 2);
    await consumer.disconnect();
    assert.deepEqual(firsts, [0, 7]);
  });

  it("sets where the group's next consumer starts, regardless of the current message", async () => {
    const { topic, consumer } = await reader();
    await consumer.run({
      eachMessage: ({ message }) => {
        if (message.offset !== 5) return;
        consumer.seek({ topic, partition: 0, offset: 2 });
        void consumer.stop();
      },
    });
    await until("its end", () => consumer.assignment().length === 0);
    await consumer.disconnect();
    assert.equal(await committed(topic), 2);
  });
});

describe("a failing listener", () => {
  it("is logged and doesn't block the consumer", async () => {
    const { topic, consumer } = await reader();
    consumer.on("consumer.end_batch_process", () => {
      throw new Error("at once");
    });
    const later = () => Promise.reject(new Error("later"));
    consumer.on("consumer.commit_offsets", later as () => void);
    await consumer.run({ eachMessage: () => {} });
    await until("all committed records", async () => (await committed(topic)) === 10);
    await consumer.disconnect();
    assert.match(logged.join(), /a listener for consumer.end_batch_process failed: .*at once/);
    assert.match(logged.join(), /a listener for consumer.commit_offsets failed: .*later/);
  });
});

describe("autoCommitInterval", () => {
  it("commits on time even if no further message arrives", async () => {
    const { topic, consumer } = await reader();
    await consumer.run({ autoCommitInterval: 400, eachMessage: () => {} });
    await until("the commit", async () => (await committed(topic)) === 10);
    await consumer.disconnect();
  });
});
