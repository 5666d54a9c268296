// A lock that the kernel keeps, and takes back when the process ends, however it ends. Node.js offers none,
// but the SQLite within it locks its files, in the way that Apache Kafka locks `.lock`: POSIX locks on Unix
// and LockFileEx on Windows. So an empty database that is never written to is our lock, and Kafka's.
//
// Such a lock is seen by every process of the machine, in whatever container. It falls as soon as this process
// closes any descriptor of that file: nobody else here may open it.

import * as fs from "node:fs";
import type * as Sqlite from "node:sqlite";
import { loadSqlite, sqliteCodeOf, sqliteCodes } from "../../../protocol/src/base/sqlite.ts";

export type KernelLock = {
  /** The file was not there before. */
  readonly isNew: boolean;
  release(): void;
};

/**
 * `busy`: another process has it. `written`: nobody has it, but the file is not empty. `none`: the system, or
 * this build of Node.js, has no such locks. Throws where the file cannot be opened for writing.
 */
export type KernelLockOutcome = KernelLock | "busy" | "written" | "none";

/** SQLite opens no longer ones, the name of a journal included. */
const PATH_BYTES_MAX = 500;

/** What is not held here might be collected, and closed. */
const held = new Set<Sqlite.DatabaseSync>();

export function takeKernelLock(file: string): KernelLockOutcome {
  const sqlite = loadSqlite();
  if (sqlite === undefined || Buffer.byteLength(file) > PATH_BYTES_MAX) return "none";
  const isNew = !fs.existsSync(file);
  // SQLite would be content with a file that it can only read, and then shares the lock.
  if (isNew) fs.writeFileSync(file, "", { flag: "a" });
  else fs.accessSync(file, fs.constants.W_OK);
  const { ino } = fs.statSync(file);
  const database = new sqlite.DatabaseSync(file);
  try {
    // A journal in memory: otherwise one is made beside the file.
    database.exec("PRAGMA journal_mode = MEMORY; BEGIN EXCLUSIVE");
  } catch (error) {
    database.close();
    return outcomeOf(error);
  }
  if (fs.statSync(file, { throwIfNoEntry: false })?.ino !== ino) {
    // Its last owner has removed it meanwhile: what we have is a lock on a file without a name.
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
