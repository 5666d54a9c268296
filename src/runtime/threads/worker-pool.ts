// The Piscina pool for workers, with one thread each. Starting threads is the slowest part of
// startup, so the pool can be created before the configuration is known.
//
// Runs on: main thread.

import { Piscina } from "piscina";
import { shareCompileCache } from "./compile-cache.ts";
import { siblingUrl } from "../../../protocol/src/adapters/sibling-url.ts";

export type WorkerPool = {
  readonly threadCount: number;
  readonly pool: Piscina;
  /** Stops the running tasks from keeping the process alive. */
  unref(): void;
  /** Terminates all threads. */
  end(): Promise<void>;
};

/**
 * Almost all allocations die within their turn. Under full load, twice this size cost 60 MiB for no
 * gain, and half of it cost 10% of the throughput.
 */
const YOUNG_GENERATION_MIB = 24;

type PoolThread = { readonly destroyed: boolean };

/** Piscina refs a thread's port while a task runs, and only exposes it under a symbol. */
function unrefTask(thread: PoolThread): void {
  for (const key of Object.getOwnPropertySymbols(thread)) {
    (Reflect.get(thread, key) as { unref(): void }).unref();
  }
}

export function beginWorkerPool(threadCount: number): WorkerPool {
  shareCompileCache();
  const pool = new Piscina({
    filename: siblingUrl(import.meta.url, "worker-entry"),
    minThreads: threadCount,
    maxThreads: threadCount,
    concurrentTasksPerWorker: 1,
    atomics: "disabled",
    recordTiming: false,
    resourceLimits: { maxYoungGenerationSizeMb: YOUNG_GENERATION_MIB },
  });
  // Fires when a thread without a worker dies. The pool replaces it immediately.
  pool.on("error", () => {});
  let threads: PoolThread[] = [];
  pool.on("workerCreate", (thread: PoolThread) => {
    threads = [...threads.filter(({ destroyed }) => !destroyed), thread];
  });
  return {
    threadCount,
    pool,
    unref: () => threads.forEach(unrefTask),
    end: () => pool.close({ force: true }),
  };
}
