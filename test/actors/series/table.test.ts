// The 16-bit time series table: precision, rolling hours up into days, and eviction.

import assert from "node:assert/strict";
import { test } from "node:test";
import { packed, SeriesTable, unpacked } from "../../../src/actors/series/table.ts";

/** Runs interruptible work to completion. */
function all<T>(work: Generator<undefined, T>): T {
  for (;;) {
    const next = work.next();
    if (next.done === true) return next.value;
  }
}

test("small numbers are exact, large ones are within 0.1%, and missing values stay missing", () => {
  for (const value of [0, 1, 7, 2047]) assert.equal(unpacked(packed(value)), value);
  for (let value = 2048; value < 4e12; value *= 1.7) {
    const read = unpacked(packed(value))!;
    assert.ok(Math.abs(read - value) / value < 0.001, `${value} is read as ${read}`);
  }
  assert.ok(unpacked(packed(Number.MAX_VALUE))! > 4e12);
  assert.equal(unpacked(packed(NaN)), null);
  assert.equal(unpacked(packed(-1)), null);
});

test("the hour wraps around, and every five minutes become one day step", () => {
  const table = new SeriesTable(10, ["last", "sum"]);
  for (let step = 0; step <= 720; step++) {
    assert.ok(all(table.begin(step)));
    assert.ok(table.note("a", step, 1));
  }
  const hour = table.read("a", 0, "hour")!;
  assert.deepEqual([hour.length, hour[0], hour.at(-1)], [360, 361, 720]);
  assert.equal(table.untilMs("hour"), 7_210_000);
  const [sizes, sums] = [table.read("a", 0, "day")!, table.read("a", 1, "day")!];
  assert.deepEqual(
    [sizes.length, sizes.at(-1), sizes.at(-2), sizes.at(-25)],
    [288, 719, 689, null],
  );
  assert.deepEqual(sums.slice(-2), [30, 30]);
  assert.equal(table.untilMs("day"), 7_200_000);
});

test("steps without values stay empty, even after a gap of hours", () => {
  const table = new SeriesTable(10, ["last", "sum"]);
  for (const step of [0, 1, 3]) {
    all(table.begin(step));
    table.note("a", 5, 5);
  }
  assert.deepEqual(table.read("a", 0, "hour")!.slice(-4), [5, 5, null, 5]);
  assert.equal(all(table.begin(3)), false);
  for (let step = 4; step < 8640; step++) {
    all(table.begin(step));
    table.note("a", 5, 5);
  }
  all(table.begin(8640 + 8610));
  table.note("a", 6, 6);
  const day = table.read("a", 0, "day")!;
  assert.deepEqual(new Set(day.slice(2)), new Set([null]));
});

test("earlier day steps stay readable while the next one is computed", () => {
  const table = new SeriesTable(10, ["last", "sum"]);
  const DAYS = 2;
  for (let step = 0; step < DAYS * 8640; step++) {
    all(table.begin(step));
    table.note("a", Math.floor(step / 30), 1);
  }
  const before = table.read("a", 0, "day")!;
  let pauses = 0;
  for (const work = table.begin(DAYS * 8640); work.next().done !== true; pauses++) {
    assert.deepEqual(table.read("a", 0, "day"), before);
  }
  assert.ok(pauses > 0);
  assert.deepEqual(table.read("a", 0, "day"), [...before.slice(1), before.at(-1)! + 1]);
});

test("evicts rows that have been empty for a day, and ignores new keys when full", () => {
  const table = new SeriesTable(2, ["last", "sum"]);
  all(table.begin(0));
  assert.deepEqual(
    [table.note("a", 1, 1), table.note("b", 1, 1), table.note("c", 1, 1)],
    [true, true, false],
  );
  for (let step = 1; step <= 2 * 8640; step++) {
    all(table.begin(step));
    table.note("b", 2, 2);
  }
  all(table.forgetSilent());
  assert.deepEqual([...table.keys()], ["b"]);
  assert.equal(table.note("c", 3, 3), true);
  assert.deepEqual(table.read("c", 0, "hour")!.slice(-2), [null, 3]);
  assert.deepEqual(table.read("b", 0, "hour")!.slice(-2), [2, 2]);
});

test("10,000 partitions and 1,000 groups take less than 32 MiB", () => {
  globalThis.gc?.();
  const before = process.memoryUsage();
  const tables = [
    new SeriesTable(10_800, ["last", "sum"]),
    new SeriesTable(1_200, ["last", "sum"]),
  ];
  tables.forEach((table, at) => {
    all(table.begin(1));
    const count = at === 0 ? 10_000 : 1_000;
    for (let row = 0; row < count; row++)
      assert.ok(table.note(`${row}/a topic's name ${row}`, row, 1));
  });
  const after = process.memoryUsage();
  const bytes = after.arrayBuffers - before.arrayBuffers + (after.heapUsed - before.heapUsed);
  assert.ok(bytes < 32 * 1024 * 1024, `${bytes} bytes`);
  assert.ok(after.arrayBuffers - before.arrayBuffers > 20 * 1024 * 1024);
});

test("discards its data when the clock is set back by hours", () => {
  const table = new SeriesTable(10, ["last", "sum"]);
  for (let step = 20_000; step < 20_100; step++) {
    all(table.begin(step));
    table.note("a", 7, 7);
  }
  assert.equal(all(table.begin(20_000)), false, "set back by minutes: wait for the clock");
  for (let step = 10_000; step <= 10_030; step++) {
    assert.ok(all(table.begin(step)));
    table.note("a", 1, 1);
  }
  assert.equal(table.untilMs("hour"), 100_310_000);
  assert.deepEqual(new Set(table.read("a", 0, "hour")), new Set([null, 1]));
  assert.deepEqual(new Set(table.read("a", 0, "day")), new Set([null, 1]));
});
