// What a join of two tables can do for the operators behind it.

import type { TableView } from "../operators/table-view.ts";
import { joinedView, viewOfStore } from "../operators/table-view.ts";
import type { KeyValueStore } from "../state/key-value-store.ts";
import type { StoreDefinition } from "../state/store-definition.ts";
import { historyOf } from "../state/versioned-store.ts";
import type { TableRows } from "./table-rows.ts";

export type JoinedRowsOptions<K, V1, V2, V> = {
  readonly left: TableRows<K, V1>;
  readonly right: TableRows<K, V2>;
  readonly join: (left: V1 | null, right: V2 | null, key: K) => V | null;
  readonly store: StoreDefinition<KeyValueStore<K, V>> | undefined;
};

export class JoinedRows<K, V1, V2, V> implements TableRows<K, V> {
  readonly #options: JoinedRowsOptions<K, V1, V2, V>;
  tellsOldValues = false;

  constructor(options: JoinedRowsOptions<K, V1, V2, V>) {
    this.#options = options;
  }

  get store(): StoreDefinition<KeyValueStore<K, V>> | undefined {
    return this.#options.store;
  }

  /** Updates that are out of order do not get through a join. */
  get historyMs(): number | undefined {
    return historyOf(this.store);
  }

  tellOldValues(mayAddStore: boolean): boolean {
    const { left, right, store } = this.#options;
    if (store !== undefined) return true;
    this.tellsOldValues ||= left.tellOldValues(mayAddStore) && right.tellOldValues(mayAddStore);
    return this.tellsOldValues;
  }

  view(): TableView<K, V> {
    const { left, right, join, store } = this.#options;
    return store === undefined ? joinedView(left.view(), right.view(), join) : viewOfStore(store);
  }
}
