// Results that wait for the next commit: of several updates of a key only the latest goes on, with the value that the
// row had before the first.

import type { Room } from "../cache-room.ts";
import { entryBytes } from "../cache-room.ts";
import type { Change, StreamRecord, Updates } from "../processor.ts";
import { textOf } from "../state/encoding.ts";

type Update<K, V> = StreamRecord<K, Change<V>>;

/** Changed in place: a record that is gone at once costs less than one that stays. */
type Waiting<K, V> = {
  readonly id: unknown;
  readonly key: K;
  readonly oldValue: V | null;
  newValue: V | null;
  timestamp: number;
  headers: Update<K, V>["headers"];
  bytes: number;
  /** Counts up with each update of any key. */
  turn: number;
};

export class CachedUpdates<K, V> implements Updates<K, V> {
  readonly #forward: (update: Update<K, V>) => void;
  readonly #room: Room;
  readonly #waiting = new Map<unknown, Waiting<K, V>>();
  #turn = 0;

  constructor(forward: (update: Update<K, V>) => void, room: Room) {
    this.#forward = forward;
    this.#room = room;
  }

  forward({ key, value, timestamp, headers }: Update<K, V>): void {
    const { newValue, oldValue } = value;
    const id = identityOf(key);
    const turn = (this.#turn += 1);
    const bytes = entryBytes(newValue);
    const waiting = this.#waiting.get(id);
    this.#room.bytes += bytes - (waiting?.bytes ?? 0);
    if (waiting !== undefined) {
      waiting.newValue = newValue;
      waiting.bytes = bytes;
      waiting.timestamp = timestamp;
      waiting.headers = headers;
      waiting.turn = turn;
      return;
    }
    this.#waiting.set(id, { id, key, oldValue, newValue, timestamp, headers, bytes, turn });
    if (this.#room.isOver) this.#send(Math.ceil(this.#waiting.size / 4));
  }

  waiting(key: K): Change<V> | undefined {
    const waiting = this.#waiting.get(identityOf(key));
    return waiting && { newValue: waiting.newValue, oldValue: waiting.oldValue };
  }

  /** Everything that waits, and what comes of it meanwhile. */
  flush(): void {
    while (this.#waiting.size > 0) this.#send(this.#waiting.size);
  }

  /** Nobody is to hear of it. */
  clear(): void {
    for (const { bytes } of this.#waiting.values()) this.#room.bytes -= bytes;
    this.#waiting.clear();
  }

  #send(count: number): void {
    for (const waiting of this.#oldest(count)) {
      const { key, newValue, oldValue, timestamp, headers } = waiting;
      if (!this.#waiting.delete(waiting.id)) continue;
      this.#room.bytes -= waiting.bytes;
      // A row that has come and gone since the last commit never was.
      if (newValue === null && oldValue === null) continue;
      this.#forward({ key, value: { newValue, oldValue }, timestamp, headers });
    }
  }

  /** Those that were updated longest ago, in this order. */
  #oldest(count: number): Waiting<K, V>[] {
    let oldest = [...this.#waiting.values()];
    if (count < oldest.length) {
      const lastTurn = Float64Array.from(oldest, ({ turn }) => turn).sort()[count - 1]!;
      oldest = oldest.filter(({ turn }) => turn <= lastTurn);
    }
    return oldest.sort((one, other) => one.turn - other.turn);
  }
}

function identityOf(key: unknown): unknown {
  if (typeof key === "string") return key;
  if (key instanceof Uint8Array) return textOf(key);
  return typeof key === "object" ? JSON.stringify(key) : key;
}
