// Whether a task's file is synced as it is written. While much is restored it is not: everything is synced once, when all is
// there, by a thread of the pool, and the task can run meanwhile. A note (restore-note.ts) tells it to whoever opens the file.

import * as fs from "node:fs";
import { dirname } from "node:path";
import type { DatabaseSync } from "node:sqlite";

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
  readonly #marker: RestoreMarker | undefined;
  /** Closed after the database: the first descriptor of a file that is closed takes all locks with it. */
  #descriptor: number | undefined;
  #isUnsynced = false;
  #isEnding = false;
  #isSyncing = false;
  #hasSyncFailed = false;
  #commits = 0;

  /** Without a note everything is synced. Throws where the file is damaged. */
  constructor(database: DatabaseSync, marker: RestoreMarker | undefined) {
    this.#database = database;
    this.#marker = marker;
    this.#isUnsynced = marker?.exists === true;
    database.exec(this.#isUnsynced ? UNSYNCED : SYNCED);
    // A restore whose process was killed goes on.
    if (marker !== undefined && this.#isUnsynced) this.#descriptor = fs.openSync(marker.file, "r");
  }

  /** Much is going to be written. */
  relax(): void {
    this.#isEnding = false;
    if (this.#isUnsynced || this.#marker === undefined) return;
    this.#descriptor ??= fs.openSync(this.#marker.file, "r");
    if (!this.#marker.write()) return;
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
    if (this.#commits % COMMITS_PER_SYNC === 0) this.#syncInBackground();
  }

  /** As soon as everything is on disk; nobody waits for that. */
  tighten(): void {
    if (!this.#isUnsynced || this.#isEnding) return;
    this.#isEnding = true;
    this.#syncInBackground();
  }

  #syncInBackground(): void {
    const descriptor = this.#descriptor;
    if (this.#isSyncing || descriptor === undefined) return;
    this.#isSyncing = true;
    const isLast = this.#isEnding;
    fs.fsync(descriptor, (error) => {
      this.#isSyncing = false;
      if (error !== null) this.#invalidate();
      if (this.#descriptor === undefined) fs.closeSync(descriptor);
      else if (isLast && this.#isEnding) this.#syncAll();
      else if (this.#isEnding) this.#syncInBackground();
    });
  }

  /** A failure leaves the note, and so a file that is restored again after a power cut. */
  #syncAll(): void {
    const marker = this.#marker;
    if (!this.#isUnsynced || this.#hasSyncFailed || this.#descriptor === undefined) return;
    if (marker === undefined) return;
    try {
      // The first for a log that may be left: what is in it must be in the file, and nowhere else.
      this.#database.exec(`${UNSYNCED} ${SYNCED}`);
    } catch {
      return;
    }
    try {
      // Emptied, but that may not be on disk: it would be taken for what a crash has left.
      fs.rmSync(`${marker.file}-journal`, { force: true });
      fs.fsyncSync(this.#descriptor);
      marker.remove();
      this.#isUnsynced = false;
    } catch {
      this.#invalidate();
    }
  }

  #invalidate(): void {
    this.#hasSyncFailed = true;
    try {
      this.#marker?.invalidate();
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

// A note beside a task's file: the file is written without waiting for the disk, since all of it can be restored again. After
// a power cut such a file may lack writes anywhere, and still look whole. After a kill the kernel has all that was written.

/** Which run of the kernel holds what is not synced there; null: nobody can tell. */
export type BootIdAt = (path: string) => string | null;

export const MARKER_SUFFIX = "-restoring";

export class RestoreMarker {
  /** Of the task. */
  readonly file: string;
  readonly #path: string;
  readonly #kernelAt: BootIdAt;

  constructor(file: string, kernelAt: BootIdAt) {
    this.file = file;
    this.#path = `${file}${MARKER_SUFFIX}`;
    this.#kernelAt = kernelAt;
  }

  get exists(): boolean {
    return fs.existsSync(this.#path);
  }

  /** The file, which is there, may lack what that kernel had not written yet. */
  get isFromEarlierBoot(): boolean {
    if (!this.exists) return false;
    const noted = fs.readFileSync(this.#path, "latin1");
    return noted !== this.#kernelAt(this.file);
  }

  /** When it returns, the note is on disk. False: there is none, and everything has to be synced as ever. */
  write(): boolean {
    const kernel = this.#kernelAt(this.file);
    if (kernel === null) return false;
    try {
      fs.writeFileSync(this.#path, kernel, { flush: true });
      this.#syncDirectory();
      return true;
    } catch {
      // Where there is no room for it there is none for the state either, and that is told.
      fs.rmSync(this.#path, { force: true });
      return false;
    }
  }

  /** The file is on disk. */
  remove(): void {
    // What else has gone from the directory must not come back without the note.
    this.#syncDirectory();
    fs.rmSync(this.#path, { force: true });
  }

  /** The kernel could not write some of the file, and has forgotten it. */
  invalidate(): void {
    fs.writeFileSync(this.#path, "not on disk", { flush: true });
  }

  #syncDirectory(): void {
    const directory = fs.openSync(dirname(this.#path), "r");
    try {
      fs.fsyncSync(directory);
    } finally {
      fs.closeSync(directory);
    }
  }
}
