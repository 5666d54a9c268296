// What a replicator hears beside its public messages: of the lane, and from itself.

import type { Outcome } from "../../../protocol/src/base/outcome.ts";
import type { BulkCasts, Cast, Outbox } from "../../runtime/actor.ts";
import type { FollowerReply, ReplicaFetchReply } from "../partition/messages.ts";
import type { ReplicatorProtocol } from "./messages.ts";

type Nothing = Record<string, never>;

export type ReplicatorEvents = BulkCasts & {
  /** Whatever else this run of turns brings goes out in the same messages. */
  sayDue: Cast<Nothing>;

  // The leader's half.
  read: Cast<{ outcome: Outcome<ReplicaFetchReply>; context: { readonly id: number } }>;
  marksDue: Cast<Nothing>;

  // The follower's half.
  replicated: Cast<{
    outcome: Outcome<FollowerReply>;
    context: {
      readonly id: number;
      readonly sub: number;
      readonly bytes: number;
      /** That it came in (follower/received-messages.ts). */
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

/** One message goes out for all that a run of turns has brought. */
export class SayTurn {
  readonly #out: Pick<ReplicatorOutbox, "tell" | "self">;
  #isAsked = false;

  constructor(out: Pick<ReplicatorOutbox, "tell" | "self">) {
    this.#out = out;
  }

  ask(): void {
    if (this.#isAsked) return;
    this.#isAsked = true;
    this.#out.tell(this.#out.self, "sayDue", {});
  }

  begin(): void {
    this.#isAsked = false;
  }
}
