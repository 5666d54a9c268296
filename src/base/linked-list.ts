// A doubly linked list of things that carry their own links, each in one list at most: added at the end and
// taken out from anywhere in constant time, with nothing allocated. Who leaves lets go of its neighbours:
// one that has grown old would keep all that came after it from being collected young.

export interface Linked<T> {
  before: T | undefined;
  after: T | undefined;
  /** Whether it is in a list. */
  isLinked: boolean;
}

export class LinkedList<T extends Linked<T>> {
  first: T | undefined;
  #last: T | undefined;
  #size = 0;

  get size(): number {
    return this.#size;
  }

  /** Stays where it is if it is in the list. */
  add(item: T): void {
    if (item.isLinked) return;
    item.isLinked = true;
    item.before = this.#last;
    if (this.#last === undefined) this.first = item;
    else this.#last.after = item;
    this.#last = item;
    this.#size += 1;
  }

  /** False when it is in no list. */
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

  /** Those that are there now, in order; they may be taken out meanwhile. */
  all(): T[] {
    const items: T[] = [];
    for (let item = this.first; item !== undefined; item = item.after) items.push(item);
    return items;
  }
}
