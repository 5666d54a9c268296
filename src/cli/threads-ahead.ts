// Begins the threads of `gofka start` before the settings are read, and before what reads them and
// builds a node is even loaded: it takes less long than the threads do to be there.

import { availableParallelism } from "node:os";
import type { WorkerPool } from "../runtime/threads/worker-pool.ts";
import { allowGivingMemoryBack } from "../runtime/threads/memory-after-start.ts";
import type { Arguments } from "./arguments.ts";

/** A core is left to the clients of a small machine. */
export function defaultWorkers(): number {
  return Math.max(1, availableParallelism() - 1);
}

/** Undefined: there are none, or only the settings tell how many (a node of a cluster has one more). */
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
