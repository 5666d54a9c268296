// Intentional differences from Kafka Streams in windows, suppression and joins, and errors for
// invalid options.

import assert from "node:assert/strict";
import { describe, test } from "node:test";
import type {
  StreamJoinOptions,
  SuppressOptions,
  TestDriverOptions,
  TimeWindows,
  WindowStore,
  Windowed,
  WindowedOptions,
} from "../src/index.ts";
import {
  StreamsBuilder,
  TopologyTestDriver,
  hopping,
  json,
  session,
  text,
  tumbling,
  unlimited,
} from "../src/index.ts";

const texts = { key: text, value: text };

/** `a[0,10]=2@9` for each record that was written to `out`. */
function written(driver: TopologyTestDriver) {
  return driver.read<Windowed<string>>("out").map(({ key: windowed, value, timestamp }) => {
    const { key, start, end } = windowed;
    return `${key}[${start},${end}]=${String(value)}@${timestamp}`;
  });
}

function counted(
  windows: TimeWindows,
  options: WindowedOptions = {},
  driverOptions: TestDriverOptions = {},
) {
  const builder = new StreamsBuilder();
  builder.stream("in", texts).groupByKey().windowedBy(windows).count(options).toStream().to("out");
  return new TopologyTestDriver(builder.build(), driverOptions);
}

type Piped = readonly [key: string, timestamp: number, topic?: string];

function pipe(driver: TopologyTestDriver, ...records: readonly Piped[]) {
  for (const [key, timestamp, topic = "in"] of records) {
    driver.pipe(topic, { key, value: `${key}${timestamp}`, timestamp });
  }
}

describe("windows", () => {
  test("emit a final result even if stream time jumps past their retention", () => {
    const driver = counted(tumbling(10, { grace: 5 }), { emit: "close" });
    pipe(driver, ["a", 12], ["c", 14], ["a", 15]);
    assert.deepEqual(written(driver), []);
    pipe(driver, ["b", 9_000_000]);
    assert.deepEqual(written(driver), ["a[10,20]=2@15", "c[10,20]=1@14"]);
  });

  test("emit the final result as soon as they close, regardless of the wall clock", () => {
    const driver = counted(tumbling("1s"), { emit: "close" });
    pipe(driver, ["a", 1], ["a", 1000]);
    assert.deepEqual(written(driver), ["a[0,1000]=1@1"]);
    pipe(driver, ["a", 2000]);
    assert.deepEqual(written(driver), ["a[1000,2000]=1@1000"]);
  });

  test("batch final results with emitIntervalMs", () => {
    const options = { emit: "close", retention: "1m" } as const;
    const driver = counted(tumbling(10), options, { emitIntervalMs: 1000 });
    pipe(driver, ["a", 1], ["a", 11]);
    driver.restart();
    pipe(driver, ["a", 21]);
    assert.deepEqual(written(driver), ["a[0,10]=1@1", "a[10,20]=1@11"]);
    pipe(driver, ["b", 31]);
    assert.deepEqual(written(driver), []);
    // Windows that the store is about to expire are emitted immediately.
    pipe(driver, ["a", 60_025]);
    assert.deepEqual(written(driver), ["a[20,30]=1@21", "b[30,40]=1@31"]);
  });

  test("stay closed across a restart, while open ones still get their result", () => {
    const driver = counted(tumbling(10), { emit: "close" });
    pipe(driver, ["a", 1], ["a", 12]);
    assert.deepEqual(written(driver), ["a[0,10]=1@1"]);
    driver.restart();
    pipe(driver, ["a", 2], ["a", 11], ["a", 20]);
    assert.deepEqual(written(driver), ["a[10,20]=2@12"]);
    assert.equal(driver.droppedCount, 1);
  });

  test("can be unlimited", () => {
    const driver = counted(unlimited());
    pipe(driver, ["a", 1], ["a", 9_000_000_000_000], ["a", 2]);
    const last = driver.read("out").at(-1)!;
    assert.deepEqual(last.key, { key: "a", start: 0, end: Infinity });
    assert.equal(last.value, 3);
  });

  test("can be queried during their retention", () => {
    const driver = counted(tumbling("1m"), { store: "counts", retention: "10m" });
    const minute = 60_000;
    const starts = () => {
      const store = driver.storeNamed("counts") as WindowStore<string, number>;
      return [...store.windowsOf("a")].map(({ key }) => key.start / minute);
    };
    pipe(driver, ["a", 0], ["b", 0], ["a", 4 * minute], ["a", 9 * minute]);
    assert.deepEqual(starts(), [0, 4, 9]);
    pipe(driver, ["a", 12 * minute]);
    assert.deepEqual(starts(), [4, 9, 12]);
    pipe(driver, ["a", 300 * minute]);
    assert.deepEqual(starts(), [300]);
  });

  test("handle timestamps in microseconds", () => {
    const driver = counted(tumbling("1m"), { retention: "1h" });
    pipe(driver, ["a", 1], ["a", 1_700_000_000_000_001], ["a", 1_700_000_000_000_002]);
    assert.equal(driver.read("out").at(-1)!.value, 2);
  });

  test("parse durations and reject invalid options", () => {
    const { sizeMs, advanceMs, graceMs } = hopping("1.5h", { advance: "30m", grace: "20 s" });
    assert.deepEqual([sizeMs, advanceMs, graceMs], [5_400_000, 1_800_000, 20_000]);
    assert.throws(() => tumbling("5 minutes"), /"5 minutes": write a number and its unit/);
    assert.throws(() => tumbling(0), /at least 1 ms/);
    assert.throws(() => session("-5s"), /write a number and its unit/);
    assert.throws(() => hopping("1m", { advance: "2m" }), /leave gaps/);
    assert.throws(() => counted(unlimited(), { emit: "close" }), /never closes/);
    assert.throws(() => counted(tumbling("1m"), { retention: "1s" }), /at least 60000 ms/);
    const misspelt = JSON.parse('{ "emit": "closed" }');
    assert.throws(() => counted(tumbling("1m"), misspelt), /emit/);
  });
});

