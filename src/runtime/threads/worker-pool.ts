// The threads that workers will run in: a Piscina pool with exactly as many as there are workers. A thread
// takes longest of all that a start needs, so a pool may be begun before anything else is known.
//
// Runs on: main thread.

import { Piscina } from "piscina";
import { passCompileCacheOn } from "./compile-cache.ts";
import { siblingUrl } from "../../../protocol/src/adapters/sibling-url.ts";

export type WorkerPool = {
  readonly threadCount: number;
  readonly pool: Piscina;
  /** The tasks that run now no longer keep the process alive. */
  unref(): void;
  /** Ends its threads, whatever they do. */
  end(): Promise<void>;
};

/**
 * Next to nothing that a turn makes outlives it. Under a full produce and consume load, twice as much
 * room for it cost 60 MiB and brought no throughput; half as much cost a tenth of it.
 */
const YOUNG_GENERATION_MIB = 24;

type PoolThread = { readonly destroyed: boolean };

/** Piscina references a thread's port while a task runs. The only way to undo that is behind its one symbol. */
function unrefTask(thread: PoolThread): void {
  for (const key of Object.getOwnPropertySymbols(thread)) {
    (Reflect.get(thread, key) as { unref(): void }).unref();
  }
}

export function beginWorkerPool(threadCount: number): WorkerPool {
  passCompileCacheOn();
  const pool = new Piscina({
    filename: siblingUrl(import.meta.url, "worker-entry"),
    minThreads: threadCount,
    maxThreads: threadCount,
    concurrentTasksPerWorker: 1,
    atomics: "disabled",
    recordTiming: false,
    resourceLimits: { maxYoungGenerationSizeMb: YOUNG_GENERATION_MIB },
  });
  // Heard when a thread dies that runs no worker: another one is started at once.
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
