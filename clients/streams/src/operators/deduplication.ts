// Forwards the first record with an id and drops its duplicates within a time window.

import type { OperatorContext, Processor, StreamRecord } from "../processor.ts";
import type { StoreDefinition } from "../state/store-definition.ts";
import type { WindowStore } from "../state/window-store.ts";

export type DeduplicationOptions<K, V> = {
  /** Ids of forwarded records, by timestamp. */
  readonly store: StoreDefinition<WindowStore<Uint8Array, Uint8Array>>;
  /** Returns `null` if the record has no id. Such a record is never a duplicate. */
  readonly idOf: (record: StreamRecord<K, V>) => Uint8Array | null;
  readonly withinMs: number;
};

const NOTHING = new Uint8Array();

export class Deduplication<K, V> implements Processor<K, V, K, V> {
  readonly #options: DeduplicationOptions<K, V>;
  #context!: OperatorContext<K, V>;
  #store!: WindowStore<Uint8Array, Uint8Array>;

  constructor(options: DeduplicationOptions<K, V>) {
    this.#options = options;
  }

  init(context: OperatorContext<K, V>): void {
    this.#context = context;
    this.#store = context.store(this.#options.store);
  }

  process(record: StreamRecord<K, V>): void {
    const { idOf, withinMs } = this.#options;
    const id = idOf(record);
    if (id !== null) {
      const { timestamp } = record;
      const range = { fromMs: Math.max(0, timestamp - withinMs), toMs: timestamp + withinMs };
      for (const _ of this.#store.windowsOf(id, range)) return;
      this.#store.put({ key: id, start: timestamp, end: timestamp }, NOTHING, timestamp);
    }
    this.#context.forward(record);
  }
}
