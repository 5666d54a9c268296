// Echoes and runs a release command. If it fails, the error includes its output.

import { spawnSync } from "node:child_process";

const OUTPUT_BYTES_MAX = 64 * 1024 * 1024;

/** Returns the command's stdout. */
export function run(
  command: string,
  words: readonly string[],
  options: { readonly cwd: string; readonly shown?: boolean },
): string {
  console.log(`  ${[command, ...words].join(" ")}`);
  const { status, stdout, stderr, error } = spawnSync(command, words, {
    cwd: options.cwd,
    encoding: "utf8",
    maxBuffer: OUTPUT_BYTES_MAX,
    stdio: ["ignore", options.shown === true ? "inherit" : "pipe", "pipe"],
  });
  if (status === 0) return stdout ?? "";
  throw new Error(`${command} failed: ${error?.message ?? `${stdout ?? ""}${stderr}`.trim()}`);
}
