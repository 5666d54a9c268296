// Keeps `gofka/client` programs running while cluster nodes are killed (-9) and paused. A producer
// sends numbers, and two group members copy them in transactions. In the end, each number must be
// in both topics exactly once.
//
//   node test/foreign/client-failover.ts [--minutes 20] [--against gofka|kafka]

import assert from "node:assert/strict";
import { setTimeout as sleep } from "node:timers/promises";
import { parseArgs } from "node:util";
import type { KafkaConsumer, KafkaProducer } from "../../clients/node/src/index.ts";
import { Kafka } from "../../clients/node/src/index.ts";
import { NODES, ThreeNodes } from "./cluster/three-nodes.ts";
import { Checks, whichBroker } from "./harness.ts";

const { values: given } = parseArgs({
  strict: false,
  options: { minutes: { type: "string", default: "20" } },
});
const PARTITIONS = 4;
const SEND_EVERY_MS = 20;
const FAULT_EVERY_MS = 15_000;
const PAUSE_MS = 5_000;
const QUIET_WITHIN_MS = 180_000;

const checks = new Checks();
const cluster = await ThreeNodes.start(whichBroker(), {
  settings: {
    "offsets.topic.replication.factor": "3",
    "transaction.state.log.replication.factor": "3",
    "transaction.state.log.min.isr": "2",
    "broker.session.timeout.ms": "3000",
    "broker.heartbeat.interval.ms": "500",
  },
});
const kafka = new Kafka({
  brokers: cluster.ports.map((port) => `127.0.0.1:${port}`),
  requestTimeout: 5_000,
  // Effectively unlimited retries: the test checks that no send fails.
  retry: { retries: 10_000 },
});

/** Copies its assigned partitions, committing each batch and its offsets in one transaction. */
async function copier(name: string): Promise<{ consumer: KafkaConsumer; producer: KafkaProducer }> {
  const producer = kafka.producer({ transactionalId: name, transactionTimeout: 20_000 });
  const consumer = kafka.consumer({ groupId: "copiers", sessionTimeout: 10_000 });
  await consumer.subscribe({ topic: "numbers", fromBeginning: true });
  await consumer.run({
    autoCommit: false,
    eachBatch: async ({ batch }) => {
      const { topic, partition, messages } = batch;
      await producer.transaction(async (transaction) => {
        const copies = messages.map(({ key, value }) => ({ key, value }));
        void transaction.send({ topic: "copies", messages: copies });
        const offset = batch.lastOffset() + 1;
        const topics = [{ topic, partitions: [{ partition, offset }] }];
        await transaction.sendOffsets({ consumer, topics });
      });
    },
  });
  return { consumer, producer };
}

/** Counts the occurrences of each number in the topic's committed records. */
async function countsOf(topic: string, total: number): Promise<Map<number, number>> {
  const counts = new Map<number, number>();
  await using consumer = kafka.consumer({ groupId: `readers of ${topic}` });
  await consumer.subscribe({ topic, fromBeginning: true });
  let lastNewMs = performance.now();
  await consumer.run({
    eachMessage: ({ message }) => {
      const number = Number(message.value);
      if (!counts.has(number)) lastNewMs = performance.now();
      counts.set(number, (counts.get(number) ?? 0) + 1);
    },
  });
  while (counts.size < total && performance.now() - lastNewMs < QUIET_WITHIN_MS) await sleep(200);
  // A duplicate may still arrive after the last new number.
  await sleep(3_000);
  return counts;
}

function isWhole(counts: ReadonlyMap<number, number>, total: number): string {
  const missing = Array.from({ length: total }, (_, at) => at).filter((each) => !counts.has(each));
  const doubled = [...counts].filter(([, count]) => count > 1).map(([number]) => number);
  assert.deepEqual(
    { missing: missing.slice(0, 20), doubled: doubled.slice(0, 20) },
    { missing: [], doubled: [] },
  );
  return `${total} messages`;
}

try {
  await using admin = kafka.admin();
  const configEntries = [{ name: "min.insync.replicas", value: "2" }];
  const plan = { numPartitions: PARTITIONS, replicationFactor: NODES, configEntries };
  await admin.createTopics({ topics: ["numbers", "copies"].map((topic) => ({ topic, ...plan })) });
  const copiers = [await copier("copier-1"), await copier("copier-2")];
  await using producer = kafka.producer();
  const refused: string[] = [];
  let total = 0;
  let isOver = false;
  const sending = (async () => {
    while (!isOver) {
      const value = String(total++);
      producer
        .send({ topic: "numbers", messages: [{ key: value, value }] })
        .catch((reason: unknown) => refused.push(`${value}: ${String(reason)}`));
      await sleep(SEND_EVERY_MS);
    }
    await producer.flush();
  })();
  const isWell = await checks.check("nodes recover from being killed and paused", async () => {
    const untilMs = performance.now() + Number(given.minutes) * 60_000;
    let faults = 0;
    for (; performance.now() < untilMs; faults++) {
      const at = faults % NODES;
      if (faults % 3 === 1) {
        process.kill(cluster.node(at).pid, "SIGSTOP");
        await sleep(PAUSE_MS);
        process.kill(cluster.node(at).pid, "SIGCONT");
      } else {
        await cluster.kill(at);
        await cluster.start(at);
      }
      await sleep(FAULT_EVERY_MS);
      if (faults % 10 === 9) console.log(`      ${faults + 1} faults, ${total} messages`);
    }
    return `${faults} faults`;
  });
  isOver = true;
  await sending;
  if (isWell) {
    await checks.check("no send failed", async () => assert.deepEqual(refused.slice(0, 5), []));
    await checks.check("each message was stored exactly once", async () =>
      isWhole(await countsOf("numbers", total), total),
    );
    await checks.check("each message was copied exactly once", async () =>
      isWhole(await countsOf("copies", total), total),
    );
  }
  for (const { consumer, producer: writer } of copiers) {
    await consumer.disconnect();
    await writer.disconnect({ timeout: 5_000 });
  }
} finally {
  await cluster.stopAll();
}
checks.finish();
process.exit();
