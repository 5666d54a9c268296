// With `silentAfterMs`, stream time follows the clock while there is no input.

import assert from "node:assert/strict";
import { after, before, describe, test } from "node:test";
import { Gofka } from "../../../src/library/index.ts";
import type { Stream, Table, TestDriverOptions, Windowed } from "../src/index.ts";
import {
  Streams,
  StreamsBuilder,
  TopologyTestDriver,
  int64,
  text,
  timeWindowed,
  tumbling,
} from "../src/index.ts";
import { partitionCountsOf, TaskPlans } from "../src/app/task-plan.ts";
import type { StreamsSettings } from "../src/app/settings.ts";
import { resolveSettings } from "../src/app/settings.ts";
import { silentAfterMs } from "../src/app/silent-tasks.ts";
import { Bench } from "./app/bench.ts";

const texts = { key: text, value: text };

type Counts = Table<Windowed<string>, number>;

function driverOf(
  build: (stream: Stream<string, string>, builder: StreamsBuilder) => void,
  options: TestDriverOptions = {},
) {
  const builder = new StreamsBuilder();
  build(builder.stream("in", texts), builder);
  const driver = new TopologyTestDriver(builder.build(), { silentAfterMs: 1000, ...options });
  return {
    driver,
    pipe: (key: string, timestamp: number, topic = "in") =>
      driver.pipe(topic, { key, value: `${key}${timestamp}`, timestamp }),
    written: () =>
      driver.read<Windowed<string> | string>("out").map(({ key, value }) => {
        const name = typeof key === "string" ? key : `${key.key}[${key.start}]`;
        return `${name}=${String(value)}`;
      }),
  };
}

describe("without input", () => {
  const counted: Record<string, (stream: Stream<string, string>) => Counts> = {
    'with emit: "close"': (stream) =>
      stream.groupByKey().windowedBy(tumbling(100)).count({ emit: "close" }),
    "behind suppress": (stream) =>
      stream.groupByKey().windowedBy(tumbling(100)).count().suppress({ until: "close" }),
  };
  for (const [how, count] of Object.entries(counted)) {
    for (const cacheBytesMax of [0, 10_000]) {
      test(`windows close ${how}, cached ${cacheBytesMax}`, () => {
        const options = { cacheBytesMax, commitEvery: 10 };
        const { driver, pipe, written } = driverOf(
          (stream) => count(stream).toStream().to("out"),
          options,
        );
        pipe("a", 20);
        pipe("a", 30);
        driver.advanceWallClock(1069);
        assert.deepEqual(written(), []);
        driver.advanceWallClock(1);
        assert.deepEqual(written(), ["a[0]=2"]);

        // The window stays closed, even after a restart, and later windows are still open.
        pipe("a", 99);
        driver.restart();
        pipe("a", 98);
        assert.equal(driver.droppedCount, 2);
        pipe("a", 100);
        driver.advanceWallClock(2000);
        assert.deepEqual(written(), ["a[100]=1"]);
      });
    }
  }

  test("stream time doesn't advance unless silentAfterMs is set", () => {
    const { driver, pipe, written } = driverOf(
      (stream) => counted["behind suppress"]!(stream).toStream().to("out"),
      { silentAfterMs: Infinity },
    );
    pipe("a", 20);
    driver.advanceWallClock(1_000_000);
    assert.deepEqual(written(), []);
  });

  test("one subtopology's results aren't late for the next", () => {
    const { driver, pipe, written } = driverOf((stream) => {
      const perWindow = counted['with emit: "close"']!(stream).toStream();
      perWindow
        .groupBy(({ value }) => `${value} times`, { key: text, value: int64 })
        .windowedBy(tumbling(100))
        .count({ emit: "close" })
        .toStream()
        .to("out");
    });
    for (const key of ["a", "b", "a", "c"]) pipe(key, 20);
    driver.advanceWallClock(1_000_000);
    assert.deepEqual(written(), ["1 times[0]=2", "2 times[0]=1"]);
    assert.equal(driver.droppedCount, 0);
  });

  test("unmatched records of an outer join are emitted", () => {
    const { driver, pipe, written } = driverOf((stream, builder) => {
      const right = builder.stream("right", texts);
      stream
        .outerJoin(right, (a, b) => `${a}+${b}`, { before: 10, after: 20, value: text })
        .to("out");
    });
    pipe("a", 50);
    pipe("b", 55, "right");
    driver.advanceWallClock(1010);
    assert.deepEqual(written(), []);
    driver.advanceWallClock(1);
    assert.deepEqual(written(), ["b=null+b55"]);
    driver.advanceWallClock(5);
    assert.deepEqual(written(), ["a=a50+null"]);
  });

  test("records in a table join's grace buffer are emitted", () => {
    const { driver, pipe, written } = driverOf((stream, builder) => {
      const table = builder.table("table", { ...texts, history: 1000 });
      stream.join(table, (a, b) => `${a}+${b}`, { grace: 10, value: text }).to("out");
    });
    pipe("a", 50);
    pipe("a", 45, "table");
    driver.advanceWallClock(1009);
    assert.deepEqual(written(), []);
    driver.advanceWallClock(1);
    assert.deepEqual(written(), ["a=a50+a45"]);
  });
});

