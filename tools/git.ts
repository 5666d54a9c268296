// Runs git for the test runner and the release tools.

import { execFileSync } from "node:child_process";
import { existsSync } from "node:fs";
import { join } from "node:path";

export function git(root: string, ...words: readonly string[]): string {
  return execFileSync("git", words, { cwd: root, encoding: "utf8", maxBuffer: 2 ** 26 }).trim();
}

/** Lists the files that exist and aren't ignored, whether they're committed or not. */
export function workingFiles(root: string, ...pathspecs: readonly string[]): readonly string[] {
  return git(root, "ls-files", "-z", "--cached", "--others", "--exclude-standard", ...pathspecs)
    .split("\0")
    .filter((path) => path !== "" && existsSync(join(root, path)));
}
