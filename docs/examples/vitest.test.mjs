// With Vitest: npx vitest run

import { Gofka } from "gofka";
import { Kafka, logLevel } from "kafkajs";
import { afterAll, beforeAll, expect, test } from "vitest";

let node;
let producer;
let consumer;

beforeAll(async () => {
  node = await Gofka.start(); // any free port, data in memory
  const kafka = new Kafka({ brokers: [node.bootstrapServers], logLevel: logLevel.NOTHING });
  producer = kafka.producer();
  consumer = kafka.consumer({ groupId: "test" });
});

afterAll(async () => {
  await consumer?.disconnect();
  await producer?.disconnect();
  await node?.stop();
});

test("an order arrives", async () => {
  await producer.connect();
  await producer.send({ topic: "orders", messages: [{ value: "one coffee" }] });

  await consumer.connect();
  await consumer.subscribe({ topic: "orders", fromBeginning: true });
  const arrived = await new Promise((resolve) => {
    void consumer.run({ eachMessage: async ({ message }) => resolve(String(message.value)) });
  });
  expect(arrived).toBe("one coffee");
});
