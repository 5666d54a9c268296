// Joins find their matches across partitions.

import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { Gofka } from "../../../../src/library/index.ts";
import { Streams, StreamsBuilder, text } from "../../src/index.ts";
import { Bench } from "./bench.ts";

let node: Gofka;
let bench: Bench;

before(async () => {
  node = await Gofka.start();
  bench = new Bench(node);
});
after(async () => {
  bench.close();
  await node.stop();
});

const texts = { key: text, value: text };

test("foreign-key and global-table joins find rows in other partitions", async () => {
  const orders = await bench.topic(3);
  const customers = await bench.topic(2);
  const cities = await bench.topic(4);
  const output = await bench.topic(1);

  const builder = new StreamsBuilder();
  const names = builder.table(customers, { ...texts, history: "1h" });
  const lands = builder.globalTable(cities, texts);
  const wanted = builder.table(orders, texts).joinByForeignKey(
    names,
    ({ value }) => value.split(" ")[0] ?? null,
    (order, name) => `${name} ${order.split(" ")[1]}`,
    { value: text },
  );
  wanted
    .toStream()
    .filter(({ value }) => value !== null)
    // Look up by city, whose rows are partitioned differently.
    .join(lands, (order, land) => `${order} ${land}`, {
      ...texts,
      lookUp: ({ value }) => value.split(" ")[1] ?? null,
    })
    .to(output);
  const settings = { applicationId: "joins", commitIntervalMs: 100 };
  await bench.write(cities, [
    { key: "Rome", value: "Italy" },
    { key: "Graz", value: "Austria" },
  ]);
  await using app = new Streams(builder.build(), { ...bench.options, ...settings });
  await app.start();
  const people = Array.from({ length: 12 }, (_, at) => `c${at}`);
  const rows = people.map((id, at) => ({
    key: `o${at}`,
    value: `${id} ${at % 2 === 0 ? "Rome" : "Graz"}`,
  }));
  await bench.write(orders, rows);
  await bench.write(
    customers,
    people.map((key) => ({ key, value: `Name-${key}` })),
  );
  const expected = people.map(
    (id, at) => `Name-${id} ${at % 2 === 0 ? "Rome Italy" : "Graz Austria"}`,
  );
  assert.deepEqual(await textsOf(output, people.length), expected.toSorted());
});

test("a record emitted as unmatched gets no pair after its store is restored", async () => {
  const [left, right, output] = [await bench.topic(1), await bench.topic(1), await bench.topic(1)];
  const builder = new StreamsBuilder();
  builder
    .stream(left, texts)
    .outerJoin(builder.stream(right, texts), (a, b) => `${a}+${b}`, { within: 5, value: text })
    .to(output);
  const run = async (topic: string, key: string, timestampMs: number, resultCount: number) => {
    await using app = new Streams(builder.build(), { ...bench.options, applicationId: "alone" });
    await app.start();
    await bench.write(topic, [
      { key: "z", value: "z", timestampMs: 50 },
      { key, value: String(timestampMs), timestampMs },
    ]);
    return await bench.values(output, resultCount);
  };
  assert.deepEqual(await run(left, "a", 44, 1), ["44+null"]);
  assert.deepEqual(await run(right, "a", 43, 3), ["44+null", "z+z", "null+43"]);
});

/** Waits for `count` keys and returns the latest value of each. */
async function textsOf(topic: string, count: number): Promise<string[]> {
  const latest = new Map<string, string>();
  for await (const { key, value } of bench.client.consumer([{ topic, partition: 0, offset: 0 }])) {
    latest.set(text.deserialize(key!), text.deserialize(value!));
    if (latest.size === count) break;
  }
  return [...latest.values()].toSorted();
}
