// After a new leader truncates a changelog and writes other records, no state keeps the old ones.

import assert from "node:assert/strict";
import { test } from "node:test";
import * as b from "../../../../protocol/src/kafka/record-batch.ts";
import { ChangelogReader } from "../../src/app/changelog-reader.ts";
import { Stage } from "../../../node/test/stage.ts";

function staged() {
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
  const warnings: string[] = [];
  const warn = (message: string): void => void warnings.push(message);
  const reader = new ChangelogReader(stage.cluster(broker, { warn }), { readCommitted: false });
  let kept: string[] = [];
  reader.read(
    { topic: "t", partition: 0 },
    {
      found: () => kept.length,
      records: (records) => {
        kept.push(...records.map(({ value }) => new TextDecoder().decode(value!)));
      },
      caughtUp: () => {},
      truncated: () => (kept = []),
      failed: (reason) => assert.fail(String(reason)),
    },
  );
  return { stage, partition, write, warnings, kept: () => kept.join("") };
}

test("reads the log again if records it has delivered were truncated", () => {
  const { stage, partition, write, warnings, kept } = staged();
  write("a", "b", "c", "d");
  stage.until(() => kept() === "abcd");
  partition.truncateTo(2);
  write("C", "D", "E");
  stage.until(() => kept() === "abCDE");
  assert.deepEqual(warnings, [
    "a new leader of t-0 lacks records that were read up to offset 4: reading the log again",
  ]);
});

test("continues reading from a new leader that has all the records", () => {
  const { stage, partition, write, warnings, kept } = staged();
  write("a", "b");
  stage.until(() => kept() === "ab");
  partition.leaderEpoch = 1;
  write("c");
  stage.until(() => kept() === "abc");
  assert.deepEqual(warnings, []);
});
