// Whether a task's file is synced as it is written. While much is restored it is not: everything is synced once, when all is
// there, by a thread of the pool, and the task can run meanwhile. A note (restore-note.ts) tells it to whoever opens the file.

import * as fs from "node:fs";
import type { DatabaseSync } from "node:sqlite";
import type { RestoreNote } from "./restore-note.ts";

/** Pages wait in a file beside it, and go to their places when so many have come together. */
const WAITING_PAGES_MAX = 4_000;
/** So that little is left to sync at the end, or when the task has to leave. */
const COMMITS_PER_SYNC = 16;

const SYNCED = `
  PRAGMA journal_mode = WAL;
  PRAGMA wal_autocheckpoint = ${WAITING_PAGES_MAX};
  PRAGMA synchronous = NORMAL;`;
/** New pages go to their places at once; only those that are changed are kept elsewhere, for a kill in between. */
const UNSYNCED = `
  PRAGMA synchronous = OFF;
  PRAGMA journal_mode = TRUNCATE;`;

export class SyncMode {
  readonly #database: DatabaseSync;
  readonly #note: RestoreNote | undefined;
  /** Closed after the database: the first descriptor of a file that is closed takes all locks with it. */
  #descriptor: number | undefined;
  #isUnsynced = false;
  #isEnding = false;
  #isSyncing = false;
  #isSpoilt = false;
  #commits = 0;

  /** Without a note everything is synced. Throws where the file is damaged. */
  constructor(database: DatabaseSync, note: RestoreNote | undefined) {
    this.#database = database;
    this.#note = note;
    this.#isUnsynced = note?.isThere === true;
    database.exec(this.#isUnsynced ? UNSYNCED : SYNCED);
    // A restore whose process was killed goes on.
    if (note !== undefined && this.#isUnsynced) this.#descriptor = fs.openSync(note.file, "r");
  }

  /** Much is going to be written. */
  relax(): void {
    this.#isEnding = false;
    if (this.#isUnsynced || this.#note === undefined) return;
    this.#descriptor ??= fs.openSync(this.#note.file, "r");
    if (!this.#note.write()) return;
    this.#isUnsynced = true;
    try {
      this.#database.exec(UNSYNCED);
    } catch {
      // The disk is full, or the like: the next commit tells.
    }
  }

  committed(): void {
    if (!this.#isUnsynced) return;
    this.#commits += 1;
    if (this.#commits % COMMITS_PER_SYNC === 0) this.#syncBeside();
  }

  /** As soon as everything is on disk; nobody waits for that. */
  tighten(): void {
    if (!this.#isUnsynced || this.#isEnding) return;
    this.#isEnding = true;
    this.#syncBeside();
  }

  #syncBeside(): void {
    const descriptor = this.#descriptor;
    if (this.#isSyncing || descriptor === undefined) return;
    this.#isSyncing = true;
    const isLast = this.#isEnding;
    fs.fsync(descriptor, (error) => {
      this.#isSyncing = false;
      if (error !== null) this.#spoil();
      if (this.#descriptor === undefined) fs.closeSync(descriptor);
      else if (isLast && this.#isEnding) this.#syncAll();
      else if (this.#isEnding) this.#syncBeside();
    });
  }

  /** A failure leaves the note, and so a file that is restored again after a power cut. */
  #syncAll(): void {
    const note = this.#note;
    if (!this.#isUnsynced || this.#isSpoilt || this.#descriptor === undefined) return;
    if (note === undefined) return;
    try {
      // The first for a log that may be left: what is in it must be in the file, and nowhere else.
      this.#database.exec(`${UNSYNCED} ${SYNCED}`);
    } catch {
      return;
    }
    try {
      // Emptied, but that may not be on disk: it would be taken for what a crash has left.
      fs.rmSync(`${note.file}-journal`, { force: true });
      fs.fsyncSync(this.#descriptor);
      note.remove();
      this.#isUnsynced = false;
    } catch {
      this.#spoil();
    }
  }

  #spoil(): void {
    this.#isSpoilt = true;
    try {
      this.#note?.spoil();
    } catch {
      // The disk takes nothing any more.
    }
  }

  /** With the database. */
  close(): void {
    this.#syncAll();
    this.#database.close();
    const descriptor = this.#descriptor;
    this.#descriptor = undefined;
    if (descriptor !== undefined && !this.#isSyncing) fs.closeSync(descriptor);
  }
}
