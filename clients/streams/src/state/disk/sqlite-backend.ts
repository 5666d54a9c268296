// A task's state in its own file, using Node's built-in SQLite. Each commit is one transaction and
// isn't synced: after a power loss the file holds a recent commit, and the changelogs have the
// rest. During a bulk restore (sync-mode.ts), a power loss discards the file.

import type { DatabaseSync, StatementSync } from "node:sqlite";
import type { Outcome } from "../../../../../protocol/src/base/outcome.ts";
import { failure, success } from "../../../../../protocol/src/base/outcome.ts";
import { sqliteCodeOf, sqliteCodes } from "../../../../../protocol/src/base/sqlite.ts";
import type {
  StateBackend,
  StateBatch,
  StoreChanges,
  StoredRows,
  StoredValue,
} from "../backend.ts";
import type { CompactValue } from "../encoding.ts";
import { bytesOf, compactBytes, compactValue, storedValue, textOf } from "../encoding.ts";
import type { TextRange } from "../sorted-map.ts";
import { EVERYTHING } from "../backend.ts";
import type { RestoreMarker } from "./sync-mode.ts";
import { SyncMode } from "./sync-mode.ts";

type SqliteBackendOptions = {
  /** Without a marker, bulk restores are synced like any other write. */
  readonly marker?: RestoreMarker;
  readonly idleMs?: number | undefined;
  readonly closed?: () => void;
};

export class SqliteBackend implements StateBackend {
  readonly #database: DatabaseSync;
  readonly #recentBytesMax: number;
  readonly #closed: (() => void) | undefined;
  readonly #syncMode: SyncMode;
  readonly #rows = new Map<string, SqliteRows>();
  #isRestoring = false;
  readonly idleMs: number | undefined;

  /** Throws if the file is in use or corrupt. */
  constructor(
    database: DatabaseSync,
    recentBytesMax: number,
    { marker, idleMs, closed }: SqliteBackendOptions = {},
  ) {
    this.idleMs = idleMs;
    this.#closed = closed;
    this.#database = database;
    this.#recentBytesMax = recentBytesMax;
    database.exec("PRAGMA locking_mode = EXCLUSIVE");
    this.#syncMode = new SyncMode(database, marker);
    database.exec(`
      CREATE TABLE IF NOT EXISTS stores (id INTEGER PRIMARY KEY, name TEXT UNIQUE NOT NULL);
      CREATE TABLE IF NOT EXISTS header (id INTEGER PRIMARY KEY, text TEXT NOT NULL);
    `);
  }

  get header(): string | undefined {
    const row = this.#database.prepare("SELECT text FROM header").get();
    return row && String(row["text"]);
  }

  rowsOf(store: string): SqliteRows {
    let rows = this.#rows.get(store);
    if (rows === undefined) {
      const table = `rows${this.#idOf(store)}`;
      rows = new SqliteRows(this.#database, table, this.#recentBytesMax);
      this.#rows.set(store, rows);
    }
    return rows;
  }

  #idOf(store: string): number {
    this.#database.prepare("INSERT OR IGNORE INTO stores (name) VALUES (?)").run(store);
    const row = this.#database.prepare("SELECT id FROM stores WHERE name = ?").get(store);
    return Number(row?.["id"]);
  }

  commit({ stores, header }: StateBatch): Outcome<void> {
    const database = this.#database;
    try {
      // Create missing tables outside the transaction, or a rollback would drop them.
      for (const { store } of stores) this.rowsOf(store);
      database.exec("BEGIN");
      for (const changes of stores) this.rowsOf(changes.store).write(changes);
      database.prepare("INSERT OR REPLACE INTO header (id, text) VALUES (1, ?)").run(header);
      database.exec("COMMIT");
    } catch (error) {
      this.#rollBack();
      return faultOf(error);
    }
    for (const changes of stores) {
      const rows = this.rowsOf(changes.store);
      // Don't cache restored rows: nothing reads them until the restore is done.
      if (this.#isRestoring) rows.forgetRecent();
      else rows.written(changes);
    }
    this.#syncMode.committed();
    return success(undefined);
  }

  beginRestore(): void {
    this.#isRestoring = true;
    this.#syncMode.relax();
  }

  endRestore(): void {
    this.#isRestoring = false;
    this.#syncMode.tighten();
  }

  #rollBack(): void {
    try {
      this.#database.exec("ROLLBACK");
    } catch {
      // SQLite has already rolled back.
    }
  }

