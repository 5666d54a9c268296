// Holds back a table's updates until their window closes or a delay has passed, keeping only the
// latest per key.

import type { Change, OperatorContext, Processor, StreamRecord } from "../processor.ts";
import type { StoreDefinition } from "../state/store-definition.ts";
import type { SuppressionStore } from "../state/buffer-stores.ts";
import { StreamsError } from "../streams-error.ts";

export type SuppressionRules<K> = {
  /** Returns the time from which an update's delay is measured. */
  readonly timeOf: (record: StreamRecord<K>) => number;
  readonly waitMs: number;
  readonly maxRecords: number;
  readonly maxBytes: number;
  /** Whether a full buffer emits its oldest update early or stops the application. */
  readonly whenFull: "emit" | "stop";
  /** Drops deletes, because downstream has never seen the row. */
  readonly dropsDeletes: boolean;
};

/** The table whose updates are held back. */
export type SuppressedTable<V> = {
  readonly store: StoreDefinition | undefined;
  readonly initial: (() => V) | undefined;
};

export class Suppression<K, V> implements Processor<K, Change<V>, K, Change<V>> {
  readonly #definition: StoreDefinition<SuppressionStore<K, V>>;
  readonly #rules: SuppressionRules<K>;
  readonly #table: SuppressedTable<V>;
  #initial: (() => V) | undefined;
  #context!: OperatorContext<K, Change<V>>;
  #store!: SuppressionStore<K, V>;
  #streamTimeMs = -1;

  constructor(
    definition: StoreDefinition<SuppressionStore<K, V>>,
    rules: SuppressionRules<K>,
    table: SuppressedTable<V>,
  ) {
    this.#definition = definition;
    this.#rules = rules;
    this.#table = table;
  }

  init(context: OperatorContext<K, Change<V>>): void {
    this.#context = context;
    this.#store = context.store(this.#definition);
    const before = context.keepTime(this.#definition.name, () => this.#streamTimeMs);
    this.#streamTimeMs = Math.max(before ?? -1, this.#store.recordTimeMs);
    context.waitForTime({
      dueMs: () => (this.#store.firstMs ?? Infinity) + this.#rules.waitMs,
      pass: (streamTimeMs) => this.#advance(streamTimeMs),
    });
    // As in Kafka Streams, updates from a cache don't use the initial aggregate as their old value.
    const { store, initial } = this.#table;
    if (store !== undefined && context.updatesOf(store) === undefined) this.#initial = initial;
  }

  process(record: StreamRecord<K, Change<V>>): void {
    this.#store.hold(this.#rules.timeOf(record), record, this.#context.place, this.#initial);
    this.#advance(record.timestamp);
    while (this.#isOverfull) {
      if (this.#rules.whenFull === "stop") throw this.#tooMuch();
      this.#sendFirst();
    }
  }

  #advance(timestamp: number): void {
    const { waitMs } = this.#rules;
    this.#streamTimeMs = Math.max(this.#streamTimeMs, timestamp);
    while ((this.#store.firstMs ?? Infinity) + waitMs <= this.#streamTimeMs) this.#sendFirst();
  }

  get #isOverfull(): boolean {
    const { maxRecords, maxBytes } = this.#rules;
    return this.#store.size > maxRecords || this.#store.byteLength > maxBytes;
  }

  #sendFirst(): void {
    const update = this.#store.takeFirst()!;
    if (update.value.newValue === null && this.#rules.dropsDeletes) return;
    this.#context.forward(update);
  }

  #tooMuch(): StreamsError {
    const { size, byteLength } = this.#store;
    return new StreamsError(
      `the suppress buffer is full with ${size} updates in ${byteLength} bytes; raise maxRecords or maxBytes`,
    );
  }
}
