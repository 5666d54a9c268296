// The producer core: batching, ordering, and exactly-once delivery under broker and network faults.

import assert from "node:assert/strict";
import { test } from "node:test";
import type { ClientOptions } from "../src/cluster.ts";
import type { DeliveryReport } from "../src/producer-batch.ts";
import { Producer } from "../src/producer.ts";
import type { ProducerOptions } from "../src/producer.ts";
import { ErrorCode } from "../../../protocol/src/kafka/error-codes.ts";
import type { ProduceRequest } from "../../../protocol/src/kafka/messages/00-produce.ts";
import { recordCountOf } from "../../../protocol/src/kafka/record-batch.ts";
import type { FakeBroker } from "./fake-broker.ts";
import { Stage } from "./stage.ts";

const utf8 = new TextEncoder();

function stageWith(options: ProducerOptions = {}, client: Partial<ClientOptions> = {}, seed = 1) {
  const stage = new Stage(seed);
  const broker = stage.broker();
  broker.addTopic("t", 3);
  const cluster = stage.cluster(broker, { requestTimeoutMs: 500, ...client });
  let isKnown = false;
  cluster.refresh(["t"], () => (isKnown = true));
  stage.until(() => isKnown);
  const producer = new Producer(cluster, options);
  const deliveries: DeliveryReport[] = [];
  let sent = 0;
  const send = (index = 0, text = String(sent)) => {
    const at = sent++;
    const record = { value: utf8.encode(text), timestampMs: 5 };
    producer.send("t", index, record, (delivery) => {
      assert.equal(deliveries[at], undefined, `record ${at} settled twice`);
      deliveries[at] = delivery;
    });
  };
  const done = () => Object.keys(deliveries).length === sent;
  return { stage, broker, cluster, producer, deliveries, send, done };
}

const produced = (broker: FakeBroker) =>
  broker.received
    .filter(({ name }) => name === "Produce")
    .map(({ body }) => body as ProduceRequest);
const numbers = (count: number) => Array.from({ length: count }, (_, at) => String(at));
const offsets = (deliveries: DeliveryReport[]) =>
  deliveries.map((delivery) => (delivery.kind === "ok" ? delivery.offset : delivery.kind));

test("sends records from the same turn as one ordered batch, and reports their offsets", () => {
  const { stage, broker, deliveries, send, done } = stageWith();
  for (let i = 0; i < 100; i++) send();
  stage.until(done);
  assert.deepEqual(offsets(deliveries), [...numbers(100).keys()]);
  assert.equal(broker.partition("t", 0).batches.length, 1);
  assert.deepEqual(broker.partition("t", 0).texts(), numbers(100));
});

test("keeps batches within the size limit, and collects records while lingering", () => {
  const { stage, broker, send, done } = stageWith({ batchBytesMax: 1000, lingerMs: 50 });
  for (let i = 0; i < 30; i++) send(0, "x".repeat(200));
  stage.until(done);
  const sizes = broker.partition("t", 0).batches.map((batch) => batch.length);
  assert.ok(sizes.length >= 7 && sizes.every((size) => size <= 1061), String(sizes));
  // A record above the limit gets its own batch.
  send(0, "y".repeat(5000));
  send(0, "z");
  stage.until(done);
  assert.deepEqual(broker.partition("t", 0).batches.slice(-2).map(recordCountOf).length, 2);

  const slow = stageWith({ lingerMs: 50 });
  slow.send();
  slow.stage.pass(20);
  slow.send();
  slow.stage.until(slow.done);
  assert.equal(slow.broker.partition("t", 0).batches.length, 1);
});

test("acks 0: sends all queued records without waiting for responses", () => {
  const { stage, broker, deliveries, send, done } = stageWith({ acks: 0, batchBytesMax: 1 });
  for (let i = 0; i < 3000; i++) send();
  stage.until(done);
  assert.ok(offsets(deliveries).every((offset) => offset === -1));
  stage.until(() => broker.partition("t", 0).end === 3000);
  assert.deepEqual(broker.partition("t", 0).texts(), numbers(3000));
  assert.ok(produced(broker).every(({ acks }) => acks === 0));
});

test("reports a permanent error, and still delivers later records in order", () => {
  const { stage, broker, deliveries, send, done } = stageWith({ batchBytesMax: 1 });
  let count = 0;
  broker.spoil = ({ name }) =>
    name === "Produce" && ++count === 3 ? { errorCode: ErrorCode.INVALID_RECORD } : undefined;
  for (let i = 0; i < 10; i++) send();
  stage.until(done);
  assert.deepEqual(deliveries[2], { kind: "refused", code: String(ErrorCode.INVALID_RECORD) });
  const others = numbers(10).filter((text) => text !== "2");
  assert.deepEqual(broker.partition("t", 0).texts(), others);
});

