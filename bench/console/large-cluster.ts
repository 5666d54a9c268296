// Starts a node with 10,000 topics, 50,000 partitions and 10,000 groups. Its data directory is
// filled once and then reused. Run this file to look at the console of such a node:
//
//   node bench/console/large-cluster.ts [TOPICS]

import { tmpdir } from "node:os";
import { join } from "node:path";
import type { KafkaAdmin, KafkaProducer } from "../../clients/node/src/index.ts";
import { Kafka } from "../../clients/node/src/index.ts";
import type { Broker } from "../broker.ts";
import { freePort } from "../broker.ts";
import { startGofka } from "../gofka.ts";

export const TOPICS = 10_000;
const PARTITIONS = [0, 1, 2, 3, 4];
const TOPICS_AT_ONCE = 200;
/** One topic in this many has records. */
const WRITTEN_EVERY = 5;
const teams = ["billing", "catalog", "fraud", "orders", "payments", "search", "shipping", "users"];

const nameOf = (at: number, kind: string): string => `${teams[at % teams.length]}.${kind}-${at}`;
export const topicOf = (at: number): string => nameOf(at, "events");
export const groupOf = (at: number): string => nameOf(at, "worker");

export type LargeCluster = Broker & { readonly url: string };

/** There are as many groups as topics. Each has committed offsets in one topic. */
export async function startLargeCluster(topics = TOPICS): Promise<LargeCluster> {
  const dataDirectory = join(tmpdir(), `gofka-large-cluster-${topics}`);
  const port = await freePort();
  const node = await startGofka({
    dataDirectory,
    workers: 1,
    readyTimeoutMs: 600_000,
    settings: {
      "gofka.http.port": `${port}`,
      "log.retention.ms": "-1",
      "offsets.retention.minutes": `${365 * 24 * 60}`,
    },
  });
  try {
    await fill(node.bootstrap, topics);
  } catch (error) {
    await node.kill();
    throw new Error(`can't fill the node:\n${node.output().slice(-4_000)}`, { cause: error });
  }

  return { ...node, url: `http://127.0.0.1:${port}` };
}

async function fill(brokers: string, topics: number): Promise<void> {
  const kafka = new Kafka({ brokers, requestTimeout: 120_000 });
  await using admin = kafka.admin();
  await using producer = kafka.producer();
  // An interrupted run continues where it stopped.
  const { length: done } = (await admin.listGroups()).groups;
  for (
    let first = done === topics ? done : done - (done % TOPICS_AT_ONCE);
    first < topics;
    first += TOPICS_AT_ONCE
  ) {
    const length = Math.min(TOPICS_AT_ONCE, topics - first);
    const numbers = Array.from({ length }, (_, at) => first + at);
    await admin.createTopics({
      topics: numbers.map((at) => ({ topic: topicOf(at), numPartitions: PARTITIONS.length })),
    });
    await Promise.all(numbers.map((at) => writeAndCommit(admin, producer, at)));
    process.stderr.write(`\rfilled ${first + length} of ${topics} topics`);
  }
  process.stderr.write("\n");
}

async function writeAndCommit(admin: KafkaAdmin, producer: KafkaProducer, at: number) {
  const topic = topicOf(at);
  if (at % WRITTEN_EVERY === 0) {
    const messages = Array.from({ length: 5 + (at % 97) }, (_, id) => ({
      partition: id % PARTITIONS.length,
      key: `${id}`,
      value: JSON.stringify({ id, total: (id * at) % 500 }),
    }));
    await producer.send({ topic, messages });
  }
  const partitions = PARTITIONS.map((partition) => ({ partition, offset: 0 }));
  await admin.setOffsets({ groupId: groupOf(at), topic, partitions });
}

if (process.argv[1] === import.meta.filename) {
  const node = await startLargeCluster(Number(process.argv[2] ?? TOPICS));
  console.log(`${node.url}/console/ (Kafka clients: ${node.bootstrap})`);
  for (const signal of ["SIGINT", "SIGTERM"]) process.once(signal, () => void node.stop());
}
