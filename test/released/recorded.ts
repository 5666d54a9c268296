// Reads the files that record.ts has written for released versions.

import { existsSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";

/** Root of the current version. */
export const root = join(import.meta.dirname, "../..");

/** Maps each file of recorded types to its module. */
export const modules = {
  "types.txt": "gofka",
  "client-types.txt": "gofka/client",
  "streams-types.txt": "gofka/streams",
} as const;

/** Returns the file's text for each version that has it. */
export function recordedText(file: string): readonly (readonly [version: string, text: string])[] {
  const versions = readdirSync(import.meta.dirname).filter((name) => name.startsWith("programs-"));
  return versions.flatMap((version) => {
    const path = join(import.meta.dirname, version, file);
    return existsSync(path) ? [[version, readFileSync(path, "utf8")] as const] : [];
  });
}

/** Like `recordedText`, split into lines. */
export function recorded(
  file: string,
): readonly (readonly [version: string, lines: readonly string[]])[] {
  return recordedText(file).map(([version, text]) => [version, text.split("\n").slice(0, -1)]);
}
