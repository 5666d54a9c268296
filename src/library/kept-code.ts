// Loads one of the package's scripts together with what V8 has compiled of it. Node keeps compiled code by
// itself, but only what V8 compiles while a file is loaded, so all functions that a start calls were
// compiled again at each start. Here they are kept once the first start is over.
//
// In the folder that Node keeps its own in: who moves it or does without it does so with both.
//
// Runs on: main thread, worker thread, job thread; in the published package. In the repository the sources run as they are.

import { readFileSync, renameSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { basename, join } from "node:path";
import { cachedDataVersionTag } from "node:v8";
import { Script } from "node:vm";
import { threadId } from "node:worker_threads";
import {
  compileCacheFolder,
  startIsOver,
  takeCompileCacheOver,
} from "../runtime/threads/compile-cache.ts";

type Exports = Readonly<Record<string, unknown>>;

const loaded = new Map<string, Exports>();

/** What the script exports. Its name changes with its content, since V8 compares no more than the length. */
export function loadKept(folder: string, name: string): Exports {
  const file = join(folder, name);
  const known = loaded.get(file);
  if (known !== undefined) return known;
  takeCompileCacheOver();
  const module: { exports: Exports } = { exports: {} };
  const run = compile(file).runInThisContext() as (...given: unknown[]) => void;
  run(module.exports, createRequire(file), module, file, folder);
  loaded.set(file, module.exports);
  return module.exports;
}

function compile(file: string): Script {
  // The build leaves nothing but ASCII, and one byte a letter is what V8 reads fastest.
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
    startIsOver.subscribe(() => {
      // What is compiled under other flags than those of the next start is of no use to it.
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

/** Whole or not at all, also after a power failure: V8 believes what it is given. */
function keep(file: string, code: Uint8Array): void {
  const unfinished = `${file}.${process.pid}-${threadId}`;
  try {
    writeFileSync(unfinished, code, { flush: true });
    renameSync(unfinished, file);
  } catch {
    // Where nothing can be written the next start compiles again.
  }
}
