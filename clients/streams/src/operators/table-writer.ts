// Puts rows into the store of a table, and tells those behind it what has changed.

import type { OperatorContext } from "../operator-context.ts";
import type { Change, StreamRecord } from "../record.ts";
import type { KeyValueStore } from "../state/key-value-store.ts";
import type { StoreDefinition } from "../state/store-definition.ts";
import type { VersionedStoreDefinition } from "../state/versioned-store.ts";
import { isVersioned } from "../state/versioned-store.ts";

export interface TableWriter<K, V> {
  /** `null` deletes. */
  write(row: StreamRecord<K, V | null>): void;
}

/** `skipsAbsent`: who deletes a row that is not there tells nobody. */
export function tableWriter<K, V>(
  context: OperatorContext<K, Change<V>>,
  definition: StoreDefinition<KeyValueStore<K, V>>,
  skipsAbsent = false,
): TableWriter<K, V> {
  if (isVersioned(definition)) return versionWriter(context, definition);
  const store = context.store(definition);
  const updates = context.updates<V>(true, definition);
  return {
    write({ key, value: newValue, timestamp, headers }) {
      const oldValue = store.get(key)?.value ?? null;
      if (skipsAbsent && newValue === null && oldValue === null) return;
      store.put(key, newValue, timestamp);
      updates.forward({ key, value: { newValue, oldValue }, timestamp, headers });
    },
  };
}

function versionWriter<K, V>(
  context: OperatorContext<K, Change<V>>,
  definition: VersionedStoreDefinition<K, V>,
): TableWriter<K, V> {
  const store = context.store(definition);
  return {
    write({ key, value: newValue, timestamp, headers }) {
      if (store.isTooOld(timestamp)) return context.drop("it is older than the table's history");
      const newest = store.newest(key);
      store.put(key, newValue, timestamp);
      const value: Change<V> =
        newest !== undefined && newest.timestamp > timestamp
          ? { newValue, oldValue: null, isOutOfOrder: true }
          : { newValue, oldValue: newest?.value ?? null };
      context.forward({ key, value, timestamp, headers });
    },
  };
}
