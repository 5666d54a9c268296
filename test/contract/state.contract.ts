// The contract for on-disk, in-memory and simulated state directories.

import assert from "node:assert/strict";
import { describe, it } from "node:test";
import { Prng } from "../../src/base/prng.ts";
import type {
  StateBackend,
  StateDirectory,
  RowWrite,
} from "../../clients/streams/src/state/backend.ts";
import { EVERYTHING } from "../../clients/streams/src/state/backend.ts";
import type { TextRange } from "../../clients/streams/src/state/sorted-map.ts";

export type DirectoryUnderTest = {
  directory: StateDirectory;
  /** Simulates a process restart. */
  restart(): void;
  clean(): void;
};

type InputRecord = readonly [key: string, value: string | null, timestamp?: number];

function commit(
  backend: StateBackend,
  rows: readonly InputRecord[],
  { store = "s", deletedBelow = "", header = "h" } = {},
): void {
  const written = rows.map(([key, value, timestamp = 1]): [string, RowWrite] => {
    return [key, { value: value === null ? null : Buffer.from(value), timestamp }];
  });
  assert.ok(backend.commit({ header, stores: [{ store, deletedBelow, written }] }).ok);
}

function rowsIn(backend: StateBackend, range: TextRange = {}, store = "s", countMax = 1_000) {
  const rows = backend.rowsOf(store).range(range, countMax);
  return rows.map(
    ([key, { value, timestamp }]) => `${key}=${Buffer.from(value).toString()}@${timestamp}`,
  );
}

export function stateContract(name: string, make: () => DirectoryUnderTest): void {
  const using = (run: (under: DirectoryUnderTest) => void) => (): void => {
    const under = make();
    try {
      run(under);
    } finally {
      under.clean();
    }
  };

  describe(`state: ${name}`, () => {
    it(
      "keeps rows and the header across a restart",
      using((under) => {
        const first = under.directory.open("0_0");
        assert.equal(first.header, undefined);
        commit(
          first,
          [
            ["a", "1"],
            ["b", "", 1_700_000_000_000],
          ],
          { header: "one" },
        );
        commit(
          first,
          [
            ["a", null],
            ["c", "3"],
          ],
          { header: "two" },
        );
        first.close();
        under.restart();
        const second = under.directory.open("0_0");
        assert.equal(second.header, "two");
        assert.deepEqual(rowsIn(second), ["b=@1700000000000", "c=3@1"]);
        assert.equal(second.rowsOf("s").get("a"), undefined);
        assert.equal(second.rowsOf("s").get("b")?.value.byteLength, 0);
        assert.deepEqual(under.directory.taskIds(), ["0_0"]);
        second.close();
        under.directory.remove("0_0");
        assert.deepEqual(under.directory.taskIds(), []);
        assert.equal(under.directory.open("0_0").header, undefined);
      }),
    );

    it(
      "isolates tasks and stores, whatever their names",
      using(({ directory }) => {
        const [one, other] = [directory.open("0_0"), directory.open("1_0")];
        for (const store of ["counts", "Counts", 'a"b;--', "x".repeat(200)]) {
          commit(one, [["k", store]], { store });
        }
        for (const store of ["counts", "Counts", 'a"b;--', "x".repeat(200)]) {
          assert.deepEqual(rowsIn(one, {}, store), [`k=${store}@1`]);
        }
        assert.deepEqual(rowsIn(other, {}, "counts"), []);
      }),
    );

    it(
      "stores arbitrary bytes",
      using(({ directory }) => {
        const backend = directory.open("0_0");
        const keys = [
          "",
          "\0",
          "\0\0",
          "\u007F",
          "\u0080",
          "\u00FF",
          "\u00FF\u00FF",
          "k".repeat(5_000),
        ];
        const value = Buffer.alloc(70_000, 0xfe).toString("latin1");
        const written = keys.map((key): [string, RowWrite] => {
          return [key, { value: Buffer.from(value, "latin1"), timestamp: 2 ** 53 - 1 }];
        });
        backend.commit({ header: "", stores: [{ store: "s", deletedBelow: "", written }] });
        const found = backend.rowsOf("s").range({}, 100);
        assert.deepEqual(
          found.map(([key]) => key),
          [...keys].sort(),
        );
        for (const key of keys) {
          const row = backend.rowsOf("s").get(key);
          assert.equal(row?.timestamp, 2 ** 53 - 1);
          assert.equal(Buffer.from(row.value).toString("latin1"), value);
        }
      }),
    );

    it(
      "agrees with a Map under random writes and queries",
      using(({ directory }) => {
        const random = new Prng(7, name);
        const backend = directory.open("0_0");
        const model = new Map<string, string>();
        const key = (): string => `k${random.between(0, 2_000)}`;
        for (let round = 0; round < 60; round++) {
          const rows = Array.from({ length: random.between(0, 200) }, (_, index): InputRecord => {
            return [key(), random.between(0, 3) === 0 ? null : `${round}.${index}`];
          });
          const deletedBelow = random.between(0, 5) > 0 ? "" : round === 40 ? EVERYTHING : key();
          for (const old of model.keys()) if (old < deletedBelow) model.delete(old);
          const latest = new Map(rows.map((row) => [row[0], row]));
          commit(backend, [...latest.values()], { deletedBelow });
          for (const [each, value] of latest.values()) {
            if (value === null) model.delete(each);
            else model.set(each, value);
          }
          const from = random.between(0, 2) === 0 ? undefined : key();
          const to = random.between(0, 2) === 0 ? undefined : key();
          const isDescending = random.between(0, 1) === 0;
          const expected = [...model]
            .filter(
              ([each]) => (from === undefined || each >= from) && (to === undefined || each < to),
            )
            .sort(([one], [other]) => (one < other ? -1 : 1));
          if (isDescending) expected.reverse();
          const countMax = random.between(1, 300);
          assert.deepEqual(
            rowsIn(backend, { from, to, isDescending }, "s", countMax),
            expected.slice(0, countMax).map(([each, value]) => `${each}=${value}@1`),
          );
          const asked = key();
          const found = backend.rowsOf("s").get(asked);
          assert.equal(found && Buffer.from(found.value).toString(), model.get(asked));
        }
      }),
    );
  });
}
