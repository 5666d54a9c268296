// Recorded output of Kafka Streams, for comparing without Java. Each case is regenerated from its
// seed.

import { createHash } from "node:crypto";
import { readFileSync, writeFileSync } from "node:fs";
import type { Case } from "./random-case.ts";
import type { CaseOutput } from "./written.ts";

export type RecordedCase = {
  readonly seed: number;
  readonly isOfTables: boolean;
  /**
   * Digest of the case. If it differs, the generator has changed and the case must be recorded
   * again.
   */
  readonly case: string;
  readonly written: CaseOutput;
};

const file = new URL("recorded.jsonl", import.meta.url);

export function digestOf({ topology, inputs }: Case): string {
  return createHash("sha256")
    .update(JSON.stringify([topology, inputs]))
    .digest("hex")
    .slice(0, 8);
}

export function readRecorded(): RecordedCase[] {
  const lines = readFileSync(file, "utf8").split("\n").filter(Boolean);
  return lines.map((line) => JSON.parse(line) as RecordedCase);
}

/** Replaces the recorded cases of the same kind. */
export function writeRecorded(cases: readonly RecordedCase[]): void {
  const others = readRecorded().filter(({ isOfTables }) => isOfTables !== cases[0]?.isOfTables);
  const lines = [...others, ...cases].map((each) => `${JSON.stringify(each)}\n`);
  writeFileSync(file, lines.join(""));
}
