// What a coordinator's partition adds up to: the newest record of every key, by whose it is. Nobody here
// knows what the records mean; a key only tells the id of the group, or the transaction, that it belongs to.
//
// Records that are part of a transaction count from its commit marker on, and never when it aborts. Of two
// records of a key the later one in the log is right, whenever they come to count
// (`OffsetMetadataManager.replayEndTransactionMarker`).

import {
  batchSizeAt,
  isControl,
  isTransactional,
  lastOffsetOf,
  producerIdOf,
  recordsOf,
} from "../../../protocol/src/kafka/record-batch.ts";
import { Reader, WireError } from "../../../protocol/src/kafka/wire.ts";
import type { StoredRecord } from "./records.ts";

/** One character per byte, so that a key of any bytes can be looked up. */
const bytewise = new TextDecoder("latin1");

const ABORT = 0;
const COMMIT = 1;

/** Whose a record is, by its key; undefined when the key does not tell. */
export type IdOf = (key: Uint8Array) => string | undefined;

type Entry = {
  readonly id: string;
  readonly key: Uint8Array;
  /** null: a tombstone that is later than what a transaction under way has for the key. */
  value: Uint8Array | null;
  offset: number;
};
type Entries = Map<string, Entry>;

export class Replay {
  readonly #idOf: IdOf;
  readonly #entries: Entries = new Map();
  /** What transactions that have not ended have written, by producer id. */
  readonly #open = new Map<number, Entries>();
  records = 0;
  /** Records that name nobody. */
  unreadable = 0;

  constructor(idOf: IdOf) {
    this.#idOf = idOf;
  }

  /** Whole batches, in the order of the log. Where the next one begins. */
  add(batches: Uint8Array, fromOffset: number): number {
    let next = fromOffset;
    for (let at = 0; at < batches.byteLength;) {
      const size = batchSizeAt(batches, at);
      if (size <= 0) break;
      next = lastOffsetOf(batches, at) + 1;
      if (isControl(batches, at)) this.#endTransaction(batches, at);
      else this.#addBatch(batches, at, fromOffset);
      at += size;
    }
    return next;
  }

  #addBatch(batches: Uint8Array, at: number, fromOffset: number): void {
    const entries = isTransactional(batches, at)
      ? this.#openOf(producerIdOf(batches, at))
      : this.#entries;
    for (const { offset, key, value } of recordsOf(batches, at)) {
      if (offset < fromOffset) continue;
      this.records += 1;
      if (key === null) this.unreadable += 1;
      else this.#put(entries, key, value, offset);
    }
  }

  #openOf(producerId: number): Entries {
    let entries = this.#open.get(producerId);
    if (entries === undefined) {
      entries = new Map();
      this.#open.set(producerId, entries);
    }
    return entries;
  }

  /** Most records are of keys that are known already: they cost one look. */
  #put(entries: Entries, key: Uint8Array, value: Uint8Array | null, offset: number): void {
    const name = bytewise.decode(key);
    const known = entries.get(name);
    if (known !== undefined) {
      if (value === null && this.#open.size === 0) return void entries.delete(name);
      known.value = value;
      known.offset = offset;
      return;
    }
    const id = this.#idOf(key);
    if (id === undefined) this.unreadable += 1;
    else if (value !== null || this.#open.size > 0) entries.set(name, { id, key, value, offset });
  }

  #endTransaction(batches: Uint8Array, at: number): void {
    const producerId = producerIdOf(batches, at);
    const entries = this.#open.get(producerId);
    if (entries === undefined) return;
    const type = markerTypeOf(batches, at);
    if (type !== COMMIT && type !== ABORT) return;
    this.#open.delete(producerId);
    if (type === ABORT) return;
    for (const [name, entry] of entries) {
      if ((this.#entries.get(name)?.offset ?? -1) < entry.offset) this.#entries.set(name, entry);
    }
  }

  /** Each id that has anything, with its records in the order in which they were written. */
  *byId(): Generator<readonly [id: string, records: readonly StoredRecord[]]> {
    const byId = new Map<string, StoredRecord[]>();
    const add = ({ id, key, value, offset }: Entry, producerId?: number): void => {
      if (value === null) return;
      const record = { key, value, offset, ...(producerId === undefined ? {} : { producerId }) };
      const records = byId.get(id);
      if (records === undefined) byId.set(id, [record]);
      else records.push(record);
    };
    for (const entry of this.#entries.values()) add(entry);
    for (const [producerId, entries] of this.#open) {
      for (const [name, entry] of entries) {
        if (!this.#isGone(name, entry)) add(entry, producerId);
      }
    }
    for (const [id, records] of byId) {
      yield [id, records.toSorted((a, b) => a.offset - b.offset)];
    }
  }

  /** A tombstone is for all that was written before it, in transactions as well. */
  #isGone(name: string, { offset }: Entry): boolean {
    const counted = this.#entries.get(name);
    return counted !== undefined && counted.value === null && counted.offset > offset;
  }
}

/** Of the control record; compaction may have left none. */
function markerTypeOf(batches: Uint8Array, at: number): number | undefined {
  for (const { key } of recordsOf(batches, at)) {
    if (key !== null && key.byteLength >= 4) return new Reader(key.subarray(2)).int16();
  }
  return undefined;
}

/** Most of Kafka's coordinators begin a key with its type, and go on with the id. */
export function idAfterType(key: Uint8Array): string | undefined {
  try {
    const reader = new Reader(key);
    reader.int16();
    return reader.string();
  } catch (error) {
    if (error instanceof WireError) return undefined;
    throw error;
  }
}
