// The store that a table is kept in, as its options say.

import type { Duration } from "../duration.ts";
import type { Serde } from "../serdes.ts";
import type { KeyValueStore } from "../state/key-value-store.ts";
import { keyValueStore } from "../state/key-value-store.ts";
import type { StoreDefinition } from "../state/store-definition.ts";
import { versionedStore } from "../state/versioned-store.ts";

export type StoreOption = {
  /** The name of the store, by which it can be asked, and of its changelog topic. */
  readonly store?: string;
  /** Set it where a Java program passes a `Materialized` without a name, to get the same generated names. */
  readonly isMaterialized?: boolean;
};

export type HistoryOption = {
  /** For how long the table keeps what its rows were before, so that joins find what was valid at a record's time. */
  readonly history?: Duration;
};

/** Whether Java's overload with a `Materialized` without a name is meant. Some take one more number. */
export function isUnnamedMaterialized({ store, isMaterialized }: StoreOption): boolean {
  return store === undefined && isMaterialized === true;
}

export function tableStore<K, V>(
  name: string,
  {
    key,
    value,
    history,
    hasChangelog,
  }: { readonly key: Serde<K>; readonly value: Serde<V> } & {
    readonly history: Duration | undefined;
    readonly hasChangelog?: boolean;
  },
): StoreDefinition<KeyValueStore<K, V>> {
  const store =
    history === undefined
      ? keyValueStore(name, { key, value })
      : versionedStore(name, { key, value, history });
  return hasChangelog === false ? { ...store, changelog: undefined } : store;
}
