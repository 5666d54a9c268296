// A task's state in a file of its own, written by the SQLite that is part of Node.js. A commit is one transaction. It is not
// synced: after a power cut the file is as of one of the last commits, and the changelogs have the rest. While much is
// restored (sync-mode.ts), a power cut costs the file.

import type { DatabaseSync } from "node:sqlite";
import type { Outcome } from "../../../../../protocol/src/base/outcome.ts";
import { failure, success } from "../../../../../protocol/src/base/outcome.ts";
import { sqliteCodeOf, sqliteCodes } from "../../../../../protocol/src/base/sqlite.ts";
import type { StateBackEnd, StateBatch } from "../back-end.ts";
import type { RestoreNote } from "./restore-note.ts";
import { SqliteRows } from "./sqlite-rows.ts";
import { SyncMode } from "./sync-mode.ts";

export type SqliteBackEndOptions = {
  /** Left out: the file is synced while it is restored, too. */
  readonly note?: RestoreNote;
  readonly idleMs?: number | undefined;
  readonly closed?: () => void;
};

export class SqliteBackEnd implements StateBackEnd {
  readonly #database: DatabaseSync;
  readonly #recentBytesMax: number;
  readonly #closed: (() => void) | undefined;
  readonly #syncMode: SyncMode;
  readonly #rows = new Map<string, SqliteRows>();
  #isRestoring = false;
  readonly idleMs: number | undefined;

  /** Throws where the file is in use, or damaged. */
  constructor(
    database: DatabaseSync,
    recentBytesMax: number,
    { note, idleMs, closed }: SqliteBackEndOptions = {},
  ) {
    this.idleMs = idleMs;
    this.#closed = closed;
    this.#database = database;
    this.#recentBytesMax = recentBytesMax;
    database.exec("PRAGMA locking_mode = EXCLUSIVE");
    this.#syncMode = new SyncMode(database, note);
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
      // Tables that are missing are made before, or they would go when the rest fails.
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
      // Nobody reads what is restored, until all is there.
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
      // SQLite has done so itself.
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
  const told = error instanceof Error ? error.message : String(error);
  if (code === sqliteCodes.full) return failure("ENOSPC", "the disk is full");
  if (code === sqliteCodes.corrupt) return failure("corrupt", told);
  if (code !== undefined) return failure("EIO", told);
  throw error;
}
