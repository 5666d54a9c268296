// How the client chooses a broker, and handles stale metadata.

import assert from "node:assert/strict";
import { test } from "node:test";
import type { Outcome } from "../../../protocol/src/base/outcome.ts";
import {
  MetadataRequest,
  MetadataResponse,
} from "../../../protocol/src/kafka/messages/03-metadata.ts";
import { Stage } from "./stage.ts";

test("uses a discovered broker when the bootstrap broker is gone", () => {
  const stage = new Stage();
  const [first, second] = [stage.broker(1), stage.broker(2)];
  first.brokers = [1, 2].map((nodeId) => ({ nodeId, host: `broker${nodeId}`, port: 9092 }));
  second.brokers = first.brokers;
  const cluster = stage.cluster(first, { requestTimeoutMs: 500 });
  const refreshed = (): boolean => {
    let outcome: Outcome<null> | undefined;
    cluster.refresh([], (events) => (outcome = events));
    stage.until(() => outcome !== undefined);
    return outcome!.ok;
  };
  assert.equal(refreshed(), true);
  first.spoil = () => "reset before";
  assert.equal([refreshed(), refreshed(), refreshed()].includes(true), true);
  assert.ok(second.received.some(({ name }) => name === "Metadata"));
});

test("uses another broker while the connected one doesn't respond", () => {
  const stage = new Stage();
  const [first, second] = [stage.broker(1), stage.broker(2)];
  first.brokers = [1, 2].map((nodeId) => ({ nodeId, host: `broker${nodeId}`, port: 9092 }));
  second.brokers = first.brokers;
  const cluster = stage.cluster(first, { requestTimeoutMs: 30_000 });
  const outcomes: Outcome<null>[] = [];
  const refresh = (): void => cluster.refresh([], (outcome) => void outcomes.push(outcome));
  refresh();
  stage.until(() => outcomes.length === 1);
  // Simulate a paused process: it accepts connections and keeps them open, but never responds.
  first.spoil = () => "silence";
  refresh();
  stage.pass(2_000);
  refresh();
  refresh();
  stage.until(() => outcomes.length > 1, 5_000);
  assert.equal(outcomes[1]!.ok, true);
  assert.ok(second.received.some(({ name }) => name === "Metadata"));
});

test("combines the refreshes requested while one is in flight", () => {
  const stage = new Stage();
  const broker = stage.broker();
  const cluster = stage.cluster(broker);
  let answered = 0;
  for (let at = 0; at < 100; at++) {
    cluster.refresh([`topic-${at % 3}`], ({ ok }) => void (answered += ok ? 1 : 0));
  }
  stage.until(() => answered === 100);
  const asked = broker.received.filter(({ name }) => name === "Metadata");
  assert.equal(asked.length, 2);
});

test("doesn't reuse idle connections to a broker that timed out", () => {
  const stage = new Stage();
  const [first, second] = [stage.broker(1), stage.broker(2)];
  first.brokers = [1, 2].map((nodeId) => ({ nodeId, host: `broker${nodeId}`, port: 9092 }));
  second.brokers = first.brokers;
  const cluster = stage.cluster(first, { requestTimeoutMs: 5_000 });
  const outcomes: Outcome<unknown>[] = [];
  const collect = (outcome: Outcome<unknown>): void => void outcomes.push(outcome);
  cluster.refresh([], collect);
  stage.until(() => outcomes.length === 1);
  for (let count = 2; count < 6; count++) {
    const api = { request: MetadataRequest, response: MetadataResponse };
    const body = { topics: [], allowAutoTopicCreation: false };
    cluster.callBroker(1, api, body, collect, { slot: cluster.openSlot() });
    stage.until(() => outcomes.length === count);
  }
  first.spoil = () => "silence";
  cluster.refresh([], collect);
  stage.until(() => outcomes.length === 6);
  assert.equal(outcomes[5]!.ok, false);
  cluster.refresh([], collect);
  stage.until(() => outcomes.length === 7, 1_000);
  assert.equal(outcomes[6]!.ok, true);
});

