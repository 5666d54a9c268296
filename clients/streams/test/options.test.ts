// Misspelled options and arguments of the wrong type are rejected by the call that receives them.

import assert from "node:assert/strict";
import { test } from "node:test";
import type { ProcessorContext, Stream, Table } from "../src/index.ts";
import {
  json,
  keyValueStore,
  sessionStore,
  sessionWindowed,
  Streams,
  StreamsBuilder,
  text,
  ThreadedStreams,
  timeWindowed,
  Topology,
  TopologyTestDriver,
  versionedStore,
  windowStore,
} from "../src/index.ts";
import { resolveSettings } from "../src/app/settings.ts";

const texts = { key: text, value: text };
const untyped = (given: unknown) => given as never;
const f = untyped(() => {});
const supplier = untyped({ create: f });
const settings = { applicationId: "a", brokers: "localhost:1" };

type Parts = {
  readonly builder: StreamsBuilder;
  readonly stream: Stream<string, string>;
  readonly table: Table<string, string>;
};

function parts(): Parts {
  const builder = new StreamsBuilder();
  return { builder, stream: builder.stream("in", texts), table: builder.table("rows", texts) };
}

const withFunction = [
  ...["filter", "filterNot", "map", "mapValues", "selectKey", "flatMap", "flatMapValues"],
  ...["peek", "forEach", "mapAsync", "forEachAsync", "groupBy", "to"],
] as const;

const operators: Readonly<Record<string, (given: Parts, options: never) => unknown>> = {
  ...Object.fromEntries(
    withFunction.map((op) => [
      op,
      ({ stream }: Parts, options: never) => stream[op as "filter"](f, options),
    ]),
  ),
  split: ({ stream }, options) => stream.split({ all: f }, options),
  merge: ({ stream }, options) => stream.merge(stream, options),
  process: ({ stream }, options) => stream.process(supplier, options),
  processValues: ({ stream }, options) => stream.processValues(supplier, options),
  repartition: ({ stream }, options) => stream.repartition(options),
  groupByKey: ({ stream }, options) => stream.groupByKey(options),
  toStream: ({ table }, options) => table.toStream(options),
  "groupBy of a table": ({ table }, options) => table.groupBy(f, options),
};

for (const [name, call] of Object.entries(operators)) {
  test(`${name} checks its options, and ignores those of other operators`, () => {
    assert.throws(() => call(parts(), untyped({ ...texts, nmae: "a" })), /did you mean name/);
    assert.throws(() => call(parts(), untyped({ ...texts, value: json })), /value has to be/);
    call(parts(), untyped({ ...texts, offsetReset: "latest" }));
  });
}

function scheduling({ builder, stream }: Parts, when: unknown): TopologyTestDriver {
  const init = (context: ProcessorContext): void => void context.schedule(untyped(when), f);
  stream.process({ create: () => ({ init, process: f }) });
  return new TopologyTestDriver(builder.build());
}

