// Contents of the three-node samples. make-cluster.ts writes them with a released version, and the
// test reads them with the current one. Uses kafkajs, which finds each partition's leader.

import { join } from "node:path";
import { readFileSync, writeFileSync } from "node:fs";
import kafkajs, { CompressionTypes, Kafka, logLevel } from "kafkajs";
import { freePorts } from "../support/node-cluster.ts";

const PARTITIONS = 6;
const RECORDS = 4;
const TIME_MS = Date.UTC(2026, 0, 1);
const topic = "spread";
const groupId = "readers";
const configEntries = [
  { name: "retention.ms", value: "-1" },
  { name: "max.message.bytes", value: "54321" },
];

export const clusterConfig = {
  "offsets.topic.num.partitions": 3,
  "group.initial.rebalance.delay.ms": 0,
  // The committed offsets are as old as the sample, and must not expire.
  "offsets.retention.minutes": 2_000_000,
};

function clientOf(bootstrapServers: string): Kafka {
  const brokers = bootstrapServers.split(",");
  // Enough retries for leader elections on a busy machine.
  return new Kafka({ brokers, logLevel: logLevel.NOTHING, retry: { retries: 20 } });
}

export async function fillCluster(bootstrapServers: string): Promise<void> {
  const kafka = clientOf(bootstrapServers);
  const admin = kafka.admin();
  await admin.connect();
  const topics = [{ topic, numPartitions: PARTITIONS, configEntries }];
  await admin.createTopics({ topics: [{ topic: "deleted" }], waitForLeaders: true });
  await admin.createTopics({ topics, waitForLeaders: true });
  await admin.deleteTopics({ topics: ["deleted"] });
  const producer = kafka.producer();
  await producer.connect();
  const messages = Array.from({ length: PARTITIONS * RECORDS }, (_, at) => ({
    partition: at % PARTITIONS,
    key: `key ${at}`,
    value: at % 5 === 4 ? null : `value ${at}`,
    timestamp: String(TIME_MS + at),
  }));
  await producer.send({ topic, messages, compression: CompressionTypes.GZIP });
  await producer.disconnect();
  const partitions = Array.from({ length: PARTITIONS }, (_, partition) => {
    return { partition, offset: String(partition % RECORDS) };
  });
  await admin.setOffsets({ groupId, topic, partitions });
  await admin.disconnect();
}

/** Returns everything that a client can see, as JSON. */
export async function lookAtCluster(bootstrapServers: string): Promise<unknown> {
  const kafka = clientOf(bootstrapServers);
  const admin = kafka.admin();
  await admin.connect();
  const { clusterId, brokers } = await admin.describeCluster();
  const topics = await admin.listTopics();
  const ends = await admin.fetchTopicOffsets(topic);
  const committed = await admin.fetchOffsets({ groupId, topics: [topic] });
  const resources = [{ type: kafkajs.ConfigResourceTypes.TOPIC, name: topic }];
  const described = await admin.describeConfigs({ resources, includeSynonyms: false });
  const names = new Set(configEntries.map(({ name }) => name));
  const configs = described.resources[0]!.configEntries.filter(({ configName }) =>
    names.has(configName),
  ).map(({ configName, configValue }) => `${configName}=${configValue}`);
  await admin.disconnect();
  return {
    clusterId,
    brokers: brokers.map(({ nodeId }) => nodeId).toSorted((a, b) => a - b),
    topics: topics.filter((name) => !name.startsWith("__")).toSorted(),
    ends: ends.toSorted((a, b) => a.partition - b.partition),
    committed: committed[0]!.partitions.map(({ partition, offset }) => [partition, offset]),
    configs: configs.toSorted(),
    records: await readAll(kafka),
  };
}

async function readAll(kafka: Kafka): Promise<readonly string[]> {
  const consumer = kafka.consumer({ groupId: "whoever looks", maxWaitTimeInMs: 100 });
  await consumer.connect();
  await consumer.subscribe({ topic, fromBeginning: true });
  const read = new Set<string>();
  await new Promise<void>((resolve, reject) => {
    const eachMessage: Parameters<typeof consumer.run>[0] = {
      autoCommit: false,
      eachMessage: async ({ partition, message: { offset, timestamp, key, value } }) => {
        const text = value === null ? "nothing" : value.toString();
        read.add([partition, offset, timestamp, key!.toString(), text].join());
        if (read.size === PARTITIONS * RECORDS) resolve();
      },
    };
    consumer.run(eachMessage).catch(reject);
  });
  await consumer.disconnect();
  return [...read].toSorted();
}

type Plan = { readonly nodes: { port: number; controllerPort: number }[] };

/** The sample's original ports may be in use. */
export async function moveToFreePorts(folder: string): Promise<void> {
  const file = join(folder, "cluster.json");
  const plan = JSON.parse(readFileSync(file, "utf8")) as Plan;
  const ports = await freePorts(2 * plan.nodes.length);
  for (const node of plan.nodes)
    [node.port, node.controllerPort] = ports.splice(0, 2) as [number, number];
  writeFileSync(file, JSON.stringify(plan));
}
