// One row for each key of a stream: what has been made of its records so far.

import type { OperatorContext, Updates } from "../operator-context.ts";
import type { Processor } from "../processor.ts";
import type { Change, StreamRecord } from "../record.ts";
import type { KeyValueStore } from "../state/key-value-store.ts";
import type { StoreDefinition } from "../state/store-definition.ts";
import { isVersioned } from "../state/versioned-store.ts";

export class StreamAggregation<K, V, A> implements Processor<K, V, K, Change<A>> {
  readonly #definition: StoreDefinition<KeyValueStore<K, A>>;
  readonly #initial: (() => A) | undefined;
  readonly #add: (aggregate: A, record: StreamRecord<K, V>) => A | null;
  #context!: OperatorContext<K, Change<A>>;
  #store!: KeyValueStore<K, A>;
  #updates!: Updates<K, A>;

  /** Without `initial` the first value of a key is its first aggregate. */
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
    // Values and aggregates are of one type where there is no `initial`.
    return record.value as unknown as A;
  }
}
