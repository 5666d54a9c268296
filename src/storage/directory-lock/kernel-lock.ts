// A file lock that the kernel releases when the process exits. Node.js has no API for that, but its
// built-in SQLite locks files the same way that Kafka locks `.lock`: with POSIX locks on Unix and
// LockFileEx on Windows. We open `.lock` as an empty database and never write to it.
//
// The lock is visible to all processes on the machine, across containers. Closing any descriptor
// for the file releases it, so nothing else in this process may open that file.

import * as fs from "node:fs";
import type * as Sqlite from "node:sqlite";
import { loadSqlite, sqliteCodeOf, sqliteCodes } from "../../../protocol/src/base/sqlite.ts";

export type KernelLock = {
  /** Whether this call created the file. */
  readonly isNew: boolean;
  release(): void;
};

/**
 * `busy`: another process holds the lock. `written`: the file is unlocked but not empty. `none`:
 * the OS or this Node.js build doesn't support locks.
 */
export type KernelLockOutcome = KernelLock | "busy" | "written" | "none";

/** SQLite's path limit, leaving room for the journal's suffix. */
const PATH_BYTES_MAX = 500;

/** Keeps the databases from being garbage collected, which would release their locks. */
const held = new Set<Sqlite.DatabaseSync>();

export function takeKernelLock(file: string): KernelLockOutcome {
  const sqlite = loadSqlite();
  if (sqlite === undefined || Buffer.byteLength(file) > PATH_BYTES_MAX) return "none";
  const isNew = !fs.existsSync(file);
  // SQLite would open an unwritable file read-only, and only take a shared lock.
  if (isNew) fs.writeFileSync(file, "", { flag: "a" });
  else fs.accessSync(file, fs.constants.W_OK);
  const { ino } = fs.statSync(file);
  const database = new sqlite.DatabaseSync(file);
  try {
    // Keep the journal in memory, or SQLite would create a second file.
    database.exec("PRAGMA journal_mode = MEMORY; BEGIN EXCLUSIVE");
  } catch (error) {
    database.close();
    return outcomeOf(error);
  }
  if (fs.statSync(file, { throwIfNoEntry: false })?.ino !== ino) {
    // The previous owner removed the file meanwhile, so we've locked an unlinked file.
    database.close();
    return takeKernelLock(file);
  }
  held.add(database);
  return {
    isNew,
    release() {
      if (held.delete(database)) database.close();
    },
  };
}

function outcomeOf(error: unknown): KernelLockOutcome {
  const code = sqliteCodeOf(error);
  if (code === sqliteCodes.busy) return "busy";
  if (code === sqliteCodes.notADatabase) return "written";
  if (code === sqliteCodes.ioError) return "none";
  throw error;
}
