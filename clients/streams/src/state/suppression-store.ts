// The latest update of each key that is held back, in the order in which they may go on. The order is in memory, and made
// anew from the rows when a task starts.

import { OrderedHeap } from "../../../../protocol/src/base/ordered-heap.ts";
import type { Change, RecordPlace, StreamRecord } from "../record.ts";
import type { Serde } from "../serdes.ts";
import type { HeldUpdate } from "./held-update.ts";
import { readUpdate, timestampOfUpdate, withMark, writtenUpdate } from "./held-update.ts";
import { textOf } from "./key-text.ts";
import type { Row, Rows } from "./rows.ts";
import type { KeyLayout, StoreDefinition } from "./store-definition.ts";

type Update<K, V> = StreamRecord<K, Change<V>>;

export interface SuppressionStore<K, V> {
  /** How many keys are held back, and in how many bytes. */
  readonly size: number;
  readonly byteLength: number;
  /** The time by which the first one is in order; undefined: there is none. */
  readonly firstMs: number | undefined;
  /** The latest timestamp of an update; -1 before the first. */
  readonly recordTimeMs: number;
  /** A key that is held back already keeps its turn. `initial`: what a row is taken to have been before it was there. */
  hold(
    timeMs: number,
    update: Update<K, V>,
    place: RecordPlace | undefined,
    initial?: () => V,
  ): void;
  takeFirst(): Update<K, V> | undefined;
  /** What those who got the last update of this key know; undefined: it is not held back. */
  sentValueOf(key: K): { readonly value: V | null } | undefined;
}

type Serdes<K, V> = { readonly key: Serde<K>; readonly value: Serde<V> };

/** Kafka Streams' mark for the third version of such rows. */
const VERSION = { key: "v", value: Uint8Array.of(3) };

const layout: KeyLayout = {
  rowOrder: "sent values are marked",
  rowKey: (key) => key,
  changelogKey: (key) => key,
  rowValue: (value, timestamp) => value && withMark(value, timestamp),
  rowTimestamp: (value) => (value === null ? -1 : timestampOfUpdate(value)),
};

export function suppressionStore<K, V>(
  name: string,
  serdes: Serdes<K, V>,
): StoreDefinition<SuppressionStore<K, V>> {
  return {
    name,
    changelog: { cleanupPolicy: "compact", isStampedWhenSent: true, headers: [VERSION] },
    layout,
    open: ({ rows }) => new SuppressedRows(rows, serdes),
  };
}

type Turn = { readonly timeMs: number; readonly id: string; readonly key: Uint8Array };

class SuppressedRows<K, V> implements SuppressionStore<K, V> {
  readonly #rows: Rows;
  readonly #serdes: Serdes<K, V>;
  readonly #turns = new OrderedHeap<Turn>((a, b) =>
    a.timeMs === b.timeMs ? a.id < b.id : a.timeMs < b.timeMs,
  );
  byteLength = 0;

  constructor(rows: Rows, serdes: Serdes<K, V>) {
    this.#rows = rows;
    this.#serdes = serdes;
    for (const row of rows.range({})) this.#add(row.key, readUpdate(row.value).timeMs, row);
  }

  get size(): number {
    return this.#turns.size;
  }

  get firstMs(): number | undefined {
    return this.#turns.peek()?.timeMs;
  }

  get recordTimeMs(): number {
    return this.#rows.latestMs;
  }

  hold(
    timeMs: number,
    update: Update<K, V>,
    place: RecordPlace | undefined,
    initial?: () => V,
  ): void {
    const { timestamp, headers } = update;
    const key = this.#serdes.key.serialize(update.key);
    const before = this.#rows.get(key);
    const held = before && readUpdate(before.value);
    const wasThere = held !== undefined || update.value.oldValue !== null;
    const oldValue = this.#bytesOf(wasThere ? update.value.oldValue : (initial?.() ?? null));
    const newValue = this.#bytesOf(update.value.newValue);
    const { sentValue, wasSent } = held ?? { sentValue: oldValue, wasSent: wasThere };
    const value = writtenUpdate({
      ...{ timestamp, place, headers, sentValue, wasSent, oldValue, newValue },
      timeMs: held?.timeMs ?? timeMs,
    });
    this.#rows.put(key, value, timestamp);
    if (before === undefined) this.#add(key, timeMs, { key, value });
    else this.byteLength += value.byteLength - before.value.byteLength;
  }

  takeFirst(): Update<K, V> | undefined {
    const turn = this.#turns.pop();
    if (turn === undefined) return undefined;
    const row = this.#rows.get(turn.key)!;
    this.byteLength -= sizeOf(row);
    this.#rows.put(turn.key, null, this.#rows.latestMs);
    const held = readUpdate(row.value);
    const { timestamp, headers } = held;
    // Those behind it have never heard of the values in between.
    const change = { newValue: this.#valueOf(held.newValue), oldValue: this.#sentValueOf(held) };
    return { key: this.#serdes.key.deserialize(turn.key), value: change, timestamp, headers };
  }

  sentValueOf(key: K): { readonly value: V | null } | undefined {
    const row = this.#rows.get(this.#serdes.key.serialize(key));
    return row && { value: this.#sentValueOf(readUpdate(row.value)) };
  }

  #sentValueOf({ sentValue, wasSent }: HeldUpdate): V | null {
    return wasSent ? this.#valueOf(sentValue) : null;
  }

  #add(key: Uint8Array, timeMs: number, row: Pick<Row, "key" | "value">): void {
    this.#turns.push({ timeMs, id: textOf(key), key });
    this.byteLength += sizeOf(row);
  }

  #bytesOf(value: V | null): Uint8Array | null {
    return value === null ? null : this.#serdes.value.serialize(value);
  }

  #valueOf(bytes: Uint8Array | null): V | null {
    return bytes === null ? null : this.#serdes.value.deserialize(bytes);
  }
}

function sizeOf({ key, value }: Pick<Row, "key" | "value">): number {
  return key.byteLength + value.byteLength;
}
