// One store's rows as its task sees them, in three layers: uncommitted writes, over committed but
// unsaved writes, over the backend.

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
/**
 * Slices of buffers larger than this are copied, so that a small row doesn't keep a fetched batch
 * alive.
 */
const SHARED_BYTES_MAX = 65_536;

type StoreEvents = {
  /** Called with each changelog record. */
  changed(store: string, record: ChangelogRecord): void;
  /** Called after each write. */
  grown(): void;
};

type StoreCache = { flush(): void; clear(): void };

type StoreRowsOptions = {
  /** If undefined, each write goes to the changelog immediately. */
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
  /** Number of changelog records restored. */
  restoredCount = 0;
  latestMs: number;
  /** `latestMs` as of the last commit. */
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

  // ------------------------------------------------------------ for TaskState

  /** Sends the latest write of each key to the changelog. */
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

  /**
   * Applies changelog records that follow the committed rows. Values aren't copied out of the fetch
   * buffer.
   */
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

  /** True if the backend has all committed writes. */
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

  /** Deletes all rows, including committed ones. */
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

// ------------------------------------------------------------ write buffers

/** `isSent` is false until the write has been sent to the changelog. */
type Write = RowWrite & { isSent: boolean };

/** Approximate overhead of an entry. */
const ENTRY_BYTES = 200;

const GONE: RowWrite = { value: null, timestamp: -1 };

/** Bytes held by all write buffers of a task. */
export type ByteCounter = { bytes: number };

/**
 * Writes that the backend doesn't have yet: the latest per key, and a bound below which all keys
 * are deleted.
 */
class WriteBuffer {
  readonly #byteCounter: ByteCounter;
  #writes = new SortedMap<Write>();
  /** Rows in lower layers with smaller keys are deleted. */
  deletedBelow = "";
  bytes = 0;

  constructor(byteCounter: ByteCounter) {
    this.#byteCounter = byteCounter;
  }

  get isEmpty(): boolean {
    return this.#writes.size === 0 && this.deletedBelow === "";
  }

  /** Returns undefined if the lower layer decides. */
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

  /** Merges in the writes of the layer above. */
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

// ------------------------------------------------------------ range reads

type Entry = readonly [key: string, written: RowWrite];

const FIRST_PAGE_ROWS = 32;
const PAGE_ROWS = 512;

/** Reads in pages, so that a large store can be written to during the scan. */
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

/** Merges a snapshot of the buffer's writes into `lower`. Deleted rows are included. */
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
