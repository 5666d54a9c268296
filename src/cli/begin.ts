// The first step of `gofka start`: parses the arguments and spawns the worker threads. Threads take
// longer to start than the rest of the node takes to load, so this file imports as little as
// possible.

import type { WorkerPool } from "../runtime/threads/worker-pool.ts";
import type { Arguments } from "./arguments.ts";
import { parseArguments } from "./arguments.ts";
import { endingSignals } from "./ending.ts";
import { threadsAhead } from "./threads-ahead.ts";

export type Begun = { readonly parsed: Arguments; readonly ahead: WorkerPool | undefined };

export async function begin(words: readonly string[]): Promise<Begun> {
  const parsed = parseArguments(words);
  if (parsed.command === "start" && parsed.check === null) {
    // Nothing needs cleanup yet. `Shutdown` replaces these handlers later.
    for (const signal of endingSignals) process.once(signal, () => process.exit(0));
  }
  return { parsed, ahead: await threadsAhead(parsed) };
}
