// Passes the process's compile cache directory (`module.enableCompileCache`) to new threads, which
// don't inherit it.
//
// Runs on: worker thread, main thread.

import { channel } from "node:diagnostics_channel";
import module from "node:module";
import { dirname } from "node:path";
import { getEnvironmentData, setEnvironmentData } from "node:worker_threads";

const FOLDER = "gofka: folder of compiled code";

/**
 * Published when a thread has finished starting, and so has compiled what the next startup needs.
 */
export const startupFinished = channel("gofka: start is over");

/** Returns undefined if there's no cache. Deno lacks this function. */
export function compileCacheFolder(): string | undefined {
  return module.getCompileCacheDir?.();
}

/** Applies to threads started after this call. */
export function shareCompileCache(): void {
  const made = compileCacheFolder();
  // Node returns a subdirectory of the directory that it was given.
  if (made !== undefined) setEnvironmentData(FOLDER, dirname(made));
}

export function inheritCompileCache(): void {
  const folder = getEnvironmentData(FOLDER);
  if (typeof folder === "string") module.enableCompileCache(folder);
}
