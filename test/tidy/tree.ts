// Reads the repository's TypeScript files for the house rules.

import { execFileSync } from "node:child_process";
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import type { Source } from "./source.ts";
import { readSource } from "./source.ts";

/** Asks git for the files, so a new folder is checked without being listed anywhere. */
export function readTree(root: string): readonly Source[] {
  const words = ["ls-files", "-z", "--cached", "--others", "--exclude-standard", "*.ts", ":!docs"];
  return execFileSync("git", words, { cwd: root, encoding: "utf8" })
    .split("\0")
    .filter((path) => path !== "" && existsSync(join(root, path)))
    .toSorted()
    .map((path) => readSource(path, readFileSync(join(root, path), "utf8")));
}
