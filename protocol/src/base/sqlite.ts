// Loads Node's built-in SQLite.

import type * as Sqlite from "node:sqlite";

/** SQLite's primary result codes. */
export const sqliteCodes = { busy: 5, ioError: 10, corrupt: 11, full: 13, notADatabase: 26 };

/** Returns undefined if Node.js was built without SQLite. Suppresses the experimental warning. */
export function loadSqlite(): typeof Sqlite | undefined {
  const emitWarning = Object.getOwnPropertyDescriptor(process, "emitWarning")!;
  process.emitWarning = () => {};
  try {
    return process.getBuiltinModule("node:sqlite");
  } finally {
    Object.defineProperty(process, "emitWarning", emitWarning);
  }
}

/** Returns undefined if the error isn't from SQLite. */
export function sqliteCodeOf(error: unknown): number | undefined {
  const code = (error as { errcode?: unknown } | null)?.errcode;
  // The low byte is the primary code. The rest is the extended code.
  return typeof code === "number" ? code & 0xff : undefined;
}
