// With Node's own runner: node --test

import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { Gofka } from "gofka";
import { Kafka, logLevel } from "kafkajs";

let node;
let producer;
let consumer;

before(async () => {
  node = await Gofka.start(); // any free port, data in memory
  const kafka = new Kafka({ brokers: [node.bootstrapServers], logLevel: logLevel.NOTHING });
  producer = kafka.producer();
  consumer = kafka.consumer({ groupId: "test" });
});

after(async () => {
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
  assert.equal(arrived, "one coffee");
});
