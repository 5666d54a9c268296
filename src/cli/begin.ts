// The first step of `gofka start`: parses the arguments and spawns the worker threads. Threads take
// longer to start than the rest of the node takes to load, so this file imports as little as
// possible.

import { availableParallelism } from "node:os";
import { allowHeapShrinking } from "../runtime/threads/memory-after-start.ts";
import type { WorkerPool } from "../runtime/threads/worker-pool.ts";
import type { Arguments } from "./arguments.ts";
import { parseArguments } from "./arguments.ts";
import { shutdownSignals } from "./signals.ts";

type Begun = { readonly parsed: Arguments; readonly ahead: WorkerPool | undefined };

export async function begin(words: readonly string[]): Promise<Begun> {
  const parsed = parseArguments(words);
  if (parsed.command === "start" && parsed.check === null) {
    // Nothing needs cleanup yet. `Shutdown` replaces these handlers later.
    for (const signal of shutdownSignals) process.once(signal, () => process.exit(0));
  }
  return { parsed, ahead: await threadsAhead(parsed) };
}

/** Leaves one core for clients on a small machine. */
export function defaultWorkers(): number {
  return Math.max(1, availableParallelism() - 1);
}

/**
 * Returns undefined if there are no workers, or if their number depends on the settings: a node in
 * a cluster has one more.
 */
export async function threadsAhead(parsed: Arguments): Promise<WorkerPool | undefined> {
  if (parsed.command !== "start" || parsed.check !== null) return undefined;
  allowHeapShrinking();
  if (parsed.propertiesFile !== null || parsed.readsEnvironment) return undefined;
  if (parsed.settings.some(([key]) => key.startsWith("controller."))) return undefined;
  const workers = parsed.workers ?? defaultWorkers();
  if (workers === 0) return undefined;
  const { beginWorkerPool } = await import("../runtime/threads/worker-pool.ts");
  return beginWorkerPool(workers);
}