test("a task downstream of a cached table waits an extra commit interval", () => {
  const builder = new StreamsBuilder();
  const words = builder.stream("words", texts).groupBy(({ value }) => value, { key: text });
  const counts = words.count().toStream();
  counts.groupBy(({ value }) => String(value), { key: text }).count();
  const topology = builder.build();
  const { all } = new TaskPlans(
    topology,
    "a",
    partitionCountsOf(topology, () => 1),
  );
  const waits = (settings: Partial<StreamsSettings>) => {
    const resolved = resolveSettings({ applicationId: "a", commitIntervalMs: 500, ...settings });
    return all.map((plan) => silentAfterMs(plan, topology, resolved));
  };
  assert.deepEqual(waits({ silentAfterMs: 100 }), [100, 100, 600]);
  assert.deepEqual(waits({ silentAfterMs: 100, cacheBytesMax: 0 }), [100, 100, 100]);
  assert.deepEqual(waits({}), [Infinity, Infinity, Infinity]);
});

describe("an application whose input is silent", () => {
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

  const settings = { commitIntervalMs: 50, silentAfterMs: 100 };
  const nameOf = (key: string, start: number) =>
    `${key}${Buffer.from(int64.serialize(start)).toString()}`;
  const counting = (input: string, output: string) => {
    const builder = new StreamsBuilder();
    const windows = builder.stream(input, texts).groupByKey().windowedBy(tumbling(100));
    const counts = windows.count({ emit: "close" }).toStream();
    counts.to(output, { key: timeWindowed(text, 100), value: int64 });
    return builder.build();
  };

  for (const guarantee of ["at-least-once", "exactly-once"] as const) {
    test(`closes windows, ${guarantee}`, async () => {
      const [input, output] = [await bench.topic(1), await bench.topic(1)];
      const applicationId = `silent-${guarantee}`;
      const options = { ...bench.options, ...settings, applicationId, guarantee };
      const key = (start: number) => nameOf("a", start);
      const run = async (timestamps: readonly number[], wanted: number) => {
        await using app = new Streams(counting(input, output), options);
        await app.start();
        await bench.write(
          input,
          timestamps.map((timestampMs) => ({ key: "a", value: "x", timestampMs })),
        );
        let counts = new Map<string, number>();
        const isDone = (seen: Map<string, number>) => {
          counts = seen;
          return seen.has(key(wanted));
        };
        await Promise.race([bench.until(output, isDone), app.finished()]);
        const dropped = app.metrics().filter(({ name }) => name === "dropped-records-total");
        return { counts, dropped: dropped.reduce((sum, { value }) => sum + Number(value), 0) };
      };
      assert.equal((await run([10, 20], 0)).counts.get(key(0)), 2);
      // The window stays closed after a restart.
      // The second record is far ahead, so that a slow start can't close its window first.
      const { counts, dropped } = await run([30, 600_010], 600_000);
      assert.deepEqual([counts.get(key(0)), counts.get(key(600_000)), dropped], [2, 1, 1]);
    });
  }

  test("waits for open transactions", async () => {
    const [input, output] = [await bench.topic(2), await bench.topic(1)];
    const guarantee = "exactly-once";
    const options = { ...bench.options, ...settings, applicationId: "waiting", guarantee } as const;
    await using app = new Streams(counting(input, output), options);
    await app.start();
    const write = (key: string, partition: number, timestampMs: number) =>
      bench.write(input, [{ key, partition, value: "x", timestampMs }]);
    const until = async (isDone: (counts: Map<string, number>) => boolean) => {
      await Promise.race([bench.until(output, isDone), app.finished()]);
    };
    const producer = bench.client.transactionalProducer({ transactionalId: "slow" });
    await write("a", 0, 10);
    await producer.transaction(async (transaction) => {
      await transaction.send(input, { key: "a", partition: 0, value: "x", timestampMs: 20 });
      // In the meantime, two windows of the other partition close.
      for (const start of [0, 100]) {
        await write("b", 1, start);
        await until((counts) => counts.has(nameOf("b", start)));
      }
    });
    producer.close();
    await until((counts) => {
      const count = counts.get(nameOf("a", 0));
      if (count !== undefined) assert.equal(count, 2);
      return count !== undefined;
    });
  });
});
