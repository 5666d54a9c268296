// `kafka.consumer()` against a real node: every message arrives once and in order, even when one
// consumer takes over from another.

import { strict as assert } from "node:assert";
import { after, before, describe, it } from "node:test";
import { Kafka } from "../../src/index.ts";
import type { ConsumerOptions, KafkaConsumer, KafkaProducer } from "../../src/index.ts";
import { until } from "../../../../test/support/kafka-client.ts";
import type { TestedBroker } from "./broker.ts";
import { testedBroker } from "./broker.ts";

let node: TestedBroker;
let kafka: Kafka;
let producer: KafkaProducer;
before(async () => {
  node = await testedBroker();
  kafka = new Kafka({ brokers: node.bootstrapServers });
  producer = kafka.producer();
});
after(async () => {
  await producer.disconnect();
  await node.stop();
});

let names = 0;
async function newTopic(partitions = 1): Promise<string> {
  const topic = `read-${names++}`;
  await using admin = kafka.admin();
  await admin.createTopics({ topics: [{ topic, numPartitions: partitions }] });
  return topic;
}

const numbers = (count: number, from = 0) =>
  Array.from({ length: count }, (_, at) => String(from + at));

const sendAll = (topic: string, values: readonly string[], partition?: number) =>
  producer.send({ topic, messages: values.map((value) => ({ value, partition })) });

const consumerOf = (groupId: string, options: Partial<ConsumerOptions> = {}): KafkaConsumer =>
  kafka.consumer({ groupId, ...options });

/** Reads until `count` messages have arrived. */
async function read(topic: string, groupId: string, count: number): Promise<string[]> {
  const values: string[] = [];
  await using consumer = consumerOf(groupId);
  await consumer.subscribe({ topics: [topic], fromBeginning: true });
  await consumer.run({ eachMessage: ({ message }) => void values.push(String(message.value)) });
  await until(`${count} messages`, () => values.length >= count);
  return values;
}

