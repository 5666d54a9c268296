// Count tables have a limited number of named rows, plus an overflow row.

import assert from "node:assert/strict";
import { describe, it } from "node:test";
import type { TableReading } from "../../../../src/actors/front-door/counters/count-table.ts";
import { CountTable, OTHERS } from "../../../../src/actors/front-door/counters/count-table.ts";

const HOUR_MS = 60 * 60_000;

function count(table: CountTable, name: string, nowMs = 0): void {
  const at = table.at(name, nowMs);
  table.cells[at + 1]! += 1;
}

/** The second cell of each row. */
function counted({ names, cells }: TableReading): Record<string, number> {
  const numbers = new Float64Array(cells.buffer as ArrayBuffer);
  const width = numbers.length / names.length;
  const rows = names.map((name, row) => [name, numbers[row * width + 1]!] as const);
  return Object.fromEntries(rows.filter(([, count]) => count > 0));
}

describe("count table", () => {
  it("keeps each name's counts as it grows", () => {
    const table = new CountTable(3, 100);
    const names = Array.from({ length: 100 }, (_, n) => `name ${n}`);
    for (const name of [...names, ...names]) count(table, name);
    assert.deepEqual(counted(table.read()), Object.fromEntries(names.map((name) => [name, 2])));
  });

  it("counts names beyond the limit in the overflow row", () => {
    const table = new CountTable(2, 1000);
    for (let n = 0; n < 100_000; n++) count(table, `client ${n}`, (n * HOUR_MS) / 100_000);
    const rows = counted(table.read());
    assert.equal(Object.keys(rows).length, 1001);
    assert.equal(rows[OTHERS], 99_000);
    assert.ok(table.cells.length <= 2 * 1001);
  });

  it("reuses rows that have been idle for an hour", () => {
    const table = new CountTable(2, 2);
    count(table, "stays");
    count(table, "leaves");
    count(table, "early", 1);
    const { generation } = table;
    count(table, "stays", HOUR_MS);
    count(table, "late", HOUR_MS + 1);
    assert.deepEqual(counted(table.read()), { [OTHERS]: 1, stays: 2, late: 1 });
    assert.notEqual(table.generation, generation, "cached positions are invalidated");
  });

  it("evicts nothing while there's room", () => {
    const table = new CountTable(2, 3);
    count(table, "first");
    count(table, "second", 10 * HOUR_MS);
    assert.deepEqual(counted(table.read()), { first: 1, second: 1 });
  });
});
