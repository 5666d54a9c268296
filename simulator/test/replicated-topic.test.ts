// A topic with three replicas, while nodes die, pause and get partitioned. Records acknowledged
// with acks=all must appear once and in order, and partitions must get new leaders quickly. Time is
// virtual.

import assert from "node:assert/strict";
import { describe, it } from "node:test";
import { readFetched } from "../../clients/node/src/fetched-records.ts";
import { Fetcher } from "../../clients/node/src/fetcher.ts";
import { Producer } from "../../clients/node/src/producer.ts";
import { ErrorCode } from "../../protocol/src/kafka/error-codes.ts";
import { FetchRequest, FetchResponse } from "../../protocol/src/kafka/messages/01-fetch.ts";
import type { ClusterConfig } from "../src/worlds/cluster/plan.ts";
import type { ClusterClient } from "../src/workload/cluster-clients.ts";
import { SimCluster } from "../../test/support/sim-cluster.ts";

const fetchApi = { request: FetchRequest, response: FetchResponse };
const TOPIC = "replicated";
const PARTITIONS = 3;
/** Failover time after a kill, which the other nodes detect by its closed stream. */
const LED_AGAIN_WITHIN_MS = 2_000;

class Stage {
  readonly cluster: SimCluster;
  readonly producer: Producer;
  readonly #client: ClusterClient;
  /** Values that every partition must end up with, once and in order. */
  readonly sent: string[] = [];
  failed = 0;

  constructor(config: Partial<ClusterConfig> = {}) {
    this.cluster = new SimCluster({ nodes: 3, ...config });
    this.#client = this.cluster.client(1);
    const configs = { "min.insync.replicas": "2" };
    const plan = { name: TOPIC, partitions: PARTITIONS, replicationFactor: 3, configs };
    let code: number | undefined;
    this.#client.admin.createTopics([plan], (outcome) => {
      code = outcome.ok ? outcome.value.topics[0]?.errorCode : -1;
    });
    this.cluster.until("the topic is created", () => code !== undefined);
    assert.equal(code, ErrorCode.NONE);
    // This makes the client learn about all nodes.
    this.leaderOf(0);
    this.producer = new Producer(this.#client.cluster, { lingerMs: 1, attemptsMax: 1_000 });
  }

  /** Sends one record to each partition. */
  send(): void {
    const value = `record ${this.sent.length}`;
    this.sent.push(value);
    for (let index = 0; index < PARTITIONS; index++) {
      const record = { value: new TextEncoder().encode(value), timestampMs: 1_800_000_000_000 };
      this.producer.send(TOPIC, index, record, (delivery) => {
        if (delivery.kind !== "ok") this.failed += 1;
      });
    }
  }

  /** Waits until all records are acknowledged. Returns the time that took. */
  allAcked(): number {
    const fromMs = this.cluster.nowMs;
    this.cluster.until("everything is acknowledged", () => this.producer.pending() === 0);
    assert.equal(this.failed, 0);
    return this.cluster.nowMs - fromMs;
  }

  /** Sends a record to each partition every few milliseconds. */
  sendFor(spanMs: number): void {
    const untilMs = this.cluster.nowMs + spanMs;
    while (this.cluster.nowMs < untilMs) {
      this.send();
      this.cluster.pass(5);
    }
  }

  leaderOf(index: number): number {
    const { cluster } = this.#client;
    let isKnown = false;
    cluster.refresh([TOPIC], () => (isKnown = true));
    this.cluster.until("a node returns the topic's metadata", () => isKnown);
    return cluster.topic(TOPIC)?.partitions.get(index)?.leaderId ?? -1;
  }

  /** Returns a client that knows the topic and its current leaders. */
  reader(): ClusterClient {
    const client = this.cluster.client(1);
    let isKnown = false;
    client.cluster.refresh([TOPIC], () => (isKnown = true));
    this.cluster.until("a node returns the topic's metadata", () => isKnown);
    return client;
  }

  /**
   * Fetches the first partition from the given node. Returns a function that waits for the result.
   */
  read({ cluster }: ClusterClient, nodeId: number): () => number {
    const { topicId } = cluster.topic(TOPIC)!;
    const partitions = [{ partition: 0, fetchOffset: 0, partitionMaxBytes: 1_000_000 }];
    const body = { maxWaitMs: 0, minBytes: 1, topics: [{ topic: TOPIC, topicId, partitions }] };
    let errorCode: number | undefined;
    cluster.callBroker(nodeId, fetchApi, body, (outcome) => {
      assert.ok(outcome.ok, JSON.stringify(outcome));
      errorCode = outcome.value.responses[0]!.partitions[0]!.errorCode;
    });
    return () => {
      this.cluster.until("an answer to a fetch", () => errorCode !== undefined);
      return errorCode!;
    };
  }

  /** Asserts that a consumer reads exactly the sent records from each partition. */
  mustHaveAll(): void {
    const found: string[][] = Array.from({ length: PARTITIONS }, () => []);
    const [{ name } = { name: "" }] = this.cluster.world.nodes.filter(
      ({ state }) => state === "up",
    );
    const { cluster } = this.cluster.client(Number(name.slice("node-".length)));
    const isDone = (index: number): boolean => found[index]!.length >= this.sent.length;
    const fetcher = new Fetcher(cluster, { maxWaitMs: 100 }, (fetched) => {
      const { index, fetchOffset, errorCode, records } = fetched;
      if (errorCode !== ErrorCode.NONE) return fetchOffset;
      const { records: views, nextOffset } = readFetched(records, fetchOffset);
      for (const { value } of views) found[index]!.push(new TextDecoder().decode(value!));
      return isDone(index) ? undefined : nextOffset;
    });
    let isKnown = false;
    cluster.refresh([TOPIC], () => (isKnown = true));
    this.cluster.until("a node returns the topic's metadata", () => isKnown);
    for (let index = 0; index < PARTITIONS; index++) fetcher.assign(TOPIC, index, 0);
    this.cluster.until("all partitions are read", () => found.every((_, index) => isDone(index)));
    for (const records of found) assert.deepEqual(records, this.sent);
  }
}

