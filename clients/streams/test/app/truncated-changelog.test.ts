// A new leader lacks records that were read of a changelog, and has others in their place: no state keeps the old ones.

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
  const warn = (sentence: string): void => void warnings.push(sentence);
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

test("a log that has lost records which were read is read anew", () => {
  const { stage, partition, write, warnings, kept } = staged();
  write("a", "b", "c", "d");
  stage.until(() => kept() === "abcd");
  partition.cutTo(2);
  write("C", "D", "E");
  stage.until(() => kept() === "abCDE");
  assert.deepEqual(warnings, [
    "a new leader of t-0 lacks records that were read up to offset 4: the log is read anew",
  ]);
});

test("a new leader that has all of it is read on", () => {
  const { stage, partition, write, warnings, kept } = staged();
  write("a", "b");
  stage.until(() => kept() === "ab");
  partition.leaderEpoch = 1;
  write("c");
  stage.until(() => kept() === "abc");
  assert.deepEqual(warnings, []);
});
