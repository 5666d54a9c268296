// Checks TaskState and its changelog against a plain map, through commits, aborts, crashes at every
// step, power losses and full disks.

import assert from "node:assert/strict";
import { describe, it } from "node:test";
import { Prng } from "../../../../src/base/prng.ts";
import { SimStateDirectory } from "../../../../simulator/src/twins/state-directory.ts";
import { cacheBudgets } from "../../src/state/cache-budget.ts";
import type { ChangelogRecord, StoreDefinition } from "../../src/state/store-definition.ts";
import { MemoryBackend } from "../../src/state/backend.ts";
import type { KeyValueStore } from "../../src/state/key-value-store.ts";
import { keyValueStore } from "../../src/state/key-value-store.ts";
import { windowStore } from "../../src/state/window-store.ts";
import { TaskState } from "../../src/state/task-state.ts";
import { int64, text } from "../../src/serdes.ts";

const counts = keyValueStore("counts", { key: text, value: int64 });
const reversed = {
  ...keyValueStore("reversed", { key: text, value: int64 }),
  layout: {
    rowOrder: "reversed",
    rowKey: (key: Uint8Array) => key.toReversed(),
    changelogKey: (key: Uint8Array) => key.toReversed(),
  },
};
const definitions = [counts, reversed];

const byKey = ([one]: [string, number], [other]: [string, number]) => (one < other ? -1 : 1);

/** A single-task application whose process sometimes crashes, with the expected state. */
class Scenario {
  readonly random: Prng;
  readonly isCached: boolean;
  readonly directory = new SimStateDirectory();
  /** Committed records by store. The index is the offset. */
  readonly changelogs = new Map<string, ChangelogRecord[]>();
  /** Expected rows by store, from committed writes. */
  readonly model = new Map<string, Map<string, number>>();
  restored = 0;
  /** Probability of a crash after each restore step. */
  restoreEnds = 0;
  state!: TaskState;
  readonly stores = new Map<string, KeyValueStore<string, number>>();
  transaction: { store: string; record: ChangelogRecord }[] = [];
  writes: { store: string; key: string; value: number | null }[] = [];

  constructor(seed: number) {
    this.random = new Prng(seed, "life");
    this.isCached = this.random.chance(0.5);
    for (const { name } of definitions) {
      this.changelogs.set(name, []);
      this.model.set(name, new Map());
    }
    this.start();
  }

  start(): void {
    this.transaction = [];
    this.writes = [];
    this.state = new TaskState({
      stores: definitions,
      backend: this.directory.open("0_0"),
      changed: (store, record) => this.transaction.push({ store, record }),
      cache: cacheBudgets(this.isCached ? 1_000 : 0),
      bytesMax: 4_000,
    });
    for (const definition of definitions) {
      const { name } = definition;
      const rows = this.state.rowsOf(definition);
      this.stores.set(name, definition.open({ rows, streamTimeMs: () => 0 }));
      const changelog = this.changelogs.get(name)!;
      const bounds = { startOffset: 0, endOffset: changelog.length };
      for (let at = this.state.restoreFrom(name, bounds); at < changelog.length;) {
        const records = changelog.slice(at, at + this.random.between(1, 20));
        at += records.length;
        this.restored += records.length;
        this.state.restore(name, records, at);
        if (this.random.chance(this.restoreEnds)) return this.startAgain();
      }
    }
    this.state.restored();
  }

  startAgain(): void {
    if (this.random.chance(0.5)) this.directory.powerCut(this.random);
    else this.directory.close();
    this.start();
  }

  process(): void {
    for (const definition of definitions) {
      const store = this.stores.get(definition.name)!;
      for (let count = this.random.below(10); count > 0; count--) {
        const key = `k${this.random.below(60)}`;
        const value = this.random.chance(0.3) ? null : this.random.below(1_000);
        store.put(key, value, this.random.below(100));
        this.writes.push({ store: definition.name, key, value });
      }
    }
  }

  /** Runs only the first `steps` steps of a commit, to simulate a crash. */
  commit(steps = 3): void {
    if (steps === 0) return;
    this.state.flush();
    if (steps === 1) return;
    for (const { store, record } of this.transaction) this.changelogs.get(store)!.push(record);
    for (const { store, key, value } of this.writes) {
      if (value === null) this.model.get(store)!.delete(key);
      else this.model.get(store)!.set(key, value);
    }
    this.transaction = [];
    this.writes = [];
    if (steps === 2) return;
    this.state.commit(new Map([...this.changelogs].map(([name, { length }]) => [name, length])));
  }

  abort(): void {
    this.transaction = [];
    this.writes = [];
    this.state.discard();
  }

