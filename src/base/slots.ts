// Things that come and go very often, each in a slot of its own that a later one takes over.
//
// A Map or Set would do, but V8 gives one that becomes empty a new table, and the table before points to
// the new one. Once such a table has grown old, all that follow grow old with it, and so does what was in
// them: the garbage of every call would wait for a collection of the whole heap.

import { assert } from "../../protocol/src/base/assert.ts";

export class Slots<T> {
  readonly #items: (T | undefined)[] = [];
  readonly #free: number[] = [];

  get size(): number {
    return this.#items.length - this.#free.length;
  }

  /** The slot that it has until it is taken out. */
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

  /** Those that are there now, by slot; they may be taken out meanwhile. */
  all(): T[] {
    return this.#items.filter((item) => item !== undefined);
  }

  clear(): void {
    this.#items.length = 0;
    this.#free.length = 0;
  }
}
