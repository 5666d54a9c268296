// Deterministic input records for the streams benchmark.

import type { Workload } from "./workloads.ts";

/** Number of distinct keys in tables and windows. */
const KEYS = 100_000;
const WORDS_OF_LINE = 5;
const LINES = 50_000;
const START_MS = 1_700_000_000_000;

export type Input = {
  readonly key: Uint8Array | null;
  readonly value: Uint8Array;
  readonly timestamp: number;
};

/** Draws from a skewed distribution: a few words are common and most are rare. */
function wordAt(index: number): string {
  const draw = ((index * 2_654_435_761) >>> 0) / 2 ** 32;
  return `word${Math.floor(KEYS * draw ** 3)}`;
}

function lineAt(index: number): string {
  const at = index * WORDS_OF_LINE;
  return Array.from({ length: WORDS_OF_LINE }, (_, word) => wordAt(at + word)).join(" ");
}

const values: Readonly<Record<Workload, (index: number) => string>> = {
  map: (index) => `value ${index} `.padEnd(100, "abcdefgh "),
  "word-count": lineAt,
  "windowed-count": (index) => `value ${index} `.padEnd(100, "abcdefgh "),
  table: (index) => `value ${index} `.padEnd(1_024, "abcdefgh "),
};

/** Returns the number of records that reach the stores per input record. */
export function fanOut(workload: Workload): number {
  return workload === "word-count" ? WORDS_OF_LINE : 1;
}

/** Returns a generator of input records. Timestamps are 1 ms apart, so a window holds thousands. */
export function inputsOf(workload: Workload): (from: number, count: number) => Input[] {
  const known = Array.from({ length: LINES }, (_, index) => Buffer.from(values[workload](index)));
  const keyAt = (index: number): Uint8Array | null => {
    if (workload === "table") return Buffer.from(`key-${(index * 7_919) % KEYS}`);
    return workload === "windowed-count" ? Buffer.from(wordAt(index)) : null;
  };
  return (from, count) =>
    Array.from({ length: count }, (_, at) => {
      const index = from + at;
      return { key: keyAt(index), value: known[index % LINES]!, timestamp: START_MS + index };
    });
}
