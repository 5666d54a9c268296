// Runs describe.py, which inspects a version's Python client.

import { spawnSync } from "node:child_process";
import { join } from "node:path";

/** Needs only Python 3.9 or later. `sources` is the folder that contains `gofka`. */
export function describePython(sources: string): string {
  const words = ["-B", join(import.meta.dirname, "describe.py"), sources];
  const { status, stdout, stderr } = spawnSync("python3", words, { encoding: "utf8" });
  if (status !== 0) throw new Error(`python3 ${words.join(" ")}: ${stderr}`);
  return stdout;
}
