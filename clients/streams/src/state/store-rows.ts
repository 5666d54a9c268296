// The rows of one store as its task sees them: what was written since the last commit, over what was committed and is not
// saved yet, over what the back end has.

import { assert } from "../../../../protocol/src/base/assert.ts";
import type { CacheBudget } from "./cache-budget.ts";
import type { RowWrite, StateBackend, StoreChanges, StoredRows } from "./backend.ts";
import { EVERYTHING } from "./backend.ts";
import { bytesOf, textOf } from "./encoding.ts";
import type { TextRange } from "./sorted-map.ts";
import { SortedMap } from "./sorted-map.ts";
import type { ChangelogRecord, Row, RowRange, Rows, StoreDefinition } from "./store-definition.ts";
import { changelogRecordOf, RowCounts, rowOf } from "./store-definition.ts";

const MISSING: RowWrite = { value: null, timestamp: -1 };
/** Bytes that were cut out of a larger buffer than this are copied, or a small row keeps a fetched batch alive. */
const SHARED_BYTES_MAX = 65_536;

type StoreEvents = {
  /** For its changelog. */
  changed(store: string, record: ChangelogRecord): void;
  /** After each write: more waits in memory. */
  grown(): void;
};

type StoreCache = { flush(): void; clear(): void };

type StoreRowsOptions = {
  /** Undefined: each write is sent at once. */
  readonly valueBudget: CacheBudget | undefined;
  readonly latestMs: number;
  readonly byteCounter: ByteCounter;
};

export class StoreRows implements Rows {
  readonly definition: StoreDefinition;
  readonly #stored: StoredRows;
  readonly #events: StoreEvents;
  readonly valueBudget: CacheBudget | undefined;
  #uncommitted: WriteBuffer;
  #committed: WriteBuffer;
  #isFlushed = true;
  readonly #caches: StoreCache[] = [];
  readonly counts = new RowCounts();
  /** Records of its changelog that were read. */
  restoredCount = 0;
  latestMs: number;
  /** As of the last commit. */
  committedMs: number;

  constructor(
    definition: StoreDefinition,
    backend: StateBackend,
    events: StoreEvents,
    { valueBudget, latestMs, byteCounter }: StoreRowsOptions,
  ) {
    this.#uncommitted = new WriteBuffer(byteCounter);
    this.#committed = new WriteBuffer(byteCounter);
    this.definition = definition;
    this.#stored = backend.rowsOf(definition.name);
    this.#events = events;
    this.valueBudget = valueBudget;
    this.latestMs = latestMs;
    this.committedMs = latestMs;
  }

  // ------------------------------------------------------------ for processors

  get(key: Uint8Array): Row | undefined {
    this.counts.countGet();
    const name = textOf(key);
    const written = this.#uncommitted.get(name) ?? this.#committed.get(name);
    const { value, timestamp } = written ?? this.#stored.get(name) ?? MISSING;
    return value === null ? undefined : { key, value, timestamp };
  }

  *range(range: RowRange): Iterable<Row> {
    this.counts.countGet();
    yield* this.#rowsIn(range);
  }

  get isEmpty(): boolean {
    for (const _ of this.#rowsIn({})) return false;
    return true;
  }

  *#rowsIn({ from, to, isDescending = false }: RowRange): Iterable<Row> {
    const range = { from: from && textOf(from), to: to && textOf(to), isDescending };
    let entries: Iterable<Entry> = storedIn(this.#stored, range);
    for (const buffer of [this.#committed, this.#uncommitted]) {
      if (!buffer.isEmpty) entries = withBufferedWrites(buffer, entries, range);
    }
    for (const [key, { value, timestamp }] of entries) {
      if (value !== null) yield { key: bytesOf(key), value, timestamp };
    }
  }

  put(key: Uint8Array, given: Uint8Array | null, timestamp: number): void {
    this.counts.countPut();
    const value = given === null ? null : owned(given);
    this.#uncommitted.put(textOf(key), {
      value,
      timestamp,
      isSent: this.valueBudget === undefined,
    });
    if (timestamp > this.latestMs) this.latestMs = timestamp;
    if (this.valueBudget === undefined) this.#send(key, value, timestamp);
    else this.#isFlushed = false;
    this.#events.grown();
  }

  forget(range: RowRange): void {
    if (range.from === undefined) {
      return this.#uncommitted.forgetBelow(range.to === undefined ? EVERYTHING : textOf(range.to));
    }
    for (const { key } of this.range(range)) {
      this.#uncommitted.put(textOf(key), { value: null, timestamp: -1, isSent: true });
    }
  }

  holdBack(events: StoreCache): void {
    this.#caches.push(events);
  }

