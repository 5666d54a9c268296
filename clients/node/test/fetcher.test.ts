// The fetcher: every record once and in order, through sessions, faults and changes of mind.

import assert from "node:assert/strict";
import { test } from "node:test";
import type { ClientOptions } from "../src/cluster.ts";
import { Fetcher } from "../src/fetcher.ts";
import type { Fetched, FetcherOptions } from "../src/fetcher.ts";
import { readFetched } from "../src/fetched-records.ts";
import { ErrorCode } from "../../../protocol/src/kafka/error-codes.ts";
import type { FetchRequest } from "../../../protocol/src/kafka/messages/01-fetch.ts";
import * as b from "../../../protocol/src/kafka/record-batch.ts";
import type { FakeBroker } from "./fake-broker.ts";
import { FakePartition } from "./fake-partition.ts";
import { Stage } from "./stage.ts";

const utf8 = new TextEncoder();
const batchOf = (...texts: string[]) =>
  b.buildBatch(texts.map((text) => ({ value: utf8.encode(text), timestampMs: 5 })));

function stageWith(
  options: FetcherOptions = {},
  seed = 1,
  partitions = 2,
  client: Partial<ClientOptions> = {},
) {
  const stage = new Stage(seed);
  const broker = stage.broker();
  broker.addTopic("t", partitions);
  const cluster = stage.cluster(broker, { requestTimeoutMs: 300, retryBackoffMs: 5, ...client });
  const read = Array.from({ length: partitions }, (): string[] => []);
  const errors: number[] = [];
  const take = ({ index, errorCode, records, fetchOffset }: Fetched) => {
    if (errorCode !== ErrorCode.NONE) {
      errors.push(errorCode);
      return errorCode === ErrorCode.OFFSET_OUT_OF_RANGE ? 0 : fetchOffset;
    }
    const answer = readFetched(records, fetchOffset);
    read[index]!.push(...answer.records.map(({ value }) => new TextDecoder().decode(value!)));
    return answer.nextOffset;
  };
  const fetcher = new Fetcher(cluster, { maxWaitMs: 100, ...options }, take);
  return { stage, broker, cluster, fetcher, read, errors };
}

const fetches = (broker: FakeBroker) =>
  broker.heard.filter(({ name }) => name === "Fetch").map(({ body }) => body as FetchRequest);
const count = (broker: FakeBroker, asked: string) =>
  broker.heard.filter(({ name }) => name === asked).length;
const named = ({ topics }: FetchRequest) =>
  topics.flatMap(({ partitions }) => partitions.map(({ partition }) => partition));

for (const sessions of [true, false]) {
  test(`sessions ${sessions}: what is there and what comes later is read once, in order`, () => {
    const { stage, broker, fetcher, read } = stageWith({ sessions });
    broker.partition("t", 0).append(batchOf("a", "b"));
    fetcher.assign("t", 0, 0);
    fetcher.assign("t", 1, 0);
    stage.until(() => read[0]!.length === 2);
    broker.partition("t", 0).append(batchOf("c"));
    broker.partition("t", 1).append(batchOf("x"));
    stage.until(() => read[0]!.length === 3 && read[1]!.length === 1);
    stage.pass(500);
    assert.deepEqual(read, [["a", "b", "c"], ["x"]]);
    const all = fetches(broker);
    assert.ok(all.every(({ sessionEpoch }) => sessionEpoch === -1) === !sessions);
    // In a session what has not moved is not named again.
    if (sessions) assert.deepEqual(named(all.at(-1)!), []);
    else assert.deepEqual(named(all.at(-1)!), [0, 1]);
  });
}

test("it begins inside a batch, and goes on behind the end of one", () => {
  const { stage, broker, fetcher, read } = stageWith();
  broker.partition("t", 0).append(batchOf("a", "b", "c"));
  fetcher.assign("t", 0, 2);
  stage.until(() => read[0]!.length > 0);
  assert.deepEqual(read[0], ["c"]);
});

