// A promise-based Kafka client for tests, built on clients/node/src. It keeps one connection per
// broker address.

import { strict as assert } from "node:assert";
import { randomBytes } from "node:crypto";
import type { Outcome } from "../../protocol/src/base/outcome.ts";
import type { TopicPlan } from "../../clients/node/src/admin.ts";
import { Admin } from "../../clients/node/src/admin.ts";
import { Cluster } from "../../clients/node/src/cluster.ts";
import type { ApiPair } from "../../clients/node/src/connection.ts";
import type { Credentials } from "../../clients/node/src/login.ts";
import { ClientLogin } from "../../clients/node/src/login.ts";
import type { DeliveryReport } from "../../clients/node/src/producer-batch.ts";
import type { ProducerOptions } from "../../clients/node/src/producer.ts";
import { Producer } from "../../clients/node/src/producer.ts";
import { tcpSockets } from "../../src/net/sockets.ts";
import { describeError } from "../../protocol/src/kafka/error-codes.ts";
import { ProduceRequest, ProduceResponse } from "../../protocol/src/kafka/messages/00-produce.ts";
import { FetchRequest, FetchResponse } from "../../protocol/src/kafka/messages/01-fetch.ts";
import {
  MetadataRequest,
  MetadataResponse,
} from "../../protocol/src/kafka/messages/03-metadata.ts";
import type { CreateTopicsResponse } from "../../protocol/src/kafka/messages/19-create-topics.ts";
import type { RecordView } from "../../protocol/src/kafka/record-batch.ts";
import type { Draft, Infer, Message, Shape } from "../../protocol/src/kafka/schema.ts";
import { recordsFrom } from "../../protocol/src/kafka/record-batch.ts";
import type { TlsDialOptions } from "../../protocol/src/base/tls-settings.ts";
import { realClock } from "../../protocol/src/adapters/clock.ts";

const produceApi = { request: ProduceRequest, response: ProduceResponse };
const fetchApi = { request: FetchRequest, response: FetchResponse };
const metadataApi = { request: MetadataRequest, response: MetadataResponse };

/** Generous, because the test machine may be busy. */
const REQUEST_TIMEOUT_MS = 60_000;
const FETCH_BYTES_MAX = 8 * 1024 * 1024;

export type TestClientOptions = {
  readonly allowAutoTopicCreation?: boolean;
  readonly clientId?: string;
  /** Default: no TLS. */
  readonly tls?: TlsDialOptions;
  readonly credentials?: Credentials;
};

export type PartitionContent = {
  /** Raw batches, as stored in the log. */
  readonly bytes: Uint8Array;
  readonly logStartOffset: number;
  readonly highWatermark: number;
};

export class TestClient {
  readonly cluster: Cluster;
  readonly admin: Admin;

  constructor(bootstrapServers: string, { credentials, ...options }: TestClientOptions = {}) {
    const { host, port } = addressOf(bootstrapServers);
    const login = credentials && new ClientLogin(credentials, randomBytes);
    this.cluster = new Cluster(
      { sockets: tcpSockets, clock: realClock },
      { bootstrap: [{ host, port }], requestTimeoutMs: REQUEST_TIMEOUT_MS, login, ...options },
    );
    this.admin = new Admin(this.cluster);
  }

  [Symbol.dispose](): void {
    this.close();
  }

  close(): void {
    this.cluster.close();
  }

  async createTopic(
    name: string,
    partitions = 1,
    configs: NonNullable<TopicPlan["configs"]> = {},
  ): Promise<void> {
    const answer = await settled<CreateTopicsResponse>((done) =>
      this.admin.createTopics([{ name, partitions, configs }], done),
    );
    const { errorCode, errorMessage } = answer.topics[0]!;
    assert.equal(errorName(errorCode), "NONE", errorMessage ?? "");
  }

