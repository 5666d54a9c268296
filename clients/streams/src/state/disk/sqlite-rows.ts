// The rows of one store in its table, with those in memory that were in use lately.

import type { DatabaseSync, StatementSync } from "node:sqlite";
import type { StoreChanges, StoredRows, StoredValue } from "../back-end.ts";
import { bytesOf, textOf } from "../key-text.ts";
import { EVERYTHING } from "../overlay.ts";
import { RecentRows } from "../recent-rows.ts";
import type { TextRange } from "../sorted-map.ts";

const NO_KEY = new Uint8Array(0);

export class SqliteRows implements StoredRows {
  readonly #recent: RecentRows;
  readonly #get: StatementSync;
  readonly #put: StatementSync;
  readonly #delete: StatementSync;
  readonly #deleteBelow: StatementSync;
  readonly #deleteAll: StatementSync;
  readonly #ranges: Readonly<Record<"up" | "upTo" | "down" | "downTo", StatementSync>>;

  /** `table`: its name, which needs no quotes. */
  constructor(database: DatabaseSync, table: string, recentBytesMax: number) {
    this.#recent = new RecentRows(recentBytesMax);
    const prepare = (sql: string): StatementSync => database.prepare(sql);
    // Keys have an index of their own, so that new rows lie one behind the other, however large they are.
    database.exec(`CREATE TABLE IF NOT EXISTS ${table} (
      key BLOB PRIMARY KEY NOT NULL, timestamp INTEGER NOT NULL, value BLOB NOT NULL)`);
    this.#get = prepare(`SELECT timestamp, value FROM ${table} WHERE key = ?`);
    this.#put = prepare(`INSERT INTO ${table} (key, timestamp, value) VALUES (?, ?, ?)
      ON CONFLICT DO UPDATE SET timestamp = excluded.timestamp, value = excluded.value`);
    this.#delete = prepare(`DELETE FROM ${table} WHERE key = ?`);
    this.#deleteBelow = prepare(`DELETE FROM ${table} WHERE key < ?`);
    this.#deleteAll = prepare(`DELETE FROM ${table}`);
    const select = `SELECT key, timestamp, value FROM ${table} WHERE key >= ?`;
    this.#ranges = {
      up: prepare(`${select} ORDER BY key LIMIT ?`),
      upTo: prepare(`${select} AND key < ? ORDER BY key LIMIT ?`),
      down: prepare(`${select} ORDER BY key DESC LIMIT ?`),
      downTo: prepare(`${select} AND key < ? ORDER BY key DESC LIMIT ?`),
    };
  }

  get(key: string): StoredValue | undefined {
    const recent = this.#recent.get(key);
    if (recent !== undefined) return recent;
    const row = this.#get.get(bytesOf(key));
    if (row === undefined) return undefined;
    const value = row["value"] as Uint8Array;
    const timestamp = Number(row["timestamp"]);
    this.#recent.set(key, value, timestamp);
    return { value, timestamp };
  }

  range({ from, to, isDescending }: TextRange, countMax: number): [string, StoredValue][] {
    const first = from === undefined ? NO_KEY : bytesOf(from);
    const { up, upTo, down, downTo } = this.#ranges;
    const rows =
      to === undefined
        ? (isDescending ? down : up).all(first, countMax)
        : (isDescending ? downTo : upTo).all(first, bytesOf(to), countMax);
    return rows.map(({ key, value, timestamp }) => [
      textOf(key as Uint8Array),
      { value: value as Uint8Array, timestamp: Number(timestamp) },
    ]);
  }

  /** Within a transaction. */
  write({ goneBelow, written }: StoreChanges): void {
    if (goneBelow === EVERYTHING) this.#deleteAll.run();
    else if (goneBelow !== "") this.#deleteBelow.run(bytesOf(goneBelow));
    const rows = new Map(written);
    // Neighbours lie in one page of the index.
    for (const key of [...rows.keys()].sort()) {
      const { value, timestamp } = rows.get(key)!;
      if (value === null) this.#delete.run(bytesOf(key));
      else this.#put.run(bytesOf(key), timestamp, value);
    }
  }

  forgetRecent(): void {
    this.#recent.clear();
  }

  /** The transaction has ended well. */
  written({ goneBelow, written }: StoreChanges): void {
    if (goneBelow !== "") this.#recent.clear();
    for (const [key, { value, timestamp }] of written) {
      if (value === null) this.#recent.delete(key);
      else this.#recent.set(key, value, timestamp);
    }
  }
}
