// Internal messages: peer streams and timers.

import type { ArgsOf, BulkCasts, Cast, PeerCasts, ReplyTo } from "../../runtime/actor.ts";
import type { RaftNodeProtocol } from "./messages.ts";

export type RaftNodeSelf = RaftNodeProtocol &
  PeerCasts &
  // Backpressure is ignored, because only one snapshot chunk is in flight at a time.
  BulkCasts & {
    electionDue: Cast<Record<string, never>>;
    heartbeatDue: Cast<Record<string, never>>;
    /** No successor has taken over in time. */
    resignDue: Cast<Record<string, never>>;
  };

export type Args<K extends keyof RaftNodeSelf> = ArgsOf<RaftNodeSelf, K>;
export type Answer<K extends keyof RaftNodeProtocol> = ReplyTo<
  NonNullable<RaftNodeProtocol[K]["reply"]>
>;
