// Kafka's recorded verdicts for each request and set of ACLs, by version range.
//
//   Heartbeat {}  all but READ GROUP  0-4 errorCode=30

import { readFileSync } from "node:fs";
import { join } from "node:path";
import type { Cell } from "./cells.ts";

export const verdictsFile = join(import.meta.dirname, "kafka.tsv");

const keyOf = ({ request, given }: Cell): string => `${request}\t${given}`;

export class RecordedVerdicts {
  /** By request and ACLs, then by version. */
  readonly #verdicts = new Map<string, Map<number, string>>();

  static recorded(): RecordedVerdicts {
    const answers = new RecordedVerdicts();
    for (const line of readFileSync(verdictsFile, "utf8").trimEnd().split("\n")) {
      const [request, given, ...ranges] = line.split("\t");
      const ofVersions = new Map<number, string>();
      for (const range of ranges) {
        const [, from, upTo, verdict] = /^(\d+)-(\d+) (.*)$/.exec(range)!;
        for (let version = Number(from); version <= Number(upTo); version++) {
          ofVersions.set(version, verdict!);
        }
      }
      answers.#verdicts.set(`${request}\t${given}`, ofVersions);
    }
    return answers;
  }

  add(cell: Cell, verdict: string): void {
    const key = keyOf(cell);
    const ofVersions = this.#verdicts.get(key) ?? new Map<number, string>();
    ofVersions.set(cell.version, verdict);
    this.#verdicts.set(key, ofVersions);
  }

  of(cell: Cell): string | undefined {
    return this.#verdicts.get(keyOf(cell))?.get(cell.version);
  }

  toString(): string {
    return [...this.#verdicts]
      .map(([key, ofVersions]) => `${[key, ...rangesOf(ofVersions)].join("\t")}\n`)
      .join("");
  }
}

function rangesOf(ofVersions: ReadonlyMap<number, string>): readonly string[] {
  const ranges: { from: number; upTo: number; verdict: string }[] = [];
  for (const [version, verdict] of ofVersions) {
    const last = ranges.at(-1);
    if (last?.verdict === verdict && last.upTo === version - 1) last.upTo = version;
    else ranges.push({ from: version, upTo: version, verdict });
  }
  return ranges.map(({ from, upTo, verdict }) => `${from}-${upTo} ${verdict}`);
}
