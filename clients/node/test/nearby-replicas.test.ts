// A consumer with a rack reads from the replica that the leader chooses, and loses nothing if that
// replica lags or fails.

import assert from "node:assert/strict";
import { test } from "node:test";
import { readFetched } from "../src/fetched-records.ts";
import { Fetcher } from "../src/fetcher.ts";
import { ErrorCode } from "../../../protocol/src/kafka/error-codes.ts";
import type { FetchRequest } from "../../../protocol/src/kafka/messages/01-fetch.ts";
import * as b from "../../../protocol/src/kafka/record-batch.ts";
import type { FakeBroker } from "./fake-broker.ts";
import { FakePartition } from "./fake-partition.ts";
import { Stage } from "./stage.ts";

const batchOf = (text: string) =>
  b.buildBatch([{ value: new TextEncoder().encode(text), timestampMs: 5 }]);

/** The first broker leads, and redirects consumers in "east" to the second. */
function staged(rackId = "east") {
  const stage = new Stage();
  const [leader, follower] = [stage.broker(1), stage.broker(2)];
  leader.addTopic("t", 1);
  follower.topics.set("t", leader.topics.get("t")!);
  leader.brokers = follower.brokers = [...leader.brokers, ...follower.brokers];
  follower.leaderOf = () => 1;
  follower.servesReaders = true;
  leader.nearestTo = (rack) => (rack === "east" ? 2 : undefined);
  const cluster = stage.cluster(leader, { requestTimeoutMs: 300 });
  const read: string[] = [];
  const errors: number[] = [];
  const fetcher = new Fetcher(cluster, { maxWaitMs: 100, rackId }, (fetched) => {
    const { errorCode, records, fetchOffset } = fetched;
    if (errorCode !== ErrorCode.NONE) errors.push(errorCode);
    const answer = readFetched(records, fetchOffset);
    read.push(...answer.records.map(({ value }) => new TextDecoder().decode(value!)));
    return answer.nextOffset;
  });
  const write = (text: string) => void leader.partition("t", 0).append(batchOf(text));
  fetcher.assign("t", 0, 0);
  return { stage, leader, follower, read, errors, write };
}

const fetches = (broker: FakeBroker) =>
  broker.received.filter(({ name }) => name === "Fetch").map(({ body }) => body as FetchRequest);

test("reads from the replica in its rack, and returns to the leader after five minutes", () => {
  const { stage, leader, follower, read, write } = staged();
  write("a");
  stage.until(() => read.length === 1);
  stage.pass(10_000);
  assert.deepEqual(
    fetches(leader).map(({ rackId }) => rackId),
    ["east"],
  );
  assert.ok(fetches(follower).length > 50);
  stage.pass(300_000);
  assert.equal(fetches(leader).length, 2);
  write("b");
  stage.until(() => read.length === 2);
});

test("reads from the leader if it has no rack", () => {
  const { stage, follower, read, write } = staged("");
  write("a");
  stage.until(() => read.length === 1);
  assert.equal(fetches(follower).length, 0);
});

test("falls back to the leader without an offset reset when the replica lags", () => {
  const { stage, leader, follower, read, errors, write } = staged();
  const lagging = new FakePartition();
  follower.topics.set("t", [lagging]);
  write("a");
  lagging.append(batchOf("a"));
  stage.until(() => read.length === 1);
  // The replica restarts with an empty log.
  lagging.truncateTo(0);
  follower.epochOf = () => 0;
  write("b");
  stage.until(() => read.length === 2, 500);
  assert.deepEqual([read, errors], [["a", "b"], []]);
  const before = fetches(follower).length;
  stage.pass(5_000);
  assert.equal(fetches(follower).length, before);
  lagging.append(batchOf("a"));
  lagging.append(batchOf("b"));
  stage.until(() => fetches(follower).length > before, 10_000);
  assert.equal(fetches(leader).at(-1)!.rackId, "east");
});

for (const spoil of ["reset before", "silence"] as const) {
  test(`falls back to the leader when the replica fails (${spoil})`, () => {
    const { stage, follower, read, errors, write } = staged();
    write("a");
    stage.until(() => read.length === 1);
    follower.spoil = () => spoil;
    write("b");
    stage.until(() => read.length === 2, 1_000);
    assert.deepEqual([read, errors], [["a", "b"], []]);
  });
}
