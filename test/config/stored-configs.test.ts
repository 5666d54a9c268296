// The metadata log may hold any dynamic config, for example one that an older release accepted or
// that matched other settings. A node must still start and serve.

import assert from "node:assert/strict";
import { describe, test } from "node:test";
import { Proposer } from "../../src/actors/controller/proposer.ts";
import { Admin } from "../../clients/node/src/admin.ts";
import { Cluster } from "../../clients/node/src/cluster.ts";
import { Producer } from "../../clients/node/src/producer.ts";
import { resolveBrokerSettings, withDynamicConfigs } from "../../src/config/broker-config.ts";
import { parseConfigValue } from "../../src/config/config-value.ts";
import { withGroupOverrides } from "../../src/config/group-config.ts";
import { brokerKeys, groupKeys, topicKeys } from "../../src/config/keys.ts";
import { usableDynamicConfigs } from "../../src/config/stored-configs.ts";
import { resolveTopicSettings } from "../../src/config/topic-config.ts";
import { ResourceType } from "../../src/metadata/image.ts";
import type { MetadataRecord } from "../../protocol/src/kafka/records/metadata-record.ts";
import { SimulatedNode, simulatedAddress } from "../support/simulated-node.ts";
import { valuesFor } from "./values.ts";

const TOPIC = "orders";
const GROUP = "billing";

const resolved = resolveBrokerSettings({
  "node.id": "1",
  listeners: "PLAINTEXT://node:9092",
  "log.dirs": "/data",
});
assert.ok("settings" in resolved);
const { settings: config } = resolved;

type Stored = { readonly type: number; readonly resource: string; readonly name: string };

const dynamicKeys = [...brokerKeys.values()].filter(({ scope }) => scope !== "read-only");
const all: readonly (Stored & { readonly values: readonly string[] })[] = [
  ...dynamicKeys.flatMap((key) =>
    ["", "1"].map((resource) => ({
      ...{ type: ResourceType.BROKER, resource, name: key.name },
      // An older release may have used a different type for the key.
      values: [...valuesFor(key), "\u0000", "9".repeat(400), "{}"],
    })),
  ),
  ...[...topicKeys.values()].map((key) => ({
    ...{ type: ResourceType.TOPIC, resource: TOPIC, name: key.name },
    values: valuesFor(key),
  })),
  ...[...groupKeys.values()].map((key) => ({
    ...{ type: ResourceType.GROUP, resource: GROUP, name: key.name },
    values: valuesFor(key),
  })),
];

describe("settings resolve for any value in the metadata log", () => {
  for (const { type, resource, name, values } of all) {
    test(`${name} of ${type}/${resource}`, () => {
      for (const value of values) {
        const one = { [name]: value };
        const isBroker = type === ResourceType.BROKER;
        const broker = isBroker
          ? withDynamicConfigs(config, resource === "" ? {} : one, resource === "" ? one : {})
          : config;
        const topic = resolveTopicSettings(broker, type === ResourceType.TOPIC ? one : {});
        const group = withGroupOverrides(broker.group, type === ResourceType.GROUP ? one : {});
        const numbers = Object.values({ ...broker, ...topic, ...group.consumer });
        assert.ok(!numbers.some(Number.isNaN), value);
        assert.ok(group.consumer.sessionTimeoutMs > group.consumer.heartbeatIntervalMs);
        assert.ok(broker.maxConnections > 0);
      }
    });
  }
});

test("keeps as many conflicting values as are compatible", () => {
  const [least, most] = ["log.cleaner.min.compaction.lag.ms", "log.cleaner.max.compaction.lag.ms"];
  const { levels, unusable } = usableDynamicConfigs({
    staticProperties: { [most]: "50" },
    dynamicProperties: { "max.connections": "0", "log.retention.ms": "7" },
    dynamicDefaultProperties: { [least]: "100", [most]: "200" },
  });
  assert.deepEqual(levels.dynamicDefaultProperties, { [least]: "100", [most]: "200" });
  assert.deepEqual(levels.dynamicProperties, { "log.retention.ms": "7" });
  assert.deepEqual(
    unusable.map(({ name }) => name),
    ["max.connections"],
  );
});