test("an offset out of range is told, and the owner says where to go on", () => {
  const { stage, broker, fetcher, read, errors } = stageWith();
  broker.partition("t", 0).append(batchOf("a"));
  fetcher.assign("t", 0, 77);
  stage.until(() => read[0]!.length > 0);
  assert.deepEqual([read[0], errors], [["a"], [ErrorCode.OFFSET_OUT_OF_RANGE]]);
});

test("a partition that is dropped, or assigned anew, is forgotten, or read from there", () => {
  const { stage, broker, fetcher, read } = stageWith();
  broker.partition("t", 0).append(batchOf("a"));
  fetcher.assign("t", 0, 0);
  fetcher.assign("t", 1, 0);
  stage.until(() => read[0]!.length === 1);
  stage.pass(10);
  fetcher.unassign("t", 0);
  broker.partition("t", 0).append(batchOf("b"));
  broker.partition("t", 1).append(batchOf("x"));
  stage.until(() => read[1]!.length === 1);
  stage.pass(300);
  assert.deepEqual(read, [["a"], ["x"]]);
  assert.ok(fetches(broker).some(({ forgottenTopicsData }) => forgottenTopicsData.length > 0));
  fetcher.assign("t", 0, 0);
  stage.until(() => read[0]!.length === 3);
  assert.deepEqual(read[0], ["a", "a", "b"]);
});

test("a session that the broker has forgotten is opened anew", () => {
  const { stage, broker, fetcher, read } = stageWith();
  let count = 0;
  broker.spoil = ({ name }) => (name === "Fetch" && ++count % 3 === 0 ? "reset after" : undefined);
  fetcher.assign("t", 0, 0);
  for (let number = 0; number < 20; number++) {
    broker.partition("t", 0).append(batchOf(String(number)));
    stage.pass(50);
  }
  stage.until(() => read[0]!.length >= 20);
  assert.deepEqual(
    read[0],
    Array.from({ length: 20 }, (_, at) => String(at)),
  );
});

test("a session that the broker has forgotten costs neither a pause nor a look at the metadata", () => {
  const { stage, broker, fetcher, read } = stageWith({}, 1, 2, { retryBackoffMs: 1_000 });
  fetcher.assign("t", 0, 0);
  fetcher.assign("t", 1, 0);
  broker.partition("t", 0).append(batchOf("a"));
  stage.until(() => read[0]!.length === 1);
  stage.pass(200);
  const before = count(broker, "Metadata");
  broker.fetches.forgetSessions();
  broker.partition("t", 1).append(batchOf("x"));
  stage.until(() => read[1]!.length === 1, 300);
  assert.equal(count(broker, "Metadata"), before);
  assert.deepEqual(
    fetches(broker)
      .filter(({ sessionEpoch }) => sessionEpoch === 0)
      .at(-1)!
      .topics[0]!.partitions.map(({ partition }) => partition),
    [0, 1],
  );
});

test("a leader that names its successor costs neither, and the others are read on", () => {
  const { stage, broker, fetcher, read } = stageWith({}, 1, 2, { retryBackoffMs: 1_000 });
  const second = stage.broker(2);
  second.topics.set("t", broker.topics.get("t")!);
  broker.brokers = [...broker.brokers, ...second.brokers];
  fetcher.assign("t", 0, 0);
  fetcher.assign("t", 1, 0);
  broker.partition("t", 0).append(batchOf("a"));
  stage.until(() => read[0]!.length === 1);
  const before = count(broker, "Metadata");
  for (const each of [broker, second]) each.leaderOf = (_, index) => (index === 0 ? 2 : 1);
  broker.partition("t", 0).leaderEpoch = 1;
  broker.partition("t", 0).append(batchOf("b"));
  broker.partition("t", 1).append(batchOf("x"));
  stage.until(() => read[0]!.length === 2 && read[1]!.length === 1, 300);
  stage.pass(300);
  assert.deepEqual(named(fetches(second)[0]!), [0]);
  assert.deepEqual([count(broker, "Metadata"), count(second, "Metadata")], [before, 0]);
  // The old leader is not asked for it any more.
  assert.ok(fetches(broker).some(({ forgottenTopicsData }) => forgottenTopicsData.length === 1));
});

