// The internal link's own messages, and the types that its parts share.

import { failure } from "../../../protocol/src/base/outcome.ts";
import type { BulkCasts, Cast, Outbox } from "../../runtime/actor.ts";
import type { InternalLinkProtocol, OperationResult } from "./messages.ts";

export type Self = InternalLinkProtocol &
  BulkCasts & {
    /** Time to send the next queued message to another node. */
    sendDue: Cast<Record<string, never>>;
    /** Another node hasn't accepted a connection in time. */
    openOverdue: Cast<{ readonly id: number }>;
  };

export type InternalLinkOutbox = Outbox<Self>;
export type Args<K extends keyof Self> = Self[K]["args"];

/** Receives an operation's result. */
export type Finish = (result: OperationResult) => void;

export const connectionClosed = failure("ECONNRESET", "the node closed the connection");