  /** Sends a request to any broker and returns the raw response. */
  ask<Q extends Shape, R extends Shape>(api: ApiPair<Q, R>, body: Draft<Message<Q>>) {
    return settled<Infer<Message<R>>>((done) => this.cluster.callAny(api, body, done));
  }

  /** Returns metadata for the named topics. Default: all topics. */
  metadata(names: readonly string[] | null = null): Promise<MetadataResponse> {
    const topics = names === null ? null : names.map((name) => ({ name }));
    const body = { topics, allowAutoTopicCreation: false };
    return settled((done) => this.cluster.callAny(metadataApi, body, done));
  }

  /** Sends each value as a record. Resolves with their offsets, or rejects. */
  async produce(
    topic: string,
    index: number,
    values: readonly string[],
    options: ProducerOptions & { timestampMs?: number } = {},
  ): Promise<number[]> {
    const deliveries = await this.deliver(topic, index, values, options);
    return deliveries.map((delivery) => {
      assert.equal(delivery.kind, "ok", JSON.stringify(delivery));
      return delivery.kind === "ok" ? delivery.offset : -1;
    });
  }

  /** Returns the delivery report of each record. */
  deliver(
    topic: string,
    index: number,
    values: readonly string[],
    { timestampMs = Date.now(), ...options }: ProducerOptions & { timestampMs?: number } = {},
  ): Promise<DeliveryReport[]> {
    const producer = new Producer(this.cluster, options);
    return Promise.all(
      values.map(
        (value) =>
          new Promise<DeliveryReport>((resolve) => {
            const record = { value: Buffer.from(value), timestampMs };
            producer.send(topic, index, record, resolve);
          }),
      ),
    );
  }

  /** Sends one Produce request with these bytes. Returns the name of the error code. */
  async produceRaw(topic: string, index: number, records: Uint8Array): Promise<string> {
    const { topicId, leaderId } = await this.leaderOf(topic, index);
    const body = {
      acks: -1,
      timeoutMs: REQUEST_TIMEOUT_MS,
      topicData: [{ name: topic, topicId, partitionData: [{ index, records }] }],
    };
    const answer = await settled<ProduceResponse>((done) =>
      this.cluster.callBroker(leaderId, produceApi, body, done),
    );
    return errorName(answer.responses[0]!.partitionResponses[0]!.errorCode);
  }

  /** Sends one Fetch request that doesn't wait. */
  fetchOnce(topic: string, index: number, fetchOffset: number) {
    return this.fetch(topic, index, fetchOffset, { maxWaitMs: 0, minBytes: 0 });
  }

  /** Sends one Fetch request that waits for records. */
  waitForRecords(topic: string, index: number, fetchOffset: number, maxWaitMs: number) {
    return this.fetch(topic, index, fetchOffset, { maxWaitMs, minBytes: 1 });
  }

  /** Like `waitForRecords`, with `read_committed`. */
  waitForCommitted(topic: string, index: number, fetchOffset: number, maxWaitMs: number) {
    const wait = { maxWaitMs, minBytes: 1, isolationLevel: 1 };
    return this.fetch(topic, index, fetchOffset, wait);
  }

  private async fetch(
    topic: string,
    index: number,
    fetchOffset: number,
    wait: { maxWaitMs: number; minBytes: number; isolationLevel?: number },
  ) {
    const { topicId, leaderId } = await this.leaderOf(topic, index);
    const partitions = [{ partition: index, fetchOffset, partitionMaxBytes: FETCH_BYTES_MAX }];
    const body = {
      ...wait,
      maxBytes: FETCH_BYTES_MAX,
      topics: [{ topic, topicId, partitions }],
      forgottenTopicsData: [],
    };
    const answer = await settled<FetchResponse>((done) =>
      this.cluster.callBroker(leaderId, fetchApi, body, done, {
        timeoutMs: wait.maxWaitMs + REQUEST_TIMEOUT_MS,
      }),
    );
    return answer.responses[0]!.partitions[0]!;
  }

