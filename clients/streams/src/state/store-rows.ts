// The rows of one store as its task sees them: what was written since the last commit, over what was committed and is not
// saved yet, over what the back end has.

import { assert } from "../../../../protocol/src/base/assert.ts";
import type { Room } from "../cache-room.ts";
import type { StateBackEnd, StoreChanges, StoredRows, Written } from "./backend.ts";
import type { ChangelogRecord, Row, RowCounts, RowRange, Rows, StoreDefinition } from "./store-definition.ts";
import { changelogRecordOf, rowOf } from "./store-definition.ts";
import { bytesOf, textOf } from "./encoding.ts";
import type { Entry, Tally } from "./write-buffer.ts";
import { EVERYTHING, overlaid, Overlay, storedIn } from "./write-buffer.ts";

const MISSING: Written = { value: null, timestamp: -1 };
/** Bytes that were cut out of a larger buffer than this are copied, or a small row keeps a fetched batch alive. */
const SHARED_BYTES_MAX = 65_536;

export type StoreEvents = {
  /** For its changelog. */
  changed(store: string, record: ChangelogRecord): void;
  /** After each write: more waits in memory. */
  grown(): void;
};

type Holding = { flush(): void; clear(): void };

export type StoreRowsOptions = {
  /** Undefined: each write is sent at once. */
  readonly valueRoom: Room | undefined;
  readonly latestMs: number;
  readonly tally: Tally;
};

export class StoreRows implements Rows {
  readonly definition: StoreDefinition;
  readonly #stored: StoredRows;
  readonly #events: StoreEvents;
  readonly valueRoom: Room | undefined;
  #own: Overlay;
  #committed: Overlay;
  #isFlushed = true;
  readonly #holding: Holding[] = [];
  readonly counts: RowCounts = { gets: 0, puts: 0 };
  /** Records of its changelog that were read. */
  restoredCount = 0;
  latestMs: number;
  /** As of the last commit. */
  committedMs: number;

  constructor(
    definition: StoreDefinition,
    backEnd: StateBackEnd,
    events: StoreEvents,
    { valueRoom, latestMs, tally }: StoreRowsOptions,
  ) {
    this.#own = new Overlay(tally);
    this.#committed = new Overlay(tally);
    this.definition = definition;
    this.#stored = backEnd.rowsOf(definition.name);
    this.#events = events;
    this.valueRoom = valueRoom;
    this.latestMs = latestMs;
    this.committedMs = latestMs;
  }

  // ------------------------------------------------------------ for processors

  get(key: Uint8Array): Row | undefined {
    this.counts.gets += 1;
    const name = textOf(key);
    const written = this.#own.get(name) ?? this.#committed.get(name);
    const { value, timestamp } = written ?? this.#stored.get(name) ?? MISSING;
    return value === null ? undefined : { key, value, timestamp };
  }

  *range(range: RowRange): Iterable<Row> {
    this.counts.gets += 1;
    yield* this.#rowsIn(range);
  }

  get isEmpty(): boolean {
    for (const _ of this.#rowsIn({})) return false;
    return true;
  }

  *#rowsIn({ from, to, isDescending = false }: RowRange): Iterable<Row> {
    const range = { from: from && textOf(from), to: to && textOf(to), isDescending };
    let entries: Iterable<Entry> = storedIn(this.#stored, range);
    for (const overlay of [this.#committed, this.#own]) {
      if (!overlay.isEmpty) entries = overlaid(overlay, entries, range);
    }
    for (const [key, { value, timestamp }] of entries) {
      if (value !== null) yield { key: bytesOf(key), value, timestamp };
    }
  }

  put(key: Uint8Array, given: Uint8Array | null, timestamp: number): void {
    this.counts.puts += 1;
    const value = given === null ? null : owned(given);
    this.#own.put(textOf(key), { value, timestamp, isSent: this.valueRoom === undefined });
    if (timestamp > this.latestMs) this.latestMs = timestamp;
    if (this.valueRoom === undefined) this.#send(key, value, timestamp);
    else this.#isFlushed = false;
    this.#events.grown();
  }

  forget(range: RowRange): void {
    if (range.from === undefined) {
      return this.#own.forgetBelow(range.to === undefined ? EVERYTHING : textOf(range.to));
    }
    for (const { key } of this.range(range)) {
      this.#own.put(textOf(key), { value: null, timestamp: -1, isSent: true });
    }
  }

  holdBack(events: Holding): void {
    this.#holding.push(events);
  }

  settle(): void {
    for (const holding of this.#holding) holding.flush();
  }

  // ------------------------------------------------------------ for the task's state

  /** Of several writes of a key the latest. */
  flush(): void {
    this.settle();
    if (this.#isFlushed) return;
    this.#isFlushed = true;
    for (const [key, write] of this.#own.unsent()) {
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
    for (const holding of this.#holding) holding.clear();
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
    if (this.#committed.isEmpty) [this.#own, this.#committed] = [this.#committed, this.#own];
    else this.#committed.absorb(this.#own);
    this.#own.clear();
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
    for (const holding of this.#holding) holding.clear();
    this.#own.clear();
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
