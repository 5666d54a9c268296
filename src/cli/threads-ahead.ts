import { availableParallelism } from "node:os";
import type { WorkerPool } from "../runtime/threads/worker-pool.ts";
import { allowGivingMemoryBack } from "../runtime/threads/memory-after-start.ts";
import type { Arguments } from "./arguments.ts";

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
  allowGivingMemoryBack();
  if (parsed.propertiesFile !== null || parsed.readsEnvironment) return undefined;
  if (parsed.settings.some(([key]) => key.startsWith("controller."))) return undefined;
  const workers = parsed.workers ?? defaultWorkers();
  if (workers === 0) return undefined;
  const { beginWorkerPool } = await import("../runtime/threads/worker-pool.ts");
  return beginWorkerPool(workers);
}
