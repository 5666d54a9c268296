// What a task's state needs of whatever keeps it: reads by key and by range, and commits that happen as a whole or not at
// all, in their order. Keys are texts of one character a byte, which compare as the bytes do and can be looked up.
// Behind it are memory, a file (disk/), and the simulator's twin of that.

import type { Outcome } from "../../../../protocol/src/base/outcome.ts";
import { success } from "../../../../protocol/src/base/outcome.ts";
import type { CompactValue } from "./encoding.ts";
import { compactValue, storedValue } from "./encoding.ts";
import type { TextRange } from "./sorted-map.ts";
import { SortedMap } from "./sorted-map.ts";

/** Sorts after every key, because keys have one character per byte. */
export const EVERYTHING = "\u0100";

export type StoredValue = { readonly value: Uint8Array; readonly timestamp: number };

/** `null`: the row is deleted. */
export type RowWrite = { readonly value: Uint8Array | null; readonly timestamp: number };

/** The rows of one store, as of the last commit. */
export interface StoredRows {
  get(key: string): StoredValue | undefined;
  /** The first `countMax` rows of the range, or of a descending one the last, in its order. */
  range(range: TextRange, countMax: number): [string, StoredValue][];
}

export type StoreChanges = {
  readonly store: string;
  /** Rows with lesser keys go, before others are written. */
  readonly deletedBelow: string;
  readonly written: Iterable<readonly [key: string, written: RowWrite]>;
};

export type StateBatch = {
  readonly stores: readonly StoreChanges[];
  /** Replaces that of the commit before. */
  readonly header: string;
};

export interface StateBackend {
  /** Of the last commit; undefined: there was none yet. */
  readonly header: string | undefined;
  /** For how long nothing had been written when it was opened; left out: for a moment. */
  readonly idleMs?: number | undefined;
  /** Stores are there as soon as somebody asks for them. */
  rowsOf(store: string): StoredRows;
  /**
   * After a power cut the state is that after one of the last commits, never something between two. A fault means that
   * nothing has happened: ENOSPC may pass.
   */
  commit(batch: StateBatch): Outcome<void>;
  /**
   * Much of what follows is in the changelogs anyway: from now on a power cut may take the whole state, if that is faster.
   * Safe to call more than once.
   */
  beginRestore(): void;
  /** All is there, and soon it is as safe as ever. */
  endRestore(): void;
  close(): void;
}

/** The back ends of an application's tasks. */
export interface StateDirectory {
  /** Of the process that has its state here, after a restart, too. */
  readonly processId?: string;
  /** Other threads have state there, too. */
  readonly isShared?: boolean;
  open(taskId: string): StateBackend;
  /** Those with state there, open or not. */
  taskIds(): string[];
  /** Its state is gone for good. It must not be open. */
  remove(taskId: string): void;
  close(): void;
}

// State that ends with its process.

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

/** It outlives what is opened there: a task that comes back to this process finds its state. */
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
