// Applications against a real node: committing, restoring, and sharing tasks between instances.

import assert from "node:assert/strict";
import { after, before, describe, test } from "node:test";
import { setTimeout as pause } from "node:timers/promises";
import { Gofka } from "../../../../src/library/index.ts";
import { int64, keyValueStore, Streams, StreamsBuilder, text } from "../../src/index.ts";
import type { ProcessorContext, StreamsOptions, Topology } from "../../src/index.ts";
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

function counting(input: string, output: string) {
  const builder = new StreamsBuilder();
  builder
    .stream(input, { key: text, value: text })
    .groupBy(({ value }) => value, { key: text })
    .count({ store: "counts" })
    .toStream()
    .to(output, { key: text, value: int64 });
  return builder.build();
}

for (const guarantee of ["at-least-once", "exactly-once"] as const) {
  describe(guarantee, () => {
    test("continues counting where another instance stopped", async () => {
      const input = await bench.topic(3);
      const output = await bench.topic(1);
      const settings = { applicationId: `count-${guarantee}`, guarantee, commitIntervalMs: 100 };
      const run = async (words: readonly string[], wanted: Record<string, number>) => {
        const app = new Streams(counting(input, output), { ...bench.options, ...settings });
        await app.start();
        await bench.write(
          input,
          words.map((value) => ({ value })),
        );
        await bench.until(output, (counts) => {
          return Object.entries(wanted).every(([word, count]) => counts.get(word) === count);
        });
        await app.close();
        assert.equal(app.state, "NOT_RUNNING");
      };
      await run(["a", "b", "a"], { a: 2, b: 1 });
      await run(["a", "c"], { a: 3, c: 1 });
    });
  });
}

