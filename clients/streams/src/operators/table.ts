// Processors for tables (source, row-by-row mapping, and join by key), and the views through which
// operators look up a table's rows.

import type { Change, OperatorContext, Processor, StreamRecord } from "../processor.ts";
import type { KeyValueStore, TimedValue } from "../state/key-value-store.ts";
import type { StoreDefinition } from "../state/store-definition.ts";
import type { VersionedStore, VersionedStoreDefinition } from "../state/versioned-store.ts";
import { isVersioned } from "../state/versioned-store.ts";

interface TableWriter<K, V> {
  /** A `null` value deletes the row. */
  write(row: StreamRecord<K, V | null>): void;
}

/**
 * Stores rows and forwards the changes. With `skipsAbsent`, deleting a missing row forwards
 * nothing.
 */
function tableWriter<K, V>(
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

/** Turns each record into an update of the row with its key. */
export class SourceTable<K, V> implements Processor<K, V, K, Change<V>> {
  readonly #store: StoreDefinition<KeyValueStore<K, V>> | undefined;
  #context!: OperatorContext<K, Change<V>>;
  #writer: TableWriter<K, V> | undefined;

  /** `store` is undefined if nothing looks up this table's rows. */
  constructor(store: StoreDefinition<KeyValueStore<K, V>> | undefined) {
    this.#store = store;
  }

  init(context: OperatorContext<K, Change<V>>): void {
    this.#context = context;
    this.#writer = this.#store && tableWriter(context, this.#store);
  }

  process(record: StreamRecord<K, V>): void {
    if (record.key === null) return this.#context.drop("it has no key");
    if (this.#writer !== undefined) return this.#writer.write(record);
    const { key, value, timestamp, headers } = record;
    this.#context.forward({ key, value: { newValue: value, oldValue: null }, timestamp, headers });
  }
}

/** `null` means no row, as both argument and result. */
export type RowMapper<K, V, V2> = (key: K, value: V | null) => V2 | null;

type TableMappingOptions<K, V, V2> = {
  readonly open: (context: OperatorContext) => RowMapper<K, V, V2>;
  /** Undefined if the table isn't materialized. */
  readonly store: StoreDefinition<KeyValueStore<K, V2>> | undefined;
  readonly sendsOldValues: boolean;
  /** Drops updates whose old and new values are both `null`. */
  readonly skipsAbsent: boolean;
};

/** Derives a table row by row, for `filter`, `mapValues` and `transformValues`. */
export class TableMapping<K, V, V2> implements Processor<K, Change<V>, K, Change<V2>> {
  readonly #options: TableMappingOptions<K, V, V2>;
  #context!: OperatorContext<K, Change<V2>>;
  #map!: RowMapper<K, V, V2>;
  #writer: TableWriter<K, V2> | undefined;

  constructor(options: TableMappingOptions<K, V, V2>) {
    this.#options = options;
  }

  init(context: OperatorContext<K, Change<V2>>): void {
    const { open, store, skipsAbsent } = this.#options;
    this.#context = context;
    this.#map = open(context);
    this.#writer = store && tableWriter(context, store, skipsAbsent);
  }

  process({ key, value: change, timestamp, headers }: StreamRecord<K, Change<V>>): void {
    const newValue = this.#map(key, change.newValue);
    if (this.#writer !== undefined) {
      return this.#writer.write({ key, value: newValue, timestamp, headers });
    }
    const { sendsOldValues, skipsAbsent } = this.#options;
    const oldValue = sendsOldValues ? this.#map(key, change.oldValue) : null;
    if (skipsAbsent && newValue === null && oldValue === null) return;
    const value: Change<V2> = change.isOutOfOrder
      ? { newValue, oldValue, isOutOfOrder: true }
      : { newValue, oldValue };
    this.#context.forward({ key, value, timestamp, headers });
  }
}

type TableJoinOptions<K, V, V2, VOut> = {
  readonly other: TableView<K, V2>;
  /** Returns `null` for no joined row. */
  readonly join: (own: V | null, other: V2 | null, key: K) => VOut | null;
  /** Emits nothing if the other side has no row. */
  readonly needsOther: boolean;
  readonly sendsOldValues: () => boolean;
};

/** One side of a table-table join. Each update looks up the other side's row for the same key. */
export class TableJoin<K, V, V2, VOut> implements Processor<K, Change<V>, K, Change<VOut>> {
  readonly #options: TableJoinOptions<K, V, V2, VOut>;
  readonly #sendsOldValues: boolean;
  #context!: OperatorContext<K, Change<VOut>>;
  #other!: TableReader<K, V2>;

  constructor(options: TableJoinOptions<K, V, V2, VOut>) {
    this.#options = options;
    this.#sendsOldValues = options.sendsOldValues();
  }

  init(context: OperatorContext<K, Change<VOut>>): void {
    this.#context = context;
    this.#other = this.#options.other.open(context);
  }

  process({ key, value: change, timestamp, headers }: StreamRecord<K, Change<V>>): void {
    if (change.isOutOfOrder) return this.#context.drop("the table has a later value of its key");
    const { join, needsOther } = this.#options;
    // Use the forwarded row, not the current one: updates in the other side's cache arrive later
    // and must see consistent old values.
    const row = this.#other.getForwarded(key);
    const other = row === undefined ? null : row.value;
    if (other === null && (needsOther || (change.newValue === null && change.oldValue === null))) {
      return;
    }
    const newValue = join(change.newValue, other, key);
    const oldValue = this.#sendsOldValues ? join(change.oldValue, other, key) : null;
    const latestMs = row === undefined ? timestamp : Math.max(timestamp, row.timestamp);
    this.#context.forward({ key, value: { newValue, oldValue }, timestamp: latestMs, headers });
  }
}

// ------------------------------------------------------------ looking up rows of an upstream table

export interface TableReader<K, V> {
  get(key: K): TimedValue<V> | undefined;
  /**
   * The row as of the last forwarded update. With a cache, later updates may be waiting for a
   * commit.
   */
  getForwarded(key: K): TimedValue<V> | undefined;
  /** Versioned tables only: the row as of that timestamp. */
  getAsOf?(key: K, timestamp: number): TimedValue<V> | undefined;
}

export type TableView<K, V> = {
  /** Names of the stores that it reads. */
  readonly stores: readonly string[];
  readonly open: (context: OperatorContext) => TableReader<K, V>;
};

/** Any store with lookups by key, including window stores. */
export type KeptByKey<K, V> = Pick<KeyValueStore<K, V>, "get">;

export function viewOfStore<K, V>(definition: StoreDefinition<KeptByKey<K, V>>): TableView<K, V> {
  return {
    stores: [definition.name],
    open(context) {
      if (isVersioned(definition)) return readerOfVersions(context.store(definition));
      const store = context.store(definition);
      const updates = (context as OperatorContext<K>).updatesOf<V>(definition);
      const get = (key: K): TimedValue<V> | undefined => store.get(key);
      if (updates?.pending === undefined) return { get, getForwarded: get };
      return {
        get,
        getForwarded(key) {
          const change = updates.pending!(key);
          if (change === undefined) return store.get(key);
          // The pending update will carry the later of the two timestamps.
          return change.oldValue === null ? undefined : { value: change.oldValue, timestamp: -1 };
        },
      };
    },
  };
}

function readerOfVersions<K, V>(store: VersionedStore<K, V>): TableReader<K, V> {
  const get = (key: K): TimedValue<V> | undefined => store.get(key);
  return { get, getForwarded: get, getAsOf: (key, timestamp) => store.getAsOf(key, timestamp) };
}

/** View that maps each row to another row or to none. */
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
        getForwarded: (key) => map(key, reader.getForwarded(key)),
        ...(reader.getAsOf && {
          getAsOf: (key, timestamp) => map(key, reader.getAsOf!(key, timestamp)),
        }),
      };
    },
  };
}

/** View that joins two tables' rows for a key. */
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
        getForwarded: (key) => joined(key, [one.getForwarded(key), other.getForwarded(key)]),
      };
    },
  };
}
