// `json()` preserves the digits of numbers.

import assert from "node:assert/strict";
import { test } from "node:test";
import type { Serde, Stream, Table } from "../src/index.ts";
import { bytes, json, StreamsBuilder, text, TopologyTestDriver } from "../src/index.ts";

type Order = { readonly id: number; readonly price: number };
type Parts = { readonly orders: Stream<string, Order>; readonly rows: Table<string, Order> };

const ORDER = '{"id":9007199254740993,"price":1.10}';
const any = { key: text, value: json() };

const read = <T>(serde: Serde<T>, given: string): T => serde.deserialize(Buffer.from(given));
const written = <T>(serde: Serde<T>, value: T): string => text.deserialize(serde.serialize(value));

/**
 * Pipes the raw texts to the table and then to the stream. Returns the records of "out" as text.
 */
function through(build: (parts: Parts) => void, texts: readonly string[], serde = json<Order>()) {
  const builder = new StreamsBuilder();
  const value: Serde<Order> = {
    serialize: (given) => (given instanceof Uint8Array ? given : serde.serialize(given)),
    deserialize: (bytes) => serde.deserialize(bytes),
  };
  const serdes = { key: text, value };
  build({ orders: builder.stream("orders", serdes), rows: builder.table("rows", serdes) });
  const driver = new TopologyTestDriver(builder.build());
  for (const topic of ["rows", "orders"]) {
    for (const each of texts) driver.pipe(topic, { key: "a", value: Buffer.from(each) });
  }
  return driver.read("out", { key: text, value: text });
}

test("a value that is read and written keeps the text of its numbers", () => {
  const numbers = "1.10,1.0,-0,1e3,1E-2,1e400,0.12345678901234567890,-9223372036854775807,7,0.5";
  for (const each of [ORDER, `{"a":{"b":[${numbers}]}}`, "9007199254740993"]) {
    assert.equal(written(json(), read(json(), each)), each);
  }
});

test("numbers up to 2^53 are plain numbers, however they are written", () => {
  const value = read(json<Record<string, number>>(), '{"a":1.10,"b":2.0,"c":1e3,"d":7}');
  assert.deepEqual(value, { a: 1.1, b: 2, c: 1000, d: 7 });
  value["a"] = 1.2;
  assert.equal(written(json(), value), '{"a":1.2,"b":2.0,"c":1e3,"d":7}');
  assert.equal(read(json(), written(json(), 2 ** 60)), 2 ** 60);
});

test("an integer beyond 2^53 prints exactly, compares by its digits, and works in arithmetic", () => {
  const { id } = read(json<Order>(), ORDER);
  assert.deepEqual([String(id), `${id}`, JSON.stringify(id)], Array(3).fill("9007199254740993"));
  assert.equal(id, read(json<Order>(), ORDER).id);
  assert.notEqual(id, read(json<number>(), "9007199254740992"));
  assert.deepEqual([id / 2, id + 0, id > 1], [2 ** 52, 2 ** 53, true]);
});

test("ids that differ only beyond 2^53 are different groups", () => {
  const ids = ["9007199254740993", "9007199254740992", "9007199254740993"];
  const counts = through(
    ({ orders }) =>
      orders
        .groupBy(({ value }) => value.id, { key: json<number>() })
        .count()
        .toStream()
        .to("out", { value: json<number>() }),
    ids.map((id) => `{"id":${id}}`),
  );
  assert.deepEqual(
    counts.map(({ key, value }) => `${key}: ${value}`),
    ["9007199254740993: 1", "9007199254740992: 1", "9007199254740993: 2"],
  );
});

