// A Raft node's state, events and effects. A step takes one event, updates the state and returns
// effects, without doing any I/O. Its driver (raft-node.ts, a transcript or the property test)
// executes the effects and feeds the results back as events.
//
//            timeout                 a majority would            a majority has
//            (voters only)           vote for it                 voted for it
//   follower ---------> prospective ---------------> candidate ---------------> leader
//      ^  ^                 |  ^ timeout: asks again     |  | timeout             |
//      |  |                 |  +-------------------------|--+                     |
//      |  +-----------------+ finds a leader             |                        |
//      +-------------------------------------------------+                        |
//      +--------------------------------------------------------------------------+
//        higher term; majority not responding; log write failed; removed from the voters
//
// A sole voter takes the same path, and has a majority once its own vote is on disk. A non-voter
// stays a follower, and asks the voters for the log when the leader goes silent.

import type { EpochEntry } from "../../../storage/log/leader-epochs.ts";
import type { LogPlace } from "./log.ts";
import { RaftLog } from "./log.ts";
import type { MessageOf, RaftBatch, RaftMessage } from "./messages.ts";
import type { Progress } from "./progress.ts";
import type { Voter, VotersAt, VoterSet } from "./voters.ts";
import { countVotes, isVoter, VoterHistory } from "./voters.ts";

export type { RaftMessage } from "./messages.ts";

/**
 * Maximum messages waiting for the vote to be synced. More are dropped, as if the network had lost
 * them.
 */
const UNSENT_MAX = 1000;

/** Leader heartbeats per election timeout. */
export const HEARTBEATS_PER_TIMEOUT = 5;

export type RaftEvent =
  /** The leader has been silent for too long. */
  | { readonly event: "electionTimeout" }
  | { readonly event: "heartbeatDue" }
  /** The stream to another node has closed. */
  | { readonly event: "peerLost"; readonly peer: number }
  /** A stream to another node has opened. */
  | { readonly event: "peerFound"; readonly peer: number }
  /** Save number `save` is on disk. */
  | { readonly event: "voteSaved"; readonly save: number }
  | { readonly event: "voteNotSaved"; readonly save: number }
  | {
      readonly event: "received";
      readonly from: number;
      /** The directory id that the sender reports. */
      readonly directoryId: string | null;
      readonly message: RaftMessage;
    }
  | {
      readonly event: "proposed";
      readonly proposal: number;
      readonly term: number;
      readonly recordCount: number;
    }
  /** Confirms that this node still leads `term` at some moment after the request. */
  | { readonly event: "read"; readonly read: number; readonly term: number }
  /** Transfers leadership to a node, or to the most up-to-date voter if `to` is null. */
  | { readonly event: "transfer"; readonly to: number | null }
  | { readonly event: "changeVoters"; readonly change: number; readonly update: VoterUpdate }
  /**
   * Everything below `end` that was appended in `generation` is on disk. A sync requested before a
   * truncation says nothing about the entries that are there now.
   */
  | { readonly event: "synced"; readonly end: number; readonly generation: number }
  /** An append failed, along with all later ones. The log ends at `end`. */
  | { readonly event: "appendFailed"; readonly end: number }
  /** A local snapshot is on disk. Entries before `logStart` may have been deleted. */
  | { readonly event: "snapshotTaken"; readonly snapshot: LogPlace; readonly logStart: LogPlace }
  /**
   * `installSnapshot` is done, and the log starts at the snapshot's end. `voters` is null if the
   * snapshot has none.
   */
  | {
      readonly event: "snapshotInstalled";
      readonly snapshot: LogPlace;
      readonly voters: VotersAt | null;
    }
  | { readonly event: "snapshotNotInstalled"; readonly snapshot: LogPlace };

export type VoterUpdate =
  | { readonly add: Voter }
  | { readonly remove: Voter }
  /**
   * The voter's disk is lost. Its entry stays, without a vote, until the new disk has caught up.
   */
  | { readonly vacate: Voter };

