// Writes to a store that the back end does not have yet, over what lies below: the latest of each key, and up to which
// key everything is gone.

import type { StoreChanges, StoredRows, Written } from "./backend.ts";
import type { TextRange } from "./sorted-map.ts";
import { SortedMap } from "./sorted-map.ts";

/** A write that has not left for the changelog still has to. */
type Write = Written & { isSent: boolean };

/** What an entry costs beside its bytes, about. */
const ENTRY_BYTES = 200;
/** Behind every key, since they have one character a byte. */
export const EVERYTHING = "\u0100";
const GONE: Written = { value: null, timestamp: -1 };

/** Bytes that wait in memory, in all overlays of a task. */
export type Tally = { bytes: number };

export class Overlay {
  readonly #tally: Tally;
  #writes = new SortedMap<Write>();
  /** Of the rows that lie below, those before this key are gone. */
  goneBelow = "";
  bytes = 0;

  constructor(tally: Tally) {
    this.#tally = tally;
  }

  get isEmpty(): boolean {
    return this.#writes.size === 0 && this.goneBelow === "";
  }

  /** Undefined: what lies below counts. */
  get(key: string): Written | undefined {
    const write = this.#writes.get(key);
    return write ?? (key < this.goneBelow ? GONE : undefined);
  }

  put(key: string, write: Write): void {
    const before = this.#writes.get(key);
    const bytes = write.value?.byteLength ?? 0;
    if (before === undefined) this.#grow(ENTRY_BYTES + key.length + bytes);
    else this.#grow(bytes - (before.value?.byteLength ?? 0));
    this.#writes.set(key, write);
  }

  forgetBelow(to: string): void {
    for (const [key, { value }] of this.#writes.range({ to })) {
      this.#writes.delete(key);
      this.#grow(-ENTRY_BYTES - key.length - (value?.byteLength ?? 0));
    }
    if (to > this.goneBelow) this.goneBelow = to;
  }

  #grow(bytes: number): void {
    this.bytes += bytes;
    this.#tally.bytes += bytes;
  }

  writesIn(range: TextRange): [string, Write][] {
    return this.#writes.range(range);
  }

  unsent(): [string, Write][] {
    return [...this.#writes].filter(([, { isSent }]) => !isSent);
  }

  /** What was written above it. */
  absorb(upper: Overlay): void {
    if (upper.goneBelow !== "") this.forgetBelow(upper.goneBelow);
    for (const [key, write] of upper.#writes) this.put(key, write);
  }

  clear(): void {
    this.#writes = new SortedMap();
    this.goneBelow = "";
    this.#grow(-this.bytes);
  }

  changesOf(store: string): StoreChanges {
    return { store, goneBelow: this.goneBelow, written: this.#writes };
  }
}

// Ranges that are read through overlays: what was written there takes the place of what lies below.


export type Entry = readonly [key: string, written: Written];

const FIRST_PAGE_ROWS = 32;
const PAGE_ROWS = 512;

/** Page by page, so that a large store can be read while it is being written to. */
export function* storedIn(rows: StoredRows, range: TextRange): Iterable<Entry> {
  let rest = range;
  let countMax = FIRST_PAGE_ROWS;
  for (;;) {
    const page = rows.range(rest, countMax);
    yield* page;
    const last = page.at(-1);
    if (last === undefined || page.length < countMax) return;
    rest = range.isDescending ? { ...rest, to: last[0] } : { ...rest, from: `${last[0]}\0` };
    countMax = PAGE_ROWS;
  }
}

/** As it is now, whatever is written while it is read. Deleted rows are entries, too. */
export function* overlaid(
  overlay: Overlay,
  lower: Iterable<Entry>,
  range: TextRange,
): Iterable<Entry> {
  const { goneBelow } = overlay;
  const writes = overlay.writesIn(range);
  let at = 0;
  for (const entry of lower) {
    const [key] = entry;
    let isReplaced = false;
    for (let write = writes[at]; write !== undefined; write = writes[at]) {
      if (range.isDescending ? write[0] < key : write[0] > key) break;
      isReplaced = write[0] === key;
      yield write;
      at += 1;
    }
    if (!isReplaced && key >= goneBelow) yield entry;
  }
  for (; at < writes.length; at++) yield writes[at]!;
}