/** A node whose controller can be forced to write records that it would reject. */
class World {
  readonly sim = new SimulatedNode(3, config, 2);
  private readonly producer: Producer;
  private readonly admin: Admin;
  private topics = 0;

  constructor() {
    const bootstrap = [simulatedAddress];
    const cluster = new Cluster(this.sim.ports, {
      bootstrap,
      clientId: "desk",
      requestTimeoutMs: 60_000,
    });
    this.producer = new Producer(cluster, { attemptsMax: 5 });
    this.admin = new Admin(cluster);
    this.createTopic(TOPIC);
  }

  createTopic(name: string): void {
    let errorCode: number | undefined;
    this.admin.createTopics([{ name, partitions: 2, configs: {} }], (outcome) => {
      errorCode = outcome.ok ? outcome.value.topics[0]!.errorCode : -1;
    });
    this.sim.until("the topic is answered", () => errorCode !== undefined);
    assert.equal(errorCode, 0);
  }

  /** Writes the records to the log together with those of a new topic. */
  write(records: readonly MetadataRecord[]): void {
    const { propose } = Proposer.prototype;
    Proposer.prototype.propose = function (this: Proposer, own) {
      Proposer.prototype.propose = propose;
      return propose.call(this, [...own, ...records]);
    };
    try {
      this.createTopic(`t${this.topics++}`);
    } finally {
      Proposer.prototype.propose = propose;
    }
  }

  mustServe(): void {
    let delivery: string | undefined;
    const record = { value: Buffer.from("value"), timestampMs: 1_700_000_000_000 };
    this.producer.send(TOPIC, 0, record, ({ kind }) => (delivery = kind));
    this.sim.until("a record is answered", () => delivery !== undefined);
    assert.equal(delivery, "ok");
  }
}

function recordOf({ type, resource, name }: Stored, value: string | null): MetadataRecord {
  const config = { resourceType: type, resourceName: resource, name, value };
  return { kind: "ConfigRecord", value: config };
}

/** Whether a node ignores the value. */
function isBad({ type, resource, name }: Stored, value: string): boolean {
  const one = { [name]: value };
  if (type !== ResourceType.BROKER) {
    const definition = (type === ResourceType.TOPIC ? topicKeys : groupKeys).get(name)!;
    return "problem" in parseConfigValue(definition, value);
  }
  const { staticProperties } = config;
  const [own, every] = resource === "" ? [{}, one] : [one, {}];
  const levels = { staticProperties, dynamicProperties: own, dynamicDefaultProperties: every };
  return usableDynamicConfigs(levels).unusable.length > 0;
}

test("a node keeps running, and restarts, with an invalid value for every key in its metadata log", () => {
  const bad = all.map((stored) => ({
    stored,
    values: stored.values.filter((value) => isBad(stored, value)),
  }));
  const world = new World();
  const rounds = 6;
  for (let round = 0; round < rounds; round++) {
    const records = bad.flatMap(({ stored, values }) => {
      const value = values[Math.floor((round * values.length) / rounds)];
      return value === undefined ? [] : [recordOf(stored, value)];
    });
    assert.ok(records.length > 150);
    world.write(records);
    world.mustServe();
    world.sim.killAndStart();
    world.mustServe();
  }
  assert.deepEqual([...world.sim.failures, ...world.sim.errors], []);
});

test("a node survives the smallest and largest valid value of each key", () => {
  const world = new World();
  let before: readonly MetadataRecord[] = [];
  for (const stored of all) {
    const taken = stored.values.filter((value) => !isBad(stored, value));
    const numbers = taken.filter((value) => value !== "").sort((a, b) => Number(a) - Number(b));
    for (const value of new Set([numbers[0], numbers.at(-1)])) {
      if (value === undefined) continue;
      world.write([...before, recordOf(stored, value)]);
      world.sim.scheduler.runFor(10);
      const { failures, errors } = world.sim;
      assert.deepEqual([...failures, ...errors], [], `${stored.name}=${value}`);
      before = [recordOf(stored, null)];
    }
  }
  world.write(before);
  world.mustServe();
});
