// The directory that holds an application's state, with one file per task. One process locks it at
// a time.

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
  /** Used only if the directory has no process id yet. */
  readonly processId?: string;
  /** Size of each store's row cache, in addition to uncommitted writes. Default: 8 MiB. */
  readonly recentBytesMax?: number;
  /** Called when a corrupt file is replaced. */
  readonly warn?: (message: string) => void;
  /** Without it, bulk restores are synced. */
  readonly kernelAt?: BootIdAt;
};

/** True if an application has stored state at this path. */
export function isStateDirectory(path: string): boolean {
  return fs.existsSync(join(path, OWNER_FILE));
}

/**
 * Locks the directory for this process. Throws if another process has it open or another
 * application owns it.
 */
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

/** Opens a directory that another thread of this process has locked. */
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
    // Leftover side files of a deleted database could corrupt a new one.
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
      this.#wipe(taskId, "is corrupt");
      return this.#openFile(file, marker);
    }
  }

  #wipe(taskId: string, problem: string): void {
    this.#options.warn?.(
      `${this.#fileOf(taskId)} ${problem}; removing it and restoring the stores of task ${taskId} from their changelogs`,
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
    // Remove the marker last. Without it, a partial file would look complete.
    for (const suffix of ["", "-wal", "-shm", "-journal", MARKER_SUFFIX]) {
      fs.rmSync(`${this.#fileOf(taskId)}${suffix}`, { force: true });
    }
  }

  close(): void {
    // A task that failed to start has left its backend open.
    for (const backend of this.#open) backend.close();
    this.#release();
  }

  #fileOf(taskId: string): string {
    return join(this.#path, `${taskId}${SUFFIX}`);
  }
}

/**
 * Time since the last write, or undefined if there is no file. Ignores an empty WAL file, which
 * merely opening the database creates.
 */
function idleMsOf(file: string): number | undefined {
  const files = [file, `${file}-wal`].map((path) => fs.statSync(path, { throwIfNoEntry: false }));
  const writtenMs = files.flatMap((stat) => (stat && stat.size > 0 ? [stat.mtimeMs] : []));
  return writtenMs.length === 0 ? undefined : wallMs() - Math.max(...writtenMs);
}

type Owned = { readonly database: DatabaseSync; readonly processId: string };

/** The file stays locked until it's closed or the process exits, even by a crash. */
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
    // A tool that only inspected the directory has stored no process id.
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
      `the state directory ${directory} belongs to the application ${String(id)}; give ${applicationId} its own directory`,
    );
  } catch (error) {
    database.close();
    if (sqliteCodeOf(error) !== sqliteCodes.busy) throw error;
    throw new StreamsError(
      `the state directory ${directory} is in use by another process; each process needs its own directory`,
    );
  }
}

function openDatabase(file: string): DatabaseSync {
  const sqlite = loadSqlite();
  if (sqlite !== undefined) return new sqlite.DatabaseSync(file);
  throw new StreamsError(
    "this Node.js was built without SQLite, which is needed for state on disk; omit stateDirectory or use a build from nodejs.org",
  );
}
