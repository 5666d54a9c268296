// Reads the files that record.ts has written for released versions.

import { existsSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";

/** Where today's version is. */
export const root = join(import.meta.dirname, "../..");

/** Files with a module's types, and the module. */
export const modules = {
  "types.txt": "gofka",
  "client-types.txt": "gofka/client",
  "streams-types.txt": "gofka/streams",
} as const;

/** Each version that has such a file, with its text. */
export function recordedText(file: string): readonly (readonly [version: string, text: string])[] {
  const versions = readdirSync(import.meta.dirname).filter((name) => name.startsWith("programs-"));
  return versions.flatMap((version) => {
    const path = join(import.meta.dirname, version, file);
    return existsSync(path) ? [[version, readFileSync(path, "utf8")] as const] : [];
  });
}

/** The same in lines. */
export function recorded(
  file: string,
): readonly (readonly [version: string, lines: readonly string[]])[] {
  return recordedText(file).map(([version, text]) => [version, text.split("\n").slice(0, -1)]);
}
