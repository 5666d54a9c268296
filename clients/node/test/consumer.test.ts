// Log truncation as seen by a consumer without a group.

import assert from "node:assert/strict";
import { test } from "node:test";
import { Consumer } from "../src/consumer.ts";
import * as b from "../../../protocol/src/kafka/record-batch.ts";
import { Stage } from "./stage.ts";

function staged(until?: number) {
  const stage = new Stage();
  const broker = stage.broker();
  broker.addTopic("t", 1);
  const partition = broker.partition("t", 0);
  const write = (...texts: string[]): void => {
    for (const text of texts) {
      partition.append(b.buildBatch([{ value: new TextEncoder().encode(text), timestampMs: 5 }]));
    }
    broker.fetches.wake();
  };
  const place = { topic: "t", partition: 0, offset: 0, ...(until !== undefined && { until }) };
  const consumer = new Consumer(stage.cluster(broker), [place], {});
  const read = async (count: number): Promise<string> => {
    let texts = "";
    while (texts.length < count) {
      const records = (await stage.settled(consumer.next())) ?? assert.fail("it has ended");
      texts += records.map(({ value }) => new TextDecoder().decode(value!)).join("");
    }
    return texts;
  };
  return { partition, write, read };
}

test("continues with the replacement records when following a log", async () => {
  const { partition, write, read } = staged();
  write("a", "b", "c", "d");
  assert.equal(await read(4), "abcd");
  partition.truncateTo(2);
  write("C", "D", "E");
  assert.equal(await read(3), "CDE");
});

test("fails with LOG_TRUNCATION when reading a fixed range", async () => {
  const { partition, write, read } = staged(5);
  write("a", "b", "c", "d");
  assert.equal(await read(4), "abcd");
  partition.truncateTo(2);
  write("C", "D", "E");
  await assert.rejects(read(1), /LOG_TRUNCATION: the log of t-0 .* diverges at offset 2/);
});
