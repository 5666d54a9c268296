// The store that a table is kept in, as its options say.

import type { Duration } from "../check-options.ts";
import type { OperatorContext } from "../processor.ts";
import type { KeptByKey, RowMapper, TableView } from "../operators/table.ts";
import { mappedView, SourceTable, viewOfStore } from "../operators/table.ts";
import type { Serde } from "../serdes.ts";
import type { KeyValueStore } from "../state/key-value-store.ts";
import { keyValueStore } from "../state/key-value-store.ts";
import type { StoreDefinition } from "../state/store-definition.ts";
import { historyOf, versionedStore } from "../state/versioned-store.ts";
import type { Topology } from "../topology/topology.ts";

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

// What a table can do for the operators behind it: tell what a row was before, and have its rows looked up. Both may need
// a store, which tables that nobody asks do without.

export interface TableRows<K, V> {
  /** Its own, if it has one. */
  readonly store: StoreDefinition<KeptByKey<K, V>> | undefined;
  /** Of aggregates of streams: what a row begins with. */
  readonly initial?: (() => V) | undefined;
  /** Left out: it has no past. Otherwise its updates may be out of order. */
  readonly historyMs: number | undefined;
  /** Asks that updates tell old values. False: they will not, as that takes a store, and none may be added. */
  enableOldValues(mayAddStore: boolean): boolean;
  view(): TableView<K, V>;
}

/** Of a table that is kept in a store whatever comes behind it. */
export function storedRows<K, V>(
  store: StoreDefinition<KeptByKey<K, V>>,
  initial?: () => V,
): TableRows<K, V> {
  return {
    store,
    initial,
    historyMs: historyOf(store),
    enableOldValues: () => true,
    view: () => viewOfStore(store),
  };
}

/** Of a table that gets its store when somebody asks for one, unless its options name one. */
export class RowsOnDemand<K, V> implements TableRows<K, V> {
  readonly #make: () => StoreDefinition<KeyValueStore<K, V>>;
  store: StoreDefinition<KeyValueStore<K, V>> | undefined;

  constructor(
    make: () => StoreDefinition<KeyValueStore<K, V>>,
    { store, history }: StoreOption & HistoryOption,
  ) {
    this.#make = make;
    if (store !== undefined || history !== undefined) this.store = make();
  }

  get historyMs(): number | undefined {
    return historyOf(this.store);
  }

  enableOldValues(mayAddStore: boolean): boolean {
    if (mayAddStore) this.store ??= this.#make();
    return this.store !== undefined;
  }

  view(): TableView<K, V> {
    this.store ??= this.#make();
    return viewOfStore(this.store);
  }

  /** The operator that makes the table of records. */
  write(topology: Topology, name: string, parent: string): void {
    const { store } = this;
    if (store !== undefined) topology.addStore(store);
    const create = () => new SourceTable(store);
    const stores = store === undefined ? [] : [store.name];
    topology.addProcessor(name, { parents: [parent], create, stores });
  }
}

/** Of a table that is made row by row of another one. */
export class MappedRows<K, V, V2> implements TableRows<K, V2> {
  readonly store: StoreDefinition<KeyValueStore<K, V2>> | undefined;
  readonly #from: TableRows<K, V>;
  readonly #open: (context: OperatorContext) => RowMapper<K, V, V2>;
  sendsOldValues = false;

  constructor(
    from: TableRows<K, V>,
    open: (context: OperatorContext) => RowMapper<K, V, V2>,
    store: StoreDefinition<KeyValueStore<K, V2>> | undefined,
  ) {
    this.#from = from;
    this.#open = open;
    this.store = store;
  }

  get historyMs(): number | undefined {
    return this.store === undefined ? this.#from.historyMs : historyOf(this.store);
  }

  enableOldValues(mayAddStore: boolean): boolean {
    this.sendsOldValues ||= this.store !== undefined || this.#from.enableOldValues(mayAddStore);
    return this.sendsOldValues;
  }

  view(): TableView<K, V2> {
    return this.store === undefined
      ? mappedView(this.#from.view(), this.#open)
      : viewOfStore(this.store);
  }
}