  check(what: string): void {
    for (const definition of definitions) {
      const store = this.stores.get(definition.name)!;
      const expected = [...this.model.get(definition.name)!].sort(byKey);
      const found = [...store.range()].map(({ key, value }): [string, number] => [key, value]);
      if (definition === reversed) found.sort(byKey);
      assert.deepEqual(found, expected, `${definition.name} ${what}`);
      for (const [key, value] of expected) assert.equal(store.get(key)?.value, value);
    }
  }
}

describe("TaskState", () => {
  it("holds exactly what was committed after any crash", () => {
    for (let seed = 0; seed < 80; seed++) {
      const scenario = new Scenario(seed);
      scenario.restoreEnds = 0.03;
      for (let round = 0; round < 25; round++) {
        scenario.directory.isFull = scenario.random.chance(0.2);
        scenario.process();
        const fate = scenario.random.below(10);
        if (fate < 6) scenario.commit();
        else if (fate === 6) scenario.abort();
        else {
          scenario.commit(scenario.random.between(0, 2));
          scenario.directory.isFull = false;
          scenario.startAgain();
        }
        scenario.check(`of seed ${seed} after round ${round}`);
      }
    }
  });

  it("restores only the missing records", () => {
    const scenario = new Scenario(1);
    for (let round = 0; round < 200; round++) {
      scenario.process();
      scenario.commit();
    }
    scenario.restored = 0;
    scenario.directory.close();
    scenario.start();
    const all = [...scenario.changelogs.values()].reduce((sum, { length }) => sum + length, 0);
    assert.ok(scenario.restored < all / 5, `${scenario.restored} of ${all}`);
    scenario.check("after a restart");
  });

  it("uses a bulk restore for a new store or a large gap", () => {
    const calls: string[] = [];
    class RecordingBackend extends MemoryBackend {
      override beginRestore = () => void calls.push("begin");
      override endRestore = () => void calls.push("end");
    }
    const backend = new RecordingBackend();
    const restore = (mebibytes: number): string => {
      const state = new TaskState({ stores: [counts], backend, changed() {} });
      const key = Buffer.from("k");
      for (let at = 0; at < mebibytes; at++) {
        state.restore("counts", [{ key, value: new Uint8Array(2 ** 20), timestamp: 0 }], at + 1);
      }
      state.restored();
      return [...new Set(calls.splice(0))].join();
    };
    assert.equal(restore(10), "begin,end");
    assert.equal(restore(60), "end");
    assert.equal(restore(80), "begin,end");
  });

  it("reads a range as of its start", () => {
    const { state } = new Scenario(2);
    const store = counts.open({ rows: state.rowsOf(counts), streamTimeMs: () => 0 });
    for (let at = 100; at < 200; at++) store.put(`a${at}`, at, at);
    let seen = 0;
    for (const { key, value } of store.range({ from: "a" })) {
      seen += 1;
      store.put(key, null, 0);
      store.put(`a${value + 1}`, -1, 0);
      store.put(`${key}x`, 0, 0);
    }
    assert.equal(seen, 100);
  });

  it("requests one commit when the write buffer fills up", () => {
    let requests = 0;
    const state = new TaskState({
      stores: [counts],
      backend: new MemoryBackend(),
      changed() {},
      bytesMax: 10_000,
      full: () => (requests += 1),
    });
    const rows = state.rowsOf(counts);
    for (let at = 0; at < 100; at++) rows.put(Buffer.from(`${at}`), new Uint8Array(1_000), 0);
    assert.equal(requests, 1);
    state.commit(new Map([["counts", 100]]));
    for (let at = 0; at < 100; at++) rows.put(Buffer.from(`${at}`), new Uint8Array(1_000), 0);
    assert.equal(requests, 2);
  });

  it("buffers in memory while the disk is full, until it reaches its limit", () => {
    const directory = new SimStateDirectory();
    const warnings: string[] = [];
    const given = { stores: [counts], changed() {}, bytesMax: 10_000 };
    const state = new TaskState({
      ...given,
      backend: directory.open("0_0"),
      warn: (message) => warnings.push(message),
    });
    const rows = state.rowsOf(counts);
    directory.isFull = true;
    for (let at = 0; state.hasRoom; at++) {
      assert.ok(at < 100);
      rows.put(Buffer.from(`${at}`), new Uint8Array(1_000), 0);
      state.commit(new Map([["counts", at + 1]]));
    }
    assert.equal(warnings.length, 1);
    assert.match(warnings.join(), /the disk is full/);
    directory.isFull = false;
    state.save();
    assert.ok(state.hasRoom);
    state.close();
    const again = new TaskState({ ...given, backend: directory.open("0_0") });
    assert.equal([...again.rowsOf(counts).range({})].length, again.nextOffsetOf("counts"));
  });

  it("throws if the changelog lost records, and starts over if only old ones were deleted", () => {
    const directory = new SimStateDirectory();
    const open = () => {
      return new TaskState({ stores: [counts], backend: directory.open("0_0"), changed() {} });
    };
    const first = open();
    assert.equal(first.restoreFrom("counts", { startOffset: 3, endOffset: 9, topicId: "A" }), 3);
    first.restore("counts", [{ key: Buffer.from("a"), value: Buffer.alloc(8), timestamp: 5 }], 9);
    first.close();
    const second = open();
    assert.equal(second.rowsOf(counts).latestMs, 5);
    assert.equal(second.restoreFrom("counts", { startOffset: 0, endOffset: 20, topicId: "A" }), 9);
    const shorter = { startOffset: 0, endOffset: 8, topicId: "A" };
    assert.throws(
      () => second.restoreFrom("counts", shorter),
      /ends at offset 8.*at offset 9.*remove/,
    );
    const other = { startOffset: 0, endOffset: 20, topicId: "B" };
    assert.throws(
      () => second.restoreFrom("counts", other),
      /changelog of the store counts isn't the topic/,
    );
    const later = { startOffset: 10, endOffset: 20, topicId: "A" };
    assert.equal(second.restoreFrom("counts", later), 10);
    assert.deepEqual([...second.rowsOf(counts).range({})], []);
  });

  it("starts over if the changelog may have dropped tombstones that it needs", () => {
    const directory = new SimStateDirectory();
    const open = (idleHours: number) => {
      const backend = directory.open("0_0");
      Object.defineProperty(backend, "idleMs", { value: idleHours * 3_600_000 });
      return new TaskState({ stores: [counts], backend, changed() {} });
    };
    const bounds = (endOffset: number) => ({ startOffset: 0, endOffset });
    const first = open(0);
    first.restoreFrom("counts", bounds(9));
    first.restore("counts", [{ key: Buffer.from("a"), value: Buffer.alloc(8), timestamp: 5 }], 9);
    first.close();
    const second = open(23);
    assert.equal(second.restoreFrom("counts", bounds(20)), 9);
    second.close();
    // Only a transaction marker is missing.
    const third = open(25);
    assert.equal(third.restoreFrom("counts", bounds(10)), 9);
    third.close();
    // Closing before the restore clears the store, since its age would be lost.
    open(25).close();
    const last = open(0);
    assert.equal(last.restoreFrom("counts", bounds(20)), 0);
    assert.deepEqual([...last.rowsOf(counts).range({})], []);
    last.restore("counts", [], 15);
    assert.equal(last.restoreFrom("counts", bounds(20)), 15);
  });

  it("deletes stores that the topology no longer has, and keeps the others", () => {
    const directory = new SimStateDirectory();
    const open = (stores: StoreDefinition[]) => {
      return new TaskState({ stores, backend: directory.open("0_0"), changed() {} });
    };
    const put = (state: TaskState, store: StoreDefinition) =>
      state.rowsOf(store).put(Buffer.from("k"), Buffer.alloc(8), 0);
    const both = open(definitions);
    put(both, counts);
    put(both, reversed);
    both.commit(
      new Map([
        ["counts", 1],
        ["reversed", 1],
      ]),
    );
    both.close();
    open([reversed]).close();
    const again = open(definitions);
    assert.equal(again.nextOffsetOf("counts"), undefined);
    assert.deepEqual([...again.rowsOf(counts).range({})], []);
    assert.equal([...again.rowsOf(reversed).range({})].length, 1);
  });

  it("restores a store whose row order changed, and rejects one whose kind changed", () => {
    const directory = new SimStateDirectory();
    const open = (store: StoreDefinition) => {
      return new TaskState({ stores: [store], backend: directory.open("0_0"), changed() {} });
    };
    const options = { key: text, value: int64, size: 1_000 };
    const short = windowStore("counts", { ...options, retention: 3_600_000 });
    const first = open(short);
    const store = short.open({ rows: first.rowsOf(short), streamTimeMs: () => 0 });
    store.put({ key: "a", start: 0, end: 1_000 }, 1, 5);
    first.commit(new Map([["counts", 1]]));
    first.close();
    const same = open(short);
    assert.equal(same.nextOffsetOf("counts"), 1);
    same.close();
    const long = open(windowStore("counts", { ...options, retention: 86_400_000 }));
    assert.equal(long.nextOffsetOf("counts"), undefined);
    assert.deepEqual([...long.rowsOf(short).range({})], []);
    long.restoreFrom("counts", { startOffset: 0, endOffset: 0 });
    long.close();
    assert.throws(() => open(counts), /store counts has changed its kind.*another name, or reset/);
  });
});
