// A store as a topology names it. Each task opens one of its own over the rows that it is given.

import type { CacheBudget } from "./cache-budget.ts";
import type { RecordHeader } from "../processor.ts";
import { StreamsError } from "../streams-error.ts";

/** The topic that a store can be restored from, named `<application id>-<store>-changelog`. */
type Changelog = {
  readonly cleanupPolicy: "compact" | "delete" | "compact,delete";
  /** For how long rows are needed at least; left out: for ever. */
  readonly retentionMs?: number;
  readonly settings?: Readonly<Record<string, string>>;
  /** Its records have the time at which they leave, and never the row's own: that is in their value. */
  readonly isStampedWhenSent?: boolean;
  /** Of each of its records. */
  readonly headers?: readonly RecordHeader[];
};

/** For stores whose rows lie in another order than their changelog's keys would give. */
export type KeyLayout = {
  /** Names the order. Rows that were written in another one are restored from the changelog. */
  readonly rowOrder: string;
  /** Names what is in the changelog's keys beside the key. Stores that differ in it cannot read each other's changelog. */
  readonly keyFormat?: string;
  rowKey(changelogKey: Uint8Array, timestamp: number): Uint8Array;
  changelogKey(rowKey: Uint8Array): Uint8Array;
  /** Left out: values are the same in both. */
  rowValue?(changelogValue: Uint8Array | null, timestamp: number): Uint8Array | null;
  changelogValue?(rowValue: Uint8Array | null): Uint8Array | null;
  /** Left out: that of the changelog's record. */
  rowTimestamp?(changelogValue: Uint8Array | null): number;
};

type StoreContext = {
  readonly rows: Rows;
  /** Of the task. */
  readonly streamTimeMs: () => number;
};

export interface StoreDefinition<S = unknown> {
  readonly name: string;
  /** Left out: the store is lost with its task. */
  readonly changelog?: Changelog | undefined;
  /** Left out: rows and changelog have the same keys. */
  readonly layout?: KeyLayout;
  open(environment: StoreContext): S;
}

// What all stores are made of: rows in the order of their keys' bytes, each with the timestamp of its value. A store's
// changelog topic has the same keys, values and timestamps.

export type Row = {
  readonly key: Uint8Array;
  readonly value: Uint8Array;
  readonly timestamp: number;
};

export type RowRange = {
  /** The first key of the range. */
  readonly from?: Uint8Array;
  /** The first key behind it. */
  readonly to?: Uint8Array;
  readonly isDescending?: boolean;
};

/** How often a store was asked for rows, and told of one. */
export class RowCounts {
  #gets = 0;
  #puts = 0;

  get gets(): number {
    return this.#gets;
  }

  get puts(): number {
    return this.#puts;
  }

  countGet(): void {
    this.#gets += 1;
  }

  countPut(): void {
    this.#puts += 1;
  }
}

/** Rows may be written while a range is being read: it shows what was there when it began. */
export interface Rows {
  get(key: Uint8Array): Row | undefined;
  range(range: RowRange): Iterable<Row>;
  /** `null` deletes. */
  put(key: Uint8Array, value: Uint8Array | null, timestamp: number): void;
  /** Deletes what is too old to matter: the changelog is not told, since its topic forgets by itself. */
  forget(range: RowRange): void;
  /** The latest timestamp that was ever put, also by deletes, before a restart too; -1 at first. */
  readonly latestMs: number;
  /** Whoever answers without the rows counts that here. */
  readonly counts?: RowCounts;
  /** For those who look from outside: stores write what they hold back. */
  settle?(): void;
  /** For values that the store keeps as they are; undefined: writes must not wait in it. */
  readonly valueBudget?: CacheBudget | undefined;
  /** Whom to tell when writes must not wait in the store any longer, and when what it remembers is void. */
  holdBack?(events: { flush(): void; clear(): void }): void;
}

// A store's rows as records of its changelog, and back.

export type ChangelogRecord = {
  readonly key: Uint8Array;
  readonly value: Uint8Array | null;
  readonly timestamp: number;
};

export function changelogRecordOf(
  { layout }: StoreDefinition,
  key: Uint8Array,
  value: Uint8Array | null,
  timestamp: number,
): ChangelogRecord {
  if (layout === undefined) return { key, value, timestamp };
  return {
    key: layout.changelogKey(key),
    value: layout.changelogValue === undefined ? value : layout.changelogValue(value),
    timestamp,
  };
}

/** The inverse. */
export function rowOf({ layout }: StoreDefinition, record: ChangelogRecord): ChangelogRecord {
  if (layout === undefined) return record;
  const { key, value, timestamp } = record;
  return {
    key: layout.rowKey(key, timestamp),
    value: layout.rowValue === undefined ? value : layout.rowValue(value, timestamp),
    timestamp: layout.rowTimestamp === undefined ? timestamp : layout.rowTimestamp(value),
  };
}

// Stores as those see them who ask from outside of the topology: they may look and not touch.

export function openReadOnly<S>(
  definition: StoreDefinition<S>,
  rows: Rows,
  streamTimeMs: number,
): S {
  rows.settle?.();
  return definition.open({
    rows: readOnly(rows, definition.name),
    streamTimeMs: () => streamTimeMs,
  });
}

function readOnly(rows: Rows, store: string): Rows {
  const refuse = (): never => {
    throw new StreamsError(`${store} can be read here, and not written: that is for processors`);
  };
  return {
    get: (key) => rows.get(key),
    range: (range) => rows.range(range),
    put: refuse,
    // What is too old may be forgotten later.
    forget: () => {},
    get latestMs() {
      return rows.latestMs;
    },
  };
}