const mistakes: readonly [call: (given: Parts) => unknown, message: RegExp][] = [
  [() => new StreamsBuilder(untyped({ isOptimised: true })), /did you mean isOptimized/],
  [() => new StreamsBuilder(untyped({ isOptimized: "false" })), /isOptimized has to be true or/],
  [({ builder }) => builder.stream(untyped(undefined)), /stream\(\) takes a topic's name/],
  [({ builder }) => builder.table(untyped(/a/), texts), /table\(\) takes the name of one/],
  [({ builder }) => builder.globalTable(untyped(["a"]), texts), /globalTable\(\) takes the name/],
  [({ stream }) => stream.repartition({ partitionCount: 1.5 }), /partitionCount has to be a whole/],
  [({ stream }) => stream.to("a", untyped({ partitionOf: 0 })), /partitionOf has to be a function/],
  [({ stream }) => stream.mapAsync(f, untyped({ order: "keys" })), /order has to be one of/],
  [({ stream }) => stream.mapAsync(f, untyped({ timeoutMs: "5s" })), /timeoutMs has to be a n/],
  [({ stream }) => stream.process(untyped({ create: f, stores: ["a"] })), /stores has to be an a/],
  [({ table }) => table.transformValues(untyped(f)), /transformValues\(\{ create/],
  [({ stream, table }) => stream.merge(untyped(table)), /merge takes a stream/],
  [({ stream }) => stream.join(untyped("rows"), f), /takes a stream, a table or a global/],
  [({ stream, table }) => stream.outerJoin(untyped(table), f, {}), /outerJoin takes another s/],
  [({ stream, table }) => table.join(untyped(stream), f), /joined only with a table/],
  [({ table }) => table.leftJoin(table, untyped({})), /join must be a function/],
  [({ table }) => table.joinByForeignKey(table, untyped("id"), f), /foreignKey must be a f/],
  [({ table }) => table.joinByForeignKey(parts().table, f, f), /the same StreamsBuilder/],
  [({ table }) => table.filterNot(untyped(true)), /test must be a function/],
  [({ stream }) => stream.groupByKey().cogroup(f).cogroup(untyped(stream), f), /groupByKey\(\)/],
  [() => keyValueStore("a", untyped({ key: text })), /keyValueStore.*value must be/],
  [() => keyValueStore(untyped(texts), texts), /keyValueStore takes a name/],
  [() => windowStore("a", untyped({ size: 1, retention: 1 })), /windowStore.*key must be/],
  [
    () => sessionStore("a", untyped({ ...texts, retention: 1, hasChangelog: "no" })),
    /hasChangelog has to be true or false/,
  ],
  [() => versionedStore("a", untyped({ key: text, history: 1 })), /versionedStore.*value must/],
  [() => timeWindowed(untyped("1m"), untyped(text)), /timeWindowed: key must be/],
  [() => sessionWindowed(untyped(undefined)), /sessionWindowed: key must be/],
  [() => new Topology().addSource("a", untyped({ ...texts, topics: "in" })), /topics has to be an/],
  [() => new Topology().addProcessor("a", untyped({ parents: "in" })), /parents has to be an/],
  [() => new Topology().addSink("a", untyped({ parents: ["in"] })), /addSink.*key must be/],
  [(given) => scheduling(given, { everyMs: 1, time: "Stream" }), /time has to be one of/],
  [(given) => scheduling(given, { everyMs: "10", time: "stream" }), /everyMs has to be a number/],
  [() => resolveSettings({ applicationId: "a", replicationFactor: 1.5 }), /replicationFactor has/],
  [() => new ThreadedStreams(untyped("./a.js"), { ...settings, threads: 1 }), /new URL\(/],
  [
    () => {
      const options = { ...settings, threads: 1, onUncaughtError: untyped("replace-thread") };
      return new ThreadedStreams(new URL(import.meta.url), options);
    },
    /onUncaughtError must be a function/,
  ],
];

for (const [call, message] of mistakes) {
  test(`throws a TypeError: ${message.source}`, () => {
    assert.throws(() => call(parts()), { name: "TypeError", message });
  });
}

test("close() rejects a withinMs that isn't a number", async () => {
  const app = new Streams(parts().builder.build(), settings);
  await assert.rejects(app.close(untyped({ withinMs: "5s" })), /withinMs has to be a number/);
});

test("topicConfigs accepts numbers", () => {
  const topicConfigs = untyped({ "segment.ms": 1000 });
  const resolved = resolveSettings({ applicationId: "a", topicConfigs });
  assert.deepEqual(resolved.topicConfigs, { "segment.ms": "1000" });
});

test("timestampOf may return a Date or a fraction, and fails the record for other text", () => {
  const timeOf = (result: unknown): unknown => {
    const builder = new StreamsBuilder();
    builder.stream("in", { ...texts, timestampOf: () => untyped(result) }).to("out");
    const driver = new TopologyTestDriver(builder.build());
    driver.pipe("in", { value: "" });
    return driver.read("out")[0]?.timestamp;
  };
  assert.deepEqual([new Date(7), 7.5, "7", -1].map(timeOf), [7, 7, 7, undefined]);
  assert.throws(() => timeOf("2026-01-01"), /timestampOf must return milliseconds/);
});
