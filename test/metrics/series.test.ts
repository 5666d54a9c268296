// Series limits for topics, groups and clients. Only names that currently exist take up a slot, the
// rest are summed, and counters never decrease.

import assert from "node:assert/strict";
import { describe, it } from "node:test";
import { nameOf } from "../../src/actors/front-door/counters/reading.ts";
import type { TableReading } from "../../src/actors/front-door/counters/count-table.ts";
import { GROUP_CELLS, PARTITION_CELLS } from "../../src/actors/meter/messages.ts";
import type { Surroundings } from "../../src/metrics/facts.ts";
import { Facts, Memory } from "../../src/metrics/facts.ts";
import { metrics } from "../../src/metrics/index.ts";
import type { NodeReport } from "../../src/node/node-report.ts";

const HOUR_MS = 3_600_000;
const TOPIC_CELLS = 8;
const CLIENT_CELLS = 3;

const bytesOf = (numbers: readonly number[]): Uint8Array =>
  new Uint8Array(Float64Array.from(numbers).buffer);

/** Builds a table in which all cells of a row have the same count. */
function table(counts: ReadonlyMap<string, number>, width: number): TableReading {
  const cells = [...counts.values()].flatMap((count) => new Array<number>(width).fill(count));
  return { names: [...counts.keys()], cells: bytesOf(cells) };
}

type ReportInput = {
  /** Topics with a partition on this node. */
  topics?: readonly string[];
  topicCounts?: Record<string, number>;
  clientCounts?: ReadonlyMap<string, number>;
  /** Topics that a group on this node has offsets for. */
  groupTopics?: readonly string[];
};

function factsOf(input: ReportInput, memory: Memory, uptimeMs = 0, nowMs = uptimeMs): Facts {
  const { topics = [], topicCounts = {}, clientCounts = new Map(), groupTopics = [] } = input;
  const none = { names: [], cells: new Uint8Array(0) };
  const counters = {
    ...{ listeners: none, apis: none, users: none },
    topics: table(new Map(Object.entries(topicCounts)), TOPIC_CELLS),
    clients: table(clientCounts, CLIENT_CELLS),
  };
  const rows = topics.flatMap((_, at) => [at, ...new Array<number>(PARTITION_CELLS - 1).fill(0)]);
  const progress = groupTopics.flatMap((_, at) => [0, at, 0, 5, 12, 7].slice(0, GROUP_CELLS));
  const report = {
    workers: [{ counters, partitions: { topics, cells: bytesOf(rows) } }],
    groups: [{ groups: [{ groupId: "billing" }], topics: groupTopics, cells: bytesOf(progress) }],
    metadata: null,
  };
  const around = { process: { uptimeMs }, nowMs } as Surroundings;
  return new Facts(report as unknown as NodeReport, around, memory);
}

function samplesOf(name: string, facts: Facts): Record<string, number> {
  const samples: [string, number][] = [];
  const metric = metrics.find((each) => each.name === name)!;
  metric.write(facts, (labels, value) => samples.push([labels, value]));
  assert.equal(new Set(samples.map(([labels]) => labels)).size, samples.length, "duplicate series");
  return Object.fromEntries(samples);
}

const recordsIn = (facts: Facts) =>
  samplesOf("kafka_server_brokertopicmetrics_messagesin_total", facts);
const clientBytes = (facts: Facts) => samplesOf("gofka_client_bytes_total", facts);

