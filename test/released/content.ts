// Contents of the one-node samples. make.ts writes them with a released version, and the test reads
// them with the current one.

import { strict as assert } from "node:assert";
import { commit, committed } from "../../bench/groups/commits.ts";
import { LoadConnection } from "../../bench/groups/connection.ts";
import {
  AclOperationTypes,
  AclPermissionTypes,
  AclResourceTypes,
  Kafka,
  ResourcePatternTypes,
} from "../../clients/node/src/index.ts";
import { ConfigSource } from "../../src/config/sources.ts";
import type { DescribeConfigsResponse } from "../../protocol/src/kafka/messages/32-describe-configs.ts";
import type { CodecName, RecordView } from "../../protocol/src/kafka/record-batch.ts";
import { buildBatch, codecNames } from "../../protocol/src/kafka/record-batch.ts";
import type { TestClient } from "../support/kafka-client.ts";
import { settled } from "../support/kafka-client.ts";

const TIME_MS = Date.UTC(2026, 0, 1);
const groups = ["first-group", "second-group"];
const forever = { "retention.ms": "-1" };

/** Number of batches that an idempotent producer may resend. */
const RESENT = 5;
const BATCHES = 9;

function batchOf(index: number): Uint8Array {
  const value = Buffer.from(`batch ${index}`);
  const records = [0, 1].map((at) => ({ value, timestampMs: TIME_MS + 2 * index + at }));
  return buildBatch(records, { producerId: 4_242, producerEpoch: 0, baseSequence: 2 * index });
}

function recordsWith(codec: CodecName): Uint8Array {
  const records = Array.from({ length: 12 }, (_, at) => ({
    key: at % 3 === 0 ? null : Buffer.from(`key ${at % 5}`),
    value: at % 7 === 6 ? null : Buffer.from(`${codec} ${at} ${"abc ".repeat(at)}`),
    headers: at % 4 === 0 ? [{ key: "n", value: Buffer.from(`${at}`) }] : [],
    timestampMs: TIME_MS + at,
  }));
  return buildBatch(records, { compression: codec });
}

async function put(client: TestClient, topic: string, index: number, batch: Uint8Array) {
  assert.equal(await client.produceRaw(topic, index, batch), "NONE");
}

/** Enables ACLs, and makes anonymous clients super users. */
export const authorizer = {
  "authorizer.class.name": "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
  "super.users": "User:ANONYMOUS",
};
const rule = {
  resourceType: AclResourceTypes.TOPIC,
  resourceName: "codecs",
  resourcePatternType: ResourcePatternTypes.PREFIXED,
  principal: "User:alice",
  host: "*",
  operation: AclOperationTypes.READ,
  permissionType: AclPermissionTypes.ALLOW,
};

/** Adds ACLs, users, quotas and transactions, which exist since format 3. */
async function fillNewer(client: TestClient, bootstrap: string): Promise<void> {
  const kafka = new Kafka({ brokers: bootstrap });
  await using admin = kafka.admin();
  await admin.createAcls({ acl: [rule] });
  const user = { user: "alice", mechanism: "SCRAM-SHA-256", password: "secret" } as const;
  await admin.alterScramUsers({ upsertions: [user] });
  await admin.alterQuotas([{ entity: { user: "alice" }, values: { producer_byte_rate: 54_321 } }]);
  await client.createTopic("transactions", 1, forever);
  await using producer = kafka.producer({ transactionalId: "payments" });
  for (const end of ["commit", "abort", "commit"] as const) {
    const transaction = await producer.transaction();
    await transaction.send({ topic: "transactions", messages: [{ value: end }] });
    await transaction[end]();
  }
}

/** Empty for older samples. */
async function lookAtNewer(bootstrap: string, topics: readonly string[]): Promise<object> {
  if (!topics.includes("transactions")) return {};
  const kafka = new Kafka({ brokers: bootstrap });
  await using admin = kafka.admin();
  await using consumer = kafka.consumer({ groupId: "committed" });
  consumer.assign([{ topic: "transactions", partition: 0, offset: 0 }]);
  const committed: unknown[] = [];
  for await (const { offset, value } of consumer) {
    committed.push([offset, textOf(value)]);
    if (committed.length === 2) break;
  }
  return {
    acls: await admin.describeAcls(),
    users: await admin.describeScramUsers(),
    quotas: await admin.describeQuotas(),
    committed,
  };
}