describe("a topic with three replicas", () => {
  it("accepts records and returns them", () => {
    const stage = new Stage();
    for (let round = 0; round < 20; round++) stage.send();
    stage.allAcked();
    stage.mustHaveAll();
  });

  it("keeps all acknowledged records after its leader is killed", () => {
    const stage = new Stage();
    for (let round = 0; round < 20; round++) stage.send();
    stage.allAcked();
    const victim = stage.leaderOf(0);
    stage.cluster.node(victim).kill();
    for (let round = 0; round < 20; round++) stage.send();
    const tookMs = stage.allAcked();
    assert.ok(tookMs < LED_AGAIN_WITHIN_MS, `new leader after ${tookMs} ms`);
    assert.notEqual(stage.leaderOf(0), victim);
    stage.mustHaveAll();
  });

  it("keeps every record, once and in order, while leaders are killed one after another", () => {
    const stage = new Stage();
    for (let round = 0; round < 9; round++) {
      stage.sendFor(300);
      const victim = stage.cluster.node(stage.leaderOf(round % PARTITIONS));
      if (round % 3 === 0) victim.powerCut();
      else victim.kill();
      stage.sendFor(300);
      stage.allAcked();
      victim.restartSoon();
      stage.cluster.until("it is back", () => victim.state === "up");
    }
    stage.mustHaveAll();
  });

  it("isn't served by a leader that was replaced while paused", () => {
    const stage = new Stage();
    stage.sendFor(100);
    stage.allAcked();
    const victim = stage.cluster.node(stage.leaderOf(0));
    victim.pause();
    stage.sendFor(300);
    stage.allAcked();
    victim.resume();
    stage.sendFor(300);
    stage.allAcked();
    stage.mustHaveAll();
  });

  for (const [what, standsMs, wanted] of [
    ["rejected if it was replaced", 10_000, ErrorCode.NOT_LEADER_OR_FOLLOWER],
    ["served if it wasn't replaced", 1_500, ErrorCode.NONE],
  ] as const) {
    it(`waits for a leader that was paused to confirm its leadership: ${what}`, () => {
      const stage = new Stage();
      stage.sendFor(100);
      stage.allAcked();
      const leaderId = stage.leaderOf(0);
      const reader = stage.reader();
      assert.equal(stage.read(reader, leaderId)(), ErrorCode.NONE);
      stage.cluster.node(leaderId).pause();
      stage.cluster.pass(standsMs);
      // The request arrives during the pause, so the node reads it first.
      const first = stage.read(reader, leaderId);
      stage.cluster.pass(10);
      stage.cluster.node(leaderId).resume();
      assert.equal(first(), wanted);
      stage.cluster.pass(500);
      const isLed = stage.leaderOf(0) === leaderId;
      assert.equal(isLed, standsMs < 5_000);
      assert.equal(stage.read(reader, leaderId)() === ErrorCode.NONE, isLed);
    });
  }

  it("gets a new leader when the current one can't write its log", () => {
    const stage = new Stage();
    stage.sendFor(100);
    stage.allAcked();
    const victim = stage.leaderOf(0);
    const isLog = (path: string): boolean => path.includes(`/${TOPIC}-0/`) && path.endsWith(".log");
    stage.cluster
      .node(victim)
      .disk.failNext(
        ({ operation, args }) => operation === "write" && "path" in args && isLog(args.path),
        "EIO",
      );
    for (let round = 0; round < 20; round++) stage.send();
    const tookMs = stage.allAcked();
    assert.ok(tookMs < LED_AGAIN_WITHIN_MS, `new leader after ${tookMs} ms`);
    assert.notEqual(stage.leaderOf(0), victim);
    stage.mustHaveAll();
  });

  it("works on nodes with several workers", () => {
    const stage = new Stage({ workers: 3 });
    stage.sendFor(100);
    stage.allAcked();
    stage.cluster.node(stage.leaderOf(0)).kill();
    stage.sendFor(100);
    stage.allAcked();
    stage.mustHaveAll();
  });
});
