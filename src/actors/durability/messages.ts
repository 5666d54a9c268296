// What the durability actor hears: the public face of actors/durability. One per worker: every actor
// of the worker that must know its bytes safe asks it, and one sync serves all who wait (group commit).

import type { Outcome } from "../../../protocol/src/base/outcome.ts";
import type { ActorRef, Call } from "../../runtime/actor.ts";
import { refTo } from "../../runtime/actor.ts";

export const durabilityKind = "durability";

export function durabilityRef(workerIndex: number): ActorRef<DurabilityProtocol> {
  return refTo(durabilityKind, String(workerIndex));
}

export type DurabilityProtocol = {
  /**
   * Answered when everything written to `path` before the question was asked is on disk. A fault is
   * final for the file: it is never synced again until the node has started anew.
   */
  sync: Call<{ path: string }, Outcome<null>>;
  /** For metrics: how long syncs took in microseconds (base/histogram.ts), and how many files wait for one. */
  read: Call<Record<string, never>, { readonly syncs: Uint8Array; readonly waiting: number }>;
  /** The file is gone or closed for good: forget its state. */
  forget: Call<{ path: string }, Record<string, never>>;
};