describe("run", () => {
  it("delivers messages in order, and the next consumer resumes where the last one stopped", async () => {
    const topic = await newTopic();
    await sendAll(topic, numbers(1_000));
    assert.deepEqual(await read(topic, topic, 1_000), numbers(1_000));
    await sendAll(topic, numbers(10, 1_000));
    assert.deepEqual(await read(topic, topic, 10), numbers(10, 1_000));
  });

  it("delivers only messages sent after it resolves, and misses none of them", async () => {
    const topic = await newTopic(3);
    await sendAll(topic, ["early"]);
    const values: string[] = [];
    await using consumer = consumerOf(topic);
    await consumer.subscribe({ topic });
    await consumer.run({ eachMessage: ({ message }) => void values.push(String(message.value)) });
    for (const partition of [0, 1, 2]) await sendAll(topic, [`${partition}`], partition);
    await until("all partitions", () => values.length === 3);
    assert.deepEqual(values.toSorted(), ["0", "1", "2"]);
  });

  it("preserves key, timestamp and headers", async () => {
    const topic = await newTopic();
    const headers = { a: "1", b: ["2", Buffer.from("3")], __proto__x: "4", ["__proto__"]: "5" };
    await producer.send({
      topic,
      messages: [{ key: "k", value: null, timestamp: 7, headers }, { value: "plain" }],
    });
    await using consumer = consumerOf(topic);
    await consumer.subscribe({ topic, fromBeginning: true });
    const found = [];
    for await (const message of consumer) if (found.push(message) === 2) break;
    const [first, second] = found;
    assert.equal(String(first?.key), "k");
    assert.equal(first?.value, null);
    assert.deepEqual(
      [first?.topic, first?.partition, first?.offset, first?.timestamp],
      [topic, 0, 0, 7],
    );
    const texts = Object.entries(first!.headers).map(([name, value]) => `${name}=${String(value)}`);
    assert.deepEqual(texts, ["a=1", "b=2,3", "__proto__x=4", "__proto__=5"]);
    assert.deepEqual([second?.key, second?.headers], [null, {}]);
  });

  it("accepts fractional times and sizes", async () => {
    const topic = await newTopic();
    await sendAll(topic, ["a"]);
    const options = { maxWaitTimeInMs: 1_000 / 3, sessionTimeout: 50_000 / 3, maxBytes: 1e6 / 3 };
    await using consumer = consumerOf(topic, options);
    await consumer.subscribe({ topic, fromBeginning: true });
    const read = Promise.withResolvers<string>();
    await consumer.run({ eachMessage: ({ message }) => read.resolve(String(message.value)) });
    assert.equal(await read.promise, "a");
  });

  it("retries only the message whose handler failed", async () => {
    const topic = await newTopic();
    await sendAll(topic, numbers(5));
    const values: string[] = [];
    const crashes: boolean[] = [];
    let isBroken = true;
    await using consumer = consumerOf(topic);
    consumer.on(consumer.events.CRASH, ({ payload }) => void crashes.push(payload.restart));
    await consumer.subscribe({ topic, fromBeginning: true });
    await consumer.run({
      eachMessage: async ({ message }) => {
        values.push(String(message.value));
        if (message.offset !== 3 || !isBroken) return;
        isBroken = false;
        throw new Error("not now");
      },
    });
    await until("all messages", () => values.includes("4"));
    assert.deepEqual(values, ["0", "1", "2", "3", "3", "4"]);
    assert.deepEqual(crashes, []);
  });

  it("emits CRASH when the retries are used up, and restarts at the same message", async () => {
    const topic = await newTopic();
    await sendAll(topic, ["good", "poison", "last"]);
    const seen: string[] = [];
    await using consumer = consumerOf(topic, { retry: { retries: 2, initialRetryTime: 1 } });
    consumer.on("consumer.crash", ({ payload }) => void seen.push(`restart ${payload.restart}`));
    await consumer.subscribe({ topic, fromBeginning: true });
    await consumer.run({
      eachMessage: ({ message }) => {
        seen.push(String(message.value));
        if (message.offset === 1 && seen.length < 10) throw new Error("not yet");
      },
    });
    await until("the end", () => seen.includes("last") || seen.includes("restart false"));
    const round = ["poison", "poison", "poison", "restart true"];
    assert.deepEqual(seen, ["good", ...round, ...round, "poison", "last"]);
  });

  it("commits the messages before one that keeps failing", async () => {
    const topic = await newTopic();
    await sendAll(topic, numbers(4));
    const committed: number[] = [];
    await using consumer = consumerOf(topic);
    consumer.on("consumer.commit_offsets", ({ payload }) => {
      committed.push(payload.offsets[0]!.offset);
    });
    await consumer.subscribe({ topic, fromBeginning: true });
    await consumer.run({
      eachMessage: ({ message }) => assert.notEqual(message.offset, 3),
    });
    await until("the commit", () => committed.includes(3));
  });

  for (const where of ["consumer", "client"]) {
    it(`stops if restartOnFailure of the ${where} returns false`, async () => {
      const topic = await newTopic();
      await sendAll(topic, ["poison"]);
      const seen: string[] = [];
      const restartOnFailure = async (error: Error) => seen.push(error.message) < 2;
      const retry = { retries: 0, restartOnFailure };
      const client = new Kafka({ brokers: node.bootstrapServers, retry });
      await using consumer =
        where === "client" ? client.consumer({ groupId: topic }) : consumerOf(topic, { retry });
      const stopped = new Promise((resolve) => consumer.on("consumer.stop", resolve));
      await consumer.subscribe({ topic, fromBeginning: true });
      await consumer.run({ eachMessage: () => Promise.reject(new Error("never")) });
      await stopped;
      assert.deepEqual(seen, ["never", "never"]);
    });
  }

  it("can be disconnected inside restartOnFailure", async () => {
    const topic = await newTopic();
    await sendAll(topic, ["poison"]);
    const disconnected = Promise.withResolvers<void>();
    const restartOnFailure = async () => {
      disconnected.resolve(await consumer.disconnect());
      return false;
    };
    const consumer = consumerOf(topic, { retry: { retries: 0, restartOnFailure } });
    await consumer.subscribe({ topic, fromBeginning: true });
    await consumer.run({ eachMessage: () => Promise.reject(new Error("never")) });
    await disconnected.promise;
  });

  it("commits uncommittedOffsets() that are passed to commitOffsetsIfNecessary()", async () => {
    const topic = await newTopic();
    await sendAll(topic, numbers(3));
    const seen = Promise.withResolvers<unknown[]>();
    await using consumer = consumerOf(topic);
    await consumer.subscribe({ topic, fromBeginning: true });
    await consumer.run({
      autoCommit: false,
      eachBatch: async ({ batch, resolveOffset, uncommittedOffsets, commitOffsetsIfNecessary }) => {
        resolveOffset(1);
        try {
          const before = uncommittedOffsets();
          await commitOffsetsIfNecessary(before);
          seen.resolve([before, uncommittedOffsets(), batch.offsetLagLow()]);
        } catch (error) {
          seen.reject(error);
        }
      },
    });
    const before = { topics: [{ topic, partitions: [{ partition: 0, offset: 2 }] }] };
    assert.deepEqual(await seen.promise, [before, { topics: [] }, 2]);
    await consumer.disconnect();
    assert.deepEqual(await read(topic, topic, 1), ["2"]);
  });

  it("commits at autoCommitThreshold in commitOffsetsIfNecessary() without autoCommit", async () => {
    const topic = await newTopic();
    await sendAll(topic, numbers(3));
    const committed: number[] = [];
    const done = Promise.withResolvers<void>();
    await using consumer = consumerOf(topic);
    consumer.on("consumer.commit_offsets", ({ payload }) => {
      committed.push(payload.offsets[0]!.offset);
    });
    await consumer.subscribe({ topic, fromBeginning: true });
    await consumer.run({
      autoCommit: false,
      autoCommitThreshold: 2,
      eachBatch: async ({ batch, resolveOffset, commitOffsetsIfNecessary }) => {
        for (const { offset } of batch.messages) {
          resolveOffset(offset);
          await commitOffsetsIfNecessary();
        }
        done.resolve();
      },
    });
    await done.promise;
    assert.deepEqual(committed, [2]);
  });

  it("processes partitions concurrently, keeping each one in order", async () => {
    const topic = await newTopic(3);
    for (const partition of [0, 1, 2]) await sendAll(topic, numbers(20), partition);
    const seen: string[][] = [[], [], []];
    let [busy, most] = [0, 0];
    const allMet = Promise.withResolvers<void>();
    await using consumer = consumerOf(topic);
    await consumer.subscribe({ topic, fromBeginning: true });
    await consumer.run({
      partitionsConsumedConcurrently: 3,
      eachMessage: async ({ partition, message }) => {
        most = Math.max(most, ++busy);
        // Block until all three partitions are being processed.
        if (busy === 3) allMet.resolve();
        await allMet.promise;
        seen[partition]!.push(String(message.value));
        busy -= 1;
      },
    });
    await until("all committed records", () => seen.flat().length === 60);
    assert.deepEqual(seen, [numbers(20), numbers(20), numbers(20)]);
    assert.equal(most, 3);
  });
});

