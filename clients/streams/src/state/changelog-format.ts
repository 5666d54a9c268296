// A store's rows as records of its changelog, and back.

import type { StoreDefinition } from "./store-definition.ts";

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