  settle(): void {
    for (const cache of this.#caches) cache.flush();
  }

  // ------------------------------------------------------------ for the task's state

  /** Of several writes of a key the latest. */
  flush(): void {
    this.settle();
    if (this.#isFlushed) return;
    this.#isFlushed = true;
    for (const [key, write] of this.#uncommitted.unsent()) {
      write.isSent = true;
      this.#send(bytesOf(key), write.value, write.timestamp);
    }
  }

  #send(key: Uint8Array, value: Uint8Array | null, timestamp: number): void {
    const { definition } = this;
    this.#events.changed(definition.name, changelogRecordOf(definition, key, value, timestamp));
  }

  /** From the changelog, where it comes after all that is committed here. Values stay the parts of a fetch that they are. */
  restore(records: readonly ChangelogRecord[]): void {
    for (const cache of this.#caches) cache.clear();
    this.restoredCount += records.length;
    for (const record of records) {
      const { key, value, timestamp } = rowOf(this.definition, record);
      this.#committed.put(textOf(key), { value, timestamp, isSent: true });
      if (timestamp > this.committedMs) this.committedMs = timestamp;
    }
    this.latestMs = Math.max(this.latestMs, this.committedMs);
  }

  commit(): void {
    assert(this.#isFlushed, `${this.definition.name} has writes that its changelog lacks`);
    if (this.#committed.isEmpty)
      [this.#uncommitted, this.#committed] = [this.#committed, this.#uncommitted];
    else this.#committed.absorb(this.#uncommitted);
    this.#uncommitted.clear();
    this.committedMs = this.latestMs;
  }

  /** The back end has all that is committed. */
  get isSaved(): boolean {
    return this.#committed.isEmpty;
  }

  get changes(): StoreChanges {
    return this.#committed.changesOf(this.definition.name);
  }

  saved(): void {
    this.#committed.clear();
  }

  discard(): void {
    for (const cache of this.#caches) cache.clear();
    this.#uncommitted.clear();
    this.#isFlushed = true;
    this.latestMs = this.committedMs;
  }

  /** All of it, as if it had never been. */
  reset(): void {
    this.discard();
    this.#committed.forgetBelow(EVERYTHING);
    this.committedMs = this.latestMs = -1;
  }
}

function owned(value: Uint8Array): Uint8Array {
  const { byteLength } = value.buffer;
  const isSmallPart = byteLength > SHARED_BYTES_MAX && value.byteLength < byteLength / 2;
  return isSmallPart ? new Uint8Array(value) : value;
}

// Writes to a store that the back end does not have yet, over what lies below: the latest of each key, and up to which
// key everything is gone.

/** A write that has not left for the changelog still has to. */
type Write = RowWrite & { isSent: boolean };

/** What an entry costs beside its bytes, about. */
const ENTRY_BYTES = 200;

const GONE: RowWrite = { value: null, timestamp: -1 };

/** Bytes that wait in memory, in all overlays of a task. */
export type ByteCounter = { bytes: number };

class WriteBuffer {
  readonly #byteCounter: ByteCounter;
  #writes = new SortedMap<Write>();
  /** Of the rows that lie below, those before this key are gone. */
  deletedBelow = "";
  bytes = 0;

  constructor(byteCounter: ByteCounter) {
    this.#byteCounter = byteCounter;
  }

  get isEmpty(): boolean {
    return this.#writes.size === 0 && this.deletedBelow === "";
  }

  /** Undefined: what lies below counts. */
  get(key: string): RowWrite | undefined {
    const write = this.#writes.get(key);
    return write ?? (key < this.deletedBelow ? GONE : undefined);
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
    if (to > this.deletedBelow) this.deletedBelow = to;
  }

  #grow(bytes: number): void {
    this.bytes += bytes;
    this.#byteCounter.bytes += bytes;
  }

  writesIn(range: TextRange): [string, Write][] {
    return this.#writes.range(range);
  }

  unsent(): [string, Write][] {
    return [...this.#writes].filter(([, { isSent }]) => !isSent);
  }

  /** What was written above it. */
  absorb(upper: WriteBuffer): void {
    if (upper.deletedBelow !== "") this.forgetBelow(upper.deletedBelow);
    for (const [key, write] of upper.#writes) this.put(key, write);
  }

  clear(): void {
    this.#writes = new SortedMap();
    this.deletedBelow = "";
    this.#grow(-this.bytes);
  }

  changesOf(store: string): StoreChanges {
    return { store, deletedBelow: this.deletedBelow, written: this.#writes };
  }
}

// Ranges that are read through overlays: what was written there takes the place of what lies below.

type Entry = readonly [key: string, written: RowWrite];

const FIRST_PAGE_ROWS = 32;
const PAGE_ROWS = 512;

/** Page by page, so that a large store can be read while it is being written to. */
function* storedIn(rows: StoredRows, range: TextRange): Iterable<Entry> {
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
function* withBufferedWrites(
  buffer: WriteBuffer,
  lower: Iterable<Entry>,
  range: TextRange,
): Iterable<Entry> {
  const { deletedBelow } = buffer;
  const writes = buffer.writesIn(range);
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
    if (!isReplaced && key >= deletedBelow) yield entry;
  }
  for (; at < writes.length; at++) yield writes[at]!;
}