test("reports unknown if retries run out after an error that may hide an append", () => {
  const { stage, broker, deliveries, send, done } = stageWith({ attemptsMax: 3 });
  broker.spoil = ({ name }) =>
    name === "Produce" ? { errorCode: ErrorCode.REQUEST_TIMED_OUT } : undefined;
  send();
  stage.until(done);
  assert.equal(deliveries[0]!.kind, "unknown");
  assert.equal(produced(broker).length, 3);
  broker.spoil = ({ name }) =>
    name === "Produce" ? { errorCode: ErrorCode.UNKNOWN_TOPIC_OR_PARTITION } : undefined;
  send();
  stage.until(done);
  assert.deepEqual(deliveries[1], { kind: "refused", code: "3" });
});

test("doesn't resend under a new identity what a former leader may have written", () => {
  const { stage, broker, deliveries, send, done } = stageWith({ attemptsMax: 3, batchBytesMax: 1 });
  broker.spoil = ({ name }) =>
    name === "Produce" ? { errorCode: ErrorCode.NOT_LEADER_OR_FOLLOWER } : undefined;
  send();
  send();
  send();
  stage.until(done);
  assert.deepEqual(
    deliveries.map(({ kind }) => kind),
    ["unknown", "unknown", "unknown"],
  );
});

for (const [what, options] of [
  ["plain", {}],
  ["compressed", { compression: "gzip" }],
  ["without retries", { attemptsMax: 1 }],
  ["without idempotence", { idempotent: false, inFlightMax: 1 }],
] as const) {
  test(`splits batches that are too large for the topic, keeping their order: ${what}`, () => {
    const limits = { ...options, batchBytesMax: 20_000 };
    const { stage, broker, producer, deliveries, send, done } = stageWith(limits);
    broker.partition("t", 0).bytesMax = 1_000;
    const texts = Array.from({ length: 500 }, (_, at) => `${at} ${Math.sin(at)}`.repeat(5));
    for (const text of texts) send(0, text);
    stage.until(done);
    assert.deepEqual(broker.partition("t", 0).texts(), texts);
    assert.deepEqual(offsets(deliveries), [...texts.keys()]);
    assert.equal(producer.bufferedBytes, 0);
    // The producer remembers the size limit.
    const before = produced(broker).length;
    send();
    stage.until(done);
    assert.equal(produced(broker).length, before + 1);
  });
}

test("rejects an oversized record, and delivers the rest of its batch", () => {
  const { stage, broker, deliveries, send, done } = stageWith();
  broker.partition("t", 0).bytesMax = 1_000;
  for (const length of [10, 20, 5_000, 30, 40]) send(0, "x".repeat(length));
  stage.until(done);
  const kinds = deliveries.map((delivery) => (delivery.kind === "ok" ? "ok" : delivery.code));
  assert.deepEqual(kinds, ["ok", "ok", String(ErrorCode.MESSAGE_TOO_LARGE), "ok", "ok"]);
  const lengths = broker
    .partition("t", 0)
    .texts()
    .map(({ length }) => length);
  assert.deepEqual(lengths, [10, 20, 30, 40]);
});

test("continues after the leader forgets the producer because of retention", () => {
  const { stage, broker, deliveries, send, done } = stageWith({ batchBytesMax: 1 });
  send();
  send();
  stage.until(done);
  broker.partition("t", 0).expire();
  for (let count = 0; count < 4; count++) send();
  stage.until(done);
  assert.deepEqual(offsets(deliveries), [0, 1, 2, 3, 4, 5]);
  assert.deepEqual(broker.partition("t", 0).texts(), ["2", "3", "4", "5"]);
});

test("settles each record once on a leader change without retries", () => {
  const { stage, broker, cluster, producer, deliveries, send, done } = stageWith({
    attemptsMax: 1,
    batchBytesMax: 1,
  });
  send();
  stage.until(done);
  broker.spoil = ({ name }) => (name === "Produce" ? "silence" : undefined);
  for (let count = 0; count < 3; count++) send();
  stage.until(() => produced(broker).length === 4);
  cluster.applyLeaderHint("t", 0, { leader: { leaderId: 1, leaderEpoch: 1 }, endpoints: [] });
  send();
  stage.until(done);
  assert.deepEqual(
    deliveries.map(({ kind }) => kind),
    ["ok", "unknown", "unknown", "unknown", "refused"],
  );
  assert.equal(producer.bufferedBytes, 0);
});

