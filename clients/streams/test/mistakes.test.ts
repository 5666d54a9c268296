// Mistakes in JavaScript programs are reported before any record is lost.

import assert from "node:assert/strict";
import { describe, test } from "node:test";
import type { Stream, Table } from "../src/index.ts";
import {
  StreamsBuilder,
  TopologyTestDriver,
  hopping,
  int64,
  session,
  text,
  tumbling,
} from "../src/index.ts";

const texts = { key: text, value: text };

/** Bypasses type checking. */
const untyped = (given: unknown) => given as never;

type Parts = { readonly stream: Stream<string, string>; readonly table: Table<string, string> };

const builds: readonly [call: (parts: Parts) => unknown, message: RegExp][] = [
  [({ stream }) => stream.filter(untyped("x")), /test must be a function: .* filter\(test\)/],
  [({ stream }) => stream.groupBy(untyped(undefined)), /keyOf must be a function/],
  [({ stream }) => stream.split({ red: untyped(1) }), /red must be a function/],
  [({ stream }) => stream.process(untyped(class {})), /process\(\{ create: \(\) => processor \}\)/],
  [({ stream }) => stream.to(untyped(undefined)), /to\("topic"\)/],
  [({ stream }) => stream.join(untyped(stream), untyped({ within: 1 }), {}), /join must be a f/],
  [({ stream }) => stream.groupByKey().windowedBy(untyped("5m")), /tumbling\("5m"\), hopping/],
  [() => tumbling("5m", untyped({ graze: 1 })), /no option graze; did you mean grace/],
  [() => hopping("5m", untyped(undefined)), /hopping takes an options object/],
  [({ stream }) => stream.groupByKey().reduce(untyped({})), /add must be a function/],
  [
    ({ stream }) => {
      const sessions = stream.groupByKey().windowedBy(session("5m"));
      sessions.aggregate(() => 0, untyped(Math.max), untyped({ value: int64 }));
    },
    /merge must be a function: the call is aggregate\(initial, add, merge, options\)/,
  ],
  [
    ({ table }) =>
      table
        .groupBy(
          untyped((row: unknown) => row),
          texts,
        )
        .reduce(untyped(Math.max)),
    /add must be a function: the call is reduce\(\{ add, remove \}, options\)/,
  ],
  [
    ({ table }) => {
      const functions = { initial: () => "", add: () => "", remove: () => "", value: text };
      table.groupBy((row) => row, texts).aggregate(functions);
    },
    /unknown function value/,
  ],
  [
    ({ stream }) => {
      const other = new StreamsBuilder().table("other", texts);
      stream.join(other, (left) => left, texts);
    },
    /the same StreamsBuilder/,
  ],
];

describe("a mistake in a program", () => {
  for (const [call, message] of builds) {
    test(`throws: ${message.source}`, () => {
      const builder = new StreamsBuilder();
      const parts = { stream: builder.stream("in", texts), table: builder.table("rows", texts) };
      assert.throws(() => call(parts), { name: "TypeError", message: message });
    });
  }

  const driving = (build: (parts: Parts) => void) => {
    const builder = new StreamsBuilder();
    build({ stream: builder.stream("in", texts), table: builder.table("rows", texts) });
    return new TopologyTestDriver(builder.build());
  };

  test("throws if a function returns a value instead of a key-value pair", () => {
    const mapped = driving(({ stream }) =>
      stream
        .map(
          untyped(({ value }: { value: string }) => value),
          texts,
        )
        .to("out"),
    );
    assert.throws(() => mapped.pipe("in", { key: "a", value: "x" }), /\{ key, value \}, not "x"/);
    const grouped = driving(({ table }) =>
      table
        .groupBy(
          untyped(({ value }: { value: string }) => value),
          texts,
        )
        .count(),
    );
    assert.throws(
      () => grouped.pipe("rows", { key: "a", value: "x" }),
      /\{ key, value \}, not "x"/,
    );
  });

  test("throws if suppress waits for windows but the keys aren't windowed", () => {
    const driver = driving(({ stream }) => {
      const counts = stream.groupByKey().windowedBy(tumbling("1m")).count();
      const groups = { key: int64, value: int64 };
      const perStart = counts.groupBy(({ key, value }) => ({ key: key.start, value }), groups);
      perStart.count().suppress({ until: "close" });
    });
    assert.throws(() => driver.pipe("in", { key: "a", value: "x" }), /group rows by \{ \.\.\.key/);
  });

  test("is also caught by the test driver", () => {
    const builder = new StreamsBuilder();
    builder.stream("in", texts).to("out");
    assert.throws(() => new TopologyTestDriver(untyped(builder)), /builder\.build\(\) to get one/);
    const misspelt = untyped({ silentAfter: 1 });
    assert.throws(() => new TopologyTestDriver(builder.build(), misspelt), /mean silentAfterMs/);
    const driver = new TopologyTestDriver(builder.build());
    assert.throws(
      () => driver.pipe("in", untyped("x")),
      /pipe\("in", record\) takes an options object/,
    );
  });
});
