// Generated names, compared with recordings of Kafka Streams and of Gofka 63d4abd: clients/streams/test/names/record.ts.

import assert from "node:assert/strict";
import { test } from "node:test";
import * as library from "../src/index.ts";
import { chooseNames } from "../src/app/prepare-topics.ts";
import type { Chain } from "./names/chains.ts";
import { chainsOf, namesOf, topicsOf, topologyOf } from "./names/chains.ts";
import { readRecordedNames } from "./names/recorded.ts";

const { StreamsBuilder, text, tumbling } = library;
const recorded = readRecordedNames();
const texts = { key: text, value: text };

function chosen(topology: library.Topology, existing: readonly string[]): library.Topology {
  const exists = (topic: string): boolean => existing.some((each) => `app-${each}` === topic);
  return chooseNames(topology, { applicationId: "app" }, exists).topology;
}

/** An optimized table with a history has a changelog here, and none in Kafka Streams. */
const ownTopics = ({ isOptimized }: Chain): string[] => (isOptimized ? ["past-changelog"] : []);

test("every chain is recorded", () => {
  assert.deepEqual(
    recorded.map(({ chain }) => chain),
    chainsOf(library),
  );
});

test("operators, stores and topics have the names of Kafka Streams", () => {
  for (const { chain, kafka } of recorded) {
    const topology = topologyOf(library, chain);
    const topics = topicsOf(topology).filter((topic) => !ownTopics(chain).includes(topic));
    assert.deepEqual({ chain, topics, names: namesOf(topology) }, { chain, ...kafka });
  }
});

test("an application uses Kafka Streams' topic names if those topics exist or no topics do", () => {
  for (const { chain, kafka } of recorded) {
    const topology = topologyOf(library, chain);
    for (const existing of [kafka.topics, []]) {
      const topics = topicsOf(chosen(topology, existing));
      assert.deepEqual({ chain, topics }, { chain, topics: topicsOf(topology) });
    }
  }
});

test("an application that has the topics of 63d4abd keeps its topics and stores", () => {
  for (const { chain, released } of recorded) {
    if (released === undefined) continue;
    const topology = chosen(topologyOf(library, chain), released.topics);
    const stores = [...topology.stores.keys()].sort();
    const globals = topology.globalStores.map(({ store }) => store.name);
    assert.deepEqual({ chain, topics: topicsOf(topology) }, { chain, topics: released.topics });
    if (globals.length === 0) assert.deepEqual(stores, released.stores);
  }
});

function windowedCounts(count: number): library.Topology {
  const builder = new StreamsBuilder();
  const windows = builder.stream("in", texts).groupByKey().windowedBy(tumbling("1m"));
  for (let n = 0; n < count; n++) windows.count();
  return builder.build();
}

test("a removed operator's topic isn't mistaken for a legacy name", () => {
  const shorter = windowedCounts(2);
  assert.deepEqual(topicsOf(chosen(shorter, topicsOf(windowedCounts(3)))), topicsOf(shorter));
});

test("two stores stay separate if one has the other's legacy name", () => {
  const builder = new StreamsBuilder();
  const group = builder.stream("in", texts).groupByKey();
  group.windowedBy(tumbling("1m")).count();
  group.count({ store: "KSTREAM-AGGREGATE-STATE-STORE-0000000002" });
  const topology = builder.build();
  assert.deepEqual(topicsOf(chosen(topology, topicsOf(topology))), topicsOf(topology));
});

test("a windowed count with a retention is numbered like Java's count(Materialized)", () => {
  const builder = new StreamsBuilder();
  builder.stream("in", texts).groupByKey().windowedBy(tumbling("1m")).count({ retention: "1h" });
  assert.deepEqual(topicsOf(builder.build()), [
    "KSTREAM-AGGREGATE-STATE-STORE-0000000002-changelog",
  ]);
});
