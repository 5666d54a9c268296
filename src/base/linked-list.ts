// An intrusive doubly linked list with O(1) append and removal and no allocations. An item can be
// in at most one list. Removal clears its links, because a dead item in V8's old generation would
// otherwise keep all its successors from being collected young.

export interface Linked<T> {
  before: T | undefined;
  after: T | undefined;
  /** Whether the item is in a list. */
  isLinked: boolean;
}

export class LinkedList<T extends Linked<T>> {
  first: T | undefined;
  #last: T | undefined;
  #size = 0;

  get size(): number {
    return this.#size;
  }

  /** Appends the item, unless it's already in a list. */
  add(item: T): void {
    if (item.isLinked) return;
    item.isLinked = true;
    item.before = this.#last;
    if (this.#last === undefined) this.first = item;
    else this.#last.after = item;
    this.#last = item;
    this.#size += 1;
  }

  /** Returns false if the item isn't in a list. */
  delete(item: T): boolean {
    const { before, after } = item;
    if (!item.isLinked) return false;
    if (before === undefined) this.first = after;
    else before.after = after;
    if (after === undefined) this.#last = before;
    else after.before = before;
    item.before = undefined;
    item.after = undefined;
    item.isLinked = false;
    this.#size -= 1;
    return true;
  }

  /** Returns a copy, so items can be removed while iterating. */
  all(): T[] {
    const items: T[] = [];
    for (let item = this.first; item !== undefined; item = item.after) items.push(item);
    return items;
  }
}
