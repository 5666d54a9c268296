// Table behavior beyond the recorded examples: intentional differences from Kafka Streams, and user
// mistakes.

import assert from "node:assert/strict";
import { describe, test } from "node:test";
import { StreamsBuilder, TopologyTestDriver, int64, text } from "../src/index.ts";

const texts = { key: text, value: text };
const cacheBytesMax = 1_000_000;

/** Returns the unread output as `key=value`. */
function written(driver: TopologyTestDriver, topic = "out"): string[] {
  return driver.read(topic).map(({ key, value }) => `${String(key)}=${String(value)}`);
}

/** Two tables from one topic, so that both change between two commits. */
function bothSides() {
  const builder = new StreamsBuilder();
  const stream = builder.stream("in", texts);
  const left = stream.toTable({ store: "left" });
  const right = stream
    .mapValues(({ value }) => value && value.toUpperCase(), { value: text })
    .toTable({ store: "right" });
  return { builder, left, right };
}

describe("joins of cached tables", () => {
  test("delete the joined row when both rows are gone", () => {
    const { builder, left, right } = bothSides();
    left
      .join(right, (a, b) => a + b, { value: text })
      .toStream()
      .to("out");
    const driver = new TopologyTestDriver(builder.build(), { cacheBytesMax });
    driver.pipe("in", { key: "a", value: "x" });
    assert.deepEqual(written(driver), ["a=xX"]);
    driver.pipe("in", { key: "a", value: null });
    assert.deepEqual(written(driver), ["a=null"]);
  });

  for (const cache of [0, cacheBytesMax]) {
    test(`pass correct old values to downstream groups, with ${cache} bytes of cache`, () => {
      const { builder, left, right } = bothSides();
      left
        .outerJoin(right, (a, b) => `${a ?? "-"}${b ?? "-"}`, { value: text })
        .groupBy(({ value }) => ({ key: "all", value }), texts)
        .reduce({
          add: (all, one) => `${all} ${one}`,
          // Fails for a value that was never added.
          remove(all, one) {
            const parts = all.split(" ");
            assert.ok(parts.includes(one), `${one} is not among ${all}`);
            return parts.toSpliced(parts.indexOf(one), 1).join(" ") || null;
          },
        })
        .toStream()
        .to("out");
      const driver = new TopologyTestDriver(builder.build(), { cacheBytesMax: cache });
      for (const value of ["x", "y", null, "z"]) driver.pipe("in", { key: "a", value });
      driver.pipe("in", { key: "b", value: "q" });
      assert.equal(written(driver).at(-1), "all=zZ qQ");
    });
  }
});

test("a group that never had a member gets no removal", () => {
  const builder = new StreamsBuilder();
  builder
    .stream("in", texts)
    .groupByKey()
    .count()
    .groupBy(({ key, value }) => ({ key: value, value: key }), { key: int64, value: text })
    .count()
    .toStream()
    .to("out");
  const driver = new TopologyTestDriver(builder.build());
  driver.pipe("in", { key: "a", value: "x" });
  driver.pipe("in", { key: "a", value: "x" });
  assert.deepEqual(written(driver), ["1=1", "1=0", "2=1"]);
});

test("a left join with a grace period emits a record without a key immediately", () => {
  const builder = new StreamsBuilder();
  const table = builder.table("table", { ...texts, history: "1m" });
  const stream = builder.stream("in", texts);
  stream.leftJoin(table, (a, b) => `${a}${b}`, { value: text, grace: "30s" }).to("out");
  const driver = new TopologyTestDriver(builder.build());
  driver.pipe("in", { key: null, value: "x" });
  driver.pipe("in", { key: "a", value: "y" });
  assert.deepEqual(written(driver), ["null=xnull"]);

  const young = builder.table("young", texts);
  const joined = () => stream.join(young, () => "", { grace: 1 });
  assert.throws(joined, /waits 1 ms for a table that has no history/);
});

test("transformValues can be materialized and receives deletes", () => {
  const builder = new StreamsBuilder();
  builder
    .table("in", texts)
    .transformValues(
      { create: () => ({ transform: (key, value) => (value === null ? null : key + value) }) },
      { value: text, store: "transformed" },
    )
    .toStream()
    .to("out");
  const driver = new TopologyTestDriver(builder.build());
  driver.pipe("in", { key: "a", value: "x" });
  driver.pipe("in", { key: "a", value: null });
  assert.deepEqual(written(driver), ["a=ax", "a=null"]);
});

test("streams of one topic share a source if their options match", () => {
  const builder = new StreamsBuilder();
  builder.stream("in", texts).to("one");
  builder.stream("in", texts).to("two");
  const driver = new TopologyTestDriver(builder.build());
  driver.pipe("in", { key: "a", value: "x" });
  assert.deepEqual([...written(driver, "one"), ...written(driver, "two")], ["a=x", "a=x"]);

  builder.stream("in", { key: text, value: int64 }).to("three");
  assert.throws(() => builder.build(), /the topic in is already read by KSTREAM-SOURCE-0000000000/);
});

test("a topology lists the sources that must be co-partitioned", () => {
  const builder = new StreamsBuilder();
  const orders = builder.stream("orders", { ...texts, name: "orders" });
  const customers = builder.table("customers", { ...texts, name: "customers" });
  orders.join(customers, (order) => order, { value: text }).to("joined");
  orders.selectKey(({ value }) => value, texts).join(customers, () => 0, { name: "by-value" });
  orders
    .merge(builder.stream("returns", { ...texts, name: "returns" }))
    .groupByKey()
    .count();
  const { copartitioned, merged } = builder.build();
  assert.deepEqual(copartitioned, [
    ["orders", "customers-source"],
    ["by-value-repartition-source", "customers-source"],
  ]);
  assert.deepEqual(merged, [["orders", "returns"]]);
});

test("an operator that writes changed values requires a serde", () => {
  const builder = new StreamsBuilder();
  const lengths = builder.table("in", texts).mapValues(({ value }) => value.length);
  const groups = lengths.groupBy(({ key, value }) => ({ key, value }), { key: text });
  assert.throws(() => groups.count(), /needs a serde to write values.*as \{ value: text \}/);
});

test("an optimized table is restored from its source topic", () => {
  const builder = new StreamsBuilder({ isOptimized: true });
  builder.table("in", { ...texts, store: "rows" });
  const topology = builder.build();
  assert.deepEqual([...topology.sourceChangelogs], [["rows", "in"]]);
  assert.equal(topology.stores.get("rows")?.changelog, undefined);
});

test("misspelled and missing options are reported by name", () => {
  const builder = new StreamsBuilder();
  const stream = builder.stream("in", texts);
  const options: object = { stores: "counts" };
  assert.throws(
    () => stream.groupByKey().count(options),
    /^TypeError: count, reduce or aggregate has no option stores; did you mean store\?$/,
  );
  const keyless = { value: text } as typeof texts;
  assert.throws(
    () => builder.table("in", keyless),
    /table\("in"\) needs a serde to read keys, such as/,
  );
  const wrong = { key: "text", value: text } as unknown as typeof texts;
  assert.throws(() => builder.stream("other", wrong), /key has to be a serde/);
});
