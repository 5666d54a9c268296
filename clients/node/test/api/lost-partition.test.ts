// A member is removed from its group while processing a message, so another member may already own
// the partition.

import assert from "node:assert/strict";
import { test } from "node:test";
import { settingsOf } from "../../src/api/client-settings.ts";
import { KafkaConsumer } from "../../src/api/kafka-consumer.ts";
import { Session } from "../../src/api/session.ts";
import { assignmentBytes } from "../../src/group/consumer-protocol.ts";
import { ErrorCode } from "../../../../protocol/src/kafka/error-codes.ts";
import * as b from "../../../../protocol/src/kafka/record-batch.ts";
import { realRandom } from "../../../../protocol/src/adapters/random.ts";
import type { FakeBroker } from "../fake-broker.ts";
import { Stage } from "../stage.ts";

type Commit = {
  readonly topics: readonly {
    readonly partitions: readonly { readonly partitionIndex: number }[];
  }[];
};

/**
 * Fakes a group whose only member gets both partitions at first, and only the second after
 * rejoining.
 */
function coordinate(broker: FakeBroker) {
  const seen = { joins: 0, commits: [] as number[] };
  const found = { nodeId: 1, ...broker.address, errorCode: 0, errorMessage: null };
  broker.others.set("FindCoordinator", () => ({ coordinators: [{ key: "g", ...found }] }));
  broker.others.set("JoinGroup", (_, errorCode) => {
    const joined = { generationId: ++seen.joins, protocolType: "consumer", protocolName: "range" };
    return { errorCode, ...joined, leader: "another", memberId: "m", members: [] };
  });
  broker.others.set("SyncGroup", (_, errorCode) => {
    const indexes = seen.joins === 1 ? [0, 1] : [1];
    const partitions = indexes.map((partition) => ({ topic: "t", partition }));
    return { errorCode, assignment: assignmentBytes(partitions) };
  });
  broker.others.set("Heartbeat", (_, errorCode) => ({ errorCode }));
  broker.others.set("LeaveGroup", (_, errorCode) => ({ errorCode, members: [] }));
  broker.served.set(9, [1, 7]);
  broker.others.set("OffsetFetch", () => ({ topics: [], errorCode: 0 }));
  broker.served.set(8, [2, 8]);
  broker.others.set("OffsetCommit", ({ topics }: Commit) => {
    const indexes = topics[0]!.partitions.map(({ partitionIndex }) => partitionIndex);
    seen.commits.push(...indexes);
    const partitions = indexes.map((partitionIndex) => ({ partitionIndex, errorCode: 0 }));
    return { topics: [{ name: "t", partitions }] };
  });
  return seen;
}

test("doesn't commit progress in a partition that was lost", async () => {
  const stage = new Stage();
  const broker = stage.broker();
  broker.addTopic("t", 2);
  const seen = coordinate(broker);
  const write = (index: number): void => {
    const value = new TextEncoder().encode("x");
    broker.partition("t", index).append(b.buildBatch([{ value, timestampMs: 5 }]));
  };
  write(0);
  const settings = settingsOf({ brokers: "broker1:9092" }, { ...stage.ports, random: realRandom });
  const options = { groupId: "g", maxWaitTimeInMs: 50, heartbeatInterval: 100 };
  const consumer = new KafkaConsumer(new Session(settings), options);
  await consumer.subscribe({ topic: "t", fromBeginning: true });
  let goOn: (() => void) | undefined;
  const running = consumer.run({
    partitionsConsumedConcurrently: 2,
    eachMessage: async ({ partition }) => {
      if (partition === 0) await new Promise<void>((resolve) => (goOn = resolve));
    },
  });
  const until = async (condition: () => boolean) => {
    const comesTrue = async () => {
      while (!condition()) await new Promise<void>((resolve) => setImmediate(resolve));
    };
    await stage.settled(comesTrue());
  };
  await stage.settled(running);
  await until(() => goOn !== undefined);
  broker.spoil = ({ name }) =>
    name === "Heartbeat" && seen.joins === 1
      ? { errorCode: ErrorCode.UNKNOWN_MEMBER_ID }
      : undefined;
  await until(() => seen.joins === 2 && consumer.assignment().length === 1);
  goOn!();
  write(1);
  await until(() => seen.commits.includes(1));
  await stage.settled(consumer.disconnect());
  assert.deepEqual(new Set(seen.commits), new Set([1]));
});
