// The fetcher delivers every record once and in order, across sessions, faults and reassignments.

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
  broker.received.filter(({ name }) => name === "Fetch").map(({ body }) => body as FetchRequest);
const count = (broker: FakeBroker, asked: string) =>
  broker.received.filter(({ name }) => name === asked).length;
const named = ({ topics }: FetchRequest) =>
  topics.flatMap(({ partitions }) => partitions.map(({ partition }) => partition));

for (const sessions of [true, false]) {
  test(`sessions ${sessions}: reads existing and new records once, in order`, () => {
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
    // A session omits partitions whose position hasn't changed.
    if (sessions) assert.deepEqual(named(all.at(-1)!), []);
    else assert.deepEqual(named(all.at(-1)!), [0, 1]);
  });
}

test("starts in the middle of a batch and continues after its end", () => {
  const { stage, broker, fetcher, read } = stageWith();
  broker.partition("t", 0).append(batchOf("a", "b", "c"));
  fetcher.assign("t", 0, 2);
  stage.until(() => read[0]!.length > 0);
  assert.deepEqual(read[0], ["c"]);
});

test("reports an out-of-range offset, and continues at the offset that the owner returns", () => {
  const { stage, broker, fetcher, read, errors } = stageWith();
  broker.partition("t", 0).append(batchOf("a"));
  fetcher.assign("t", 0, 77);
  stage.until(() => read[0]!.length > 0);
  assert.deepEqual([read[0], errors], [["a"], [ErrorCode.OFFSET_OUT_OF_RANGE]]);
});

test("stops reading an unassigned partition, and restarts a reassigned one at its new offset", () => {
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

test("opens a new session after losing one", () => {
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

test("recreates a lost session without a backoff or metadata refresh", () => {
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

test("follows a leader hint without a backoff or metadata refresh, and keeps reading other partitions", () => {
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
  // The partition is removed from the old leader's session.
  assert.ok(fetches(broker).some(({ forgottenTopicsData }) => forgottenTopicsData.length === 1));
});

test("recovers from a leader epoch mismatch through a hint or a metadata refresh", () => {
  const { stage, broker, cluster, fetcher, read } = stageWith();
  fetcher.assign("t", 0, 0);
  broker.partition("t", 0).append(batchOf("a"));
  stage.until(() => read[0]!.length === 1);
  assert.ok(fetches(broker)[0]!.topics[0]!.partitions[0]!.currentLeaderEpoch === 0);
  // The same broker is reelected.
  broker.partition("t", 0).leaderEpoch = 3;
  broker.partition("t", 0).append(batchOf("b"));
  stage.until(() => read[0]!.length === 2);
  assert.equal(cluster.partition("t", 0)!.leaderEpoch, 3);
  // The broker doesn't know about its own election yet.
  const before = count(broker, "Metadata");
  broker.epochOf = () => 2;
  broker.partition("t", 0).append(batchOf("c"));
  stage.pass(300);
  assert.equal(read[0]!.length, 2);
  assert.ok(count(broker, "Metadata") > before);
  broker.epochOf = () => 3;
  stage.until(() => read[0]!.length === 3);
});

/** Sets up a reader that tracks the leader epoch of its last record. */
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
  const truncations: unknown[] = [];
  const fetcher = new Fetcher(cluster, { maxWaitMs: 400 }, take, {
    lastEpochOf: (_, index) => epochs[index]!,
    truncated: (_, index, end) => void truncations.push({ index, ...end }),
  });
  return { stage, first, second, cluster, fetcher, epochs, read, truncations };
}

test("checks many partitions for truncation in one request", () => {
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

test("checks late records from a former leader against the new leader's log", () => {
  const { stage, first, second, cluster, fetcher, read, truncations } = rememberingStage(3);
  first.leaderOf = (_, index) => (index === 1 ? 2 : 1);
  second.leaderOf = () => 2;
  fetcher.assign("t", 0, 0);
  fetcher.assign("t", 1, 0);
  stage.until(() => fetches(first).length > 0 && fetches(second).length > 0);
  // The second broker now leads both partitions, with its own log. The first doesn't know that yet,
  // and accepts a record.
  const own = new FakePartition();
  own.leaderEpoch = 1;
  second.topics.get("t")![0] = own;
  const endpoints = second.brokers;
  cluster.applyLeaderHint("t", 0, { leader: { leaderId: 2, leaderEpoch: 1 }, endpoints });
  fetcher.assign("t", 2, 0);
  first.partition("t", 0).append(batchOf("lost"));
  first.fetches.wake();
  stage.until(() => read.length > 0 || fetches(second).length > 2);
  stage.pass(1_000);
  assert.deepEqual([read, truncations], [["lost"], [{ index: 0, offset: 0, leaderEpoch: 0 }]]);
});

test("finds a leader that moved and a topic that is created later", () => {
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

test("sends no requests after close()", () => {
  const { stage, broker, fetcher, read } = stageWith();
  fetcher.assign("t", 0, 0);
  stage.pass(50);
  fetcher.close();
  broker.partition("t", 0).append(batchOf("a"));
  stage.pass(1000);
  const count = broker.received.length;
  stage.pass(1000);
  assert.deepEqual([read[0], broker.received.length], [[], count]);
});

test("doesn't block other requests during a long poll", () => {
  const { stage, cluster, fetcher } = stageWith({ maxWaitMs: 10_000 });
  fetcher.assign("t", 0, 0);
  stage.pass(100);
  let isAnswered = false;
  cluster.refresh(["t"], () => (isAnswered = true));
  stage.until(() => isAnswered, 20);
});

test("delivers all records once and in order under random faults", () => {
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

test("warns once about a server error, and retries the partition", () => {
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
