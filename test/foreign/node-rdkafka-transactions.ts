// Tests transactions with node-rdkafka 3.6 (librdkafka 2.x): commit, abort, fencing and group
// offsets.

import assert from "node:assert/strict";
import { setTimeout as sleep } from "node:timers/promises";
import { against, freshName } from "./harness.ts";
import { rdkafkaLibrary } from "./rdkafka-library.ts";
import { committedValues } from "./committed-values.ts";

/** The parts of node-rdkafka's API that are used here. */
type Failure = (Error & { readonly code?: number; readonly isFatal?: boolean }) | null | undefined;
type Done<T = void> = (failure: Failure, result?: T) => void;
type Offset = { readonly topic: string; readonly partition: number; readonly offset: number };
type Client = {
  connect(options: object, done: Done): void;
  disconnect(done: () => void): void;
};
type Producer = Client & {
  produce(topic: string, partition: number | null, value: Buffer): boolean;
  flush(timeoutMs: number, done: Done): void;
  initTransactions(timeoutMs: number, done: Done): void;
  beginTransaction(done: Done): void;
  commitTransaction(timeoutMs: number, done: Done): void;
  abortTransaction(timeoutMs: number, done: Done): void;
  sendOffsetsToTransaction(
    offsets: readonly Offset[],
    consumer: Consumer,
    timeoutMs: number,
    done: Done,
  ): void;
};
type Consumer = Client & {
  subscribe(topics: readonly string[]): void;
  consume(count: number, done: Done<readonly object[]>): void;
  assignments(): readonly object[];
  committed(partitions: readonly object[], timeoutMs: number, done: Done<readonly Offset[]>): void;
};
type Admin = {
  createTopic(topic: object, done: Done): void;
  disconnect(): void;
};
type Library = {
  librdkafkaVersion: string;
  Producer: new (config: object) => Producer;
  KafkaConsumer: new (config: object, topicConfig: object) => Consumer;
  AdminClient: { create(config: object): Admin };
};

const TIMEOUT_MS = 30_000;

function called<T = void>(start: (done: Done<T>) => void): Promise<T> {
  const { promise, resolve, reject } = Promise.withResolvers<T>();
  start((failure, result) => (failure ? reject(failure) : resolve(result as T)));
  return promise;
}

const rdkafka = rdkafkaLibrary() as Library;
console.log(`librdkafka ${rdkafka.librdkafkaVersion}`);

await against(async (checks, bootstrap) => {
  const common = { "metadata.broker.list": bootstrap };
  const admin = rdkafka.AdminClient.create(common);
  const clients: Client[] = [];
  const producerOf = async (transactionalId: string): Promise<Producer> => {
    const producer = new rdkafka.Producer({ ...common, "transactional.id": transactionalId });
    await called((done) => producer.connect({}, done));
    await called((done) => producer.initTransactions(TIMEOUT_MS, done));
    clients.push(producer);
    return producer;
  };
  const begin = async (producer: Producer, topic: string, value: string): Promise<void> => {
    await called((done) => producer.beginTransaction(done));
    producer.produce(topic, 0, Buffer.from(value));
    await called((done) => producer.flush(TIMEOUT_MS, done));
  };
  const commit = (producer: Producer) =>
    called((done) => producer.commitTransaction(TIMEOUT_MS, done));
  const abort = (producer: Producer) =>
    called((done) => producer.abortTransaction(TIMEOUT_MS, done));

  const topic = freshName("rdkafka");
  await called((done) =>
    admin.createTopic({ topic, num_partitions: 1, replication_factor: 1 }, done),
  );
  const producer = await producerOf(topic);
  await checks.check("consumers read committed records and skip aborted ones", async () => {
    for (const [value, end] of [
      ["a", commit],
      ["aborted", abort],
      ["b", commit],
    ] as const) {
      await begin(producer, topic, value);
      await end(producer);
    }
    assert.deepEqual(await committedValues(bootstrap, topic), ["a", "b"]);
  });

  await checks.check("group offsets commit and abort with the transaction", async () => {
    const group = { "group.id": topic, "enable.auto.commit": false };
    const consumer = new rdkafka.KafkaConsumer({ ...common, ...group }, {});
    await called((done) => consumer.connect({}, done));
    clients.push(consumer);
    consumer.subscribe([topic]);
    while (consumer.assignments().length === 0) {
      await called<readonly object[]>((done) => consumer.consume(1, done));
      await sleep(50);
    }
    for (const [offset, end] of [
      [2, commit],
      [3, abort],
    ] as const) {
      await called((done) => producer.beginTransaction(done));
      const offsets = [{ topic, partition: 0, offset }];
      await called((done) =>
        producer.sendOffsetsToTransaction(offsets, consumer, TIMEOUT_MS, done),
      );
      await end(producer);
    }
    const found = await called<readonly Offset[]>((done) =>
      consumer.committed([{ topic, partition: 0 }], TIMEOUT_MS, done),
    );
    assert.equal(found[0]?.offset, 2);
  });

  await checks.check(
    "a new producer fences the old one with the same transactional id",
    async () => {
      await begin(producer, topic, "zombie");
      const newer = await producerOf(topic);
      await begin(newer, topic, "c");
      await commit(newer);
      await assert.rejects(commit(producer), (failure: Failure) => failure?.isFatal === true);
      assert.deepEqual(await committedValues(bootstrap, topic), ["a", "b", "c"]);
    },
  );

  for (const client of clients) await called((done) => client.disconnect(() => done(null)));
  admin.disconnect();
});
