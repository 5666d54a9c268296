// A store as a topology names it. Each task opens one of its own over the rows that it is given.

import type { RecordHeader } from "../record.ts";
import type { Rows } from "./rows.ts";

/** The topic that a store can be restored from, named `<application id>-<store>-changelog`. */
export type Changelog = {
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

export type StoreSurroundings = {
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
  open(surroundings: StoreSurroundings): S;
}
