// The simulated state directory of a streams application, which outlives its processes. A power cut
// rolls each task back to one of its recent commits, or deletes it if it was being restored. A full
// disk rejects commits.

import type { Prng } from "../../../src/base/prng.ts";
import type { Outcome } from "../../../protocol/src/base/outcome.ts";
import { failure, success } from "../../../protocol/src/base/outcome.ts";
import type {
  StateBackend,
  StateBatch,
  StateDirectory,
  StoreChanges,
  StoredRows,
} from "../../../clients/streams/src/state/backend.ts";
import { MemoryBackend } from "../../../clients/streams/src/state/backend.ts";

/** Maximum number of commits that a power cut can lose. */
const OWED_MAX = 8;

class SimTask {
  /** State that survives a power cut. */
  synced = new MemoryBackend();
  current = new MemoryBackend();
  owed: StateBatch[] = [];
  readonly stores = new Set<string>();
  /** Nothing is synced during a restore. */
  isRestoring = false;

  commit({ stores, header }: StateBatch): void {
    for (const { store } of stores) this.stores.add(store);
    const batch = { header, stores: stores.map(copyOf) };
    this.current.commit(batch);
    this.owed.push(batch);
    if (this.owed.length > OWED_MAX) this.synced.commit(this.owed.shift()!);
  }

  endRestore(): void {
    this.isRestoring = false;
    for (const batch of this.owed.splice(0)) this.synced.commit(batch);
  }

  powerCut(kept: number): void {
    for (const batch of this.owed.slice(0, kept)) this.synced.commit(batch);
    this.owed = [];
    this.current = new MemoryBackend();
    const { header } = this.synced;
    if (header === undefined) return;
    const stores = [...this.stores].map((store) => {
      return { store, deletedBelow: "", written: this.synced.rowsOf(store).range({}, Infinity) };
    });
    this.current.commit({ header, stores });
  }
}

/** Copies the changes, because the caller may reuse them after the commit. */
function copyOf({ store, deletedBelow, written }: StoreChanges): StoreChanges {
  return { store, deletedBelow, written: [...written] };
}

export class SimStateDirectory implements StateDirectory {
  readonly #tasks = new Map<string, SimTask>();
  readonly #open = new Map<string, OpenTask>();
  isFull = false;

  open(taskId: string): StateBackend {
    if (this.#open.has(taskId)) throw new Error(`the state of the task ${taskId} is in use`);
    let task = this.#tasks.get(taskId);
    if (task === undefined) this.#tasks.set(taskId, (task = new SimTask()));
    const open = new OpenTask(task, this, () => this.#open.delete(taskId));
    this.#open.set(taskId, open);
    return open;
  }

  taskIds(): string[] {
    return [...this.#tasks.keys()].sort();
  }

  remove(taskId: string): void {
    this.#tasks.delete(taskId);
  }

  /** Called when the process ends, cleanly or not. */
  close(): void {
    for (const open of this.#open.values()) open.end();
    this.#open.clear();
  }

  powerCut(random: Prng): void {
    this.close();
    for (const [id, task] of this.#tasks) {
      const kept = random.between(0, task.owed.length);
      if (task.isRestoring) this.#tasks.delete(id);
      else task.powerCut(kept);
    }
  }
}

class OpenTask implements StateBackend {
  readonly #directory: SimStateDirectory;
  readonly #closed: () => void;
  #task: SimTask | undefined;

  constructor(task: SimTask, directory: SimStateDirectory, closed: () => void) {
    this.#task = task;
    this.#directory = directory;
    this.#closed = closed;
  }

  get #living(): SimTask {
    if (this.#task !== undefined) return this.#task;
    throw new Error("this back end is closed");
  }

  get header(): string | undefined {
    return this.#living.current.header;
  }

  rowsOf(store: string): StoredRows {
    return {
      get: (key) => this.#living.current.rowsOf(store).get(key),
      range: (range, countMax) => this.#living.current.rowsOf(store).range(range, countMax),
    };
  }

  commit(batch: StateBatch): Outcome<void> {
    if (this.#directory.isFull) return failure("ENOSPC", "the disk is full");
    this.#living.commit(batch);
    return success(undefined);
  }

  beginRestore(): void {
    this.#living.isRestoring = true;
  }

  endRestore(): void {
    if (this.#living.isRestoring) this.#living.endRestore();
  }

  close(): void {
    this.endRestore();
    this.end();
    this.#closed();
  }

  end(): void {
    this.#task = undefined;
  }
}
