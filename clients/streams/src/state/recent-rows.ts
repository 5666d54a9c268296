// Rows that were read or written lately, so that a slower store is not asked again. Two halves: what is used moves to the
// younger one, and when that is full the older one is let go as a whole.

import type { StoredValue } from "./back-end.ts";
import { keptBytes, keptValue, storedValue } from "./kept-value.ts";
import type { KeptValue } from "./kept-value.ts";

export class RecentRows {
  readonly #halfBytesMax: number;
  #young = new Map<string, KeptValue>();
  #old = new Map<string, KeptValue>();
  #youngBytes = 0;

  constructor(bytesMax: number) {
    this.#halfBytesMax = bytesMax / 2;
  }

  get(key: string): StoredValue | undefined {
    const young = this.#young.get(key);
    if (young !== undefined) return storedValue(young);
    const old = this.#old.get(key);
    if (old === undefined) return undefined;
    this.#add(key, old);
    return storedValue(old);
  }

  set(key: string, value: Uint8Array, timestamp: number): void {
    this.#add(key, keptValue(value, timestamp));
  }

  delete(key: string): void {
    this.#young.delete(key);
    this.#old.delete(key);
  }

  clear(): void {
    this.#young = new Map();
    this.#old = new Map();
    this.#youngBytes = 0;
  }

  #add(key: string, kept: KeptValue): void {
    if (!this.#young.has(key)) this.#youngBytes += keptBytes(key, kept);
    this.#young.set(key, kept);
    if (this.#youngBytes <= this.#halfBytesMax) return;
    this.#old = this.#young;
    this.#young = new Map();
    this.#youngBytes = 0;
  }
}
