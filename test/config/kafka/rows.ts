// Reads and writes the recorded results in this folder. Each line has a key, a result, and all
// values that produce it.

import { readFileSync, writeFileSync } from "node:fs";

export type Row = {
  /** `start`, `broker`, `all brokers`, `topic` or `group`. */
  readonly level: string;
  readonly name: string;
  readonly value: string;
  /** `ok`, or the error message. */
  readonly verdict: string;
};

/** Strips the key, the value and the exception class from an error message. */
export function reasonOf(name: string, verdict: string): string {
  return verdict
    .replace(/^requirement failed: /, "")
    .replace(/^Invalid value org\.apache\.kafka\.common\.config\.ConfigException: /, "")
    .replace(/ for configuration Invalid dynamic configuration$/, "")
    .replaceAll(/\s+/g, " ")
    .replace(new RegExp(`^Invalid value .*for configuration ${name.replaceAll(".", "\\.")}: `), "");
}

export function writeRows(file: string, heading: string, rows: readonly Row[]): void {
  const lines = new Map<string, string[]>();
  for (const { level, name, value, verdict } of rows) {
    const key = [level, name, reasonOf(name, verdict).replaceAll(`=${value},`, "=VALUE,")];
    const line = key.join("\t");
    lines.set(line, [...(lines.get(line) ?? []), value]);
  }
  const text = [...lines].map(([line, values]) => `${line}\t${values.join("|")}\n`);
  writeFileSync(file, `# ${heading} a key; level, key, verdict, values.\n${text.join("")}`);
}

export function readRows(file: string): readonly Row[] {
  const lines = readFileSync(file, "utf8").trimEnd().split("\n");
  return lines
    .filter((line) => !line.startsWith("#"))
    .flatMap((line) => {
      const [level = "", name = "", verdict = "", values = ""] = line.split("\t");
      return values.split("|").map((value): Row => ({
        level,
        name,
        value,
        verdict: verdict.replaceAll("=VALUE,", `=${value},`),
      }));
    });
}
