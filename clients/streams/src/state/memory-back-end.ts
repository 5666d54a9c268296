// State that ends with its process.

import { success } from "../../../../protocol/src/base/outcome.ts";
import type { Outcome } from "../../../../protocol/src/base/outcome.ts";
import type {
  StateBackEnd,
  StateBatch,
  StateDirectory,
  StoredRows,
  StoredValue,
} from "./back-end.ts";
import { keptValue, storedValue } from "./kept-value.ts";
import type { KeptValue } from "./kept-value.ts";
import { SortedMap } from "./sorted-map.ts";
import type { TextRange } from "./sorted-map.ts";

class MemoryTable implements StoredRows {
  readonly rows = new SortedMap<KeptValue>();

  get(key: string): StoredValue | undefined {
    const kept = this.rows.get(key);
    return kept && storedValue(kept);
  }

  range(range: TextRange, countMax: number): [string, StoredValue][] {
    return this.rows.range(range, countMax).map(([key, kept]) => [key, storedValue(kept)]);
  }
}

export class MemoryBackEnd implements StateBackEnd {
  readonly #tables = new Map<string, MemoryTable>();
  header: string | undefined;

  rowsOf(store: string): MemoryTable {
    let table = this.#tables.get(store);
    if (table === undefined) this.#tables.set(store, (table = new MemoryTable()));
    return table;
  }

  commit({ stores, header }: StateBatch): Outcome<void> {
    for (const { store, goneBelow, written } of stores) {
      const { rows } = this.rowsOf(store);
      if (goneBelow !== "") for (const [key] of rows.range({ to: goneBelow })) rows.delete(key);
      for (const [key, { value, timestamp }] of written) {
        if (value === null) rows.delete(key);
        else rows.set(key, keptValue(value, timestamp));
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
  readonly #tasks = new Map<string, MemoryBackEnd>();

  open(taskId: string): StateBackEnd {
    let task = this.#tasks.get(taskId);
    if (task === undefined) this.#tasks.set(taskId, (task = new MemoryBackEnd()));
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