export type ChangeResult =
  | "done"
  | "notLeading"
  | "busy"
  | "duplicate"
  | "unknown"
  | "notCaughtUp"
  | "lastVoter";

export type RaftEffect =
  /** Write the term and vote to disk, then report `voteSaved`. */
  | {
      readonly effect: "saveVote";
      readonly save: number;
      readonly term: number;
      readonly votedFor: number | null;
    }
  /** Append the first entry of a term, which names the leader and its voters. */
  | {
      readonly effect: "appendLeaderChange";
      readonly at: number;
      readonly epoch: number;
      readonly granting: readonly number[];
    }
  /** Append the records of a proposal as one atomic batch. */
  | {
      readonly effect: "appendProposal";
      readonly at: number;
      readonly epoch: number;
      readonly proposal: number;
    }
  | {
      readonly effect: "appendVoters";
      readonly at: number;
      readonly epoch: number;
      readonly voters: VoterSet;
    }
  /** Append the leader's batches. If `truncates` is set, first truncate the log to their start. */
  | {
      readonly effect: "appendBatches";
      readonly batches: readonly RaftBatch[];
      readonly truncates: boolean;
    }
  | { readonly effect: "send"; readonly to: number; readonly message: RaftMessage }
  /** Send this append with as many batches from offset `from` as fit. */
  | {
      readonly effect: "sendEntries";
      readonly to: number;
      readonly message: MessageOf<"append">;
      readonly end: number;
    }
  /** Send the next chunk of the snapshot file. */
  | {
      readonly effect: "sendSnapshot";
      readonly to: number;
      readonly message: Omit<MessageOf<"snapshotChunk">, "bytes" | "isLast">;
    }
  | {
      readonly effect: "keepChunk";
      readonly snapshot: LogPlace;
      readonly position: number;
      readonly bytes: Uint8Array;
    }
  /**
   * All chunks have arrived. Replace the log with the snapshot, then report `snapshotInstalled`.
   */
  | { readonly effect: "installSnapshot"; readonly snapshot: LogPlace }
  /** All entries below `end` are committed. */
  | { readonly effect: "commit"; readonly end: number }
  /**
   * The proposal is committed at `lastOffset`. If that is null, it was rejected or its outcome is
   * unknown.
   */
  | {
      readonly effect: "answer";
      readonly proposal: number;
      readonly lastOffset: number | null;
    }
  /**
   * This node led when the read arrived, and everything committed by then is below `end`. Null if
   * not confirmed.
   */
  | { readonly effect: "answerRead"; readonly read: number; readonly end: number | null }
  | { readonly effect: "answerChange"; readonly change: number; readonly result: ChangeResult }
  /** This node leads in `term`, and all entries of earlier terms are committed. */
  | { readonly effect: "lead"; readonly term: number }
  | { readonly effect: "stepDown"; readonly term: number }
  /** The log is no longer suspected to be an older copy. */
  | { readonly effect: "restoreCheckEnded" }
  /**
   * `none`: no other node can lead, so don't wait. `short`: the leader is known to be gone, so wait
   * just long enough to avoid a split vote.
   */
  | { readonly effect: "startElectionTimer"; readonly wait: "none" | "short" | "full" }
  | { readonly effect: "stopElectionTimer" }
  /** Fires once. The leader restarts it as long as it needs heartbeats. */
  | { readonly effect: "startHeartbeatTimer" }
  | { readonly effect: "stopHeartbeatTimer" };

/** A snapshot being received from the leader. */
export type Installing = {
  readonly snapshot: LogPlace;
  received: number;
  /** True once all chunks have arrived and the snapshot is being installed. */
  isComplete: boolean;
};

export type Follower = {
  readonly name: "follower";
  /**
   * The log matches the leader's up to this offset. Committed entries always do (leader
   * completeness).
   */
  matched: number;
  commitEnd: number;
  /** The latest round received from the leader. */
  round: number;
};

export type Prospective = { readonly name: "prospective"; readonly granted: Set<number> };