  /** Reads the partition from its log start offset to its high watermark. */
  async content(topic: string, index = 0): Promise<PartitionContent> {
    let offset = await this.listOffset(topic, index, -2);
    const logStartOffset = offset;
    const chunks: Uint8Array[] = [];
    for (;;) {
      const answer = await this.fetchOnce(topic, index, offset);
      assert.equal(errorName(answer.errorCode), "NONE");
      const records = answer.records ?? new Uint8Array(0);
      if (records.byteLength > 0) chunks.push(records);
      for (const record of recordsFrom(records, offset)) offset = record.offset + 1;
      if (records.byteLength === 0 || offset >= answer.highWatermark) {
        return {
          bytes: Buffer.concat(chunks),
          logStartOffset,
          highWatermark: answer.highWatermark,
        };
      }
    }
  }

  async records(topic: string, index = 0): Promise<RecordView[]> {
    const { bytes, logStartOffset } = await this.content(topic, index);
    return [...recordsFrom(bytes, logStartOffset)];
  }

  /** Returns the values of all records as text. */
  async values(topic: string, index = 0): Promise<string[]> {
    const records = await this.records(topic, index);
    return records.map(({ value }) => Buffer.from(value ?? []).toString());
  }

  /** Retries, because a node that stalled on a busy machine first has to confirm that it leads. */
  async listOffset(topic: string, index: number, timestamp: number): Promise<number> {
    let found = -1;
    await until(`${topic}-${index} is led`, async () => {
      await this.leaderOf(topic, index);
      const answer = await settled<{ errorCode: number; offset: number }>((done) =>
        this.admin.listOffset(topic, index, timestamp, done),
      );
      const error = errorName(answer.errorCode);
      if (error === "NOT_LEADER_OR_FOLLOWER") return false;
      assert.equal(error, "NONE");
      found = answer.offset;
      return true;
    });
    return found;
  }

  async deleteRecords(topic: string, index: number, offset: number): Promise<number> {
    await this.leaderOf(topic, index);
    const answer = await settled<{ errorCode: number; lowWatermark: number }>((done) =>
      this.admin.deleteRecords(topic, index, offset, done),
    );
    assert.equal(errorName(answer.errorCode), "NONE");
    return answer.lowWatermark;
  }

  private async leaderOf(topic: string, index: number) {
    const known = this.cluster.topic(topic)?.partitions.get(index);
    if (known === undefined) {
      await settled<null>((done) => this.cluster.refresh([topic], done));
    }
    const info = this.cluster.topic(topic);
    const partition = info?.partitions.get(index);
    assert.ok(info !== undefined && partition !== undefined, `${topic}-${index} is not known`);
    return { topicId: info.topicId, leaderId: partition.leaderId };
  }
}

export function errorName(errorCode: number): string {
  return describeError(errorCode).name;
}

export function addressOf(bootstrapServers: string): { host: string; port: number } {
  const colon = bootstrapServers.lastIndexOf(":");
  return {
    host: bootstrapServers.slice(0, colon).replace(/^\[(.*)\]$/, "$1"),
    port: Number(bootstrapServers.slice(colon + 1)),
  };
}

/** Converts an `Outcome` callback to a promise that rejects on a fault. */
export function settled<T>(start: (done: (outcome: Outcome<T>) => void) => void): Promise<T> {
  return new Promise((resolve, reject) => {
    start((outcome) => {
      if (outcome.ok) resolve(outcome.value);
      else reject(new Error(`${outcome.fault}: ${outcome.detail}`));
    });
  });
}

/** Polls until `holds` returns true. */
export async function until(
  what: string,
  holds: () => boolean | Promise<boolean>,
  timeoutMs = 60_000,
): Promise<void> {
  const deadline = performance.now() + timeoutMs;
  while (!(await holds())) {
    assert.ok(performance.now() < deadline, `${what}: not within ${timeoutMs} ms`);
    await new Promise((resolve) => setTimeout(resolve, 10));
  }
}