test("a broker that knows of another leader epoch sends it to the metadata, or tells the new one", () => {
  const { stage, broker, cluster, fetcher, read } = stageWith();
  fetcher.assign("t", 0, 0);
  broker.partition("t", 0).append(batchOf("a"));
  stage.until(() => read[0]!.length === 1);
  assert.ok(fetches(broker)[0]!.topics[0]!.partitions[0]!.currentLeaderEpoch === 0);
  // The same broker leads again.
  broker.partition("t", 0).leaderEpoch = 3;
  broker.partition("t", 0).append(batchOf("b"));
  stage.until(() => read[0]!.length === 2);
  assert.equal(cluster.partition("t", 0)!.leaderEpoch, 3);
  // It has not heard of its own election yet.
  const before = count(broker, "Metadata");
  broker.epochOf = () => 2;
  broker.partition("t", 0).append(batchOf("c"));
  stage.pass(300);
  assert.equal(read[0]!.length, 2);
  assert.ok(count(broker, "Metadata") > before);
  broker.epochOf = () => 3;
  stage.until(() => read[0]!.length === 3);
});

/** A reader that knows under which leader the last record was written. */
function rememberingStage(partitions: number) {
  const stage = new Stage();
  const [first, second] = [stage.broker(1), stage.broker(2)];
  first.addTopic("t", partitions);
  second.topics.set("t", [...first.topics.get("t")!]);
  first.brokers = second.brokers = [...first.brokers, ...second.brokers];
  const cluster = stage.cluster(first, { retryBackoffMs: 5 });
  const epochs = Array.from({ length: partitions }, () => -1);
  const read: string[] = [];
  const take = ({ index, records, fetchOffset }: Fetched) => {
    const answer = readFetched(records, fetchOffset);
    read.push(...answer.records.map(({ value }) => new TextDecoder().decode(value!)));
    if (answer.leaderEpoch >= 0) epochs[index] = answer.leaderEpoch;
    return answer.nextOffset;
  };
  const cuts: unknown[] = [];
  const fetcher = new Fetcher(cluster, { maxWaitMs: 400 }, take, {
    lastEpochOf: (_, index) => epochs[index]!,
    cut: (_, index, end) => void cuts.push({ index, ...end }),
  });
  return { stage, first, second, cluster, fetcher, epochs, read, cuts };
}

test("a new leader is asked about many partitions at once", () => {
  const { stage, first, cluster, fetcher, epochs } = rememberingStage(50);
  for (let index = 0; index < 50; index++) {
    first.partition("t", index).leaderEpoch = 1;
    epochs[index] = 0;
  }
  let isKnown = false;
  cluster.refresh(["t"], () => (isKnown = true));
  stage.until(() => isKnown);
  for (let index = 0; index < 50; index++) fetcher.assign("t", index, 0);
  stage.until(() => fetches(first).flatMap(named).length === 50);
  assert.ok(count(first, "OffsetForLeaderEpoch") <= 2);
});

test("what a former leader still gave is compared with the log of the next one", () => {
  const { stage, first, second, cluster, fetcher, read, cuts } = rememberingStage(3);
  first.leaderOf = (_, index) => (index === 1 ? 2 : 1);
  second.leaderOf = () => 2;
  fetcher.assign("t", 0, 0);
  fetcher.assign("t", 1, 0);
  stage.until(() => fetches(first).length > 0 && fetches(second).length > 0);
  // The second broker leads both, with a log of its own; the first has not heard of it, and takes a record.
  const own = new FakePartition();
  own.leaderEpoch = 1;
  second.topics.get("t")![0] = own;
  const endpoints = second.brokers;
  cluster.heed("t", 0, { leader: { leaderId: 2, leaderEpoch: 1 }, endpoints });
  fetcher.assign("t", 2, 0);
  first.partition("t", 0).append(batchOf("lost"));
  first.fetches.wake();
  stage.until(() => read.length > 0 || fetches(second).length > 2);
  stage.pass(1_000);
  assert.deepEqual([read, cuts], [["lost"], [{ index: 0, offset: 0, leaderEpoch: 0 }]]);
});

