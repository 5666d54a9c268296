// What `gofka` does before all else: it reads what was typed and begins the threads that a node will need.
// Little is loaded for it, because every start waits for it.

import type { WorkerPool } from "../runtime/threads/worker-pool.ts";
import type { Arguments } from "./arguments.ts";
import { parseArguments } from "./arguments.ts";
import { endingSignals } from "./ending.ts";
import { threadsAhead } from "./threads-ahead.ts";

export type Begun = { readonly parsed: Arguments; readonly ahead: WorkerPool | undefined };

export async function begin(words: readonly string[]): Promise<Begun> {
  const parsed = parseArguments(words);
  if (parsed.command === "start" && parsed.check === null) {
    // Nothing has been taken yet that would have to be let go. The command hears them itself later on.
    for (const signal of endingSignals) process.once(signal, () => process.exit(0));
  }
  return { parsed, ahead: await threadsAhead(parsed) };
}
