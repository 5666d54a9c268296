// Caches that share a budget lose nothing on eviction, and release everything they held.

import assert from "node:assert/strict";
import { describe, it } from "node:test";
import { Prng } from "../../../src/base/prng.ts";
import { CacheBudget } from "../src/state/cache-budget.ts";
import type { CachedValue } from "../src/state/key-value-store.ts";
import { ValueCache } from "../src/state/key-value-store.ts";
import { RowCounts } from "../src/state/store-definition.ts";
import { RecordCache } from "../src/task/record-cache.ts";

describe("caches with a shared budget", () => {
  it("keep every written value across evictions", () => {
    const prng = new Prng(1, "held values");
    const budget = new CacheBudget(150_000);
    const all = new Map<number, number>();
    const stores = Array.from({ length: 2 }, () => {
      const rows = new Map<number, number | null>();
      const counts = new RowCounts();
      const write = (cache: CachedValue<number, number>) => rows.set(cache.key, cache.value);
      const cache = new ValueCache(budget, counts, write);
      return { rows, cache };
    });
    for (let turn = 0; turn < 50_000; turn++) {
      const key = prng.below(8_000);
      const { rows, cache } = stores[key % 2]!;
      const found = cache.get(key);
      const before = found === undefined ? rows.get(key) : found.value;
      assert.equal(before, all.get(key));
      if (found === undefined) cache.keep(key, before ?? null, 0);
      cache.put(key, turn, 0);
      all.set(key, turn);
    }
    assert.ok(budget.bytes <= 250_000, `${budget.bytes} bytes are held`);
    for (const { cache } of stores) cache.clear();
    assert.equal(budget.bytes, 0);
  });

  it("evict the least recently updated results first, and flush the rest", () => {
    const sent: string[] = [];
    const budget = new CacheBudget(8 * 100);
    const updates = new RecordCache<string, number>(({ key, value }) => {
      sent.push(`${key} ${value.oldValue} ${value.newValue}`);
    }, budget);
    const update = (key: string, oldValue: number | null, newValue: number): void => {
      updates.forward({ key, value: { oldValue, newValue }, timestamp: 0, headers: [] });
    };
    for (const key of "abcdefgh") update(key, null, 1);
    update("a", 1, 2);
    assert.deepEqual(sent, []);
    update("i", null, 1);
    assert.deepEqual(sent, ["b null 1", "c null 1", "d null 1"]);
    update("d", 1, 2);
    updates.flush();
    const rest = ["e null 1", "f null 1", "g null 1", "h null 1", "a null 2", "i null 1", "d 1 2"];
    assert.deepEqual(sent.slice(3), rest);
    assert.equal(budget.bytes, 0);
  });

  it("hold fewer values when the values are large", () => {
    let sent = 0;
    const updates = new RecordCache<number, string>(() => (sent += 1), new CacheBudget(100_000));
    const value = { oldValue: null, newValue: "a".repeat(10_000) };
    for (let key = 0; key < 20; key++) updates.forward({ key, value, timestamp: 0, headers: [] });
    assert.ok(sent >= 10, `${sent} were evicted`);
  });
});