describe("cogroup", () => {
  test("aggregates several streams into one session", () => {
    const builder = new StreamsBuilder();
    const group = (topic: string) => builder.stream(topic, texts).groupByKey();
    const adding =
      (sign: string) =>
      (all: readonly string[], { value }: { readonly value: string }) => [
        ...all,
        `${sign}${value}`,
      ];
    group("in")
      .cogroup(adding("+"))
      .cogroup(group("other"), adding("-"))
      .windowedBy(session(10))
      .aggregate(
        () => [],
        (earlier, later) => [...earlier, ...later],
        { value: json() },
      )
      .toStream()
      .to("out");
    const driver = new TopologyTestDriver(builder.build());
    pipe(driver, ["a", 1], ["a", 5, "other"], ["a", 40]);
    assert.deepEqual(written(driver), [
      "a[1,1]=+a1@1",
      "a[1,1]=null@1",
      "a[1,5]=+a1,-a5@5",
      "a[40,40]=+a40@40",
    ]);
  });
});

describe("suppress", () => {
  const suppressed = (options: SuppressOptions) => {
    const builder = new StreamsBuilder();
    const counts = builder.stream("in", texts).groupByKey().count();
    counts.suppress(options).toStream().to("out");
    return new TopologyTestDriver(builder.build());
  };

  test("keeps its stream time across a restart", () => {
    const driver = suppressed({ until: "10ms" });
    pipe(driver, ["a", 1], ["b", 11]);
    assert.equal(driver.read("out").length, 1);
    driver.restart();
    pipe(driver, ["c", 1]);
    assert.deepEqual(
      driver.read<string>("out").map(({ key }) => key),
      ["c"],
    );
  });

  test("removes only emitted values from downstream groups", () => {
    const builder = new StreamsBuilder();
    builder
      .table("in", { ...texts, store: "in" })
      .suppress({ until: 10 })
      .groupBy(({ value }) => ({ key: value, value }), texts)
      .count()
      .toStream()
      .to("out");
    const driver = new TopologyTestDriver(builder.build());
    const put = (key: string, value: string, timestamp: number) =>
      driver.pipe("in", { key, value, timestamp });
    put("a", "red", 1);
    put("z", "none", 12);
    put("b", "red", 13);
    put("b", "blue", 14);
    put("z", "none", 60);
    const counts = new Map(driver.read<string>("out").map(({ key, value }) => [key, value]));
    assert.deepEqual(Object.fromEntries(counts), { red: 1, blue: 1, none: 1 });
  });

  test('stops the application when its buffer is full and whenFull is "stop"', () => {
    const driver = suppressed({ until: "1h", maxRecords: 1, whenFull: "stop" });
    pipe(driver, ["a", 1]);
    assert.throws(
      () => pipe(driver, ["b", 2]),
      /buffer is full with 2 updates .* raise maxRecords/,
    );
  });

  test('rejects until: "close" without windows or with early emits', () => {
    assert.throws(() => suppressed({ until: "close" }), /no window upstream ever closes/);
    assert.throws(() => suppressed({ until: "close", whenFull: "emit" }), /isn't final/);
  });
});

describe("a left join of streams", () => {
  const joined = (options: StreamJoinOptions<string>) => {
    const builder = new StreamsBuilder();
    const [left, right] = [builder.stream("in", texts), builder.stream("right", texts)];
    left.leftJoin(right, (a, b) => `${a}+${b}`, { value: text, ...options }).to("out");
    return new TopologyTestDriver(builder.build());
  };

  test("emits an unmatched record with its own headers", () => {
    const driver = joined({ within: 5 });
    const headers = [{ key: "h", value: Buffer.from("first") }];
    driver.pipe("in", { key: "a", value: "1", timestamp: 10, headers });
    driver.pipe("in", { key: "b", value: "2", timestamp: 40 });
    const alone = driver.read("out")[0]!;
    assert.equal(alone.value, "1+null");
    assert.deepEqual(alone.headers, headers);
  });

  test("keeps the order of records with equal timestamps across a restart", () => {
    const driver = joined({ within: 5 });
    driver.pipe("right", { key: "a", value: "1", timestamp: 10 });
    driver.pipe("right", { key: "a", value: "2", timestamp: 10 });
    driver.restart();
    driver.pipe("right", { key: "a", value: "3", timestamp: 10 });
    driver.pipe("in", { key: "a", value: "x", timestamp: 11 });
    const values = driver.read("out").map(({ value }) => value);
    assert.deepEqual(values, ["x+1", "x+2", "x+3"]);
  });

  test("requires a complete time window", () => {
    assert.throws(() => joined({ after: "1s" }), /needs a time window/);
  });
});