test("keeps other partitions' identity and order when one partition fails", () => {
  const { stage, broker, deliveries, send, done } = stageWith({ attemptsMax: 2, batchBytesMax: 1 });
  const isFirst = (body: unknown) =>
    (body as ProduceRequest).topicData[0]?.partitionData[0]?.index === 0;
  const errorCode = ErrorCode.REQUEST_TIMED_OUT;
  broker.spoil = ({ name }, body) =>
    name === "Produce" && isFirst(body) ? { errorCode } : undefined;
  for (let i = 0; i < 12; i++) send(i % 3);
  stage.until(done);
  for (const index of [1, 2]) {
    const texts = broker.partition("t", index).texts();
    assert.deepEqual(
      texts,
      [0, 3, 6, 9].map((at) => String(at + index)),
    );
  }
  assert.ok(deliveries.every(({ kind }, at) => (kind === "ok") === at % 3 > 0));
});

test("on close, reports unsent records as refused and in-flight ones as unknown", () => {
  const { stage, broker, cluster, producer, deliveries, send, done } = stageWith({
    inFlightMax: 1,
    batchBytesMax: 1,
  });
  send();
  stage.until(done);
  broker.spoil = ({ name }) => (name === "Produce" ? "silence" : undefined);
  for (let i = 0; i < 5; i++) send();
  stage.pass(20);
  cluster.close();
  stage.until(done);
  assert.deepEqual(
    deliveries.map(({ kind }) => kind),
    ["ok", "unknown", "refused", "refused", "refused", "refused"],
  );
  assert.equal(producer.pending(), 0);
  send();
  stage.until(done);
  assert.equal(deliveries.at(-1)!.kind, "refused");
});

test("eventually rejects records if there's no broker, topic or producer id", () => {
  const none = new Stage();
  none.broker();
  const cluster = none.cluster({ address: { host: "broker1", port: 1 } } as FakeBroker);
  const outcomes: DeliveryReport[] = [];
  const producer = new Producer(cluster, { attemptsMax: 3 });
  producer.send("t", 0, { value: null, timestampMs: 1 }, (delivery) => outcomes.push(delivery));
  none.until(() => outcomes.length === 1);
  assert.equal(outcomes[0]!.kind, "refused");

  const { stage, broker, deliveries, send, done } = stageWith({ attemptsMax: 3 });
  broker.topics.delete("t");
  send();
  stage.until(done);
  assert.deepEqual(deliveries[0], { kind: "refused", code: "no leader" });
});

/** Injects random faults, then stops, and checks the delivery reports against the log. */
function rough(seed: number): void {
  const options = { batchBytesMax: 60, attemptsMax: 6, inFlightMax: 1 + (seed % 5) };
  const { stage, broker, deliveries, send, done } = stageWith(options, { retryBackoffMs: 5 }, seed);
  const { prng } = stage;
  const rate = prng.pick([0, 0.02, 0.1, 0.3]);
  const errors = [
    ErrorCode.NOT_LEADER_OR_FOLLOWER,
    ErrorCode.CORRUPT_MESSAGE,
    ErrorCode.REQUEST_TIMED_OUT,
    ErrorCode.INVALID_RECORD,
  ];
  broker.spoil = ({ name }) => {
    if (name === "ApiVersions" || !prng.chance(rate)) return undefined;
    return prng.pick(["reset before", "reset after", "silence", { errorCode: prng.pick(errors) }]);
  };
  for (let burst = 0; burst < 20; burst++) {
    for (let count = prng.below(12); count > 0; count--) send(prng.below(3));
    stage.pass(prng.below(40));
  }
  stage.until(done, 600_000);
  const context = `seed ${seed}`;
  for (const index of [0, 1, 2]) {
    const texts = broker.partition("t", index).texts();
    assert.equal(new Set(texts).size, texts.length, `${context}: twice in ${index}`);
    const order = texts.map(Number);
    const sorted = [...order].sort((a, b) => a - b);
    assert.deepEqual(order, sorted, `${context}: order in ${index}`);
    deliveries.forEach((delivery, at) => {
      const found = texts.indexOf(String(at));
      if (delivery.kind === "refused") assert.equal(found, -1, `${context}: ${at} was refused`);
      if (delivery.kind === "ok" && found >= 0) assert.equal(delivery.offset, found, context);
    });
  }
  const everywhere = [0, 1, 2].flatMap((index) => broker.partition("t", index).texts());
  deliveries.forEach(({ kind }, at) => {
    if (kind === "ok") assert.ok(everywhere.includes(String(at)), `${context}: ${at} is lost`);
  });
}

test("idempotent: no duplicates, reordering or lost acknowledged records, and refused means absent", () => {
  for (let seed = 1; seed <= 60; seed++) rough(seed);
});

test("honors throttling of any length without duplicating records", () => {
  const { stage, broker, deliveries, send, done } = stageWith({ batchBytesMax: 300 });
  broker.throttledMs = ({ name }) => (name === "Produce" ? 2000 : 0);
  for (let i = 0; i < 10; i++) send(0, "x".repeat(100));
  stage.until(done);
  assert.deepEqual(offsets(deliveries), [...numbers(10).keys()].map(Number));
  assert.equal(broker.connections, 1);
  assert.equal(produced(broker).length, broker.partition("t", 0).batches.length);
});

