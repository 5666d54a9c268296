// A table's store, and what the table offers downstream operators: old values and row lookups. Both
// may need a store, so a table gets one only on demand.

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
  /**
   * Name of the store and its changelog topic. Set it to query the store, and to keep its state
   * when the topology changes. Default: generated.
   */
  readonly store?: string;
  /**
   * Set it where a Java program passes a `Materialized` without a name, to get the same generated
   * names. Default: false.
   */
  readonly isMaterialized?: boolean;
};

export type HistoryOption = {
  /**
   * How long the table keeps earlier versions of its rows, so that joins see the row as of a
   * record's timestamp. Default: no history.
   */
  readonly history?: Duration;
};

/** True for Java's overloads with an unnamed `Materialized`. Some of them take one more number. */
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

export interface TableRows<K, V> {
  /** The table's own store, if it has one. */
  readonly store: StoreDefinition<KeptByKey<K, V>> | undefined;
  /** For stream aggregations: creates a row's starting value. */
  readonly initial?: (() => V) | undefined;
  /** Set for versioned tables, whose updates may be out of order. */
  readonly historyMs: number | undefined;
  /**
   * Asks for old values in updates. Returns false if that needs a store and `mayAddStore` is false.
   */
  enableOldValues(mayAddStore: boolean): boolean;
  view(): TableView<K, V>;
}

/** For a table that always has a store. */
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

/** For a table that gets a store only if its options name one or a downstream operator needs it. */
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

  /** Adds the processor that turns records into table updates. */
  write(topology: Topology, name: string, parent: string): void {
    const { store } = this;
    if (store !== undefined) topology.addStore(store);
    const create = () => new SourceTable(store);
    const stores = store === undefined ? [] : [store.name];
    topology.addProcessor(name, { parents: [parent], create, stores });
  }
}

/** For a table derived row by row from another. */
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
