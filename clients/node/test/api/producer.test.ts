// `kafka.producer()` against a real node: delivery, and the errors for messages that can't be sent.

import { strict as assert } from "node:assert";
import { after, before, describe, it } from "node:test";
import { realClock } from "../../../../protocol/src/adapters/clock.ts";
import { ClientError, Kafka } from "../../src/index.ts";
import type { KafkaProducer, Message, ProducerOptions } from "../../src/index.ts";
import { readFetched } from "../../src/fetched-records.ts";
import { TestClient, until } from "../../../../test/support/kafka-client.ts";
import type { TestedBroker } from "./broker.ts";
import { testedBroker } from "./broker.ts";

let node: TestedBroker;
let reader: TestClient;
before(async () => {
  node = await testedBroker();
  reader = new TestClient(node.bootstrapServers);
});
after(async () => {
  reader.close();
  await node.stop();
});

let topics = 0;
async function newTopic(partitions = 1): Promise<string> {
  const topic = `sent-${topics++}`;
  await reader.createTopic(topic, partitions);
  return topic;
}

async function withProducer<T>(
  options: ProducerOptions,
  run: (producer: KafkaProducer) => Promise<T>,
): Promise<T> {
  await using producer = new Kafka({ brokers: node.bootstrapServers }).producer(options);
  return await run(producer);
}

const texts = async (topic: string, partition = 0) =>
  (await reader.records(topic, partition)).map(
    ({ value }) => value && Buffer.from(value).toString(),
  );

async function committedTexts(topic: string): Promise<(string | null)[]> {
  const { records, abortedTransactions } = await reader.waitForCommitted(topic, 0, 0, 0);
  const read = readFetched(records!, 0, abortedTransactions ?? []);
  return read.records.map(({ value }) => value && Buffer.from(value).toString());
}

/** Waits first, because transaction markers reach the partitions shortly after the commit. */
async function assertCommitted(topic: string, expected: readonly string[]): Promise<void> {
  await until(
    "all committed records",
    async () => (await committedTexts(topic)).length >= expected.length,
  );
  assert.deepEqual(await committedTexts(topic), expected);
}

async function refused(sent: Promise<unknown>): Promise<ClientError> {
  const reason = await sent.then(
    () => assert.fail("it was accepted"),
    (error: unknown) => error,
  );
  assert.ok(reason instanceof ClientError, String(reason));
  return reason;
}