describe("eachBatch", () => {
  it("redelivers the messages that the handler didn't resolve", async () => {
    const topic = await newTopic();
    await sendAll(topic, numbers(10));
    const batches: string[][] = [];
    await using consumer = consumerOf(topic);
    await consumer.subscribe({ topic, fromBeginning: true });
    await consumer.run({
      eachBatchAutoResolve: false,
      eachBatch: async ({ batch, resolveOffset }) => {
        batches.push(batch.messages.map(({ value }) => String(value)));
        assert.equal(batch.highWatermark, 10);
        resolveOffset(String(batch.messages[3]?.offset ?? batch.lastOffset()));
      },
    });
    await until("the end", () => batches.at(-1)?.at(-1) === "9" && batches.length === 3);
    assert.deepEqual(batches, [numbers(10), numbers(6, 4), numbers(2, 8)]);
  });
});

describe("a slow handler", () => {
  it("catches up by receiving several fetches as one batch", async () => {
    const topic = await newTopic();
    const sizes: number[] = [];
    let sent = 0;
    await using consumer = consumerOf(topic);
    await consumer.subscribe({ topic });
    await consumer.run({
      eachBatch: async ({ batch }) => {
        sizes.push(batch.messages.length);
        const before = sent;
        await until("ten more", () => sent >= Math.min(before + 10, 50));
      },
    });
    for (; sent < 50; sent++) await sendAll(topic, [`${sent}`]);
    await until("all committed records", () => sizes.reduce((sum, size) => sum + size, 0) === 50);
    assert.ok(sizes.length < 15, `in ${sizes.length} batches: ${sizes.join()}`);
  });
});

describe("pause, resume and seek", () => {
  it("take effect after the current message", async () => {
    const topic = await newTopic();
    await sendAll(topic, numbers(6));
    const values: string[] = [];
    let goOn = (): void => {};
    await using consumer = consumerOf(topic);
    await consumer.subscribe({ topic, fromBeginning: true });
    await consumer.run({
      eachMessage: async ({ message, pause }) => {
        values.push(String(message.value));
        if (values.length === 2) goOn = pause();
        if (values.length === 4) consumer.seek({ topic, partition: 0, offset: "1" });
      },
    });
    await until("the pause", () => consumer.paused().length === 1);
    assert.deepEqual(values, ["0", "1"]);
    goOn();
    await until("the end", () => values.at(-1) === "5");
    assert.deepEqual(values, ["0", "1", "2", "3", "1", "2", "3", "4", "5"]);
    assert.throws(
      () => consumer.seek({ topic, partition: 1, offset: 0 }),
      /not assigned to this consumer/,
    );
    assert.throws(
      () => consumer.seek({ topic, partition: 0, offset: -1 }),
      /non-negative integer, not -1/,
    );
  });
});