test("ignores a leader with an older epoch, unless the topic was recreated", () => {
  const stage = new Stage();
  const [first, second] = [stage.broker(1), stage.broker(2)];
  first.brokers = [1, 2].map((nodeId) => ({ nodeId, host: `broker${nodeId}`, port: 9092 }));
  first.addTopic("t", 1);
  second.topics.set("t", first.topics.get("t")!);
  first.leaderOf = () => 2;
  first.epochOf = () => 5;
  const cluster = stage.cluster(first);
  const leader = (names: readonly string[] | null): unknown => {
    let isNotified = false;
    cluster.refresh(names, () => (isNotified = true));
    stage.until(() => isNotified);
    const { leaderId, leaderEpoch } = cluster.partition("t", 0)!;
    return { leaderId, leaderEpoch };
  };
  assert.deepEqual(leader(["t"]), { leaderId: 2, leaderEpoch: 5 });
  // Simulate a broker with stale metadata that doesn't even know the other broker.
  first.brokers = [{ nodeId: 1, ...first.address }];
  first.leaderOf = () => 1;
  first.epochOf = () => 4;
  for (const names of [["t"], null]) {
    assert.deepEqual(leader(names), { leaderId: 2, leaderEpoch: 5 });
  }
  let isReached = false;
  const api = { request: MetadataRequest, response: MetadataResponse };
  cluster.callBroker(2, api, { topics: [] }, ({ ok }) => (isReached = ok));
  stage.until(() => isReached);
  first.topics.delete("t");
  first.addTopic("before", 1);
  first.addTopic("t", 1);
  assert.deepEqual(leader(["t"]), { leaderId: 1, leaderEpoch: 4 });
});

test("avoids a broker that denies a known topic, as long as another one responds", () => {
  const stage = new Stage();
  const [first, second] = [stage.broker(1), stage.broker(2)];
  first.brokers = [1, 2].map((nodeId) => ({ nodeId, host: `broker${nodeId}`, port: 9092 }));
  second.brokers = first.brokers;
  first.addTopic("t", 1);
  second.addTopic("t", 1);
  for (const names of [["t"], null]) {
    const cluster = stage.cluster(first);
    const isKnown = (): boolean => {
      let outcome: Outcome<null> | undefined;
      cluster.refresh(names, (events) => (outcome = events));
      stage.until(() => outcome !== undefined);
      return cluster.topic("t") !== undefined;
    };
    assert.equal(isKnown(), true);
    // Simulate a broker that is cut off from the controller but still responds.
    const partitions = first.topics.get("t")!;
    first.topics.delete("t");
    assert.deepEqual([isKnown(), isKnown(), isKnown()], [false, true, true]);
    first.topics.set("t", partitions);
    // A stale broker is better than none.
    second.spoil = () => "reset before";
    const before = first.received.length;
    for (let attempt = 0; attempt < 3; attempt++) isKnown();
    assert.ok(first.received.length > before);
    second.spoil = () => undefined;
  }
});

test("finds a topic at another broker if the first one doesn't know it", () => {
  const stage = new Stage();
  const [cutOff, other] = [stage.broker(1), stage.broker(2)];
  const brokers = [cutOff, other].map(({ nodeId, address }) => ({ nodeId, ...address }));
  other.addTopic("new", 1);
  for (const isNotified of [true, false]) {
    // If the broker doesn't list the other one, the bootstrap list does.
    cutOff.brokers = isNotified ? brokers : brokers.slice(0, 1);
    other.brokers = brokers;
    const bootstrap = isNotified ? [cutOff.address] : [cutOff.address, other.address];
    const cluster = stage.cluster(cutOff, { bootstrap });
    for (let attempt = 0; attempt < 2; attempt++) {
      let isAnswered = false;
      cluster.refresh(["new"], () => (isAnswered = true));
      stage.until(() => isAnswered);
    }
    assert.notEqual(cluster.topic("new"), undefined);
  }
});
