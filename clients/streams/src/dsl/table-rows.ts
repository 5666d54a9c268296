// What a table can do for the operators behind it: tell what a row was before, and have its rows looked up. Both may need
// a store, which tables that nobody asks do without.

import { SourceTable } from "../operators/table-source.ts";
import type { KeptByKey, TableView } from "../operators/table-view.ts";
import { mappedView, viewOfStore } from "../operators/table-view.ts";
import type { RowMapper } from "../operators/table-mapping.ts";
import type { OperatorContext } from "../operator-context.ts";
import type { KeyValueStore } from "../state/key-value-store.ts";
import type { StoreDefinition } from "../state/store-definition.ts";
import { historyOf } from "../state/versioned-store.ts";
import type { Topology } from "../topology/topology.ts";
import type { HistoryOption, StoreOption } from "./table-store.ts";

export interface TableRows<K, V> {
  /** Its own, if it has one. */
  readonly store: StoreDefinition<KeptByKey<K, V>> | undefined;
  /** Of aggregates of streams: what a row begins with. */
  readonly initial?: (() => V) | undefined;
  /** Left out: it has no past. Otherwise its updates may be out of order. */
  readonly historyMs: number | undefined;
  /** Asks that updates tell old values. False: they will not, as that takes a store, and none may be added. */
  tellOldValues(mayAddStore: boolean): boolean;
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
    tellOldValues: () => true,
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

  tellOldValues(mayAddStore: boolean): boolean {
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
  tellsOldValues = false;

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

  tellOldValues(mayAddStore: boolean): boolean {
    this.tellsOldValues ||= this.store !== undefined || this.#from.tellOldValues(mayAddStore);
    return this.tellsOldValues;
  }

  view(): TableView<K, V2> {
    return this.store === undefined
      ? mappedView(this.#from.view(), this.#open)
      : viewOfStore(this.store);
  }
}
