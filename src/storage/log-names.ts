// The names of a log's files, and how far they are on disk. A file that was made or renamed is there at
// once, and after a power cut only when the directory has been synced since. On a busy disk that takes as
// long as its journal does, and whoever appends does not wait for it: the log owes its names, says so, and
// the owner has them synced beside the write queue.
//
// So that a power cut never leaves a hole, no two segments are begun or set aside on credit: the next one
// waits until the one before is paid for.

import type { Routine } from "../runtime/routine.ts";
import { disk } from "../runtime/routine.ts";
import type { LogState } from "./log-state.ts";

export class OwedNames {
  /** The segment whose name is not on disk. */
  begun: { readonly baseOffset: number } | undefined;
  /** How many segments have been set aside, and how many of them for good. */
  removed = 0;
  removedForGood = 0;

  get any(): boolean {
    return this.begun !== undefined || this.removed > this.removedForGood;
  }
}

/** Every name is on disk as it is now. May run beside whatever changes the log. */
export function* syncNames({ directory, owedNames }: LogState): Routine<void> {
  const { begun, removed } = owedNames;
  yield* disk("syncDirectory", { path: directory });
  owedNames.removedForGood = Math.max(owedNames.removedForGood, removed);
  if (owedNames.begun === begun) owedNames.begun = undefined;
}
