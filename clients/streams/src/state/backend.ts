// The interface between a task's state and its storage, and the in-memory implementation. The
// others are SQLite (disk/) and the simulator's twin.
//
// A backend reads by key and by range, and applies commits atomically and in order. Keys are
// strings with one character per byte, so they sort like the bytes and work as Map keys.

import type { Outcome } from "../../../../protocol/src/base/outcome.ts";
import { success } from "../../../../protocol/src/base/outcome.ts";
import type { CompactValue } from "./encoding.ts";
import { compactValue, storedValue } from "./encoding.ts";
import type { TextRange } from "./sorted-map.ts";
import { SortedMap } from "./sorted-map.ts";

/** Sorts after every key, because keys have one character per byte. */
export const EVERYTHING = "\u0100";

export type StoredValue = { readonly value: Uint8Array; readonly timestamp: number };

/** A `null` value deletes the row. */
export type RowWrite = { readonly value: Uint8Array | null; readonly timestamp: number };

/** The rows of one store, as of the last commit. */
export interface StoredRows {
  get(key: string): StoredValue | undefined;
  /** Returns at most `countMax` rows, in the range's direction. */
  range(range: TextRange, countMax: number): [string, StoredValue][];
}

export type StoreChanges = {
  readonly store: string;
  /** Rows with smaller keys are deleted before the writes are applied. */
  readonly deletedBelow: string;
  readonly written: Iterable<readonly [key: string, written: RowWrite]>;
};

export type StateBatch = {
  readonly stores: readonly StoreChanges[];
  /** Replaces the previous commit's header. */
  readonly header: string;
};

export interface StateBackend {
  /** Header of the last commit, or undefined if there hasn't been one. */
  readonly header: string | undefined;
  /** Time between the last write and opening. Default: 0. */
  readonly idleMs?: number | undefined;
  /** Creates the store on first use. */
  rowsOf(store: string): StoredRows;
  /**
   * Atomic: after a power loss, the state is that of a recent commit. A failure changes nothing,
   * and ENOSPC can be retried.
   */
  commit(batch: StateBatch): Outcome<void>;
  /**
   * Starts a bulk restore. The backend may trade durability for speed, so that a power loss
   * discards the whole state. Safe to call more than once.
   */
  beginRestore(): void;
  /** Ends the bulk restore. Normal durability returns shortly afterward. */
  endRestore(): void;
  close(): void;
}

/** The backends of an application's tasks. */
export interface StateDirectory {
  /** Id of the process that owns the directory, stable across restarts. */
  readonly processId?: string;
  /** Set if other threads use the directory too. */
  readonly isShared?: boolean;
  open(taskId: string): StateBackend;
  /** Tasks that have state here, open or not. */
  taskIds(): string[];
  /** Deletes a task's state, which must not be open. */
  remove(taskId: string): void;
  close(): void;
}

// ------------------------------------------------------------ in memory

class MemoryTable implements StoredRows {
  readonly rows = new SortedMap<CompactValue>();

  get(key: string): StoredValue | undefined {
    const kept = this.rows.get(key);
    return kept && storedValue(kept);
  }

  range(range: TextRange, countMax: number): [string, StoredValue][] {
    return this.rows.range(range, countMax).map(([key, kept]) => [key, storedValue(kept)]);
  }
}

export class MemoryBackend implements StateBackend {
  readonly #tables = new Map<string, MemoryTable>();
  header: string | undefined;

  rowsOf(store: string): MemoryTable {
    let table = this.#tables.get(store);
    if (table === undefined) this.#tables.set(store, (table = new MemoryTable()));
    return table;
  }

  commit({ stores, header }: StateBatch): Outcome<void> {
    for (const { store, deletedBelow, written } of stores) {
      const { rows } = this.rowsOf(store);
      if (deletedBelow !== "")
        for (const [key] of rows.range({ to: deletedBelow })) rows.delete(key);
      for (const [key, { value, timestamp }] of written) {
        if (value === null) rows.delete(key);
        else rows.set(key, compactValue(value, timestamp));
      }
    }
    this.header = header;
    return success(undefined);
  }

  beginRestore(): void {}

  endRestore(): void {}

  close(): void {}
}

/** Keeps the state of closed tasks, so that a task that returns to this process finds it. */
export class MemoryStateDirectory implements StateDirectory {
  readonly #tasks = new Map<string, MemoryBackend>();

  open(taskId: string): StateBackend {
    let task = this.#tasks.get(taskId);
    if (task === undefined) this.#tasks.set(taskId, (task = new MemoryBackend()));
    return task;
  }

  taskIds(): string[] {
    return [...this.#tasks.keys()];
  }

  remove(taskId: string): void {
    this.#tasks.delete(taskId);
  }

  close(): void {}
}