describe("topic series", () => {
  it("cover the topics that exist now, regardless of earlier ones", () => {
    const memory = new Memory(2);
    const before = { topics: ["a", "b"], topicCounts: { a: 10, b: 20 } };
    assert.deepEqual(recordsIn(factsOf(before, memory)), {
      "": 30,
      '{topic="a"}': 10,
      '{topic="b"}': 20,
    });
    const after = { topics: ["b", "c"], topicCounts: { a: 10, b: 20, c: 1 } };
    assert.deepEqual(recordsIn(factsOf(after, memory)), {
      "": 31,
      '{topic="b"}': 20,
      '{topic="c"}': 1,
    });
  });

  it("sum the remaining topics in a counter that never decreases", () => {
    const memory = new Memory(1);
    const topicCounts = { a: 10, b: 20, c: 30 };
    const others = (topics: readonly string[], counts: Record<string, number>) =>
      recordsIn(factsOf({ topics, topicCounts: counts }, memory))['{topic="(others)"}'];
    assert.equal(others(["a", "b", "c"], topicCounts), 50);
    // One topic gets its own series, another is deleted, and then a worker restarts.
    assert.equal(others(["b", "c"], topicCounts), 50);
    assert.equal(others(["b"], topicCounts), 50);
    assert.equal(others(["b", "c"], { b: 21, c: 2 }), 50);
    assert.equal(others(["b", "c"], { b: 22, c: 5 }), 53);
  });

  it("have a total that never decreases when counters are dropped", () => {
    const memory = new Memory(9);
    const inAll = (topicCounts: Record<string, number>) =>
      recordsIn(factsOf({ topicCounts }, memory))[""];
    assert.equal(inAll({}), 0);
    assert.equal(inAll({ a: 10, b: 20 }), 30);
    assert.equal(inAll({ b: 20, c: 1 }), 31);
    // A worker has restarted.
    assert.equal(inAll({ b: 5, c: 1 }), 31);
    assert.equal(inAll({ b: 7, c: 1 }), 33);
  });

  it("include group lag for topics on other nodes", () => {
    const facts = factsOf({ topics: ["here"], groupTopics: ["here", "elsewhere"] }, new Memory(9));
    const lag = samplesOf("kafka_consumergroup_lag", facts);
    assert.deepEqual(Object.keys(lag), [
      '{consumergroup="billing",partition="0",topic="here"}',
      '{consumergroup="billing",partition="0",topic="elsewhere"}',
    ]);
  });
});

describe("client series", () => {
  const named = (prefix: string, count: number, bytes = 1) =>
    Array.from({ length: count }, (_, n): [string, number] => [
      nameOf("User:x", prefix + n),
      bytes,
    ]);

  it("are limited in number without losing any bytes", () => {
    const clientCounts = new Map(named("script-", 10_000));
    const reported = Object.values(clientBytes(factsOf({ clientCounts }, new Memory(1))));
    assert.equal(reported.length, 2 * (200 + 1));
    assert.equal(
      reported.reduce((sum, value) => sum + value, 0),
      2 * 10_000,
    );
  });

  it("are released after a client has been idle for an hour", () => {
    const memory = new Memory(1);
    const old = named("old-", 200);
    clientBytes(factsOf({ clientCounts: new Map(old) }, memory));
    const both = { clientCounts: new Map([...old, ...named("new-", 1)]) };
    const others = '{client_id="(others)",user="(others)",direction="in"}';
    assert.equal(clientBytes(factsOf(both, memory, HOUR_MS - 1))[others], 1);
    const later = { clientCounts: new Map([...old, ...named("new-", 1, 7)]) };
    const reported = clientBytes(factsOf(later, memory, HOUR_MS + 1));
    assert.deepEqual(reported, {
      '{client_id="new-0",user="User:x",direction="in"}': 7,
      '{client_id="new-0",user="User:x",direction="out"}': 7,
      [others]: 1,
      '{client_id="(others)",user="(others)",direction="out"}': 1,
    });
  });

  it("are merged when their labels are equal", () => {
    const clientCounts = new Map([
      [nameOf("User:x", null), 1],
      [nameOf("User:x", ""), 2],
      ["(others)", 5],
      ...named("script-", 300),
    ]);
    const reported = clientBytes(factsOf({ clientCounts }, new Memory(1)));
    assert.equal(reported['{client_id="",user="User:x",direction="in"}'], 3);
    assert.equal(reported['{client_id="(others)",user="(others)",direction="in"}'], 5 + 300 - 199);
  });
});

it("rates stay correct when the system clock is set back", () => {
  const memory = new Memory(1);
  const at = (uptimeMs: number, count: number): number => {
    factsOf({}, memory, uptimeMs, 10 * HOUR_MS - uptimeMs);
    return memory.recent.rate("asked", count);
  };
  assert.deepEqual([at(60_000, 60), at(120_000, 180), at(180_000, 300)], [1, 2, 2]);
});
