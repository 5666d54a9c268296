// Loads one of the package's scripts with V8's code cache. Node's own compile cache only holds what
// V8 compiles while loading a file, so every function called during startup would be recompiled
// each time. This cache is saved after the first startup has finished.
//
// The file is in Node's compile cache directory, so moving or disabling that cache affects both.
//
// Runs on: main, worker and job threads, in the published package only.

import { readFileSync, renameSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { basename, join } from "node:path";
import { cachedDataVersionTag } from "node:v8";
import { Script } from "node:vm";
import { threadId } from "node:worker_threads";
import {
  compileCacheFolder,
  startupFinished,
  inheritCompileCache,
} from "../runtime/threads/compile-cache.ts";

type Exports = Readonly<Record<string, unknown>>;

const loaded = new Map<string, Exports>();

/** Returns the script's exports. `name` must change with the content: V8 only checks the length. */
export function loadKept(folder: string, name: string): Exports {
  const file = join(folder, name);
  const known = loaded.get(file);
  if (known !== undefined) return known;
  inheritCompileCache();
  const module: { exports: Exports } = { exports: {} };
  const run = compile(file).runInThisContext() as (...given: unknown[]) => void;
  run(module.exports, createRequire(file), module, file, folder);
  loaded.set(file, module.exports);
  return module.exports;
}

function compile(file: string): Script {
  // The build emits only ASCII, and V8 parses one-byte strings fastest.
  const text = readFileSync(file, "latin1");
  const source = `(function (exports, require, module, __filename, __dirname) {${text}\n})`;
  const folder = compileCacheFolder();
  if (folder === undefined) return new Script(source, { filename: file });

  const kept = join(folder, `${basename(file)}.compiled`);
  const cachedData = read(kept);
  const script = new Script(source, { filename: file, ...(cachedData && { cachedData }) });
  const isTaken = cachedData !== undefined && script.cachedDataRejected !== true;
  const flags = cachedDataVersionTag();
  if (!isTaken) {
    startupFinished.subscribe(() => {
      // V8 would reject the cache at the next startup if the flags have changed since this one.
      if (cachedDataVersionTag() === flags) keep(kept, script.createCachedData());
    });
  }
  return script;
}

function read(file: string): Buffer | undefined {
  try {
    return readFileSync(file);
  } catch {
    return undefined;
  }
}

/** Writes atomically and durably, because V8 doesn't validate the cache's content. */
function keep(file: string, code: Uint8Array): void {
  const unfinished = `${file}.${process.pid}-${threadId}`;
  try {
    writeFileSync(unfinished, code, { flush: true });
    renameSync(unfinished, file);
  } catch {
    // If the cache isn't writable, the next startup just compiles again.
  }
}
