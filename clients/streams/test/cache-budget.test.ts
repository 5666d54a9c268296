// Caches that share a room: nothing is lost when it is full, and each gives back what it held.

import assert from "node:assert/strict";
import { describe, it } from "node:test";
import { Prng } from "../../../src/base/prng.ts";
import { CacheBudget } from "../src/state/cache-budget.ts";
import type { CachedValue } from "../src/state/key-value-store.ts";
import { ValueCache } from "../src/state/key-value-store.ts";
import { RowCounts } from "../src/state/store-definition.ts";
import { RecordCache } from "../src/task/record-cache.ts";

describe("caches in a room", () => {
  it("keep values that are written, however often old ones make room", () => {
    const prng = new Prng(1, "held values");
    const room = new CacheBudget(150_000);
    const all = new Map<number, number>();
    const stores = Array.from({ length: 2 }, () => {
      const rows = new Map<number, number | null>();
      const counts = new RowCounts();
      const write = (held: CachedValue<number, number>) => rows.set(held.key, held.value);
      const held = new ValueCache(room, counts, write);
      return { rows, held };
    });
    for (let turn = 0; turn < 50_000; turn++) {
      const key = prng.below(8_000);
      const { rows, held } = stores[key % 2]!;
      const found = held.get(key);
      const before = found === undefined ? rows.get(key) : found.value;
      assert.equal(before, all.get(key));
      if (found === undefined) held.keep(key, before ?? null, 0);
      held.put(key, turn, 0);
      all.set(key, turn);
    }
    assert.ok(room.bytes <= 250_000, `${room.bytes} are held`);
    for (const { held } of stores) held.clear();
    assert.equal(room.bytes, 0);
  });

  it("send on the results that were updated longest ago, and then the rest", () => {
    const sent: string[] = [];
    const room = new CacheBudget(8 * 100);
    const updates = new RecordCache<string, number>(({ key, value }) => {
      sent.push(`${key} ${value.oldValue} ${value.newValue}`);
    }, room);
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
    assert.equal(room.bytes, 0);
  });

  it("hold fewer values when those are large", () => {
    let sent = 0;
    const updates = new RecordCache<number, string>(() => (sent += 1), new CacheBudget(100_000));
    const value = { oldValue: null, newValue: "a".repeat(10_000) };
    for (let key = 0; key < 20; key++) updates.forward({ key, value, timestamp: 0, headers: [] });
    assert.ok(sent >= 10, `${sent} have made room`);
  });
});
