// A small service that reads orders and writes an invoice after every third order of a customer.
import { CompressionTypes, Kafka, logLevel } from "kafkajs";

const kafka = new Kafka({
  clientId: "invoices",
  brokers: process.env.KAFKA_BROKERS.split(","),
  logLevel: logLevel.ERROR,
});

const admin = kafka.admin();
await admin.connect();
await admin.createTopics({
  topics: [
    { topic: "orders", numPartitions: 2 },
    { topic: "invoices", numPartitions: 1 },
  ],
});
await admin.disconnect();

const producer = kafka.producer({ idempotent: true, maxInFlightRequests: 1 });
const consumer = kafka.consumer({ groupId: "invoices", sessionTimeout: 30_000 });
await producer.connect();
await consumer.connect();
await consumer.subscribe({ topics: ["orders"], fromBeginning: true });

const open = new Map();
await consumer.run({
  eachMessage: async ({ message }) => {
    const customer = message.key.toString();
    const orders = [...(open.get(customer) ?? []), message.value.toString()];
    open.set(customer, orders.length === 3 ? [] : orders);
    if (orders.length < 3) return;
    await producer.send({
      topic: "invoices",
      compression: CompressionTypes.GZIP,
      messages: [{ key: customer, value: orders.join(" + "), headers: { currency: "EUR" } }],
    });
  },
});

process.once("SIGTERM", async () => {
  await consumer.disconnect();
  await producer.disconnect();
});
