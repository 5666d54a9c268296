// Per-partition metrics for all replicas on a node. Partitions of a limited number of topics get
// their own series, and the rest are summed.

import type { PartitionsReading } from "../actors/meter/messages.ts";
import type { PartitionRow } from "../actors/meter/rows.ts";
import { PartitionRows } from "../actors/meter/rows.ts";
import type { BoundedNames } from "./cardinality.ts";

export type OfPartition = (partition: PartitionRow) => number;

export class Partitions {
  readonly #rows: PartitionRows;
  /** Row indexes of the partitions with their own series, and of the rest. */
  #exported: Uint32Array = new Uint32Array(0);
  #others: Uint32Array = new Uint32Array(0);

  constructor(readings: readonly PartitionsReading[]) {
    this.#rows = new PartitionRows(readings);
  }

  get topics(): readonly string[] {
    return this.#rows.topics;
  }

  /** Splits the rows. Call it once `names` knows all topics. */
  divide(names: BoundedNames): void {
    const isExported = this.topics.map((topic) => names.of(topic) === topic);
    const rows = Uint32Array.from({ length: this.#rows.length }, (_, row) => row);
    this.#exported = rows.filter((row) => isExported[this.#rows.topicAt(row)]);
    this.#others = rows.filter((row) => !isExported[this.#rows.topicAt(row)]);
  }

  get hasOthers(): boolean {
    return this.#others.length > 0;
  }

  sumOfOthers(of: OfPartition): number {
    return this.#others.reduce((sum, row) => sum + of(this.#rows.at(row)), 0);
  }

  /** Returns one value for each partition that has its own series. */
  exported(of: OfPartition): Float64Array {
    const values = new Float64Array(this.#exported.length);
    for (let at = 0; at < values.length; at++) values[at] = of(this.#rows.at(this.#exported[at]!));
    return values;
  }

  eachExported(look: (partition: PartitionRow) => void): void {
    for (const row of this.#exported) look(this.#rows.at(row));
  }

  /** `sum`, `count` and `most` cover all replicas. */
  sum(of: OfPartition): number {
    let sum = 0;
    for (let row = 0; row < this.#rows.length; row++) sum += of(this.#rows.at(row));
    return sum;
  }

  count(holds: (partition: PartitionRow) => boolean): number {
    return this.sum((partition) => Number(holds(partition)));
  }

  most(of: OfPartition): number {
    let most = 0;
    for (let row = 0; row < this.#rows.length; row++) most = Math.max(most, of(this.#rows.at(row)));
    return most;
  }
}

// ------------------------------------------------------------ cached text
//
// Partition samples are most of a scrape, and most values don't change between scrapes. Each
// metric's text is cached and rebuilt only when one of its values changes.

/**
 * Cache limit, enough for about 20,000 partitions. Metrics that don't fit are rebuilt every time.
 */
const KEPT_BYTES_MAX = 32 * 2 ** 20;
/** Encode the text in chunks of this size, because building longer strings is slower. */
const CHUNK_CHARACTERS = 1 << 14;
/** Room for a space, a number and a newline. */
const VALUE_CHARACTERS_MAX = 32;

type Lines = { readonly values: Float64Array; readonly text: Uint8Array };

const encoder = new TextEncoder();

export class PartitionLines {
  /** Label text of each partition. */
  #labels: readonly string[] = [];
  #labelCharacters = 0;
  /** Keyed by metric name. */
  readonly #kept = new Map<string, Lines>();
  #keptBytes = 0;

  /** Call before each scrape. Adding or removing a partition clears the cache. */
  follow(partitions: Partitions): void {
    const labels: string[] = [];
    partitions.eachExported(({ partition, topic }) => {
      // Topic names never need escaping.
      labels.push(`{partition="${partition}",topic="${topic}"}`);
    });
    const { length } = this.#labels;
    if (length === labels.length && labels.every((text, at) => text === this.#labels[at])) return;
    this.forget();
    this.#labels = labels;
    this.#labelCharacters = labels.reduce((sum, text) => sum + text.length, 0);
  }

  forget(): void {
    this.#labels = [];
    this.#kept.clear();
    this.#keptBytes = 0;
  }

  /**
   * Never modifies text that it has returned, because an earlier response may still be sending it.
   */
  of(name: string, values: Float64Array): Uint8Array {
    const last = this.#kept.get(name);
    if (last !== undefined && isSame(last.values, values)) return last.text;
    const lines = { values, text: this.#write(name, values) };
    this.#keep(name, last, lines);
    return lines.text;
  }

  #keep(name: string, last: Lines | undefined, lines: Lines): void {
    const bytes = this.#keptBytes - sizeOf(last) + sizeOf(lines);
    if (bytes > KEPT_BYTES_MAX) return;
    this.#kept.set(name, lines);
    this.#keptBytes = bytes;
  }

  #write(name: string, values: Float64Array): Uint8Array {
    const lineMax = name.length + VALUE_CHARACTERS_MAX;
    const room = new Uint8Array(this.#labelCharacters + values.length * lineMax);
    let at = 0;
    let text = "";
    for (const [row, value] of values.entries()) {
      if (!Number.isNaN(value)) text += name + this.#labels[row]! + " " + value + "\n";
      if (text.length < CHUNK_CHARACTERS) continue;
      at += encoder.encodeInto(text, room.subarray(at)).written;
      text = "";
    }
    at += encoder.encodeInto(text, room.subarray(at)).written;
    return room.slice(0, at);
  }
}

function sizeOf(lines: Lines | undefined): number {
  return lines === undefined ? 0 : lines.text.length + lines.values.byteLength;
}

function isSame(one: Float64Array, other: Float64Array): boolean {
  for (let at = 0; at < one.length; at++) {
    const [a, b] = [one[at]!, other[at]!];
    if (a !== b && !(Number.isNaN(a) && Number.isNaN(b))) return false;
  }
  return true;
}
