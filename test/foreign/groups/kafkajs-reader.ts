// A kafkajs consumer that commits each record before reading the next. readers.ts defines its
// output.
//
//   node test/foreign/groups/kafkajs-reader.ts BOOTSTRAP TOPIC GROUP

import { Kafka, logLevel } from "kafkajs";
import type { ReaderEvent } from "./readers.ts";

const [bootstrap = "", topic = "", groupId = ""] = process.argv.slice(2);
const report = (event: ReaderEvent): void =>
  void process.stdout.write(`${JSON.stringify(event)}\n`);

const kafka = new Kafka({ clientId: "reader", brokers: [bootstrap], logLevel: logLevel.NOTHING });
const consumer = kafka.consumer({
  groupId,
  sessionTimeout: 6_000,
  rebalanceTimeout: 10_000,
  heartbeatInterval: 300,
  maxWaitTimeInMs: 200,
});
consumer.on(consumer.events.GROUP_JOIN, ({ payload }) => {
  report({ at: "assigned", partitions: payload.memberAssignment[topic] ?? [] });
});
await consumer.connect();
await consumer.subscribe({ topics: [topic], fromBeginning: true });
process.once("SIGTERM", () => void consumer.disconnect().then(() => process.exit(0)));
await consumer.run({
  autoCommit: false,
  eachMessage: async ({ partition, message }) => {
    const offset = Number(message.offset);
    report({ at: "read", partition, from: offset, to: offset });
    await consumer.commitOffsets([{ topic, partition, offset: String(offset + 1) }]);
    report({ at: "committed", partition, offset: offset + 1 });
  },
});
