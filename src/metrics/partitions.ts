// All replicas of a node. Those of so many topics have series of their own, the others are summed.

import type { PartitionsReading } from "../actors/meter/messages.ts";
import type { PartitionRow } from "../actors/meter/rows.ts";
import { PartitionRows } from "../actors/meter/rows.ts";
import type { BoundedNames } from "./cardinality.ts";

export type OfPartition = (partition: PartitionRow) => number;

export class Partitions {
  readonly #rows: PartitionRows;
  /** Rows of those with series of their own, and of the others. */
  #exported: Uint32Array = new Uint32Array(0);
  #others: Uint32Array = new Uint32Array(0);

  constructor(readings: readonly PartitionsReading[]) {
    this.#rows = new PartitionRows(readings);
  }

  get topics(): readonly string[] {
    return this.#rows.topics;
  }

  /** Which topics have series is known when all of them are. */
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

  /** Of each that has series of its own. */
  exported(of: OfPartition): Float64Array {
    const values = new Float64Array(this.#exported.length);
    for (let at = 0; at < values.length; at++) values[at] = of(this.#rows.at(this.#exported[at]!));
    return values;
  }

  eachExported(look: (partition: PartitionRow) => void): void {
    for (const row of this.#exported) look(this.#rows.at(row));
  }

  /** Over all replicas, as are the next two. */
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

// Samples of partitions as text, which is most of all text. Most numbers are what they were at the last scrape, so the text
// of a metric is kept, and written anew only when one of its numbers has changed.

/** Of each metric its text and the numbers in it, for so many bytes: some 20,000 partitions. The rest is written each time. */
const KEPT_BYTES_MAX = 32 * 2 ** 20;
/** Encoded when it has grown to this: larger texts are slower to put together. */
const CHUNK_CHARACTERS = 1 << 14;
/** A blank, a number, the end of the line. */
const VALUE_CHARACTERS_MAX = 32;

type Lines = { readonly values: Float64Array; readonly text: Uint8Array };

const encoder = new TextEncoder();

export class PartitionLines {
  /** Of each partition. */
  #labels: readonly string[] = [];
  #labelCharacters = 0;
  /** By the metric's name. */
  readonly #kept = new Map<string, Lines>();
  #keptBytes = 0;

  /** Before the lines of a scrape are asked for. A partition that comes or goes changes them all. */
  follow(partitions: Partitions): void {
    const labels: string[] = [];
    partitions.eachExported(({ partition, topic }) => {
      // Topics have no characters that would have to be escaped.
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

  /** Whoever sends the text may still be at it when the next one is written, so none is changed. */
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
