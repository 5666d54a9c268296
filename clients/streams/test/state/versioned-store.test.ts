// Checks a versioned store against a model that keeps every version.

import assert from "node:assert/strict";
import { test } from "node:test";
import fc from "fast-check";
import { bytes, int64, text } from "../../src/index.ts";
import type { ChangelogRecord, StoreDefinition } from "../../src/state/store-definition.ts";
import { MemoryBackend } from "../../src/state/backend.ts";
import { TaskState } from "../../src/state/task-state.ts";
import {
  keyOfVersion,
  timeOfVersion,
  versionedStore,
  versionKey,
} from "../../src/state/versioned-store.ts";

function opened<S>(
  definition: StoreDefinition<S>,
  changed: (record: ChangelogRecord) => void = () => {},
) {
  const state = new TaskState({
    stores: [definition],
    backend: new MemoryBackend(),
    changed: (_, record) => changed(record),
  });
  const rows = state.rowsOf(definition);
  return { state, rows, store: definition.open({ rows, streamTimeMs: () => 0 }) };
}

const keys = fc.uint8Array({ maxLength: 4, max: 2 });

test("row keys preserve the order of any key bytes", () => {
  const versions = fc.tuple(keys, fc.nat(1_000_000));
  fc.assert(
    fc.property(versions, versions, ([a, aMs], [b, bMs]) => {
      const [one, other] = [versionKey(a, aMs), versionKey(b, bMs)];
      const expected = Buffer.compare(a, b) || Math.sign(aMs - bMs);
      assert.equal(Buffer.compare(one, other), expected);
      assert.deepEqual([...keyOfVersion(one)], [...a]);
      assert.equal(timeOfVersion(one), aMs);
    }),
  );
});

test("finds the valid value at any time in its history", () => {
  const historyMs = 50;
  const update = fc.record({
    key: keys,
    value: fc.option(fc.nat(99)),
    // Includes out-of-order updates.
    timestamp: fc.nat(200),
  });
  fc.assert(
    fc.property(fc.array(update, { maxLength: 60 }), (updates) => {
      const { store } = opened(
        versionedStore("s", { key: bytes, value: int64, history: historyMs }),
      );
      const model = new Map<string, Map<number, number | null>>();
      let latestMs = -1;
      for (const { key, value, timestamp } of updates) {
        if (store.isTooOld(timestamp)) continue;
        latestMs = Math.max(latestMs, timestamp);
        store.put(key, value, timestamp);
        const id = Buffer.from(key).toString("hex");
        model.set(id, (model.get(id) ?? new Map()).set(timestamp, value));
      }
      for (const [id, versions] of model) {
        const key = Buffer.from(id, "hex");
        for (let at = Math.max(0, latestMs - historyMs); at <= latestMs + 1; at += 7) {
          const valid = [...versions.keys()].filter((ms) => ms <= at);
          const expected = versions.get(Math.max(...valid)) ?? undefined;
          assert.equal(store.getAsOf(key, at)?.value, expected);
        }
        assert.equal(
          store.get(key)?.value,
          versions.get(Math.max(...versions.keys())) ?? undefined,
        );
      }
      const present = [...model].filter(([, v]) => v.get(Math.max(...v.keys())) !== null);
      const found = [...store.range()].map(({ key }) => Buffer.from(key).toString("hex"));
      assert.deepEqual(found, present.map(([id]) => id).sort());
      const descending = [...store.range({ isDescending: true })];
      assert.deepEqual(
        descending.map(({ value }) => value).reverse(),
        [...store.range()].map(({ value }) => value),
      );
    }),
  );
});

test("removes versions replaced before its history, and keeps current ones", () => {
  const { rows, store } = opened(versionedStore("s", { key: int64, value: int64, history: 10 }));
  store.put(1, 1, 0);
  store.put(2, 1, 0);
  store.put(2, null, 1);
  for (let ms = 0; ms < 5000; ms += 1) store.put(3, ms, ms);
  const count = [...rows.range({})].length;
  assert.ok(count < 1100, `${count} rows are left`);
  assert.deepEqual(store.get(1), { value: 1, timestamp: 0 });
  assert.equal(store.getAsOf(3, 4990)?.value, 4990);
});

test("restores from its changelog, including deletes and late updates", () => {
  const definition = versionedStore("s", { key: text, value: text, history: 100 });
  const changelog: ChangelogRecord[] = [];
  const { store } = opened(definition, (record) => changelog.push(record));
  store.put("a", "1", 10);
  store.put("a", null, 30);
  store.put("a", "2", 20);
  store.put("b", "3", 40);
  assert.equal(changelog.length, 4);
  const { state, rows } = opened(definition);
  state.restore("s", changelog, changelog.length);
  const restored = definition.open({ rows, streamTimeMs: () => 0 });
  for (const at of [9, 10, 20, 29, 30, 40]) {
    assert.deepEqual(restored.getAsOf("a", at), store.getAsOf("a", at), `at ${at}`);
  }
  assert.deepEqual([...restored.range()], [{ key: "b", value: "3", timestamp: 40 }]);
  assert.equal(restored.isTooOld(-61), true);
});
