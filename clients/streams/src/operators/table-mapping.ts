// A table that is made row by row of another one: filtered, mapped, transformed.

import type { OperatorContext } from "../operator-context.ts";
import type { Processor } from "../processor.ts";
import type { Change, StreamRecord } from "../record.ts";
import type { KeyValueStore } from "../state/key-value-store.ts";
import type { StoreDefinition } from "../state/store-definition.ts";
import type { TableWriter } from "./table-writer.ts";
import { tableWriter } from "./table-writer.ts";

/** `null` for no row, on both sides. */
export type RowMapper<K, V, V2> = (key: K, value: V | null) => V2 | null;

export type TableMappingOptions<K, V, V2> = {
  readonly open: (context: OperatorContext) => RowMapper<K, V, V2>;
  /** Where its rows are kept, if they are. */
  readonly store: StoreDefinition<KeyValueStore<K, V2>> | undefined;
  readonly tellsOldValues: boolean;
  /** An update that neither had a row before nor has one now goes no further. */
  readonly skipsAbsent: boolean;
};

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
    const { tellsOldValues, skipsAbsent } = this.#options;
    const oldValue = tellsOldValues ? this.#map(key, change.oldValue) : null;
    if (skipsAbsent && newValue === null && oldValue === null) return;
    const value: Change<V2> = change.isOutOfOrder
      ? { newValue, oldValue, isOutOfOrder: true }
      : { newValue, oldValue };
    this.#context.forward({ key, value, timestamp, headers });
  }
}