  /** Safe to call more than once. */
  close(): void {
    if (!this.#database.isOpen) return;
    this.#syncMode.close();
    this.#closed?.();
  }
}

function faultOf(error: unknown): Outcome<never> {
  const code = sqliteCodeOf(error);
  const message = error instanceof Error ? error.message : String(error);
  if (code === sqliteCodes.full) return failure("ENOSPC", "the disk is full");
  if (code === sqliteCodes.corrupt) return failure("corrupt", message);
  if (code !== undefined) return failure("EIO", message);
  throw error;
}

const NO_KEY = new Uint8Array(0);

/** The table of one store, with a cache of recently used rows. */
class SqliteRows implements StoredRows {
  readonly #recent: RecentRows;
  readonly #get: StatementSync;
  readonly #put: StatementSync;
  readonly #delete: StatementSync;
  readonly #deleteBelow: StatementSync;
  readonly #deleteAll: StatementSync;
  readonly #ranges: Readonly<Record<"up" | "upTo" | "down" | "downTo", StatementSync>>;

  /** `table` must be a name that needs no quoting. */
  constructor(database: DatabaseSync, table: string, recentBytesMax: number) {
    this.#recent = new RecentRows(recentBytesMax);
    const prepare = (sql: string): StatementSync => database.prepare(sql);
    // A rowid table with a separate key index appends new rows sequentially, whatever their size.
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

  /** Must run inside a transaction. */
  write({ deletedBelow, written }: StoreChanges): void {
    if (deletedBelow === EVERYTHING) this.#deleteAll.run();
    else if (deletedBelow !== "") this.#deleteBelow.run(bytesOf(deletedBelow));
    const rows = new Map(written);
    // Sorted keys touch fewer index pages.
    for (const key of [...rows.keys()].sort()) {
      const { value, timestamp } = rows.get(key)!;
      if (value === null) this.#delete.run(bytesOf(key));
      else this.#put.run(bytesOf(key), timestamp, value);
    }
  }

  forgetRecent(): void {
    this.#recent.clear();
  }

  /** Updates the cache after the transaction has committed. */
  written({ deletedBelow, written }: StoreChanges): void {
    if (deletedBelow !== "") this.#recent.clear();
    for (const [key, { value, timestamp }] of written) {
      if (value === null) this.#recent.delete(key);
      else this.#recent.set(key, value, timestamp);
    }
  }
}

/**
 * Approximate LRU cache with two generations. A hit moves a row to the young one; when that is
 * full, the old one is dropped.
 */
class RecentRows {
  readonly #halfBytesMax: number;
  #young = new Map<string, CompactValue>();
  #old = new Map<string, CompactValue>();
  #youngBytes = 0;

  constructor(bytesMax: number) {
    this.#halfBytesMax = bytesMax / 2;
  }

  get(key: string): StoredValue | undefined {
    const young = this.#young.get(key);
    if (young !== undefined) return storedValue(young);
    const old = this.#old.get(key);
    if (old === undefined) return undefined;
    this.#add(key, old);
    return storedValue(old);
  }

  set(key: string, value: Uint8Array, timestamp: number): void {
    this.#add(key, compactValue(value, timestamp));
  }

  delete(key: string): void {
    this.#young.delete(key);
    this.#old.delete(key);
  }

  clear(): void {
    this.#young = new Map();
    this.#old = new Map();
    this.#youngBytes = 0;
  }

  #add(key: string, kept: CompactValue): void {
    if (!this.#young.has(key)) this.#youngBytes += compactBytes(key, kept);
    this.#young.set(key, kept);
    if (this.#youngBytes <= this.#halfBytesMax) return;
    this.#old = this.#young;
    this.#young = new Map();
    this.#youngBytes = 0;
  }
}
