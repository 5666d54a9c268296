// How operators look up rows of a table that an operator before them keeps.

import type { OperatorContext } from "../processor.ts";
import type { KeyValueStore, TimedValue } from "../state/key-value-store.ts";
import type { StoreDefinition } from "../state/store-definition.ts";
import type { VersionedStore } from "../state/versioned-store.ts";
import { isVersioned } from "../state/versioned-store.ts";

export interface TableReader<K, V> {
  get(key: K): TimedValue<V> | undefined;
  /** As the table's updates have told it so far: with a cache some of them wait for the next commit. */
  told(key: K): TimedValue<V> | undefined;
  /** Only of versioned tables: what was valid at that time. */
  getAsOf?(key: K, timestamp: number): TimedValue<V> | undefined;
}

export type TableView<K, V> = {
  /** Names of those that it reads. */
  readonly stores: readonly string[];
  readonly open: (context: OperatorContext) => TableReader<K, V>;
};

/** What is kept by key, whatever the key is: windows have stores of their own. */
export type KeptByKey<K, V> = Pick<KeyValueStore<K, V>, "get">;

export function viewOfStore<K, V>(definition: StoreDefinition<KeptByKey<K, V>>): TableView<K, V> {
  return {
    stores: [definition.name],
    open(context) {
      if (isVersioned(definition)) return readerOfVersions(context.store(definition));
      const store = context.store(definition);
      const updates = (context as OperatorContext<K>).updatesOf<V>(definition);
      const get = (key: K): TimedValue<V> | undefined => store.get(key);
      if (updates?.waiting === undefined) return { get, told: get };
      return {
        get,
        told(key) {
          const change = updates.waiting!(key);
          if (change === undefined) return store.get(key);
          // The update that waits comes with the later timestamp of both.
          return change.oldValue === null ? undefined : { value: change.oldValue, timestamp: -1 };
        },
      };
    },
  };
}

function readerOfVersions<K, V>(store: VersionedStore<K, V>): TableReader<K, V> {
  const get = (key: K): TimedValue<V> | undefined => store.get(key);
  return { get, told: get, getAsOf: (key, timestamp) => store.getAsOf(key, timestamp) };
}

/** Each row becomes another one, or none. */
export function mappedView<K, V, V2>(
  view: TableView<K, V>,
  openMapper: (context: OperatorContext) => (key: K, value: V) => V2 | null,
): TableView<K, V2> {
  return {
    stores: view.stores,
    open(context) {
      const reader = view.open(context);
      const mapper = openMapper(context);
      const map = (key: K, row: TimedValue<V> | undefined): TimedValue<V2> | undefined => {
        const value = row === undefined ? null : mapper(key, row.value);
        return value === null ? undefined : { value, timestamp: row!.timestamp };
      };
      return {
        get: (key) => map(key, reader.get(key)),
        told: (key) => map(key, reader.told(key)),
        ...(reader.getAsOf && {
          getAsOf: (key, timestamp) => map(key, reader.getAsOf!(key, timestamp)),
        }),
      };
    },
  };
}

/** What two tables have of a key, put together. */
export function joinedView<K, V1, V2, V>(
  left: TableView<K, V1>,
  right: TableView<K, V2>,
  join: (left: V1 | null, right: V2 | null, key: K) => V | null,
): TableView<K, V> {
  type Rows = readonly [TimedValue<V1> | undefined, TimedValue<V2> | undefined];
  const joined = (key: K, [one, other]: Rows): TimedValue<V> | undefined => {
    const value = join(one?.value ?? null, other?.value ?? null, key);
    const timestamp = Math.max(one?.timestamp ?? -1, other?.timestamp ?? -1);
    return value === null ? undefined : { value, timestamp };
  };
  return {
    stores: [...new Set([...left.stores, ...right.stores])],
    open(context) {
      const [one, other] = [left.open(context), right.open(context)];
      return {
        get: (key) => joined(key, [one.get(key), other.get(key)]),
        told: (key) => joined(key, [one.told(key), other.told(key)]),
      };
    },
  };
}
