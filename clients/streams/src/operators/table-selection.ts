// Gives rows the key of their group. An update takes the old value out of its group and puts the new one into its own.

import type { OperatorContext } from "../operator-context.ts";
import type { Processor } from "../processor.ts";
import type { Change, StreamRecord } from "../record.ts";
import type { Serde } from "../serdes.ts";
import { checkPair } from "./stateless.ts";

/** What a program in JavaScript leaves out counts as `null`. */
type Selected<K, V> = { readonly key?: K | null; readonly value?: V | null };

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
    // What was valid in the past changes nothing about the groups of today.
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
