// Aborts a transaction while most of its messages are still waiting for buffer space.

import assert from "node:assert/strict";
import { test } from "node:test";
import { settingsOf } from "../../src/api/client-settings.ts";
import { KafkaProducer } from "../../src/api/kafka-producer.ts";
import { Session } from "../../src/api/session.ts";
import { realRandom } from "../../../../protocol/src/adapters/random.ts";
import { coordinateTransactions } from "../fake-transactions.ts";
import { Stage } from "../stage.ts";

test("a commit after an abort waits for its own records", async () => {
  const stage = new Stage();
  const broker = stage.broker();
  broker.addTopic("t", 1);
  const ends = coordinateTransactions(broker, 2);
  const settings = settingsOf({ brokers: "broker1:9092" }, { ...stage.ports, random: realRandom });
  const options = { transactionalId: "x", bufferMemory: 10_000, batchSize: 1_000 };
  const producer = new KafkaProducer(new Session(settings), options);
  const first = await stage.settled(producer.transaction());
  await stage.settled(first.send({ topic: "t", messages: [{ value: "first" }] }));
  const messages = Array.from({ length: 10 }, () => ({ value: "v".repeat(100) }));
  let refused = 0;
  for (let count = 0; count < 18; count++) {
    first.send({ topic: "t", messages }).catch(() => (refused += 1));
  }
  await stage.settled(first.abort());
  assert.ok(refused > 10, `${refused} of 18 were refused`);

  const second = await stage.settled(producer.transaction());
  let isOpen = true;
  broker.spoil = ({ name }) => (name === "Produce" && isOpen ? "reset before" : undefined);
  const end: string[] = [];
  const sent = second.send({ topic: "t", messages: [{ value: "payment" }] });
  void sent.then(() => end.push("acknowledged"));
  const committed = second.commit().then(() => end.push("committed"));
  for (let turn = 0; turn < 50; turn++) {
    stage.pass(10);
    await new Promise<void>((resolve) => setImmediate(resolve));
  }
  assert.deepEqual(end, []);
  isOpen = false;
  await stage.settled(committed);
  assert.deepEqual(end, ["acknowledged", "committed"]);
  assert.deepEqual(ends, [false, true]);
});
