// The promise wrapper against fake brokers. The node's own tests use it against a real node.

import assert from "node:assert/strict";
import { test } from "node:test";
import { ClientError } from "../src/client-error.ts";
import { Client } from "../src/promises.ts";
import { ErrorCode } from "../../../protocol/src/kafka/error-codes.ts";
import { Stage } from "./stage.ts";

function stageWith(partitions = 3) {
  const stage = new Stage();
  const broker = stage.broker();
  broker.addTopic("words", partitions);
  const options = { bootstrap: [broker.address], requestTimeoutMs: 200, retryBackoffMs: 5 };
  return { stage, broker, client: new Client(stage.ports, options) };
}

test("a record with a partition doesn't overtake one that waits for metadata", async () => {
  const { stage, client } = stageWith(1);
  const producer = client.producer();
  const sent = await stage.settled(
    Promise.all([
      producer.send("words", { key: "k", value: "one" }),
      producer.send("words", { partition: 0, value: "two" }),
    ]),
  );
  assert.deepEqual(
    sent.map(({ offset }) => offset),
    [0, 1],
  );
});

test("sends records with the same key to one partition, and reads them back intact", async () => {
  const { stage, client } = stageWith();
  const producer = client.producer();
  const headers = { trace: "1", empty: null };
  const sent = await stage.settled(
    Promise.all([
      producer.send("words", { key: "k", value: "one", headers, timestampMs: 42 }),
      producer.send("words", { key: "k", value: "two" }),
      producer.send("words", { key: "k", value: null }),
    ]),
  );
  const { partition } = sent[0]!;
  assert.deepEqual(
    sent,
    [0, 1, 2].map((offset) => ({ partition, offset })),
  );
  const consumer = client.consumer([{ topic: "words", partition, offset: 0 }]);
  const records = await stage.settled(consumer.next());
  assert.equal(records!.length, 3);
  const { key, value, timestamp, topic, headers: read } = records![0]!;
  const text = (bytes: Uint8Array | null) => bytes && new TextDecoder().decode(bytes);
  assert.deepEqual([topic, text(key), text(value), timestamp], ["words", "k", "one", 42]);
  assert.deepEqual(
    read.map((header) => [header.key, text(header.value)]),
    [
      ["trace", "1"],
      ["empty", null],
    ],
  );
  assert.equal(records![2]!.value, null);
  consumer.close();
  assert.equal(await consumer.next(), undefined);
});

test("fills one partition after another with records that have no key", async () => {
  const { stage, broker, client } = stageWith();
  const producer = client.producer();
  for (let round = 0; round < 6; round++) {
    for (let i = 0; i < 10; i++) void producer.send("words", { value: `${round}.${i}` });
    await stage.settled(producer.flush());
  }
  for (const partition of broker.topics.get("words")!) {
    assert.deepEqual([partition.batches.length, partition.end], [2, 20]);
  }
});

test("iterates over records, and closes the consumer when the loop ends", async () => {
  const { stage, client } = stageWith(1);
  const producer = client.producer();
  for (let i = 0; i < 5; i++) void producer.send("words", { value: String(i), partition: 0 });
  await stage.settled(producer.flush());
  const read: number[] = [];
  const loop = async () => {
    for await (const { offset } of client.consumer([{ topic: "words", partition: 0, offset: 1 }])) {
      read.push(offset);
      if (offset === 4) break;
    }
  };
  await stage.settled(loop());
  assert.deepEqual(read, [1, 2, 3, 4]);
});

test("distinguishes refused from unknown outcomes", async () => {
  const { stage, broker, client } = stageWith();
  await stage.settled(client.partitionCount("words"));
  const kindOf = async (errorCode: number) => {
    broker.spoil = ({ name }) => (name === "Produce" ? { errorCode } : undefined);
    const sending = client.producer({ attemptsMax: 2 }).send("words", { value: "x" });
    const error: unknown = await stage.settled(sending.then(null, (reason: unknown) => reason));
    assert.ok(error instanceof ClientError);
    return `${error.kind} ${error.code}`;
  };
  assert.equal(await kindOf(ErrorCode.INVALID_RECORD), "refused INVALID_RECORD");
  assert.equal(await kindOf(ErrorCode.REQUEST_TIMED_OUT), "unknown REQUEST_TIMED_OUT");
});

test("looks up offsets and partition counts, and fails for missing ones", async () => {
  const { stage, client } = stageWith();
  const producer = client.producer();
  await stage.settled(producer.send("words", { value: "x", partition: 1 }));
  assert.equal(await stage.settled(client.offsetAt("words", 1, -1)), 1);
  assert.equal(await stage.settled(client.offsetAt("words", 1, -2)), 0);
  assert.equal(await stage.settled(client.partitionCount("words")), 3);
  await assert.rejects(stage.settled(client.partitionCount("none")), /UNKNOWN_TOPIC/);
  await assert.rejects(
    stage.settled(client.producer({ attemptsMax: 2 }).send("none", { value: "" })),
  );
});

test("a consumer fails on a permanent error", async () => {
  const { stage, broker, client } = stageWith(1);
  broker.spoil = ({ name }) =>
    name === "Fetch" ? { errorCode: ErrorCode.TOPIC_AUTHORIZATION_FAILED } : undefined;
  const consumer = client.consumer([{ topic: "words", partition: 0, offset: 0 }]);
  await assert.rejects(stage.settled(consumer.next()), /TOPIC_AUTHORIZATION_FAILED/);
});

test("closing the client settles pending sends", async () => {
  const { stage, broker, client } = stageWith();
  broker.spoil = ({ name }) => (name === "Produce" ? "silence" : undefined);
  const sending = client.producer().send("words", { value: "x" });
  stage.pass(100);
  const received = sending.then(null, (error: unknown) => (error as ClientError).kind);
  const next = client.consumer([{ topic: "words", partition: 0, offset: 0 }]).next();
  client.close();
  assert.equal(await stage.settled(next), undefined);
  assert.equal(await stage.settled(received), "unknown");
  await assert.rejects(stage.settled(client.partitionCount("words")), /stopped/);
});
