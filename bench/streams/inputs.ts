// Records that the benchmark of gofka/streams reads: the same every time.

import type { Workload } from "./workloads.ts";

/** Rows of a table, and keys of windows. */
const KEYS = 100_000;
const WORDS_OF_LINE = 5;
const LINES = 50_000;
const START_MS = 1_700_000_000_000;

export type Input = {
  readonly key: Uint8Array | null;
  readonly value: Uint8Array;
  readonly timestamp: number;
};

/** Few words are used often, and many seldom. */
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

/** How many records come as far as the stores for each that is read. */
export function fanOut(workload: Workload): number {
  return workload === "word-count" ? WORDS_OF_LINE : 1;
}

/** So many records from the first on. One comes a millisecond, so that a window has thousands of them. */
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
