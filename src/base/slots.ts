// A table of reusable slots for short-lived items.
//
// A Map or Set would work, but V8 gives one a new table when it empties, and links the old table to
// the new. Once one table is in the old generation, all later tables and their contents are
// promoted too. Every call's garbage would then wait for a full collection.

import { assert } from "../../protocol/src/base/assert.ts";

export class Slots<T> {
  readonly #items: (T | undefined)[] = [];
  readonly #free: number[] = [];

  get size(): number {
    return this.#items.length - this.#free.length;
  }

  /** Stores the item and returns its slot. */
  put(item: T): number {
    const slot = this.#free.pop() ?? this.#items.length;
    this.#items[slot] = item;
    return slot;
  }

  at(slot: number): T | undefined {
    return this.#items[slot];
  }

  takeOut(slot: number): void {
    assert(this.#items[slot] !== undefined, `slot ${slot} is empty`);
    this.#items[slot] = undefined;
    this.#free.push(slot);
  }

  /** Returns a copy in slot order, so items can be removed while iterating. */
  all(): T[] {
    return this.#items.filter((item) => item !== undefined);
  }

  clear(): void {
    this.#items.length = 0;
    this.#free.length = 0;
  }
}
