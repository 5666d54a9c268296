// The foundation of every store: its definition in a topology, the byte rows beneath it, and how
// rows map to changelog records.

import type { CacheBudget } from "./cache-budget.ts";
import type { RecordHeader } from "../processor.ts";
import { StreamsError } from "../streams-error.ts";

/** Settings of a store's changelog topic, `<application id>-<store>-changelog`. */
type Changelog = {
  readonly cleanupPolicy: "compact" | "delete" | "compact,delete";
  /** Minimum retention. Default: unlimited. */
  readonly retentionMs?: number;
  readonly settings?: Readonly<Record<string, string>>;
  /** Records get the send time as their timestamp, never the row's, which is in the value. */
  readonly isStampedWhenSent?: boolean;
  /** Headers added to every record. */
  readonly headers?: readonly RecordHeader[];
};

/** Maps between rows and changelog records, for stores that order their rows differently. */
export type KeyLayout = {
  /** Identifies the row order. If it changes, the store is restored from its changelog. */
  readonly rowOrder: string;
  /**
   * Identifies what follows the key in changelog keys. Stores that differ in it can't share a
   * changelog.
   */
  readonly keyFormat?: string;
  rowKey(changelogKey: Uint8Array, timestamp: number): Uint8Array;
  changelogKey(rowKey: Uint8Array): Uint8Array;
  /** Default: the same value in both. */
  rowValue?(changelogValue: Uint8Array | null, timestamp: number): Uint8Array | null;
  changelogValue?(rowValue: Uint8Array | null): Uint8Array | null;
  /** Default: the changelog record's timestamp. */
  rowTimestamp?(changelogValue: Uint8Array | null): number;
};

type StoreContext = {
  readonly rows: Rows;
  /** The task's stream time. */
  readonly streamTimeMs: () => number;
};

/**
 * Describes a store, as returned by `keyValueStore()` and the like. Each task opens its own
 * instance.
 */
export interface StoreDefinition<S = unknown> {
  /** Store name, unique within the topology. */
  readonly name: string;
  /** Without a changelog, the store's contents are lost with its task. */
  readonly changelog?: Changelog | undefined;
  /** Default: rows and changelog records have the same keys. */
  readonly layout?: KeyLayout;
  /** Creates the store over a task's rows. Called by the runtime. */
  open(context: StoreContext): S;
}

export type Row = {
  readonly key: Uint8Array;
  readonly value: Uint8Array;
  readonly timestamp: number;
};

export type RowRange = {
  /** Inclusive. */
  readonly from?: Uint8Array;
  /** Exclusive. */
  readonly to?: Uint8Array;
  readonly isDescending?: boolean;
};

/** Read and write counts for a store's metrics. */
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

/**
 * A store's rows, ordered by key bytes. Writing during a range read is safe: the read sees the rows
 * as of its start.
 */
export interface Rows {
  get(key: Uint8Array): Row | undefined;
  range(range: RowRange): Iterable<Row>;
  /** A `null` value deletes the row. */
  put(key: Uint8Array, value: Uint8Array | null, timestamp: number): void;
  /** Deletes expired rows without writing to the changelog, whose own retention removes them. */
  forget(range: RowRange): void;
  /** Highest timestamp ever written, including deletes and earlier runs. -1 at first. */
  readonly latestMs: number;
  /** A store that serves requests from its cache counts them here. */
  readonly counts?: RowCounts;
  /** Flushes the stores' caches into the rows, for queries from outside. */
  settle?(): void;
  /** Budget for caching deserialized values. Undefined if writes must not be cached. */
  readonly valueBudget?: CacheBudget | undefined;
  /**
   * Registers a store's cache, so that it's flushed before a commit and cleared when the rows
   * change.
   */
  holdBack?(events: { flush(): void; clear(): void }): void;
}

// ------------------------------------------------------------ changelog records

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

/** The inverse of `changelogRecordOf`. */
export function rowOf({ layout }: StoreDefinition, record: ChangelogRecord): ChangelogRecord {
  if (layout === undefined) return record;
  const { key, value, timestamp } = record;
  return {
    key: layout.rowKey(key, timestamp),
    value: layout.rowValue === undefined ? value : layout.rowValue(value, timestamp),
    timestamp: layout.rowTimestamp === undefined ? timestamp : layout.rowTimestamp(value),
  };
}

/** Opens a store for queries from outside the topology. Writes throw. */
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
    throw new StreamsError(`the store ${store} is read-only here; only processors can write to it`);
  };
  return {
    get: (key) => rows.get(key),
    range: (range) => rows.range(range),
    put: refuse,
    // Expired rows are removed later, by the task.
    forget: () => {},
    get latestMs() {
      return rows.latestMs;
    },
  };
}