test("a leader that has moved is found, and a topic that comes later as well", () => {
  const { stage, broker, cluster, fetcher, read } = stageWith();
  const second = stage.broker(2);
  second.topics.set("t", broker.topics.get("t")!);
  broker.partition("t", 0).append(batchOf("a"));
  fetcher.assign("t", 0, 0);
  fetcher.assign("later", 0, 0);
  stage.until(() => read[0]!.length === 1);
  broker.brokers = second.brokers = [...broker.brokers, ...second.brokers];
  broker.leaderOf = second.leaderOf = () => 2;
  broker.spoil = ({ name }) =>
    name === "Fetch" ? { errorCode: ErrorCode.NOT_LEADER_OR_FOLLOWER } : undefined;
  broker.partition("t", 0).append(batchOf("b"));
  stage.until(() => read[0]!.length === 2);
  assert.equal(cluster.topic("t")!.partitions.get(0)!.leaderId, 2);
  assert.ok(fetches(second).length > 0);
  broker.topics.set("later", second.topics.get("t")!.slice(1));
  second.topics.set("later", broker.topics.get("later")!);
  second.partition("later", 0).append(batchOf("z"));
  stage.until(() => read[0]!.includes("z"));
});

test("closed, it asks nothing more", () => {
  const { stage, broker, fetcher, read } = stageWith();
  fetcher.assign("t", 0, 0);
  stage.pass(50);
  fetcher.close();
  broker.partition("t", 0).append(batchOf("a"));
  stage.pass(1000);
  const count = broker.heard.length;
  stage.pass(1000);
  assert.deepEqual([read[0], broker.heard.length], [[], count]);
});

test("a waiting fetch holds up no other question", () => {
  const { stage, cluster, fetcher } = stageWith({ maxWaitMs: 10_000 });
  fetcher.assign("t", 0, 0);
  stage.pass(100);
  let isAnswered = false;
  cluster.refresh(["t"], () => (isAnswered = true));
  stage.until(() => isAnswered, 20);
});

test("under every fault: all records, once, in order", () => {
  for (let seed = 1; seed <= 40; seed++) {
    const { stage, broker, fetcher, read } = stageWith({ sessions: seed % 3 > 0 }, seed);
    const { prng } = stage;
    const rate = prng.pick([0.05, 0.2, 0.4]);
    broker.spoil = ({ name }) => {
      if (name === "ApiVersions" || !prng.chance(rate)) return undefined;
      const errorCode = prng.pick([
        ErrorCode.NOT_LEADER_OR_FOLLOWER,
        ErrorCode.KAFKA_STORAGE_ERROR,
      ]);
      return prng.pick(["reset before", "reset after", "silence", { errorCode }]);
    };
    fetcher.assign("t", 0, 0);
    fetcher.assign("t", 1, 0);
    const written: string[][] = [[], []];
    for (let number = 0; number < 60; number++) {
      const index = prng.below(2);
      const texts = Array.from({ length: prng.between(1, 3) }, (_, at) => `${number}.${at}`);
      broker.partition("t", index).append(batchOf(...texts));
      written[index]!.push(...texts);
      stage.pass(prng.below(60));
    }
    stage.until(() => [0, 1].every((at) => read[at]!.length >= written[at]!.length), 600_000);
    assert.deepEqual(read, written, `seed ${seed}`);
  }
});

test("an error of the broker's own is warned of once, and the partition asked for again", () => {
  const warnings: string[] = [];
  const warn = (sentence: string): void => void warnings.push(sentence);
  const { stage, broker, fetcher, read, errors } = stageWith({}, 1, 1, { warn });
  broker.partition("t", 0).append(batchOf("a"));
  const errorCode = ErrorCode.UNKNOWN_SERVER_ERROR;
  broker.spoil = ({ name }) => (name === "Fetch" ? { errorCode } : undefined);
  fetcher.assign("t", 0, 0);
  stage.pass(1_000);
  assert.ok(count(broker, "Fetch") > 2);
  broker.spoil = () => undefined;
  stage.until(() => read[0]!.length === 1);
  assert.deepEqual(errors, []);
  assert.equal(warnings.length, 1);
});