test("acks 0: counts records as buffered until the socket drains", () => {
  const { stage, broker, producer, deliveries, send, done } = stageWith({ acks: 0 });
  stage["network"].cut("client", "broker1");
  for (let i = 0; i < 8; i++) send(0, "x".repeat(1_000_000));
  stage.pass(200);
  assert.ok(Object.keys(deliveries).length < 4, `${Object.keys(deliveries).length} are gone`);
  assert.ok(producer.bufferedBytes > 4_000_000);
  stage["network"].mendAll();
  stage.until(done);
  stage.until(() => broker.partition("t", 0).end === 8);
  assert.equal(producer.bufferedBytes, 0);
});

test("treats DUPLICATE_SEQUENCE_NUMBER as success", () => {
  const { stage, broker, deliveries, send, done } = stageWith();
  broker.spoil = ({ name }) =>
    name === "Produce" ? { errorCode: ErrorCode.DUPLICATE_SEQUENCE_NUMBER } : undefined;
  send();
  stage.until(done);
  assert.deepEqual(deliveries[0], { kind: "ok", offset: -1 });
});

test("follows a leader hint without a backoff or metadata refresh", () => {
  const { stage, broker, deliveries, send, done } = stageWith({}, { retryBackoffMs: 1_000 });
  send();
  stage.until(done);
  const second = stage.broker(2);
  second.topics.set("t", broker.topics.get("t")!);
  broker.brokers = [...broker.brokers, ...second.brokers];
  broker.partition("t", 0).leaderEpoch = 1;
  broker.leaderOf = () => 2;
  const asked = () => broker.received.filter(({ name }) => name === "Metadata").length;
  const before = asked();
  send();
  send();
  stage.until(done, 500);
  assert.deepEqual(offsets(deliveries), [0, 1, 2]);
  assert.deepEqual([asked(), produced(second).length], [before, 1]);
});

test("backs off when brokers keep redirecting to each other", () => {
  const { stage, broker, deliveries, send, done } = stageWith({ attemptsMax: 5 });
  const second = stage.broker(2);
  second.topics.set("t", broker.topics.get("t")!);
  broker.brokers = second.brokers = [...broker.brokers, ...second.brokers];
  broker.epochOf = second.epochOf = () => 1;
  broker.leaderOf = () => 2;
  second.leaderOf = () => 1;
  send();
  stage.pass(40);
  assert.ok(produced(broker).length + produced(second).length <= 2);
  stage.until(done);
  assert.equal(deliveries[0]!.kind, "unknown");
});

for (const isInFlight of [false, true]) {
  const which = isInFlight ? "the in-flight batches" : "the next batches";
  test(`after the log loses acknowledged records, writes ${which} once and in order`, () => {
    const { stage, broker, deliveries, send, done } = stageWith({ batchBytesMax: 1 });
    for (let i = 0; i < 3; i++) send();
    stage.until(done);
    // Simulate a power failure that loses the unflushed records.
    broker.spoil = ({ name }) => (isInFlight && name === "Produce" ? "reset after" : undefined);
    for (let i = 0; i < 3; i++) send();
    if (isInFlight) stage.until(() => broker.partition("t", 0).end > 3);
    broker.partition("t", 0).truncateTo(1);
    broker.spoil = () => undefined;
    stage.until(done, 5_000);
    assert.deepEqual(broker.partition("t", 0).texts(), ["0", "3", "4", "5"]);
    assert.deepEqual(offsets(deliveries), [0, 1, 2, 1, 2, 3]);
  });
}

test("sends batches pending at a former leader to the new leader first", () => {
  const { stage, broker, cluster, deliveries, send, done } = stageWith();
  const second = stage.broker(2);
  // The new leader has none of the records sent to the first.
  second.addTopic("t", 3);
  second.partition("t", 0).takesAnyBeginning = true;
  broker.spoil = ({ name }) => (name === "Produce" ? "silence" : undefined);
  send();
  stage.until(() => produced(broker).length > 0);
  broker.brokers = second.brokers = [...broker.brokers, ...second.brokers];
  broker.epochOf = second.epochOf = () => 1;
  broker.leaderOf = second.leaderOf = () => 2;
  const leader = { leaderId: 2, leaderEpoch: 1 };
  cluster.applyLeaderHint("t", 0, { leader, endpoints: [{ nodeId: 2, ...second.address }] });
  send();
  stage.until(done, 100);
  assert.deepEqual(second.partition("t", 0).texts(), ["0", "1"]);
  assert.deepEqual(offsets(deliveries), [0, 1]);
});
