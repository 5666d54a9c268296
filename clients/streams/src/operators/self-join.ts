// A stream joined with itself, with one store instead of two. What comes out, and in which order, is the same.

import type { OperatorContext } from "../operator-context.ts";
import type { Processor } from "../processor.ts";
import type { StreamRecord } from "../record.ts";
import type { JoinStore } from "../state/join-store.ts";
import type { StoreDefinition } from "../state/store-definition.ts";
import type { JoinWindow, Joiner } from "./stream-join.ts";

export class SelfJoin<K, V, R> implements Processor<K, V, K, R> {
  readonly #definition: StoreDefinition<JoinStore<K, V>>;
  readonly #window: JoinWindow;
  readonly #joiner: Joiner<K, V, V, R>;
  #context!: OperatorContext<K, R>;
  #store!: JoinStore<K, V>;

  constructor(
    definition: StoreDefinition<JoinStore<K, V>>,
    window: JoinWindow,
    joiner: Joiner<K, V, V, R>,
  ) {
    this.#definition = definition;
    this.#window = window;
    this.#joiner = joiner;
  }

  init(context: OperatorContext<K, R>): void {
    this.#context = context;
    this.#store = context.store(this.#definition);
  }

  /** The record gets into the store after this. */
  process(record: StreamRecord<K, V>): void {
    const { key, value, timestamp, headers } = record;
    if (key === null || value === null) return this.#context.drop("it has no key or no value");
    const { beforeMs, afterMs, graceMs } = this.#window;
    const send = (left: V, right: V, otherMs: number): void => {
      const later = Math.max(timestamp, otherMs);
      this.#context.forward({
        key,
        value: this.#joiner(left, right, key),
        timestamp: later,
        headers,
      });
    };
    const fromMs = Math.max(0, timestamp - beforeMs);
    for (const other of this.#store.partnersOf(key, { fromMs, toMs: timestamp + afterMs })) {
      send(value, other.value, other.timestamp);
    }
    // As if the record were in the store by now: it is the last of its time, if it is not too old to be kept.
    const streamTimeMs = Math.max(timestamp, this.#store.recordTimeMs);
    const keptMs = Math.max(0, streamTimeMs - (beforeMs + afterMs + graceMs) + 1);
    let hasMetItself = timestamp < keptMs;
    const range = { fromMs: Math.max(keptMs, timestamp - afterMs), toMs: timestamp + beforeMs };
    for (const other of this.#store.partnersOf(key, range)) {
      if (!hasMetItself && other.timestamp > timestamp) {
        hasMetItself = true;
        send(value, value, timestamp);
      }
      send(other.value, value, other.timestamp);
    }
    if (!hasMetItself) send(value, value, timestamp);
  }
}