export type Candidate = {
  readonly name: "candidate";
  /** Nodes that granted their vote. Includes this node once its own vote is on disk. */
  readonly granted: Set<number>;
  readonly refused: Set<number>;
};

export type PendingProposal = { readonly proposal: number; readonly lastOffset: number };

/** `end` and `round` are set once an entry of the term is committed. */
export type PendingRead = { readonly read: number; end: number; round: number };

/** `offset` is null until the change is appended, while the new voter is catching up. */
export type PendingChange = {
  /** Null for an automatic change, which needs no reply. */
  readonly change: number | null;
  /** Null if the change only pins the directory ids of the same voters. */
  readonly update: VoterUpdate | null;
  offset: number | null;
  heartbeats: number;
};

export type Leader = {
  readonly name: "leader";
  /** The offset of the term's first entry. Nothing is committed before it is (Raft 5.4.2). */
  readonly termStart: number;
  /** Replication state of every other voter and observer. */
  readonly progress: Map<number, Progress>;
  readonly pending: PendingProposal[];
  readonly reads: PendingRead[];
  /** The round of the latest message sent. */
  round: number;
  heartbeats: number;
  transfer: { readonly to: number; readonly since: number; isNotified: boolean } | null;
  change: PendingChange | null;
  /** Whether the `lead` effect has been emitted. */
  announced: boolean;
};

export type Role = Follower | Prospective | Candidate | Leader;

/** State of a node whose log may be an older copy (restore-check.ts). */
export type RestoreCheck = {
  /** Nodes that have sent a message since startup. */
  readonly responded: Set<number>;
  /** The log ends that other nodes have reported. */
  readonly ends: Map<number, LogPlace>;
  /** Election timeouts left until the node trusts its log anyway. */
  timeoutsLeft: number;
};

export type RaftState = {
  readonly nodeId: number;
  readonly directoryId: string | null;
  /** Whether this node asks to become a voter (`controller.quorum.auto.join.enable`). */
  readonly joins: boolean;
  /** Whether this node is a controller, and so takes over the vote of its lost disk. */
  readonly isController: boolean;
  /** The address that other nodes use to reach this one. */
  readonly endpoints: Voter["endpoints"];
  /** Nodes with an open stream. If no voters are known, these are asked for the log. */
  readonly found: Set<number>;
  readonly log: RaftLog;
  readonly voterHistory: VoterHistory;
  role: Role;
  term: number;
  votedFor: number | null;
  /** The leader of the current term, if known. */
  leaderId: number | null;
  /** Incremented each time the log is truncated. */
  generation: number;
  /** The offset up to which the log is on disk. */
  durableEnd: number;
  highWatermark: number;
  /** The newest snapshot on disk. Sent to peers that are behind the log's start. */
  snapshot: LogPlace | null;
  installing: Installing | null;
  /** The number of the latest save. It's on disk once `savesDone` reaches it. */
  saves: number;
  savesDone: number;
  /** Whether the latest save failed. It's retried as soon as there's something to send. */
  hasSaveFailed: boolean;
  /** Messages held back because their term or vote isn't on disk yet. */
  unsent: { readonly to: number; readonly message: RaftMessage }[];
  /** Whether this node has been a candidate since startup. */
  hasCampaigned: boolean;
  restoreCheck: RestoreCheck | null;
  /** The last leader, if it resigned. Its disk may be too full to save a vote. */
  resignedId: number | null;
};

export type Effects = RaftEffect[];

/** The state that a node starts from: its vote file, its newest snapshot and its log. */
export type Durable = {
  readonly nodeId: number;
  readonly directoryId: string | null;
  readonly joins: boolean;
  readonly isController: boolean;
  readonly endpoints: Voter["endpoints"];
  readonly term: number;
  readonly votedFor: number | null;
  readonly logStart: LogPlace;
  /** Everything below this offset is on disk. */
  readonly logEnd: number;
  readonly epochs: readonly EpochEntry[];
  readonly snapshot: LogPlace | null;
  /** In ascending order. The first set comes from the snapshot or the configuration. */
  readonly voterSets: readonly VotersAt[];
  /**
   * Set if this state may be an older copy: the number of election timeouts to wait for other
   * voters.
   */
  readonly restoreCheckTimeouts?: number | undefined;
};

