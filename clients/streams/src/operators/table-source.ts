// Where tables begin: each record is an update of the row with its key.

import type { OperatorContext } from "../operator-context.ts";
import type { Processor } from "../processor.ts";
import type { Change, StreamRecord } from "../record.ts";
import type { KeyValueStore } from "../state/key-value-store.ts";
import type { StoreDefinition } from "../state/store-definition.ts";
import type { TableWriter } from "./table-writer.ts";
import { tableWriter } from "./table-writer.ts";

export class SourceTable<K, V> implements Processor<K, V, K, Change<V>> {
  readonly #store: StoreDefinition<KeyValueStore<K, V>> | undefined;
  #context!: OperatorContext<K, Change<V>>;
  #writer: TableWriter<K, V> | undefined;

  /** Without a store for tables whose rows nobody looks up. */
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