export async function fill(client: TestClient, bootstrap: string): Promise<void> {
  await client.createTopic("codecs", 2, forever);
  for (const codec of codecNames) await put(client, "codecs", 1, recordsWith(codec));
  await client.createTopic("segments", 1, { ...forever, "internal.segment.bytes": "600" });
  for (const _ of codecNames) await put(client, "segments", 0, recordsWith("gzip"));
  await client.deleteRecords("segments", 0, 17);
  await client.createTopic("compacted", 1, { "cleanup.policy": "compact" });
  for (const codec of codecNames) {
    const records = Array.from({ length: 6 }, (_, at) => ({
      key: Buffer.from(`key ${at}`),
      value: Buffer.from(`${codec} ${at}`),
      timestampMs: TIME_MS,
    }));
    await put(client, "compacted", 0, buildBatch(records, { compression: codec }));
  }
  await client.createTopic("resent", 1, forever);
  for (let index = 0; index < BATCHES; index++) await put(client, "resent", 0, batchOf(index));
  for (const [index, group] of groups.entries()) {
    await committed(bootstrap, group, "codecs", 1);
    const connection = await LoadConnection.open(bootstrap);
    assert.equal(await commit(connection, group, "codecs", [0, 1], 10 + index), 0);
    connection.close();
  }
  await fillNewer(client, bootstrap);
}

/** Resends the last batches. All must be recognized as duplicates. */
export async function sendAgain(client: TestClient): Promise<void> {
  const end = await client.listOffset("resent", 0, -1);
  for (let index = BATCHES - RESENT; index < BATCHES; index++) {
    await put(client, "resent", 0, batchOf(index));
  }
  assert.equal(await client.listOffset("resent", 0, -1), end);
}

const textOf = (bytes: Uint8Array | null) => bytes && Buffer.from(bytes).toString();

function shown({ offset, timestamp, key, value, headers }: RecordView) {
  const headerTexts = headers.map((header) => `${header.key}=${textOf(header.value)}`);
  return [offset, timestamp, textOf(key), textOf(value), ...headerTexts];
}

/** Returns everything that a client can see, as JSON. */
export async function look(client: TestClient, bootstrap: string): Promise<unknown> {
  const metadata = await client.metadata();
  const topics: unknown[] = [];
  const own = metadata.topics.filter(({ name }) => !name!.startsWith("__"));
  for (const { name, topicId, partitions } of own.toSorted((a, b) =>
    a.name! < b.name! ? -1 : 1,
  )) {
    const { results } = await settled<DescribeConfigsResponse>((done) =>
      client.admin.describeConfigs(2, name!, done),
    );
    const configs = results[0]!.configs
      .filter(({ configSource }) => configSource === ConfigSource.TOPIC)
      .map((config) => `${config.name}=${config.value}`);
    const contents: unknown[] = [];
    for (let index = 0; index < partitions.length; index++) {
      const start = await client.listOffset(name!, index, -2);
      const end = await client.listOffset(name!, index, -1);
      const records = await client.records(name!, index);
      // Compaction may or may not have run yet.
      const latest = new Map(records.map((record) => [textOf(record.key), record]));
      const kept = name === "compacted" ? [...latest.values()] : records;
      contents.push({ start, end, records: kept.map(shown) });
    }
    topics.push({ name, topicId, configs: configs.toSorted(), partitions: contents });
  }
  const offsets: unknown[] = [];
  for (const group of groups) {
    offsets.push([group, await committed(bootstrap, group, "codecs", 1)]);
  }
  const newer = await lookAtNewer(
    bootstrap,
    own.map(({ name }) => name!),
  );
  return JSON.parse(JSON.stringify({ clusterId: metadata.clusterId, topics, offsets, ...newer }));
}
