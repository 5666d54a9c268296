// Suppressed updates survive a restore, from changelogs in the current and the earlier format.

import assert from "node:assert/strict";
import { describe, test } from "node:test";
import { SimStateDirectory } from "../../../../simulator/src/twins/state-directory.ts";
import { int64, text } from "../../src/serdes.ts";
import type { ChangelogRecord } from "../../src/state/store-definition.ts";
import { suppressionStore } from "../../src/state/buffer-stores.ts";
import { TaskState } from "../../src/state/task-state.ts";

const held = suppressionStore("held", { key: text, value: int64 });
const initial = () => 0;

function stateIn(directory: SimStateDirectory, changelog: ChangelogRecord[], definition = held) {
  return new TaskState({
    stores: [definition],
    backend: directory.open("0_0"),
    // An application stamps them when it sends them.
    changed: (_, record) => changelog.push({ ...record, timestamp: 5_000 }),
  });
}

function open(state: TaskState) {
  return held.open({ rows: state.rowsOf(held), streamTimeMs: () => -1 });
}

/** Yields what downstream sees: key, old value, new value. */
function* taken(state: TaskState) {
  const store = open(state);
  for (let next = store.takeFirst(); next !== undefined; next = store.takeFirst()) {
    yield [next.key, next.value.oldValue, next.value.newValue];
  }
}

function restored(changelog: readonly ChangelogRecord[]) {
  const state = stateIn(new SimStateDirectory(), []);
  state.restoreFrom("held", { startOffset: 0, endOffset: changelog.length });
  state.restore("held", changelog, changelog.length);
  return state;
}

describe("suppressed updates", () => {
  test("distinguish a forwarded value from the initial aggregate", () => {
    const changelog: ChangelogRecord[] = [];
    const state = stateIn(new SimStateDirectory(), changelog);
    const store = open(state);
    const update = (key: string, oldValue: number | null, newValue: number, timestamp: number) => {
      const value = { oldValue, newValue };
      store.hold(timestamp, { key, value, timestamp, headers: [] }, undefined, initial);
    };
    update("new", null, 3, 1);
    update("new", 3, 4, 2);
    update("sent", 0, 7, 3);
    update("sent", 7, 8, 4);
    const expected = [
      ["new", null, 4],
      ["sent", 0, 8],
    ];
    const again = restored(changelog);
    assert.equal(open(again).recordTimeMs, 4);
    assert.deepEqual([...taken(again)], expected);
    assert.deepEqual([...taken(state)], expected);
  });

  test("can be read from changelogs and local state that lack the SENT mark", () => {
    const place = "0000000000000003" + "00000002696e" + "00000000" + "00000000";
    const row = (key: string, timestamp: number, values: string) => {
      const time = Buffer.from(int64.serialize(timestamp)).toString("hex");
      const value = Buffer.from(`${time}${place}${values}${time}`, "hex");
      return { key: text.serialize(key), value, timestamp };
    };
    const before = [
      row("sent", 21, "000000080000000000000000fffffffe000000080000000000000005"),
      row("new", 22, "ffffffffffffffff000000080000000000000003"),
    ];
    const expected = [
      ["sent", 0, 5],
      ["new", null, 3],
    ];
    assert.deepEqual([...taken(restored(before))], expected);

    const directory = new SimStateDirectory();
    const { layout: _, ...unmarked } = held;
    const old = stateIn(directory, [], unmarked);
    old.restoreFrom("held", { startOffset: 0, endOffset: 2 });
    old.restore("held", before, 2);
    old.close();
    const state = stateIn(directory, []);
    const from = state.restoreFrom("held", { startOffset: 0, endOffset: 2 });
    state.restore("held", before.slice(from), 2);
    assert.deepEqual([...taken(state)], expected);
  });
});
