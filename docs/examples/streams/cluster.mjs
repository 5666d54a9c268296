// Shared by the examples in this folder: starts a node, creates topics, and reads and writes them.
// Set KAFKA_BROKERS=localhost:9092 to use your own cluster.

import { Gofka } from "gofka";
import { Kafka } from "gofka/client";

export async function openCluster(topics) {
  const node = process.env.KAFKA_BROKERS ? undefined : await Gofka.start();
  const brokers = [process.env.KAFKA_BROKERS ?? node.bootstrapServers];
  const kafka = new Kafka({ brokers });
  const admin = kafka.admin();
  await admin.createTopics({
    topics: Object.entries(topics).map(([topic, numPartitions]) => ({ topic, numPartitions })),
  });
  await admin.disconnect();

  return {
    brokers,

    async write(topic, messages) {
      const producer = kafka.producer();
      await producer.send({ topic, messages });
      await producer.disconnect();
    },

    /** Reads until `isComplete` accepts the latest value of each key, and returns those values. */
    async read(topic, isComplete) {
      const consumer = kafka.consumer({ groupId: `readers of ${topic}` });
      await consumer.subscribe({ topic, fromBeginning: true });
      const latest = new Map();
      for await (const { key, value } of consumer) {
        latest.set(String(key), String(value));
        if (isComplete(latest)) break;
      }
      await consumer.disconnect();
      return [...latest].sort(([a], [b]) => (a < b ? -1 : 1));
    },

    async close() {
      await node?.stop();
    },
  };
}
