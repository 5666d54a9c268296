// `deduplicate` drops duplicates and nothing else.

import assert from "node:assert/strict";
import { test } from "node:test";
import type { Stream } from "../src/index.ts";
import { StreamsBuilder, TopologyTestDriver, text } from "../src/index.ts";

const texts = { key: text, value: text };

/** Returns the values that pass. */
function leftOf(
  records: readonly (readonly [key: string | null, value: string, timestamp: number])[],
  deduplicate: (stream: Stream<string, string>) => Stream<string, string>,
): string[] {
  const builder = new StreamsBuilder();
  deduplicate(builder.stream("in", texts)).to("out");
  const driver = new TopologyTestDriver(builder.build());
  for (const [key, value, timestamp] of records) driver.pipe("in", { key, value, timestamp });
  return driver.read("out", texts).map(({ value }) => value);
}

test("drops records with the same key within the window", () => {
  const records = [
    ["a", "first", 10_000],
    ["a", "soon", 15_000],
    ["b", "other key", 15_000],
    ["a", "at the end", 20_000],
    ["a", "later", 20_001],
    ["a", "late, near the first", 5_000],
    [null, "no key", 20_001],
    [null, "no key either", 20_001],
  ] as const;
  const left = leftOf(records, (stream) => stream.deduplicate({ within: "10s" }));
  assert.deepEqual(left, ["first", "other key", "later", "no key", "no key either"]);
});

test("compares the id from `by` in addition to the key", () => {
  const records = [
    ["a", "id1 x", 0],
    ["a", "id2 x", 1],
    ["a", "id1 y", 2],
    ["b", "id1 z", 3],
  ] as const;
  const left = leftOf(records, (stream) =>
    stream.deduplicate({ within: "1m", by: ({ value }) => value.split(" ")[0] ?? null }),
  );
  assert.deepEqual(left, ["id1 x", "id2 x", "id1 z"]);
});

test("repartitions first after a key change", () => {
  const records = [
    ["a", "same", 0],
    ["b", "same", 1],
  ] as const;
  const left = leftOf(records, (stream) =>
    stream.selectKey(({ value }) => value, texts).deduplicate({ within: 5, name: "once" }),
  );
  assert.deepEqual(left, ["same"]);
});