describe("send", () => {
  it("keeps working when a topic is recreated with fewer partitions", async () => {
    const topic = await newTopic(5);
    await withProducer({}, async (producer) => {
      const messages = Array.from({ length: 20 }, (_, at) => ({ key: `k${at}`, value: "v" }));
      await producer.send({ topic, messages });
      await using admin = new Kafka({ brokers: node.bootstrapServers }).admin();
      await admin.deleteTopics({ topics: [topic] });
      await reader.createTopic(topic, 1);
      // The first send finds out that the cached metadata is stale.
      await producer.send({ topic, messages: [{ partition: 0, value: "first" }] });
      const placed = await producer.send({ topic, messages });
      assert.deepEqual(
        placed.map(({ partition }) => partition),
        [0],
      );
    });
  });

  it("accepts strings, bytes, null, headers and timestamps, and returns the offsets", async () => {
    const topic = await newTopic();
    const messages: Message[] = [
      { value: "plain" },
      { key: "k", value: Buffer.from("bytes"), timestamp: "5", headers: { a: "1", b: ["2", "3"] } },
      { key: new Uint8Array([1, 2]), value: null },
      { key: "grüße", value: "é".repeat(100) },
    ];
    const placed = await withProducer({}, (producer) => producer.send({ topic, messages }));
    assert.deepEqual(placed, [{ topicName: topic, partition: 0, baseOffset: 0 }]);
    assert.deepEqual(await texts(topic), ["plain", "bytes", null, "é".repeat(100)]);
    const [, second, third, fourth] = await reader.records(topic, 0);
    assert.equal(second?.timestamp, 5);
    assert.deepEqual(
      second?.headers.map(({ key, value }) => `${key}=${Buffer.from(value!).toString()}`),
      ["a=1", "b=2", "b=3"],
    );
    assert.deepEqual([...third!.key!], [1, 2]);
    assert.equal(Buffer.from(fourth!.key!).toString(), "grüße");
  });

  it("sends the right bytes when batch memory is reused", async () => {
    const topic = await newTopic();
    const valueOf = (number: number) => `${number}`.padEnd(20_000 + ((number * 997) % 20_000), "x");
    let next = 0;
    await withProducer({ batchSize: 200_000 }, async (producer) => {
      const sending = async (): Promise<void> => {
        while (next < 200) await producer.send({ topic, messages: [{ value: valueOf(next++) }] });
      };
      await Promise.all([1, 2, 3, 4, 5, 6].map(sending));
    });
    const sent = (await texts(topic)).toSorted((a, b) => parseInt(a!) - parseInt(b!));
    assert.equal(sent.length, next);
    assert.ok(sent.every((text, number) => text === valueOf(number)));
  });

  it("treats a null timestamp as omitted, like kafkajs", async () => {
    const topic = await newTopic();
    const message = { value: "now", timestamp: null } as unknown as Message;
    await withProducer({}, (producer) => producer.send({ topic, messages: [message] }));
    const [record] = await reader.records(topic, 0);
    assert.ok(record!.timestamp > 1_700_000_000_000);
  });

  it("maps keys to the same partitions as the Java client", async () => {
    const topic = await newTopic(8);
    // Results of org.apache.kafka.common.utils.Utils.murmur2.
    const hashes = { "21": -973932308, foobar: -790332482, abc: 479470107 };
    await withProducer({}, async (producer) => {
      const partitionOf = async (key: string | Uint8Array) =>
        (await producer.send({ topic, messages: [{ key, value: "" }] }))[0]?.partition;
      for (const [key, hash] of Object.entries(hashes)) {
        assert.equal(await partitionOf(key), (hash & 0x7fff_ffff) % 8, key);
      }
      for (const key of ["grüße", "ü".repeat(600)]) {
        assert.equal(await partitionOf(key), await partitionOf(Buffer.from(key)));
      }
    });
  });

  it("splits a large send into ordered batches within bufferMemory", async () => {
    const topic = await newTopic();
    const messages = Array.from({ length: 5_000 }, (_, at) => ({ value: `${at}`.padEnd(100) }));
    const options = { batchSize: 20_000, bufferMemory: 50_000, compression: "gzip" } as const;
    const placed = await withProducer(options, (producer) => producer.send({ topic, messages }));
    assert.equal(placed[0]?.baseOffset, 0);
    assert.deepEqual(
      await texts(topic),
      messages.map(({ value }) => value),
    );
  });

  it("rejects sends once too many bytes are waiting", async () => {
    const topic = await newTopic();
    await withProducer({ bufferMemory: 10_000 }, async (producer) => {
      await producer.connect();
      const messages = [{ value: "x".repeat(1_000) }];
      const sent = Array.from({ length: 100 }, () => producer.send({ topic, messages }));
      const ends = await Promise.allSettled(sent);
      const failures = ends.filter((end) => end.status === "rejected");
      assert.ok(failures.length > 50 && failures.length < 95, `${failures.length}`);
      assert.match(
        String(failures[0]?.reason),
        /BUFFER_FULL: .*await send\(\) before sending more/,
      );
      assert.equal((await texts(topic)).length, 100 - failures.length);
    });
  });

  it("delivers pending messages on disconnect, and rejects later ones", async () => {
    const topic = await newTopic();
    const producer = new Kafka({ brokers: node.bootstrapServers }).producer({ linger: 60_000 });
    await producer.connect();
    const sent = producer.send({ topic, messages: [{ value: "late" }] });
    await producer.disconnect();
    await sent;
    assert.deepEqual(await texts(topic), ["late"]);
    const error = await refused(producer.send({ topic, messages: [{ value: "x" }] }));
    assert.match(error.message, /call connect\(\) to use it again/);
    await producer.connect();
    await producer.disconnect();
  });

  it("stops its linger timer on disconnect, so the process can exit", async (t) => {
    const topic = await newTopic();
    const started = t.mock.method(realClock, "startTimer");
    const stopped = t.mock.method(realClock, "stopTimer");
    const producer = new Kafka({ brokers: node.bootstrapServers }).producer({ linger: 60_000 });
    const sent = producer.send({ topic, messages: [{ value: "only" }] });
    await producer.disconnect();
    await sent;
    const linger = started.mock.calls.findLast(({ arguments: [delayMs] }) => delayMs === 60_000);
    assert.ok(linger !== undefined);
    assert.ok(stopped.mock.calls.some(({ arguments: [timer] }) => timer === linger.result));
  });

  it("delivers messages sent before the connection was open", async () => {
    const topic = await newTopic();
    const producer = new Kafka({ brokers: node.bootstrapServers }).producer({ linger: 60_000 });
    const sent = producer.send({ topic, messages: [{ value: "first" }] });
    await producer.flush();
    await sent;
    await producer.disconnect();
    await producer.connect();
    await producer.disconnect();
    assert.deepEqual(await texts(topic), ["first"]);
  });

  it("isn't affected if the caller empties its array right away", async () => {
    const topic = await newTopic();
    await withProducer({ bufferMemory: 1_000, batchSize: 500 }, async (producer) => {
      const messages: Message[] = [];
      const sendAndEmpty = (count: number) => {
        for (let left = count; left > 0; left--) messages.push({ value: "x".repeat(200) });
        const sent = producer.send({ topic, messages });
        messages.length = 0;
        return sent;
      };
      // The first send waits for the connection, the second for buffer space.
      await sendAndEmpty(10);
      await sendAndEmpty(10);
    });
    assert.equal((await texts(topic)).length, 20);
  });

  it("sends to partitions that have just been added, in order", async () => {
    const topic = await newTopic(1);
    await using admin = new Kafka({ brokers: node.bootstrapServers }).admin();
    await withProducer({}, async (producer) => {
      await producer.send({ topic, messages: [{ value: "first" }] });
      await admin.createPartitions({ topicPartitions: [{ topic, count: 3 }] });
      const sendTo = (...partitions: readonly number[]) =>
        producer.send({
          topic,
          messages: partitions.map((partition) => ({ partition, value: `${partition}` })),
        });
      const sent = [sendTo(0, 2, 1), sendTo(0, 1)];
      await Promise.all(sent);
      assert.deepEqual(await texts(topic, 0), ["first", "0", "0"]);
      assert.deepEqual(await texts(topic, 1), ["1", "1"]);
      assert.deepEqual(await texts(topic, 2), ["2"]);
      const wrong = refused(sendTo(7));
      await producer.send({ topic, messages: [{ partition: 0, value: "last" }] });
      assert.equal((await wrong).code, "UNKNOWN_TOPIC_OR_PARTITION");
    });
  });

  it("splits a batch that is larger than max.message.bytes", async () => {
    const topic = await newTopic();
    await using admin = new Kafka({ brokers: node.bootstrapServers }).admin();
    const configEntries = [{ name: "max.message.bytes", value: "20000" }];
    await admin.alterConfigs({ resources: [{ type: 2, name: topic, configEntries }] });
    const messages = Array.from({ length: 100 }, (_, at) => ({ value: `${at}`.padEnd(1_000) }));
    await withProducer({}, (producer) => producer.send({ topic, messages }));
    assert.deepEqual(
      await texts(topic),
      messages.map(({ value }) => value),
    );
  });

  it("doesn't delay other topics while one is being looked up", async () => {
    const topic = await newTopic();
    await withProducer({}, async (producer) => {
      const ends: string[] = [];
      const send = async (to: string, value: string) => {
        const sent = producer.send({ topic: to, messages: [{ value }] });
        await sent.catch((error: ClientError) => void ends.push(error.code));
        ends.push(value);
      };
      await send(topic, "a");
      await Promise.all([send("missing", "b"), send(topic, "c"), send(topic, "d")]);
      const code = "UNKNOWN_TOPIC_OR_PARTITION";
      assert.deepEqual(ends, ["a", "c", "d", code, "b"]);
    });
  });
});

