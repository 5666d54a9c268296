// A new leader lacks records that a consumer has already read or fetched. The consumer rewinds to
// where the logs agree, and misses none of the replacement records.

import assert from "node:assert/strict";
import { test } from "node:test";
import type { ClientError } from "../../src/client-error.ts";
import type { GroupConsumerOptions } from "../../src/group/group-consumer-options.ts";
import { GroupConsumer } from "../../src/group/group-consumer.ts";
import type { OffsetReset } from "../../src/group/start-positions.ts";
import { ErrorCode } from "../../../../protocol/src/kafka/error-codes.ts";
import * as b from "../../../../protocol/src/kafka/record-batch.ts";
import { Stage } from "../stage.ts";

const at = { topic: "t", partition: 0 };
const batchOf = (text: string) =>
  b.buildBatch([{ value: new TextEncoder().encode(text), timestampMs: 5 }]);

/** `committed` is the group's committed offset and leader epoch. */
function staged(
  options: Partial<GroupConsumerOptions> = {},
  committed?: { offset: number; leaderEpoch: number },
) {
  const stage = new Stage();
  const broker = stage.broker();
  broker.addTopic("t", 1);
  const partition = broker.partition("t", 0);
  const write = (...texts: string[]) => {
    for (const text of texts) partition.append(batchOf(text));
  };
  const found = { nodeId: 1, ...broker.address, errorCode: 0, errorMessage: null };
  broker.others.set("FindCoordinator", () => ({ coordinators: [{ key: "g", ...found }] }));
  broker.served.set(9, [1, 7]);
  const { offset: committedOffset, leaderEpoch: committedLeaderEpoch } = committed ?? {
    offset: -1,
    leaderEpoch: -1,
  };
  const position = { committedOffset: BigInt(committedOffset), committedLeaderEpoch };
  broker.others.set("OffsetFetch", () => {
    const partitions = [{ partitionIndex: 0, ...position, metadata: "", errorCode: 0 }];
    return { topics: [{ name: "t", partitions }], errorCode: 0 };
  });
  const warnings: string[] = [];
  const warn = (sentence: string) => void warnings.push(sentence);
  const cluster = stage.cluster(broker, { requestTimeoutMs: 500, warn });
  const truncations: (number | undefined)[] = [];
  const consumer = new GroupConsumer(
    cluster,
    {
      ...{ groupId: "g", fixedPartitions: [at], autoCommit: false, maxWaitMs: 50 },
      ...{ offsetReset: "earliest", ...options },
    },
    {},
    { truncated: (_, endOffset) => void truncations.push(endOffset) },
  );
  consumer.subscribe(["t"]);
  const read: string[] = [];
  let failure: ClientError | undefined;
  const poll = () => {
    let isDone = false;
    consumer.poll(20, (records, failed) => {
      read.push(...records.map(({ value }) => new TextDecoder().decode(value!)));
      failure ??= failed;
      isDone = true;
    });
    stage.until(() => isDone);
  };
  const until = (condition: () => boolean) => {
    for (let tries = 0; !condition(); tries++) {
      assert.ok(tries < 200, `never: ${condition.toString()}; ${read.join()}`);
      poll();
    }
  };
  const asked = (name: string) => broker.received.filter((each) => each.name === name).length;
  const failed = () => failure;
  return {
    stage,
    broker,
    partition,
    write,
    consumer,
    read,
    poll,
    until,
    asked,
    warnings,
    truncations,
    failed,
  };
}

test("rewinds to the truncation point, warns, and reads the replacement records", () => {
  const { partition, write, read, until, asked, warnings, truncations } = staged();
  write("a", "b", "c", "d");
  until(() => read.length === 4);
  assert.equal(asked("OffsetForLeaderEpoch"), 0);
  partition.truncateTo(2);
  write("C", "D", "E");
  until(() => read.length === 7);
  assert.deepEqual(read.slice(4), ["C", "D", "E"]);
  assert.deepEqual(warnings, [
    "the log of t-0 was truncated after it was read up to offset 4: continuing at offset 2",
  ]);
  assert.deepEqual(truncations, [2]);
});

test("checks a new leader with a complete log once, without a warning", () => {
  const { stage, partition, write, read, until, asked, warnings } = staged();
  write("a", "b");
  until(() => read.length === 2);
  partition.leaderEpoch = 1;
  stage.pass(500);
  write("c");
  until(() => read.length === 3);
  stage.pass(500);
  assert.deepEqual([asked("OffsetForLeaderEpoch"), warnings], [1, []]);
});

test("silently refetches records that were prefetched but not delivered", () => {
  const { stage, partition, write, read, poll, until, warnings, truncations } = staged({
    maxPollRecords: 1,
  });
  write("a", "b", "c", "d");
  until(() => read.length === 1);
  poll();
  partition.truncateTo(3);
  write("D", "E");
  stage.pass(500);
  until(() => read.length === 5);
  assert.deepEqual([read, warnings, truncations], [["a", "b", "c", "D", "E"], [], []]);
});

test("detects a truncation that happened before it resumed at a committed offset", () => {
  const { partition, write, read, until, warnings } = staged({}, { offset: 3, leaderEpoch: 0 });
  write("a", "b", "c");
  partition.truncateTo(1);
  write("B", "C", "D", "E");
  until(() => read.length === 4);
  assert.deepEqual(read, ["B", "C", "D", "E"]);
  assert.match(warnings.join(), /t-0 .* offset 3: continuing at offset 1/);
});

for (const [offsetReset, next] of [
  ["earliest", 0],
  ["latest", 3],
] as const) {
  test(`resets to ${offsetReset} as configured if the truncation point is unknown`, () => {
    const start = { offset: 0, leaderEpoch: -1 };
    const { partition, write, read, until, warnings } = staged({ offsetReset }, start);
    write("a", "b");
    until(() => read.length === 2);
    partition.endOf = () => ({ leaderEpoch: -1, endOffset: -1 });
    partition.truncateTo(0);
    write("A", "B", "C");
    until(() => warnings.length > 0);
    assert.match(
      warnings.join(),
      new RegExp(`t-0 .* offset 2: .* at offset ${next}, according to offsetReset`),
    );
    write("D");
    until(() => read.at(-1) === "D");
    assert.deepEqual(read.slice(2), ["A", "B", "C", "D"].slice(next));
  });
}

test("fails with both offsets when offset resets are off", () => {
  const offsetReset: OffsetReset = "none";
  const { partition, write, read, until, failed } = staged(
    { offsetReset },
    { offset: 0, leaderEpoch: -1 },
  );
  write("a", "b");
  until(() => read.length === 2);
  partition.truncateTo(1);
  write("B");
  until(() => failed() !== undefined);
  assert.equal(failed()!.code, "LOG_TRUNCATION");
  assert.match(failed()!.message, /t-0 .* offset 2: .* at offset 1/);
});

test("retries a leader that isn't ready, and reads nothing until it responds", () => {
  const { stage, broker, partition, write, read, until, asked } = staged();
  write("a", "b");
  until(() => read.length === 2);
  const errorCode = ErrorCode.UNKNOWN_LEADER_EPOCH;
  broker.spoil = ({ name }) => (name === "OffsetForLeaderEpoch" ? { errorCode } : undefined);
  partition.truncateTo(1);
  write("B", "C");
  stage.pass(2_000);
  until(() => asked("OffsetForLeaderEpoch") > 3);
  assert.equal(read.length, 2);
  assert.ok(asked("OffsetForLeaderEpoch") < 30);
  broker.spoil = () => undefined;
  until(() => read.length === 4);
  assert.deepEqual(read, ["a", "b", "B", "C"]);
});
