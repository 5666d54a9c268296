// What V8 has compiled is kept for the next start, where the process has a folder for it
// (`module.enableCompileCache`). A thread does not take that over by itself, so it is told.
//
// Runs on: worker thread, main thread.

import { channel } from "node:diagnostics_channel";
import module from "node:module";
import { dirname } from "node:path";
import { getEnvironmentData, setEnvironmentData } from "node:worker_threads";

const FOLDER = "gofka: folder of compiled code";

/** Told in a thread when its start is over: what it has compiled by then the next one will need. */
export const startIsOver = channel("gofka: start is over");

/** Undefined if the process has none. Deno has no such function. */
export function compileCacheFolder(): string | undefined {
  return module.getCompileCacheDir?.();
}

/** To threads that begin from now on. */
export function passCompileCacheOn(): void {
  const made = compileCacheFolder();
  // Node names the folder that it made in the one it was given.
  if (made !== undefined) setEnvironmentData(FOLDER, dirname(made));
}

export function takeCompileCacheOver(): void {
  const folder = getEnvironmentData(FOLDER);
  if (typeof folder === "string") module.enableCompileCache(folder);
}
