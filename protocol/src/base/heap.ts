// A binary min-heap that pops equal keys in insertion order. Timers and simulated events that are
// due at the same time need a deterministic order.

export class MinHeap<T> {
  // Parallel arrays instead of entry objects, so a push doesn't allocate.
  readonly #keys: number[] = [];
  readonly #orders: number[] = [];
  readonly #values: T[] = [];
  #pushed = 0;

  get size(): number {
    return this.#values.length;
  }

  push(key: number, value: T): void {
    const order = this.#pushed++;
    let at = this.#values.length;
    this.#keys.push(key);
    this.#orders.push(order);
    this.#values.push(value);
    while (at > 0) {
      const parent = (at - 1) >> 1;
      // The new entry is the latest with its key, so it only passes a strictly greater parent.
      if (this.#keys[parent]! <= key) break;
      this.#move(parent, at);
      at = parent;
    }
    this.#put(at, key, order, value);
  }

  /** Returns the smallest key, or undefined if the heap is empty. */
  peekKey(): number | undefined {
    return this.#keys[0];
  }

  peek(): T | undefined {
    return this.#values[0];
  }

  /** Removes and returns the value with the smallest key. */
  pop(): T | undefined {
    const top = this.#values[0];
    const key = this.#keys.pop();
    const order = this.#orders.pop();
    const value = this.#values.pop();
    if (this.#values.length > 0) this.#sink(key!, order!, value!);
    return top;
  }

  clear(): void {
    this.#keys.length = 0;
    this.#orders.length = 0;
    this.#values.length = 0;
  }

  #sink(key: number, order: number, value: T): void {
    const length = this.#values.length;
    let at = 0;
    for (;;) {
      let child = 2 * at + 1;
      if (child >= length) break;
      if (child + 1 < length && this.#isBefore(child + 1, this.#keys[child]!, this.#orders[child]!))
        child += 1;
      if (!this.#isBefore(child, key, order)) break;
      this.#move(child, at);
      at = child;
    }
    this.#put(at, key, order, value);
  }

  #isBefore(at: number, key: number, order: number): boolean {
    const own = this.#keys[at]!;
    return own < key || (own === key && this.#orders[at]! < order);
  }

  #move(from: number, to: number): void {
    this.#put(to, this.#keys[from]!, this.#orders[from]!, this.#values[from]!);
  }

  #put(at: number, key: number, order: number, value: T): void {
    this.#keys[at] = key;
    this.#orders[at] = order;
    this.#values[at] = value;
  }
}