export function startingState(durable: Durable): RaftState {
  const {
    logStart,
    logEnd,
    epochs,
    voterSets,
    restoreCheckTimeouts: timeoutsLeft,
    ...rest
  } = durable;
  // Everything in a snapshot is committed.
  const committed = Math.max(logStart.offset, durable.snapshot?.offset ?? 0);
  return {
    ...rest,
    found: new Set(),
    log: new RaftLog(logStart, logEnd, epochs),
    voterHistory: new VoterHistory(voterSets),
    role: { name: "follower", matched: committed, commitEnd: 0, round: 0 },
    leaderId: null,
    generation: 0,
    durableEnd: logEnd,
    highWatermark: committed,
    installing: null,
    saves: 0,
    savesDone: 0,
    hasSaveFailed: false,
    unsent: [],
    hasCampaigned: false,
    resignedId: null,
    restoreCheck:
      timeoutsLeft === undefined ? null : { responded: new Set(), ends: new Map(), timeoutsLeft },
  };
}

// ------------------------------------------------------------------ voters

export function votersOf(state: RaftState): VoterSet {
  return state.voterHistory.latest.voters;
}

export function isVoterItself(state: RaftState): boolean {
  return isVoter(votersOf(state), state.nodeId, state.directoryId);
}

/**
 * Whether this node may stand for election. A voter whose removal isn't committed yet may be needed
 * to commit or undo it (dissertation 4.2.2).
 */
export function mayCampaign({
  voterHistory,
  highWatermark,
  nodeId,
  directoryId,
}: RaftState): boolean {
  const sets = voterHistory.since(highWatermark);
  return sets.some(({ voters }) => isVoter(voters, nodeId, directoryId));
}

export function otherVoters(state: RaftState): readonly number[] {
  return votersOf(state)
    .map(({ nodeId }) => nodeId)
    .filter((nodeId) => nodeId !== state.nodeId);
}

/**
 * Whether the sender is a voter. The node id isn't enough, because the vote may belong to a lost
 * disk.
 */
export function isFromVoter(
  state: RaftState,
  { from, directoryId }: { readonly from: number; readonly directoryId: string | null },
): boolean {
  return isVoter(votersOf(state), from, directoryId);
}

/** Whether this node is the only voter. */
export function isAlone(state: RaftState): boolean {
  return countVotes(votersOf(state)) === 1 && isVoterItself(state);
}

// ------------------------------------------------------------------ term and vote

/** Adopts a term and vote. No message reveals them before they're on disk (Raft 5.1, 5.2). */
export function saveVote(
  state: RaftState,
  term: number,
  votedFor: number | null,
  effects: Effects,
): void {
  if (term > state.term) state.leaderId = null;
  state.term = term;
  state.votedFor = votedFor;
  state.hasSaveFailed = false;
  state.saves += 1;
  effects.push({ effect: "saveVote", save: state.saves, term, votedFor });
}

export function isVoteSaved(state: RaftState): boolean {
  return state.savesDone === state.saves;
}

export function send(state: RaftState, to: number, message: RaftMessage, effects: Effects): void {
  if (isVoteSaved(state)) return void effects.push({ effect: "send", to, message });
  // Without another attempt the node would be silent until the next term.
  if (state.hasSaveFailed) saveVote(state, state.term, state.votedFor, effects);
  if (state.unsent.length < UNSENT_MAX) state.unsent.push({ to, message });
}

/** Sends the held-back messages, except those from an earlier term. */
export function sendUnsent(state: RaftState, effects: Effects): void {
  const waiting = state.unsent;
  state.unsent = [];
  for (const { to, message } of waiting) {
    if (message.term === state.term) effects.push({ effect: "send", to, message });
  }
}
