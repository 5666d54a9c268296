// An online shop's topics, records, groups, users and ACLs, for screenshots and `npm run console`.

import { randomUUID } from "node:crypto";
import type { Kafka, KafkaAdmin } from "../../clients/node/src/index.ts";
import {
  AclOperationTypes,
  AclPermissionTypes,
  AclResourceTypes,
  ResourcePatternTypes,
} from "../../clients/node/src/index.ts";
import { serveNode } from "../../test/rest/served-api.ts";

const DAY_MS = 86_400_000;
const pick = <T>(choices: readonly T[], n: number): T =>
  choices[((n * 2_654_435_761) >>> 7) % choices.length]!;
const country = (n: number): string => pick(["de", "fr", "de", "nl", "us", "pl", "se"], n);
const customer = (n: number): string => `C-${1_000 + ((n * 7_919) % 9_000)}`;
const sku = (n: number): string => `${pick(["A", "B", "F", "K"], n)}-${10 + ((n * 37) % 90)}`;
const amount = (n: number): number => (900 + ((n * 7_793) % 31_000)) / 100;

type Topic = {
  readonly partitions: number;
  readonly records: number;
  readonly record: (n: number) => readonly [key: string | null, value: object];
  readonly settings?: Readonly<Record<string, string>>;
};

const compacted = { "cleanup.policy": "compact" };
const topics: Readonly<Record<string, Topic>> = {
  orders: {
    ...{ partitions: 12, records: 6_000, settings: { "retention.ms": `${14 * DAY_MS}` } },
    record: (n) => [
      `${country(n)}-${81_000 + n}`,
      {
        ...{
          id: 81_000 + n,
          customer: customer(n),
          total: amount(n),
          currency: "EUR",
          express: n % 5 === 0,
        },
        lines: [n, n + 3].slice(n % 2).map((each) => ({ sku: sku(each), count: 1 + (each % 3) })),
      },
    ],
  },
  payments: {
    ...{ partitions: 6, records: 4_000 },
    record: (n) => [
      `${81_000 + n}`,
      { amount: amount(n), method: pick(["card", "sepa", "invoice"], n) },
    ],
  },
  refunds: {
    ...{ partitions: 4, records: 300 },
    record: (n) => [
      `${81_000 + n * 13}`,
      { amount: amount(n), reason: pick(["damaged", "too late"], n) },
    ],
  },
  shipments: {
    ...{ partitions: 6, records: 2_500 },
    record: (n) => [`${81_000 + n}`, { status: pick(["packed", "sent", "delivered"], n) }],
  },
  customers: {
    ...{ partitions: 3, records: 900, settings: compacted },
    record: (n) => [customer(n), { email: `customer${n}@example.com`, country: country(n) }],
  },
  products: {
    ...{ partitions: 3, records: 400, settings: compacted },
    record: (n) => [sku(n), { price: amount(n), stock: n % 120 }],
  },
  "page-views": {
    ...{ partitions: 8, records: 12_000, settings: { "retention.ms": `${DAY_MS}` } },
    record: (n) => [null, { path: `/products/${sku(n)}`, customer: customer(n) }],
  },
  "orders.dead-letters": { partitions: 1, records: 0, record: () => [null, {}] },
};

/** The share of each topic that a group has read. */
const groups: Readonly<Record<string, Readonly<Record<string, number>>>> = {
  billing: { orders: 0.8, refunds: 0.95 },
  shipping: { orders: 1, payments: 1 },
  "search-indexer": { products: 0.9 },
  analytics: { "page-views": 0.35, orders: 0.99 },
  emails: { shipments: 1, customers: 1 },
};

/** Returns a topic's `n`th record. */
export function shopRecord(topic: string, n: number, timestampMs = Date.now()) {
  const [key, value] = topics[topic]!.record(n);
  const trace = ((n + 1) * 2_654_435_761 * 40_503).toString(16).slice(0, 12);
  const headers = { "trace-id": trace, source: pick(["web", "ios", "android"], n) };
  return { key, value: JSON.stringify(value), headers, timestamp: `${timestampMs}` };
}

