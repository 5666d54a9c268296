// Reduces a coordinator's partition to the latest record for each key, grouped by group ID or
// transactional ID. Values are opaque here.
//
// Transactional records take effect at their commit marker and are dropped on abort. The record
// that is later in the log wins, no matter when its transaction commits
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

/** Decodes one character per byte, so that any key can be used in a Map. */
const bytewise = new TextDecoder("latin1");

const ABORT = 0;
const COMMIT = 1;

/** Extracts the owning ID from a key. Returns undefined if the key is malformed. */
export type IdOf = (key: Uint8Array) => string | undefined;

type Entry = {
  readonly id: string;
  readonly key: Uint8Array;
  /**
   * Null for a tombstone, which is kept because it may override a record in an open transaction.
   */
  value: Uint8Array | null;
  offset: number;
};
type Entries = Map<string, Entry>;

export class Replay {
  readonly #idOf: IdOf;
  readonly #entries: Entries = new Map();
  /** Producer ID -> records of its open transaction. */
  readonly #open = new Map<number, Entries>();
  #records = 0;
  #unreadable = 0;

  constructor(idOf: IdOf) {
    this.#idOf = idOf;
  }

  get records(): number {
    return this.#records;
  }

  /** Number of records whose key has no ID. */
  get unreadable(): number {
    return this.#unreadable;
  }

  /** Adds whole batches, in log order. Returns the next offset to fetch. */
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
      this.#records += 1;
      if (key === null) this.#unreadable += 1;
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

  /** Most records repeat a known key, and cost a single lookup. */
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
    if (id === undefined) this.#unreadable += 1;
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

  /** Yields each ID with its records in log order. */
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

  /** A tombstone deletes all earlier records for its key, including those in open transactions. */
  #isGone(name: string, { offset }: Entry): boolean {
    const counted = this.#entries.get(name);
    return counted !== undefined && counted.value === null && counted.offset > offset;
  }
}

/** Returns undefined if compaction has removed the control record. */
function markerTypeOf(batches: Uint8Array, at: number): number | undefined {
  for (const { key } of recordsOf(batches, at)) {
    if (key !== null && key.byteLength >= 4) return new Reader(key.subarray(2)).int16();
  }
  return undefined;
}

/** Reads the ID from a key that starts with a record type and a string, as most of Kafka's do. */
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
