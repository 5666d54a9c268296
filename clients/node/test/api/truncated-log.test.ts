// The log is truncated while a handler is running. The surviving messages are processed once,
// followed by those that replaced the lost ones.

import assert from "node:assert/strict";
import { test } from "node:test";
import { settingsOf } from "../../src/api/client-settings.ts";
import { KafkaConsumer } from "../../src/api/kafka-consumer.ts";
import { Session } from "../../src/api/session.ts";
import * as b from "../../../../protocol/src/kafka/record-batch.ts";
import { Stage } from "../stage.ts";

const batchOf = (text: string) =>
  b.buildBatch([{ value: new TextEncoder().encode(text), timestampMs: 5 }]);

for (const { truncatedAt, worked, committed } of [
  { truncatedAt: 3, worked: ["a", "b", "c", "D", "E"], committed: 5 },
  { truncatedAt: 1, worked: ["a", "b", "D", "E"], committed: 3 },
]) {
  test(`recovers when the log is truncated to ${truncatedAt} while offset 1 is being processed`, async () => {
    const stage = new Stage();
    const broker = stage.broker();
    broker.addTopic("t", 1);
    const partition = broker.partition("t", 0);
    for (const text of ["a", "b", "c", "d"]) partition.append(batchOf(text));
    const found = { nodeId: 1, ...broker.address, errorCode: 0, errorMessage: null };
    broker.others.set("FindCoordinator", () => ({ coordinators: [{ key: "g", ...found }] }));
    const commits: number[] = [];
    const epochs: number[] = [];
    broker.served.set(8, [2, 8]);
    broker.others.set("OffsetCommit", ({ topics }: { topics: Commit[] }) => {
      const { committedOffset, committedLeaderEpoch } = topics[0]!.partitions[0]!;
      commits.push(Number(committedOffset));
      epochs.push(committedLeaderEpoch);
      return { topics: [{ name: "t", partitions: [{ partitionIndex: 0, errorCode: 0 }] }] };
    });
    const random = {
      bytes: (length: number) => new Uint8Array(length),
      uint32: () => 0,
      float: () => 0,
    };
    const settings = settingsOf({ brokers: ["broker1:9092"] }, { ...stage.ports, random });
    const consumer = new KafkaConsumer(new Session(settings), {
      groupId: "g",
      maxWaitTimeInMs: 50,
    });
    consumer.assign([{ topic: "t", partition: 0, offset: 0 }]);
    const read: string[] = [];
    let goOn: (() => void) | undefined;
    const eachMessage = async ({ message }: { message: { value: Uint8Array | null } }) => {
      read.push(new TextDecoder().decode(message.value!));
      if (read.length === 2) await new Promise<void>((resolve) => (goOn = resolve));
    };
    await stage.settled(consumer.run({ eachMessage }));
    const until = async (condition: () => boolean) => {
      const comesTrue = async () => {
        while (!condition()) await new Promise<void>((resolve) => setImmediate(resolve));
      };
      await stage.settled(comesTrue());
    };
    await until(() => goOn !== undefined);
    partition.truncateTo(truncatedAt);
    for (const text of ["D", "E"]) partition.append(batchOf(text));
    const isAsked = () => broker.received.some(({ name }) => name === "OffsetForLeaderEpoch");
    await until(isAsked);
    stage.pass(100);
    goOn!();
    await until(() => read.at(-1) === "E" && commits.at(-1) === committed);
    assert.deepEqual(read, worked);
    await stage.settled(consumer.disconnect());
    // The commit carries the leader epoch, so the next consumer can detect a later truncation.
    assert.equal(epochs.at(-1), 1);
    assert.ok(
      commits.every((offset) => offset <= committed),
      commits.join(),
    );
  });
}

type Commit = {
  readonly partitions: readonly {
    readonly committedOffset: bigint;
    readonly committedLeaderEpoch: number;
  }[];
};
