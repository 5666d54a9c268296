// Tests transactions with kafkajs 2.2, which uses the original transaction protocol (Produce 7):
// commit, abort, fencing and group offsets.

import assert from "node:assert/strict";
import { setTimeout as sleep } from "node:timers/promises";
import type { Producer } from "kafkajs";
import { Kafka, logLevel } from "kafkajs";
import { against, freshName } from "./harness.ts";
import { committedValues } from "./committed-values.ts";

/**
 * Retries on CONCURRENT_TRANSACTIONS, which kafkajs doesn't. Kafka returns it until the previous
 * transaction's markers are written.
 */
async function whenFree(ask: () => Promise<void>): Promise<void> {
  for (;;) {
    try {
      return await ask();
    } catch (error) {
      if ((error as { type?: string }).type !== "CONCURRENT_TRANSACTIONS") throw error;
      await sleep(50);
    }
  }
}

await against(async (checks, bootstrap) => {
  const kafka = new Kafka({
    clientId: "foreign",
    brokers: [bootstrap],
    logLevel: logLevel.NOTHING,
  });
  const admin = kafka.admin();
  await admin.connect();
  const producers: Producer[] = [];
  const connect = async (transactionalId: string): Promise<Producer> => {
    const producer = kafka.producer({
      ...{ transactionalId, maxInFlightRequests: 1, idempotent: true },
      retry: { retries: 3 },
    });
    await producer.connect();
    producers.push(producer);
    return producer;
  };
  const topicOf = async (): Promise<string> => {
    const topic = freshName("kafkajs");
    await admin.createTopics({ topics: [{ topic, numPartitions: 1 }] });
    return topic;
  };

  await checks.check("consumers read committed records and skip aborted ones", async () => {
    const topic = await topicOf();
    const producer = await connect(topic);
    for (const [value, isCommit] of [
      ["a", true],
      ["aborted", false],
      ["b", true],
    ] as const) {
      const transaction = await producer.transaction();
      await transaction.send({ topic, messages: [{ value }] });
      await (isCommit ? transaction.commit() : transaction.abort());
    }
    assert.deepEqual(await committedValues(bootstrap, topic), ["a", "b"]);
  });

  await checks.check(
    "a new producer fences the old one with the same transactional id",
    async () => {
      const topic = await topicOf();
      const older = await connect(topic);
      const open = await older.transaction();
      await open.send({ topic, messages: [{ value: "zombie" }] });
      const newer = await connect(topic);
      const transaction = await newer.transaction();
      await transaction.send({ topic, messages: [{ value: "new" }] });
      await transaction.commit();
      const { type } = await open.commit().then(
        () => ({ type: "committed" }),
        (error: Error & { type?: string }) => ({ type: error.type ?? error.message }),
      );
      assert.match(type, /PRODUCER_FENCED|INVALID_PRODUCER_EPOCH/);
      assert.deepEqual(await committedValues(bootstrap, topic), ["new"]);
      return type;
    },
  );

  await checks.check("group offsets commit and abort with the transaction", async () => {
    const topic = await topicOf();
    const producer = await connect(topic);
    const groupId = freshName("group");
    // A fresh Kafka takes a moment to load its coordinators, and kafkajs doesn't retry.
    const committedOffset = async (): Promise<string | undefined> => {
      const fetched = await admin.fetchOffsets({ groupId, topics: [topic] }).catch(() => []);
      return fetched[0]?.partitions[0]?.offset;
    };
    while ((await committedOffset()) === undefined) await sleep(100);
    for (const [offset, isCommit] of [
      ["5", true],
      ["9", false],
    ] as const) {
      const transaction = await producer.transaction();
      const topics = [{ topic, partitions: [{ partition: 0, offset }] }];
      const offsets = { consumerGroupId: groupId, topics };
      await whenFree(() => transaction.sendOffsets(offsets));
      await whenFree(() => (isCommit ? transaction.commit() : transaction.abort()));
    }
    assert.equal(await committedOffset(), "5");
  });

  for (const producer of producers) await producer.disconnect();
  await admin.disconnect();
});
