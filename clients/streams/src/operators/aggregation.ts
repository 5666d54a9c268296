// Processors for aggregations without windows: of a stream by key, and of a table's rows by group.

import type { Change, OperatorContext, Processor, StreamRecord, Updates } from "../processor.ts";
import type { Serde } from "../serdes.ts";
import type { KeyValueStore } from "../state/key-value-store.ts";
import type { StoreDefinition } from "../state/store-definition.ts";
import { isVersioned } from "../state/versioned-store.ts";
import { checkPair } from "./stateless.ts";

export class StreamAggregation<K, V, A> implements Processor<K, V, K, Change<A>> {
  readonly #definition: StoreDefinition<KeyValueStore<K, A>>;
  readonly #initial: (() => A) | undefined;
  readonly #add: (aggregate: A, record: StreamRecord<K, V>) => A | null;
  #context!: OperatorContext<K, Change<A>>;
  #store!: KeyValueStore<K, A>;
  #updates!: Updates<K, A>;

  /** Without `initial`, a key's first value is its first aggregate. */
  constructor(
    definition: StoreDefinition<KeyValueStore<K, A>>,
    initial: (() => A) | undefined,
    add: (aggregate: A, record: StreamRecord<K, V>) => A | null,
  ) {
    this.#definition = definition;
    this.#initial = initial;
    this.#add = add;
  }

  init(context: OperatorContext<K, Change<A>>): void {
    this.#context = context;
    this.#store = context.store(this.#definition);
    this.#updates = context.updates(!isVersioned(this.#definition), this.#definition);
  }

  process(record: StreamRecord<K, V>): void {
    const { key, value, headers } = record;
    if (key === null || value === null) return this.#context.drop("it has no key or no value");
    const before = this.#store.get(key);
    const newValue = this.#next(before?.value, record);
    const timestamp = Math.max(record.timestamp, before?.timestamp ?? -1);
    this.#store.put(key, newValue, timestamp);
    const oldValue = before?.value ?? null;
    this.#updates.forward({ key, value: { newValue, oldValue }, timestamp, headers });
  }

  #next(before: A | undefined, record: StreamRecord<K, V>): A | null {
    if (before !== undefined) return this.#add(before, record);
    if (this.#initial !== undefined) return this.#add(this.#initial(), record);
    // Without `initial`, values and aggregates have the same type.
    return record.value as unknown as A;
  }
}

/** JavaScript callers may omit fields, which then become `null`. */
type Selected<K, V> = { readonly key?: K | null; readonly value?: V | null };

/**
 * Rekeys a table's updates by group. An update removes the old value from its group and adds the
 * new value to its own.
 */
export class TableSelection<K, V, K2, V2> implements Processor<K, Change<V>, K2, Change<V2>> {
  readonly #select: (row: { readonly key: K; readonly value: V }) => Selected<K2, V2>;
  readonly #key: Serde<K2>;
  #context!: OperatorContext<K2, Change<V2>>;

  constructor(
    select: (row: { readonly key: K; readonly value: V }) => Selected<K2, V2>,
    key: Serde<K2>,
  ) {
    this.#select = select;
    this.#key = key;
  }

  init(context: OperatorContext<K2, Change<V2>>): void {
    this.#context = context;
  }

  process({ key, value: change, timestamp, headers }: StreamRecord<K, Change<V>>): void {
    // An update to a past version doesn't change the current groups.
    if (change.isOutOfOrder) return;
    const before = this.#selected(key, change.oldValue);
    const after = this.#selected(key, change.newValue);
    const context = this.#context;
    if (before !== undefined && after !== undefined && this.#isSameKey(before.key, after.key)) {
      const value = { newValue: after.value, oldValue: before.value };
      return context.forward({ key: after.key, value, timestamp, headers });
    }
    if (before !== undefined) {
      const value = { newValue: null, oldValue: before.value };
      context.forward({ key: before.key, value, timestamp, headers });
    }
    if (after !== undefined) {
      const value = { newValue: after.value, oldValue: null };
      context.forward({ key: after.key, value, timestamp, headers });
    }
  }

  #selected(key: K, value: V | null): { readonly key: K2; readonly value: V2 } | undefined {
    if (value === null) return undefined;
    const pair = this.#select({ key, value });
    const { key: group = null, value: selected = null } = pair;
    if (group === null && selected === null) checkPair(pair);
    return group === null || selected === null ? undefined : { key: group, value: selected };
  }

  #isSameKey(a: K2, b: K2): boolean {
    if (a === b) return true;
    if (typeof a !== "object") return false;
    return Buffer.compare(this.#key.serialize(a), this.#key.serialize(b)) === 0;
  }
}

type Update<K, V, A> = (aggregate: A, row: { readonly key: K; readonly value: V }) => A | null;

type TableAggregationOptions<K, V, A> = {
  readonly store: StoreDefinition<KeyValueStore<K, A>>;
  /** If undefined, a group's first value is its first aggregate. */
  readonly initial: (() => A) | undefined;
  readonly add: Update<K, V, A>;
  readonly remove: Update<K, V, A>;
};

/** Keeps one aggregate per group: removes each update's old value and adds its new value. */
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
    // Without `initial`, values and aggregates have the same type.
    return value as unknown as A;
  }
}
