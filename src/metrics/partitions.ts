// All replicas of a node. Those of so many topics have series of their own, the others are summed.

import type { PartitionsReading } from "../actors/meter/messages.ts";
import type { PartitionRow } from "../actors/meter/rows.ts";
import { PartitionRows } from "../actors/meter/rows.ts";
import type { BoundedNames } from "./bounded-names.ts";

export type OfPartition = (partition: PartitionRow) => number;

export class Partitions {
  readonly #rows: PartitionRows;
  /** Rows of those with series of their own, and of the others. */
  #told: Uint32Array = new Uint32Array(0);
  #others: Uint32Array = new Uint32Array(0);

  constructor(readings: readonly PartitionsReading[]) {
    this.#rows = new PartitionRows(readings);
  }

  get topics(): readonly string[] {
    return this.#rows.topics;
  }

  /** Which topics have series is known when all of them are. */
  divide(names: BoundedNames): void {
    const isTold = this.topics.map((topic) => names.of(topic) === topic);
    const rows = Uint32Array.from({ length: this.#rows.length }, (_, row) => row);
    this.#told = rows.filter((row) => isTold[this.#rows.topicAt(row)]);
    this.#others = rows.filter((row) => !isTold[this.#rows.topicAt(row)]);
  }

  get hasOthers(): boolean {
    return this.#others.length > 0;
  }

  sumOfOthers(of: OfPartition): number {
    return this.#others.reduce((sum, row) => sum + of(this.#rows.at(row)), 0);
  }

  /** Of each that has series of its own. */
  told(of: OfPartition): Float64Array {
    const values = new Float64Array(this.#told.length);
    for (let at = 0; at < values.length; at++) values[at] = of(this.#rows.at(this.#told[at]!));
    return values;
  }

  eachTold(look: (partition: PartitionRow) => void): void {
    for (const row of this.#told) look(this.#rows.at(row));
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
