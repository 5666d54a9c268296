// Internal messages: replies to the controller's own calls, and its timers.

import type { Outcome } from "../../../protocol/src/base/outcome.ts";
import type { ErrorCode } from "../../../protocol/src/kafka/error-codes.ts";
import type { Cast, PeerCasts } from "../../runtime/actor.ts";
import type { Stock } from "../log-directory/messages.ts";
import type { QuorumDescription } from "../raft-node/messages.ts";
import type { ControllerProtocol } from "./messages.ts";

export type ControllerEvents = {
  proposed: Cast<{
    outcome: Outcome<Outcome<{ lastOffset: number }>>;
    context: { term: number };
  }>;
  confirmed: Cast<{ outcome: Outcome<Outcome<{ end: number }>>; context: { id: number } }>;
  stockTaken: Cast<{ outcome: Outcome<Outcome<Stock>>; context: { term: number } }>;
  registered: Cast<{ outcome: Outcome<{ errorCode: ErrorCode }>; context: Record<string, never> }>;
  votersTold: Cast<{ outcome: Outcome<QuorumDescription>; context: Record<string, never> }>;
  /** The outcome of a request that another node forwarded. */
  askedFor: Cast<{ outcome: Outcome<unknown>; context: { nodeId: number; id: number } }>;
  /** This node is no longer the leader, or never was. */
  resigned: Cast<{ outcome: Outcome<unknown>; context: Record<string, never> }>;
  leaveAnswered: Cast<{
    outcome: Outcome<{ errorCode: ErrorCode }>;
    context: Record<string, never>;
  }>;
  leaveAgainDue: Cast<Record<string, never>>;
  leaveDue: Cast<Record<string, never>>;
  registerDue: Cast<Record<string, never>>;
  brokersDue: Cast<Record<string, never>>;
  failureTold: Cast<{
    outcome: Outcome<{ errorCode: ErrorCode }>;
    context: { directoryId: string };
  }>;
  failuresDue: Cast<Record<string, never>>;
  directoriesDue: Cast<Record<string, never>>;
  /** The stream to the node closed and hasn't reopened in time. */
  streamMissed: Cast<{ nodeId: number }>;
  balanceDue: Cast<Record<string, never>>;
  electionsDue: Cast<Record<string, never>>;
  tokensDue: Cast<Record<string, never>>;
  expireDue: Cast<Record<string, never>>;
  snapshotDue: Cast<Record<string, never>>;
};

export type ControllerSelf = ControllerProtocol &
  ControllerEvents &
  Pick<PeerCasts, "peerOpened" | "peerMessage" | "peerClosed">;
