// Store metrics and standby tasks.

import assert from "node:assert/strict";
import { after, before, describe, test } from "node:test";
import { setTimeout as pause } from "node:timers/promises";
import { Gofka } from "../../../../src/library/index.ts";
import { keyValueStore, Streams, StreamsBuilder, text } from "../../src/index.ts";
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

const figure = (app: Streams, store: string, name: string) =>
  app.metrics().find((metric) => metric.name === name && metric.tags["state-id"] === store)?.value;

async function until(condition: () => boolean): Promise<void> {
  while (!condition()) await pause(20);
}

describe("an application's stores", () => {
  test("count gets and puts", async () => {
    const input = await bench.topic(1);
    const builder = new StreamsBuilder();
    builder.stream(input, texts).groupByKey().count({ store: "counts" });
    const settings = { applicationId: "asked", commitIntervalMs: 20 };
    const app = new Streams(builder.build(), { ...bench.options, ...settings });
    await app.start();
    const values = ["a", "b", "a", "a"].map((key) => ({ key, value: "" }));
    await bench.write(input, values);
    await until(() => figure(app, "counts", "put-total") === 4);
    assert.equal(figure(app, "counts", "get-total"), 4);
    await app.close();
  });

  test("have standbys even when they're restored from their source topic", async () => {
    const [input, output] = [await bench.topic(1), await bench.topic(1)];
    const builder = new StreamsBuilder({ isOptimized: true });
    const table = builder.table(input, { ...texts, store: "table" });
    table.toStream().to(output);
    const topology = builder.build();
    const settings = { applicationId: "followed", commitIntervalMs: 20, standbys: 1 };
    const start = async () => {
      const app = new Streams(topology, { ...bench.options, ...settings });
      await app.start();
      return app;
    };
    const first = await start();
    await bench.write(
      input,
      Array.from({ length: 100 }, (_, at) => ({ key: `${at}`, value: "" })),
    );
    assert.equal((await bench.values(output, 100)).length, 100);
    const second = await start();
    await until(() => figure(second, "table", "restore-total") === 100);
    await bench.write(input, [{ key: "new", value: "1" }]);
    await until(() => figure(second, "table", "restore-total") === 101);

    await first.close();
    const rows = keyValueStore("table", texts);
    await until(() => second.stores(rows).length === 1);
    assert.equal(second.ask(rows, (store) => store.get("new"))?.value, "1");
    assert.equal(figure(second, "table", "restore-total"), 0);
    await second.close();

    const third = await start();
    assert.equal(third.ask(rows, (store) => store.get("7"))?.value, "");
    assert.equal(figure(third, "table", "restore-total"), 101);
    await third.close();
  });
});
