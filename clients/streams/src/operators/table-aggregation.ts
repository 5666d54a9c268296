// One row for each group of a table's rows: what leaves the group is taken back, what comes is added.

import type { OperatorContext, Updates } from "../operator-context.ts";
import type { Processor } from "../processor.ts";
import type { Change, StreamRecord } from "../record.ts";
import type { KeyValueStore } from "../state/key-value-store.ts";
import type { StoreDefinition } from "../state/store-definition.ts";
import { isVersioned } from "../state/versioned-store.ts";

type Update<K, V, A> = (aggregate: A, row: { readonly key: K; readonly value: V }) => A | null;

export type TableAggregationOptions<K, V, A> = {
  readonly store: StoreDefinition<KeyValueStore<K, A>>;
  /** Without it the first value of a group is its first aggregate. */
  readonly initial: (() => A) | undefined;
  readonly add: Update<K, V, A>;
  readonly remove: Update<K, V, A>;
};

export class TableAggregation<K, V, A> implements Processor<K, Change<V>, K, Change<A>> {
  readonly #options: TableAggregationOptions<K, V, A>;
  #store!: KeyValueStore<K, A>;
  #updates!: Updates<K, A>;

  constructor(options: TableAggregationOptions<K, V, A>) {
    this.#options = options;
  }

  init(context: OperatorContext<K, Change<A>>): void {
    const { store } = this.#options;
    this.#store = context.store(store);
    this.#updates = context.updates(!isVersioned(store), store);
  }

  process({ key, value: change, timestamp, headers }: StreamRecord<K, Change<V>>): void {
    const before = this.#store.get(key);
    const oldValue = before === undefined ? null : before.value;
    let newValue = oldValue;
    if (newValue !== null && change.oldValue !== null) {
      newValue = this.#options.remove(newValue, { key, value: change.oldValue });
    }
    if (change.newValue !== null) newValue = this.#added(newValue, key, change.newValue);
    const latestMs = before === undefined ? timestamp : Math.max(timestamp, before.timestamp);
    this.#store.put(key, newValue, latestMs);
    const value = { newValue, oldValue };
    this.#updates.forward({ key, value, timestamp: latestMs, headers });
  }

  #added(aggregate: A | null, key: K, value: V): A | null {
    const { initial, add } = this.#options;
    if (aggregate !== null) return add(aggregate, { key, value });
    if (initial !== undefined) return add(initial(), { key, value });
    // Values and aggregates are of one type where there is no `initial`.
    return value as unknown as A;
  }
}
