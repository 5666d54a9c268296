// What all stores are made of: rows in the order of their keys' bytes, each with the timestamp of its value. A store's
// changelog topic has the same keys, values and timestamps.

import type { Room } from "../cache-room.ts";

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
export type RowCounts = { gets: number; puts: number };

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
  readonly valueRoom?: Room | undefined;
  /** Whom to tell when writes must not wait in the store any longer, and when what it remembers is void. */
  holdBack?(events: { flush(): void; clear(): void }): void;
}
