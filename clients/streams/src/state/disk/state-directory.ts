// The directory in which an application keeps the state of its tasks, a file for each. One process has it at a time.

import * as fs from "node:fs";
import { join, resolve } from "node:path";
import type { DatabaseSync } from "node:sqlite";
import { loadSqlite, sqliteCodeOf, sqliteCodes } from "../../../../../protocol/src/base/sqlite.ts";
import { wallMs } from "../../../../../protocol/src/base/timers.ts";
import { StreamsError } from "../../streams-error.ts";
import type { StateDirectory } from "../backend.ts";
import type { BootIdAt } from "./sync-mode.ts";
import { MARKER_SUFFIX, RestoreMarker } from "./sync-mode.ts";
import { SqliteBackend } from "./sqlite-backend.ts";

const OWNER_FILE = "application.sqlite";
const SUFFIX = ".sqlite";
const DEFAULT_RECENT_BYTES_MAX = 8 * 1024 * 1024;

export type StateDirectoryOptions = {
  /** For a directory that has none yet. */
  readonly processId?: string;
  /** Rows of each store that are kept in memory beside those that wait for a commit. */
  readonly recentBytesMax?: number;
  /** A file was damaged, and is begun anew. */
  readonly warn?: (message: string) => void;
  /** Left out: nobody can tell. */
  readonly kernelAt?: BootIdAt;
};

/** An application has kept its state there. */
export function isStateDirectory(path: string): boolean {
  return fs.existsSync(join(path, OWNER_FILE));
}

/** For the process that runs the application. Throws where another one has the directory, or another application. */
export function openStateDirectory(
  path: string,
  applicationId: string,
  options: StateDirectoryOptions = {},
): StateDirectory {
  fs.mkdirSync(path, { recursive: true });
  const { database, processId } = takeOwnership(path, applicationId, options.processId ?? "");
  const own = { ...options, processId, isShared: false };
  return new DiskStateDirectory(path, own, () => database.close());
}

/** For other threads of that process. */
export function joinStateDirectory(
  path: string,
  options: StateDirectoryOptions = {},
): StateDirectory {
  return new DiskStateDirectory(path, { ...options, isShared: true }, () => {});
}

class DiskStateDirectory implements StateDirectory {
  readonly #path: string;
  readonly #options: StateDirectoryOptions;
  readonly #release: () => void;
  readonly processId: string;
  readonly isShared: boolean;
  readonly #open = new Set<SqliteBackend>();

  constructor(
    path: string,
    options: StateDirectoryOptions & { readonly isShared: boolean },
    release: () => void,
  ) {
    this.isShared = options.isShared;
    this.processId = options.processId ?? "";
    this.#path = path;
    this.#options = options;
    this.#release = release;
  }

  open(taskId: string): SqliteBackend {
    const file = this.#fileOf(taskId);
    // What was beside a file that has gone is of no use, and may do harm.
    if (!fs.existsSync(file)) this.remove(taskId);
    const marker = new RestoreMarker(file, this.#options.kernelAt ?? (() => null));
    if (marker.isFromEarlierBoot) {
      this.#wipe(taskId, "was being restored when the machine or its disk failed");
    }
    try {
      return this.#openFile(file, marker);
    } catch (error) {
      const code = sqliteCodeOf(error);
      if (code === sqliteCodes.busy) {
        throw new StreamsError(`${file} is in use: the task ${taskId} runs in another thread`);
      }
      if (code !== sqliteCodes.corrupt && code !== sqliteCodes.notADatabase) throw error;
      this.#wipe(taskId, "is damaged");
      return this.#openFile(file, marker);
    }
  }

  #wipe(taskId: string, problem: string): void {
    this.#options.warn?.(
      `${this.#fileOf(taskId)} ${problem}: it is removed, and the stores of the task ${taskId} are restored from their changelogs`,
    );
    this.remove(taskId);
  }

  #openFile(file: string, marker: RestoreMarker): SqliteBackend {
    const idleMs = idleMsOf(file);
    const database = openDatabase(file);
    try {
      const { recentBytesMax = DEFAULT_RECENT_BYTES_MAX } = this.#options;
      const closed = (): boolean => this.#open.delete(backend);
      const backend: SqliteBackend = new SqliteBackend(database, recentBytesMax, {
        ...{ marker, idleMs, closed },
      });
      this.#open.add(backend);
      return backend;
    } catch (error) {
      database.close();
      throw error;
    }
  }

  taskIds(): string[] {
    const files = fs.readdirSync(this.#path).filter((name) => /^\d+_\d+\.sqlite$/.test(name));
    return files.map((name) => name.slice(0, -SUFFIX.length)).sort();
  }

  remove(taskId: string): void {
    // The note goes last: without it, what is left would be taken for whole.
    for (const suffix of ["", "-wal", "-shm", "-journal", MARKER_SUFFIX]) {
      fs.rmSync(`${this.#fileOf(taskId)}${suffix}`, { force: true });
    }
  }

  close(): void {
    // A task that could not begin has left its own open.
    for (const backend of this.#open) backend.close();
    this.#release();
  }

  #fileOf(taskId: string): string {
    return join(this.#path, `${taskId}${SUFFIX}`);
  }
}

/** Undefined: there is no such file. What SQLite keeps beside it is made by whoever opens it, and then empty. */
function idleMsOf(file: string): number | undefined {
  const files = [file, `${file}-wal`].map((path) => fs.statSync(path, { throwIfNoEntry: false }));
  const writtenMs = files.flatMap((stat) => (stat && stat.size > 0 ? [stat.mtimeMs] : []));
  return writtenMs.length === 0 ? undefined : wallMs() - Math.max(...writtenMs);
}

type Owned = { readonly database: DatabaseSync; readonly processId: string };

/** The file stays locked until it is closed, or the process ends, however it ends. */
function takeOwnership(path: string, applicationId: string, freshId: string): Owned {
  const directory = resolve(path);
  const database = openDatabase(join(directory, OWNER_FILE));
  try {
    database.exec(`
      PRAGMA locking_mode = EXCLUSIVE;
      BEGIN EXCLUSIVE;
      CREATE TABLE IF NOT EXISTS application (id TEXT PRIMARY KEY NOT NULL, process TEXT NOT NULL);
    `);
    const owner = database.prepare("SELECT id, process FROM application").get();
    const { id, process } = owner ?? { id: applicationId, process: "" };
    // Whoever has only looked into it has left no process.
    const processId = String(process) || freshId;
    if (owner === undefined || (id === applicationId && processId !== process)) {
      const put = database.prepare(
        "INSERT OR REPLACE INTO application (id, process) VALUES (?, ?)",
      );
      put.run(applicationId, processId);
    }
    database.exec("COMMIT");
    if (id === applicationId) return { database, processId };
    throw new StreamsError(
      `the state directory ${directory} belongs to the application ${String(id)}: give ${applicationId} one of its own`,
    );
  } catch (error) {
    database.close();
    if (sqliteCodeOf(error) !== sqliteCodes.busy) throw error;
    throw new StreamsError(
      `the state directory ${directory} is in use by another process: each process of an application needs one of its own`,
    );
  }
}

function openDatabase(file: string): DatabaseSync {
  const sqlite = loadSqlite();
  if (sqlite !== undefined) return new sqlite.DatabaseSync(file);
  throw new StreamsError(
    "this Node.js was built without SQLite, which keeps state on disk: leave out the state directory, or take a build from nodejs.org",
  );
}