describe("assign", () => {
  it("reads the given partitions from the given offsets, or resumes at the committed ones", async () => {
    const topic = await newTopic(2);
    for (const partition of [0, 1]) await sendAll(topic, numbers(5), partition);
    const readFrom = async (offset: number | undefined, count: number): Promise<string[]> => {
      await using consumer = consumerOf(topic, { offsetReset: "earliest" });
      consumer.assign([{ topic, partition: 1, ...(offset === undefined ? {} : { offset }) }]);
      const values: string[] = [];
      await consumer.run({ eachMessage: ({ message }) => void values.push(String(message.value)) });
      await until("all committed records", () => values.length >= count);
      return values;
    };
    assert.deepEqual(await readFrom(3, 2), ["3", "4"]);
    await sendAll(topic, ["5"], 1);
    assert.deepEqual(await readFrom(undefined, 1), ["5"]);
  });

  it("can't be combined with subscribe", async () => {
    const consumer = consumerOf("none");
    await consumer.subscribe({ topic: "a" });
    assert.throws(
      () => consumer.assign([{ topic: "a", partition: 0 }]),
      /only once, and not after subscribe/,
    );
  });
});

describe("offsets", () => {
  it("can be committed manually", async () => {
    const topic = await newTopic();
    await sendAll(topic, numbers(5));
    const consumer = consumerOf(topic);
    await consumer.subscribe({ topic, fromBeginning: true });
    let seen = 0;
    await consumer.run({ autoCommit: false, eachMessage: () => void (seen += 1) });
    await until("all messages", () => seen === 5);
    await consumer.commitOffsets([{ topic, partition: 0, offset: "3", metadata: "by hand" }]);
    await consumer.disconnect();
    assert.deepEqual(await read(topic, topic, 2), ["3", "4"]);
  });

  it("are committed atomically with a transaction's messages", async () => {
    const [from, to] = [await newTopic(), await newTopic()];
    await sendAll(from, ["a", "b"]);
    const consumer = consumerOf(from);
    await consumer.subscribe({ topic: from, fromBeginning: true });
    await using writer = kafka.producer({ transactionalId: from });
    const copied = new Promise<void>((resolve, reject) => {
      const eachBatch = async ({
        batch,
      }: {
        batch: { messages: readonly { value: Buffer | null }[] };
      }) => {
        try {
          await writer.transaction(async (transaction) => {
            const messages = batch.messages.map(({ value }) => ({ value: `${String(value)}!` }));
            await transaction.send({ topic: to, messages });
            const partitions = [{ partition: 0, offset: messages.length }];
            await transaction.sendOffsets({ consumer, topics: [{ topic: from, partitions }] });
          });
          resolve();
        } catch (reason) {
          reject(reason as Error);
        }
      };
      void consumer.run({ autoCommit: false, eachBatch });
    });
    await copied;
    await consumer.disconnect();
    assert.deepEqual(await read(to, to, 2), ["a!", "b!"]);
    await sendAll(from, ["c"]);
    assert.deepEqual(await read(from, from, 1), ["c"]);
  });
});

for (const protocol of ["classic", "consumer"] as const) {
  describe(`group members, ${protocol} protocol`, () => {
    it("hand over partitions without losing or repeating a message", async () => {
      const topic = await newTopic(4);
      const values: string[] = [];
      const events: string[] = [];
      const member = async (name: string): Promise<KafkaConsumer> => {
        const consumer = consumerOf(`${topic}-${protocol}`, {
          protocol,
          heartbeatInterval: 100,
          partitionAssigners: ["cooperative-sticky"],
          onPartitionsRevoked: async (partitions) => {
            await new Promise((resolve) => setImmediate(resolve));
            events.push(`${name} gives ${partitions.length}`);
          },
        });
        await consumer.subscribe({ topics: [new RegExp(`^${topic}$`)], fromBeginning: true });
        await consumer.run({
          eachMessage: async ({ message }) => {
            await new Promise((resolve) => setImmediate(resolve));
            values.push(String(message.value));
          },
        });
        return consumer;
      };
      const first = await member("first");
      assert.equal(first.assignment().length, 4);
      const sending = (async () => {
        for (let at = 0; at < 2_000; at += 20) await sendAll(topic, numbers(20, at));
      })();
      const second = await member("second");
      await until(
        "both have two",
        () => first.assignment().length === 2 && second.assignment().length === 2,
      );
      assert.deepEqual(events, ["first gives 2"]);
      await first.disconnect();
      await sending;
      await until("all committed records", () => values.length >= 2_000);
      await second.disconnect();
      assert.deepEqual(
        values
          .map(Number)
          .toSorted((a, b) => a - b)
          .map(String),
        numbers(2_000),
      );
    });
  });
}
