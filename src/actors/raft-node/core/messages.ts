// Messages between Raft nodes, and the form that log entries take in the core. Nodes of different
// releases exchange these messages, so don't rename their kinds or fields.

import type { LogPlace } from "./log.ts";
import type { Voter, VoterSet } from "./voters.ts";

/**
 * A batch of the log. The core treats its bytes as opaque. They were validated when it was parsed.
 */
export type RaftBatch = {
  readonly baseOffset: number;
  readonly nextOffset: number;
  readonly epoch: number;
  readonly bytes: Uint8Array;
  /** The voter set that applies from this batch on, if it changes. */
  readonly voters: VoterSet | null;
};

/**
 * Every message carries its sender's term. A higher term is adopted, and a lower one rejected (Raft
 * 5.1).
 */
export type RaftMessage =
  /**
   * Requests a vote. A pre-vote request doesn't change the receiver's state (Raft 9.6, KIP-996).
   */
  | {
      readonly kind: "preVoteRequest" | "voteRequest";
      readonly term: number;
      /** The epoch of the candidate's last entry, and its log end (Raft 5.4.1). */
      readonly lastEpoch: number;
      readonly logEnd: number;
    }
  | {
      readonly kind: "preVoteReply" | "voteReply";
      readonly term: number;
      readonly granted: boolean;
    }
  /** An append without batches is a heartbeat. */
  | {
      readonly kind: "append";
      readonly term: number;
      /** Increases with every message that the leader sends in a term. The reply echoes it. */
      readonly round: number;
      /** The offset of the first batch, and the epoch of the entry before it. */
      readonly from: number;
      readonly prevEpoch: number;
      readonly commitEnd: number;
      readonly batches: readonly RaftBatch[];
    }
  | {
      readonly kind: "appendReply";
      readonly term: number;
      readonly round: number;
      /** Whether the logs match at the requested position. */
      readonly accepted: boolean;
      /**
       * If accepted, the logs match up to this offset, and it's on disk. If rejected, they may
       * match up to this offset but not beyond, and `epoch` is that of the entry before it.
       */
      readonly end: number;
      readonly epoch: number;
    }
  | {
      readonly kind: "snapshotChunk";
      readonly term: number;
      readonly round: number;
      readonly snapshot: LogPlace;
      readonly position: number;
      readonly bytes: Uint8Array;
      readonly isLast: boolean;
    }
  /** Acknowledges the bytes before `position`. */
  | {
      readonly kind: "snapshotReply";
      readonly term: number;
      readonly round: number;
      readonly snapshot: LogPlace;
      readonly position: number;
    }
  /** The leader hands over: start an election now (Raft dissertation 3.10). */
  | { readonly kind: "timeoutNow"; readonly term: number }
  /** The leader has stepped down, so followers needn't wait for their election timeouts. */
  | { readonly kind: "resigned"; readonly term: number }
  /** A non-voter asks for the log, and optionally for a vote once it has caught up. */
  | {
      readonly kind: "observe";
      readonly term: number;
      readonly joins: boolean;
      /** Earlier releases don't send this field. */
      readonly isController: boolean;
      /** The address that other nodes use once the sender is a voter. */
      readonly endpoints: Voter["endpoints"];
    }
  /** Redirects an observer to the leader, whose address it may not know. */
  | {
      readonly kind: "leaderIs";
      readonly term: number;
      readonly leaderId: number;
      readonly endpoints: Voter["endpoints"];
    };

export type MessageOf<K extends RaftMessage["kind"]> = Extract<RaftMessage, { kind: K }>;