async function addTopics(kafka: Kafka, admin: KafkaAdmin): Promise<void> {
  await admin.createTopics({
    topics: Object.entries(topics).map(([topic, { partitions, settings = {} }]) => ({
      topic,
      numPartitions: partitions,
      configEntries: Object.entries(settings).map(([name, value]) => ({ name, value })),
    })),
  });
  const producer = kafka.producer();
  for (const [topic, { records }] of Object.entries(topics)) {
    const timeOf = (n: number): number => Math.round(Date.now() - 3_600_000 * (1 - n / records));
    const messages = Array.from({ length: records }, (_, n) => shopRecord(topic, n, timeOf(n)));
    if (records > 0) await producer.send({ topic, messages });
  }
  await producer.disconnect();
}

async function addGroups(admin: KafkaAdmin): Promise<void> {
  for (const [groupId, shares] of Object.entries(groups)) {
    for (const [topic, share] of Object.entries(shares)) {
      const partitions = (await admin.fetchTopicOffsets(topic)).map(({ partition, high }) => ({
        partition,
        offset: `${Math.floor(Number(high) * share)}`,
      }));
      await admin.setOffsets({ groupId, topic, partitions });
    }
  }
}

async function addAccess(admin: KafkaAdmin): Promise<void> {
  const grants = [
    ["checkout", "WRITE", "TOPIC", "orders"],
    ["checkout", "WRITE", "TOPIC", "payments"],
    ["billing", "READ", "TOPIC", "orders"],
    ["billing", "READ", "TOPIC", "refunds"],
    ["billing", "READ", "GROUP", "billing"],
    ["analytics", "READ", "TOPIC", "*"],
    ["deploy", "ALL", "TOPIC", "*"],
  ] as const;
  await admin.createAcls({
    acl: grants.map(([user, operation, type, resourceName]) => ({
      ...{ principal: `User:${user}`, host: "*", resourceName },
      operation: AclOperationTypes[operation],
      permissionType: AclPermissionTypes.ALLOW,
      resourceType: AclResourceTypes[type],
      resourcePatternType: ResourcePatternTypes.LITERAL,
    })),
  });
  const mechanism = "SCRAM-SHA-512";
  const users = [...new Set(grants.map(([user]) => user))];
  await admin.alterScramUsers({
    upsertions: users.map((user) => ({ user, mechanism, password: randomUUID() })),
  });
  await admin.alterQuotas([
    { entity: { user: "analytics" }, values: { consumer_byte_rate: 20 * 2 ** 20 } },
    { entity: { user: "checkout" }, values: { producer_byte_rate: 50 * 2 ** 20 } },
  ]);
}

/** Fills a cluster, and joins members to two groups. Returns a function that stops them. */
export async function fillShop(kafka: Kafka): Promise<() => Promise<unknown>> {
  const admin = kafka.admin();
  await addTopics(kafka, admin);
  await addGroups(admin);
  await addAccess(admin);
  await admin.disconnect();
  const members = await Promise.all(
    ["billing", "billing", "shipping"].map(async (groupId) => {
      const consumer = kafka.consumer({ groupId });
      await consumer.subscribe({ topics: Object.keys(groups[groupId]!) });
      // Without commits, the group stays behind.
      await consumer.run({ autoCommit: groupId !== "billing", eachBatch: async () => {} });
      return consumer;
    }),
  );
  return () => Promise.all(members.map((consumer) => consumer.disconnect()));
}

/** Writes new orders, at a rate that rises and falls. Returns a function that stops it. */
export function takeOrders(kafka: Kafka): () => Promise<void> {
  const producer = kafka.producer();
  let order = topics.orders!.records;
  const timer = setInterval(() => {
    const length = Math.round(3 + 2 * Math.sin(Date.now() / 20_000));
    const messages = Array.from({ length }, () => shopRecord("orders", order++));
    producer.send({ topic: "orders", messages }).catch(console.error);
  }, 500);
  return () => {
    clearInterval(timer);
    return producer.disconnect();
  };
}

/** The node's settings for the shop: ACLs are on, and clients without a login may do anything. */
export const shopSettings = {
  "authorizer.class.name": "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
  "super.users": "User:ANONYMOUS",
};

/** Starts a node with the shop's data, and serves the API and the console for it. */
export async function serveShop() {
  const served = await serveNode({ config: shopSettings }, { name: "shop" });
  const stopMembers = await fillShop(served.kafka);
  const close = async (): Promise<void> => {
    await stopMembers();
    await served.close();
  };
  return { ...served, close };
}
