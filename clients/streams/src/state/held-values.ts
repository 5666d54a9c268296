// Values that a store keeps as they are for a while: they become bytes once for each commit, not for each record. Two
// halves, as in recent-rows.ts.

import type { Room } from "../cache-room.ts";
import { entryBytes } from "../cache-room.ts";
import type { RowCounts } from "./rows.ts";

/** None of them is long. */
const VALUE_BYTES = entryBytes(0);
/** Where other stores take all the room, too. */
const HALF_MIN = 1_000;

export type HeldValue<K, V> = {
  readonly key: K;
  /** `null`: there is no such row. */
  value: V | null;
  timestamp: number;
  isWritten: boolean;
};

export class HeldValues<K, V> {
  readonly #write: (held: HeldValue<K, V>) => void;
  /** For the younger halves of all stores. */
  readonly #room: Room;
  readonly #counts: RowCounts;
  #young = new Map<K, HeldValue<K, V>>();
  #old = new Map<K, HeldValue<K, V>>();
  #unwritten: HeldValue<K, V>[] = [];
  /** Most values are written right after they were read. */
  #last: HeldValue<K, V> | undefined;

  constructor(room: Room, counts: RowCounts, write: (held: HeldValue<K, V>) => void) {
    this.#room = room;
    this.#counts = counts;
    this.#write = write;
  }

  get(key: K): HeldValue<K, V> | undefined {
    let held = this.#young.get(key);
    if (held === undefined) {
      held = this.#old.get(key);
      if (held === undefined) return undefined;
      this.#add(held);
    }
    this.#last = held;
    return held;
  }

  /** What was read. */
  keep(key: K, value: V | null, timestamp: number): void {
    this.#add({ key, value, timestamp, isWritten: true });
  }

  put(key: K, value: V | null, timestamp: number): void {
    let held = this.#last?.key === key ? this.#last : this.get(key);
    if (held === undefined) {
      held = { key, value, timestamp, isWritten: true };
      this.#add(held);
    } else {
      held.value = value;
      held.timestamp = timestamp;
    }
    if (!held.isWritten) {
      // The others are counted as they are written.
      this.#counts.puts += 1;
      return;
    }
    held.isWritten = false;
    this.#unwritten.push(held);
  }

  /** One that the younger half does not have. */
  #add(held: HeldValue<K, V>): void {
    this.#young.set(held.key, held);
    this.#last = held;
    this.#room.bytes += VALUE_BYTES;
    if (!this.#room.isOver || this.#young.size < HALF_MIN) return;
    this.flush();
    this.#room.bytes -= this.#young.size * VALUE_BYTES;
    this.#old = this.#young;
    this.#young = new Map();
  }

  flush(): void {
    const unwritten = this.#unwritten;
    this.#unwritten = [];
    for (const held of unwritten) {
      held.isWritten = true;
      this.#write(held);
    }
  }

  delete(key: K): void {
    if (this.#young.delete(key)) this.#room.bytes -= VALUE_BYTES;
    this.#old.delete(key);
    this.#last = undefined;
  }

  /** Somebody else has changed the rows. */
  clear(): void {
    this.#room.bytes -= this.#young.size * VALUE_BYTES;
    this.#young = new Map();
    this.#old = new Map();
    this.#unwritten = [];
    this.#last = undefined;
  }
}