const copy = (order: Order): Order => ({ ...order });
const builds: Readonly<Record<string, (parts: Parts) => Stream<string, unknown>>> = {
  "a repartition and a store": ({ orders }) =>
    orders.repartition().groupByKey().reduce(copy).toStream() as Stream<string, unknown>,
  mapValues: ({ orders }) => orders.mapValues<unknown>(({ value }) => copy(value)),
  map: ({ orders }) =>
    orders.map<string, unknown>(({ key, value }) => ({ key, value: copy(value) })),
  flatMapValues: ({ orders }) => orders.flatMapValues<unknown>(({ value }) => [copy(value)]),
  flatMap: ({ orders }) =>
    orders.flatMap<string, unknown>(({ key, value }) => [{ key, value: copy(value) }]),
  "a join with a table": ({ orders, rows }) => orders.join(rows, (_, row): unknown => copy(row)),
  "mapValues of a table": ({ rows }) =>
    rows.mapValues<unknown>(({ value }) => copy(value)).toStream(),
  "a join of tables": ({ rows }) =>
    rows
      .join(
        rows.mapValues(({ value }) => value),
        (left): unknown => copy(left),
      )
      .toStream(),
  "a join by foreign key": ({ rows }) =>
    rows
      .joinByForeignKey(
        rows,
        () => "a",
        (left): unknown => copy(left),
      )
      .toStream(),
};

for (const [name, build] of Object.entries(builds)) {
  test(`numbers keep their text through ${name}`, () => {
    const results = through((parts) => build(parts).to("out", any), [ORDER]);
    assert.equal(results.at(-1)?.value, ORDER);
  });
}

test("numbers keep their text through mapAsync", async () => {
  const builder = new StreamsBuilder();
  builder
    .stream("orders", { key: text, value: json<Order>() })
    .mapAsync(({ value }) => Promise.resolve(copy(value)), { value: json<Order>() })
    .to("out");
  const driver = new TopologyTestDriver(builder.build());
  await driver.pipeAsync("orders", { value: read(json(), ORDER) });
  assert.equal(driver.read("out", { key: text, value: text })[0]?.value, ORDER);
});

test('with numbers: "exact", a fraction keeps its text wherever it is moved', () => {
  const results = through(
    ({ orders }) =>
      orders.mapValues<unknown>(({ value }) => [value.price, value.price * 2]).to("out", any),
    [ORDER],
    json<Order>({ numbers: "exact" }),
  );
  assert.equal(results[0]?.value, "[1.10,2.2]");
  assert.throws(() => json({ numbers: "bigint" as never }), /numbers has to be one of/);
});

test("equal numeric keys share their state but keep their text in output topics", () => {
  const builder = new StreamsBuilder();
  const stream = builder.stream("in", { key: json(), value: text });
  stream.to("copy");
  stream.groupByKey().count().toStream().to("counts", { value: json<number>() });
  const driver = new TopologyTestDriver(builder.build());
  for (const key of ["[1.0]", "[1]"]) driver.pipe("in", { key: read(json(), key), value: "" });
  const pairs = (topic: string): string[] =>
    driver.read(topic, { key: text, value: text }).map(({ key, value }) => `${key}${value}`);
  assert.deepEqual(pairs("copy"), ["[1.0]", "[1]"]);
  assert.deepEqual(pairs("counts"), ["[1]1", "[1]2"]);
});

test("a join that returns one of its values doesn't change that value's text", () => {
  const results = through(
    ({ orders, rows }) =>
      orders
        .mapValues(() => "")
        .mapValues(() => ({ price: 1.1 }))
        .join(rows, (order): unknown => order)
        .to("out", any),
    [ORDER],
  );
  assert.equal(results[0]?.value, '{"price":1.1}');
});

test("foreign-key subscriptions have the same hash as in Gofka 0.1.0", () => {
  const subscribed = (order: string): unknown[] => {
    const builder = new StreamsBuilder();
    const customers = builder.table("customers", { key: text, value: text });
    builder.table("orders", any).joinByForeignKey(customers, () => "ann", String, { name: "j" });
    const driver = new TopologyTestDriver(builder.build());
    driver.pipe("orders", { key: "a", value: read(json(), order) });
    return driver.read("test-j-subscription-registration-topic", { key: text, value: bytes });
  };
  assert.equal(subscribed("[1.1]").length, 1);
  assert.deepEqual(subscribed("[1.10]"), subscribed("[1.1]"));
});