describe("invalid input", () => {
  it("is rejected with advice on how to fix it", async () => {
    const topic = await newTopic(3);
    await withProducer({ retry: { retries: 2 } }, async (producer) => {
      const send = (to: string, message: unknown) =>
        producer.send({ topic: to, messages: [{ value: "fine" }, message as Message] });
      await assert.rejects(send(topic, {}), /messages\[1\].* value is missing; use null/);
      await assert.rejects(send(topic, { value: { a: 1 } }), /JSON\.stringify/);
      await assert.rejects(send(topic, { value: "", key: 7 }), /key has to be a string or bytes/);
      await assert.rejects(send(topic, { value: "", headers: { a: 1 } }), /header a has to be/);
      await assert.rejects(send(topic, { value: "", timestamp: "soon" }), /timestamp has to be/);
      assert.deepEqual(await texts(topic), []);
      const nowhere = await refused(send(topic, { value: "", partition: 3 }));
      assert.match(nowhere.message, /has partitions 0 to 2, but the message is for partition 3/);
      const missing = await refused(send("missing", { value: "" }));
      assert.equal(missing.code, "UNKNOWN_TOPIC_OR_PARTITION");
      assert.match(missing.message, /create it first/);
      const bad = await refused(send("no/such", { value: "" }));
      assert.equal(bad.code, "INVALID_TOPIC_EXCEPTION");
      const large = await refused(send(topic, { value: "x".repeat(2_000_000), partition: 0 }));
      assert.match(large.message, /MESSAGE_TOO_LARGE: .*max\.message\.bytes/);
    });
  });

  it("is detected before anything is sent", () => {
    const kafka = new Kafka({ brokers: "127.0.0.1:1" });
    assert.throws(() => kafka.producer({ acks: 1, idempotent: true }), /needs acks: -1/);
    assert.throws(
      () => kafka.producer({ lingerMs: 5 } as ProducerOptions),
      /did you mean linger\?/,
    );
  });
});

