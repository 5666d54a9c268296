// Messages of the durability actor. Each worker has one. It syncs files for the worker's other
// actors, and one sync serves all requests that wait for it (group commit).

import type { Outcome } from "../../../protocol/src/base/outcome.ts";
import type { ActorRef, Call } from "../../runtime/actor.ts";
import { refTo } from "../../runtime/actor.ts";

export const durabilityKind = "durability";

export function durabilityRef(workerIndex: number): ActorRef<DurabilityProtocol> {
  return refTo(durabilityKind, String(workerIndex));
}

export type DurabilityProtocol = {
  /**
   * Replies once everything written to `path` before this call is on disk. An error is permanent:
   * the file isn't synced again until the node restarts.
   */
  sync: Call<{ path: string }, Outcome<null>>;
  /**
   * Metrics: a histogram of sync times in microseconds (base/histogram.ts), and the number of files
   * that wait for a sync.
   */
  read: Call<Record<string, never>, { readonly syncs: Uint8Array; readonly waiting: number }>;
  /** Drops the state of a file that was deleted or permanently closed. */
  forget: Call<{ path: string }, Record<string, never>>;
};
