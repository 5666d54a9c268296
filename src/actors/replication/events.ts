// Messages that a replicator receives from the bulk lane and from itself.

import type { Outcome } from "../../../protocol/src/base/outcome.ts";
import type { BulkCasts, Cast, Outbox } from "../../runtime/actor.ts";
import type { FollowerReply, ReplicaFetchReply } from "../partition/messages.ts";
import type { ReplicatorProtocol } from "./messages.ts";

type Nothing = Record<string, never>;

export type ReplicatorEvents = BulkCasts & {
  /** Sends everything that was queued for other nodes since the last `sendDue`. */
  sendDue: Cast<Nothing>;

  // The leader half.
  read: Cast<{ outcome: Outcome<ReplicaFetchReply>; context: { readonly id: number } }>;
  marksDue: Cast<Nothing>;

  // The follower half.
  replicated: Cast<{
    outcome: Outcome<FollowerReply>;
    context: {
      readonly id: number;
      readonly sub: number;
      readonly bytes: number;
      /** Id of the `records` message that carried the batches (see `ReceivedMessages`). */
      readonly message: number;
    };
  }>;
  truncated: Cast<{ outcome: Outcome<FollowerReply>; context: { readonly id: number } }>;
  retriesDue: Cast<Nothing>;
  sourcesDue: Cast<Nothing>;
};

export type Self = ReplicatorProtocol & ReplicatorEvents;
export type ReplicatorOutbox = Outbox<Self>;
export type ArgsOf<K extends keyof Self> = Self[K]["args"];

/** Defers sending to a later turn, so that the work of many turns shares a few messages. */
export class SendScheduler {
  readonly #out: Pick<ReplicatorOutbox, "tell" | "self">;
  #isScheduled = false;

  constructor(out: Pick<ReplicatorOutbox, "tell" | "self">) {
    this.#out = out;
  }

  schedule(): void {
    if (this.#isScheduled) return;
    this.#isScheduled = true;
    this.#out.tell(this.#out.self, "sendDue", {});
  }

  reset(): void {
    this.#isScheduled = false;
  }
}
