// The SQLite that is part of Node.js.

import type * as Sqlite from "node:sqlite";

/** SQLite's primary result codes. */
export const sqliteCodes = { busy: 5, ioError: 10, corrupt: 11, full: 13, notADatabase: 26 };

/** Undefined in a Node.js that was built without it. Its warning that it is new is of no use to our users. */
export function loadSqlite(): typeof Sqlite | undefined {
  const emitWarning = Object.getOwnPropertyDescriptor(process, "emitWarning")!;
  process.emitWarning = () => {};
  try {
    return process.getBuiltinModule("node:sqlite");
  } finally {
    Object.defineProperty(process, "emitWarning", emitWarning);
  }
}

/** Undefined: the error is not SQLite's. */
export function sqliteCodeOf(error: unknown): number | undefined {
  const code = (error as { errcode?: unknown } | null)?.errcode;
  // The lower byte; the upper ones say more of it.
  return typeof code === "number" ? code & 0xff : undefined;
}