describe("transactions", () => {
  it("commit or abort atomically", async () => {
    const topic = await newTopic();
    await withProducer({ transactionalId: "t" }, async (producer) => {
      await assert.rejects(producer.send({ topic, messages: [] }), /within transaction\(\)/);
      const result = await producer.transaction(async (transaction) => {
        void transaction.send({ topic, messages: [{ value: "a" }] });
        return 7;
      });
      assert.equal(result, 7);
      const broken = producer.transaction(async (transaction) => {
        await transaction.send({ topic, messages: [{ value: "b" }] });
        throw new Error("changed my mind");
      });
      await assert.rejects(broken, /changed my mind/);
      const third = await producer.transaction();
      await third.send({ topic, messages: [{ value: "c" }] });
      await third.sendOffsets({
        consumerGroupId: "g",
        // Object keys are strings.
        topics: [{ topic, partitions: [{ partition: "0" as unknown as number, offset: "1" }] }],
      });
      await third.commit();
      assert.equal(third.isActive(), false);
      await assert.rejects(third.commit(), /INVALID_TXN_STATE/);
    });
    await assertCommitted(topic, ["a", "c"]);
  });

  it("abort if any message fails", async () => {
    const topic = await newTopic();
    await withProducer({ transactionalId: "u", retry: { retries: 1 } }, async (producer) => {
      const failed = producer.transaction(async (transaction) => {
        void transaction.send({ topic, messages: [{ value: "a" }] });
        void transaction.send({ topic: "missing", messages: [{ value: "a" }] });
      });
      assert.equal((await refused(failed)).code, "UNKNOWN_TOPIC_OR_PARTITION");
      await producer.transaction((transaction) => {
        void transaction.send({ topic, messages: [{ value: "b" }] });
      });
    });
    await assertCommitted(topic, ["b"]);
  });
});
