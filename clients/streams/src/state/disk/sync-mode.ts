// Turns syncing off during a bulk restore. The file is synced once at the end, in the thread pool,
// while the task is already running. Until then, a marker file says that the database may be
// incomplete.

import * as fs from "node:fs";
import { dirname } from "node:path";
import type { DatabaseSync } from "node:sqlite";

/** WAL size in pages that triggers a checkpoint. */
const WAITING_PAGES_MAX = 4_000;
/** Background syncs leave little to sync at the end, or when the task is closed. */
const COMMITS_PER_SYNC = 16;

const SYNCED = `
  PRAGMA journal_mode = WAL;
  PRAGMA wal_autocheckpoint = ${WAITING_PAGES_MAX};
  PRAGMA synchronous = NORMAL;`;
/**
 * Writes new pages in place. Only changed pages are journaled, which is enough to survive a process
 * crash.
 */
const UNSYNCED = `
  PRAGMA synchronous = OFF;
  PRAGMA journal_mode = TRUNCATE;`;

export class SyncMode {
  readonly #database: DatabaseSync;
  readonly #marker: RestoreMarker | undefined;
  /** Close it after the database: closing any descriptor of a file releases all its POSIX locks. */
  #descriptor: number | undefined;
  #isUnsynced = false;
  #isEnding = false;
  #isSyncing = false;
  #hasSyncFailed = false;
  #commits = 0;

  /** Without a marker, every write is synced as usual. Throws if the file is corrupt. */
  constructor(database: DatabaseSync, marker: RestoreMarker | undefined) {
    this.#database = database;
    this.#marker = marker;
    this.#isUnsynced = marker?.exists === true;
    database.exec(this.#isUnsynced ? UNSYNCED : SYNCED);
    // Continue a restore whose process was killed.
    if (marker !== undefined && this.#isUnsynced) this.#descriptor = fs.openSync(marker.file, "r");
  }

  /** Turns syncing off. */
  relax(): void {
    this.#isEnding = false;
    if (this.#isUnsynced || this.#marker === undefined) return;
    this.#descriptor ??= fs.openSync(this.#marker.file, "r");
    if (!this.#marker.write()) return;
    this.#isUnsynced = true;
    try {
      this.#database.exec(UNSYNCED);
    } catch {
      // The disk may be full. The next commit reports the error.
    }
  }

  committed(): void {
    if (!this.#isUnsynced) return;
    this.#commits += 1;
    if (this.#commits % COMMITS_PER_SYNC === 0) this.#syncInBackground();
  }

  /** Turns syncing back on once everything is on disk, without waiting for that. */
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

  /** A failure leaves the marker in place, so the file is restored again after a power loss. */
  #syncAll(): void {
    const marker = this.#marker;
    if (!this.#isUnsynced || this.#hasSyncFailed || this.#descriptor === undefined) return;
    if (marker === undefined) return;
    try {
      // Switching to UNSYNCED first checkpoints any leftover WAL into the main file.
      this.#database.exec(`${UNSYNCED} ${SYNCED}`);
    } catch {
      return;
    }
    try {
      // The journal's truncation may not be on disk, and a stale journal would be replayed after a
      // crash.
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
      // The disk no longer accepts writes.
    }
  }

  /** Also closes the database. */
  close(): void {
    this.#syncAll();
    this.#database.close();
    const descriptor = this.#descriptor;
    this.#descriptor = undefined;
    if (descriptor !== undefined && !this.#isSyncing) fs.closeSync(descriptor);
  }
}

/** Returns the id of the kernel boot that holds this path's unsynced writes, or null if unknown. */
export type BootIdAt = (path: string) => string | null;

export const MARKER_SUFFIX = "-restoring";

/**
 * A file next to the database that marks it as unsynced and holds the boot id. After a power loss,
 * such a database can lack any write and still look valid. After a process crash, the kernel still
 * has every write.
 */
export class RestoreMarker {
  /** Path of the database. */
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

  /** True if the machine has rebooted since the marker was written, so writes may be lost. */
  get isFromEarlierBoot(): boolean {
    if (!this.exists) return false;
    const noted = fs.readFileSync(this.#path, "latin1");
    return noted !== this.#kernelAt(this.file);
  }

  /** Writes and syncs the marker. If it returns false, the database must stay synced. */
  write(): boolean {
    const kernel = this.#kernelAt(this.file);
    if (kernel === null) return false;
    try {
      fs.writeFileSync(this.#path, kernel, { flush: true });
      this.#syncDirectory();
      return true;
    } catch {
      // If the marker doesn't fit on the disk, the state won't either, and that error is reported.
      fs.rmSync(this.#path, { force: true });
      return false;
    }
  }

  /** Call once the database is synced. */
  remove(): void {
    // Sync first, so that other deleted files can't reappear without the marker.
    this.#syncDirectory();
    fs.rmSync(this.#path, { force: true });
  }

  /**
   * Call after a failed sync, when the kernel has dropped writes. The next open discards the
   * database.
   */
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