describe("an application", () => {
  let names = 0;
  const running = async (topology: Topology, options: Partial<StreamsOptions> = {}) => {
    names += 1;
    const settings = { applicationId: `app-${names}`, commitIntervalMs: 50 };
    const app = new Streams(topology, { ...bench.options, ...settings, ...options });
    await app.start();
    return app;
  };
  const failsWith = (message: RegExp) => (error: Error) => {
    assert.equal(error.name, "StreamsError");
    assert.match(error.message, message);
    return true;
  };

  test("reports missing topics and mismatched partition counts", async () => {
    const builder = new StreamsBuilder();
    builder.stream(["missing-one", "missing-two"]).to("out");
    const logger = { debug() {}, info() {}, warn() {}, error() {} };
    const starting = running(builder.build(), { logger });
    await assert.rejects(
      starting,
      failsWith(/reads missing-one, missing-two, which the cluster does/),
    );
    const [one, two] = [await bench.topic(2), await bench.topic(3)];
    const joining = new StreamsBuilder();
    const serdes = { key: text, value: text };
    const right = joining.table(two, serdes);
    joining
      .stream(one, serdes)
      .join(right, (left) => left, { value: text })
      .to(one);
    const expected = failsWith(new RegExp(`partitions: .*${one} \\(2\\).*${two} \\(3\\)`));
    await assert.rejects(running(joining.build(), { logger }), expected);
  });

  test("joins with a global table", async () => {
    const [names, input, output] = [
      await bench.topic(3),
      await bench.topic(2),
      await bench.topic(1),
    ];
    await bench.write(names, [
      { key: "1", value: "one" },
      { key: "2", value: "two" },
    ]);
    const builder = new StreamsBuilder();
    const serdes = { key: text, value: text };
    const table = builder.globalTable(names, serdes);
    builder
      .stream(input, serdes)
      .join(table, (value, name) => `${value} ${name}`, { lookUp: ({ key }) => key, value: text })
      .to(output);
    const app = await running(builder.build());
    await bench.write(input, [{ key: "2", value: "is" }]);
    assert.deepEqual(await bench.values(output, 1), ["is two"]);
    await app.close();
  });

  test("supports dead letters, async calls, queries and metrics together", async () => {
    const [input, output, dead] = [
      await bench.topic(1),
      await bench.topic(1),
      await bench.topic(1),
    ];
    const seen = keyValueStore("seen", { key: text, value: int64 });
    const builder = new StreamsBuilder();
    builder
      .stream(input, { key: text, value: text })
      .mapAsync(
        async ({ value }) => {
          await new Promise((resolve) => setImmediate(resolve));
          if (value === "bad") throw new Error("no answer");
          return value.toUpperCase();
        },
        { value: text },
      )
      .process<string, string>(
        {
          stores: [seen],
          create: () => {
            let context: ProcessorContext<string, string>;
            return {
              init: (given) => void (context = given),
              process: (record) => {
                context.store(seen).put(record.key, record.timestamp, record.timestamp);
                context.forward(record);
              },
            };
          },
        },
        { key: text, value: text },
      )
      .to(output);
    const app = await running(builder.build(), {
      guarantee: "exactly-once",
      onFailure: "continue",
      deadLetterTopic: dead,
    });
    await bench.write(input, [
      { key: "a", value: "x" },
      { key: "b", value: "bad" },
      { key: "c", value: "y" },
    ]);
    assert.deepEqual((await bench.values(output, 2)).toSorted(), ["X", "Y"]);
    assert.deepEqual(await bench.values(dead, 1), ["bad"]);
    assert.ok(app.ask(seen, (store) => store.get("a")));
    assert.equal(
      app.ask(seen, (store) => store.get("b")),
      undefined,
    );
    const count = (name: string) => app.metrics().find((metric) => metric.name === name)?.value;
    assert.deepEqual([count("process-total"), count("dropped-records-total")], [3, 1]);
    await app.close();
  });

  test('restarts after an error with onError: "restart"', async () => {
    const [input, output] = [await bench.topic(1), await bench.topic(1)];
    let attempts = 0;
    const builder = new StreamsBuilder();
    builder
      .stream(input, { key: text, value: text })
      .mapValues(({ value }) => {
        attempts += 1;
        if (attempts === 2) throw new Error("out of luck");
        return value;
      })
      .to(output, { value: text });
    const warnings: string[] = [];
    const logger = {
      debug() {},
      info() {},
      warn: (line: string) => warnings.push(line),
      error() {},
    };
    const app = await running(builder.build(), {
      guarantee: "exactly-once",
      onError: "restart",
      logger,
    });
    await bench.write(input, [{ value: "a" }, { value: "b" }]);
    assert.deepEqual(await bench.values(output, 2), ["a", "b"]);
    assert.match(warnings.join(), /restarting in 1000 ms after an error: .*out of luck/);
    await app.close();
    assert.equal(app.error, undefined);
  });

  test("can be closed after its cluster is gone", async () => {
    const lost = await Gofka.start();
    const there = new Bench(lost);
    const [input, output] = [await there.topic(2), await there.topic(1)];
    const logger = { debug() {}, info() {}, warn() {}, error() {} };
    const settings = { ...there.options, logger, guarantee: "exactly-once" } as const;
    const app = await running(counting(input, output), settings);
    await there.write(input, [{ value: "a" }]);
    await there.until(output, (counts) => counts.get("a") === 1);
    there.close();
    await lost.stop();
    await app.close({ withinMs: 200 });
    assert.equal(app.state, "NOT_RUNNING");
  });

  test("moves tasks to a new instance once its state has caught up", async () => {
    const [input, output] = [await bench.topic(2), await bench.topic(1)];
    const options = {
      applicationId: "warm",
      recoveryLagMax: 0,
      guarantee: "exactly-once",
    } as const;
    const words = Array.from({ length: 20 }, (_, at) => `w${at}`);
    const write = () =>
      bench.write(
        input,
        words.map((value) => ({ key: value, value })),
      );
    const until = (wanted: number) =>
      bench.until(output, (counts) => words.every((word) => counts.get(word) === wanted));
    const first = await running(counting(input, output), options);
    await write();
    await until(1);
    const second = await running(counting(input, output), options);
    const countsHere = keyValueStore("counts", { key: text, value: int64 });
    while (second.stores(countsHere).length === 0) await pause(50);
    assert.equal(first.stores(countsHere).length, 1);
    await write();
    await until(2);
    await Promise.all([first.close(), second.close()]);
  });

  test("shares tasks with a second instance, which takes over from its standbys", async () => {
    const [input, output] = [await bench.topic(4), await bench.topic(1)];
    const options = { applicationId: "shared", standbys: 1, guarantee: "exactly-once" } as const;
    const first = await running(counting(input, output), options);
    const words = Array.from({ length: 40 }, (_, at) => `w${at}`);
    const write = () =>
      bench.write(
        input,
        words.map((value) => ({ key: value, value })),
      );
    const until = (wanted: number) =>
      bench.until(output, (counts) => words.every((word) => counts.get(word) === wanted));
    await write();
    await until(1);
    const second = await running(counting(input, output), options);
    await write();
    await until(2);
    await first.close();
    await write();
    await until(3);
    await second.close();
  });
});
