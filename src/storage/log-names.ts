import type { Routine } from "../runtime/routine.ts";
import { disk } from "../runtime/routine.ts";
import type { LogState } from "./log-state.ts";

export class OwedNames {
  begun: { readonly baseOffset: number } | undefined;
  removed = 0;
  removedForGood = 0;

  get any(): boolean {
    return this.begun !== undefined || this.removed > this.removedForGood;
  }
}

/** Syncs the directory, which makes all file names durable. Can run outside the write queue. */
export function* syncNames({ directory, owedNames }: LogState): Routine<void> {
  const { begun, removed } = owedNames;
  yield* disk("syncDirectory", { path: directory });
  owedNames.removedForGood = Math.max(owedNames.removedForGood, removed);
  if (owedNames.begun === begun) owedNames.begun = undefined;
}
