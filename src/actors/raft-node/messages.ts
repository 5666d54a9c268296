// The Raft node's messages. It replicates the metadata log and delivers committed entries to the
// controller. A single node is a quorum of one, with the same roles and steps.

import type { Outcome } from "../../../protocol/src/base/outcome.ts";
import type { Voter, VoterSet } from "../../metadata/control-records.ts";
import type {
  ActorRef,
  ArgsOf,
  BulkCasts,
  Call,
  Cast,
  PeerCasts,
  ReplyTo,
} from "../../runtime/actor.ts";
import { refTo } from "../../runtime/actor.ts";
import type { SocketAddress } from "../../runtime/ports.ts";

export const raftNodeKind = "raft-node";

/** Every node has one Raft node. Like the controller, it runs on the metadata worker. */
export function raftNodeRef(): ActorRef<RaftNodeProtocol> {
  return refTo(raftNodeKind, "0");
}

export type RaftNodeSettings = {
  readonly nodeId: number;
  readonly clusterId: string;
  /** Id of the disk that holds the vote and the log. */
  readonly directoryId: string | null;
  /** The configured voters. They apply until the log defines the voters. */
  readonly voters: VoterSet;
  /** Whether this node asks to become a voter (`controller.quorum.auto.join.enable`). */
  readonly joins: boolean;
  /**
   * Whether `process.roles` includes `controller`. If so, the node takes over the vote of its lost
   * disk.
   */
  readonly isController: boolean;
  /** Addresses for discovering the voters. */
  readonly bootstrap: readonly SocketAddress[];
  /** The address advertised to other nodes. */
  readonly endpoints: Voter["endpoints"];
  /** The address on which this node listens for other nodes, or null for a single node. */
  readonly listen: SocketAddress | null;
  /** The directory for the log, the vote and the snapshots. */
  readonly directory: string;
  /** Size at which a segment of the log is closed. */
  readonly segmentBytes: number;
  readonly electionTimeoutMs: number;
};

/** One committed entry: a metadata record in Kafka's frame (version, api key, version, body). */
export type CommittedEntry = { readonly offset: number; readonly record: Uint8Array };

export type VoterChange = { readonly kind: "add" | "remove"; readonly voter: Voter };
export type VoterChangeResult =
  | "done"
  | "notLeading"
  | "busy"
  | "duplicate"
  | "unknown"
  | "notCaughtUp"
  | "lastVoter";

/** The numbers are -1 if unknown. Only the leader knows them all. */
export type QuorumMember = Voter & {
  readonly logEndOffset: number;
  readonly lastFetchMs: number;
  readonly lastCaughtUpMs: number;
};

export type QuorumDescription = {
  readonly leaderId: number;
  readonly term: number;
  /** When the responding node first saw this leader, or -1 if there's no leader. */
  readonly leaderSinceMs: number;
  readonly highWatermark: number;
  readonly voters: readonly QuorumMember[];
  readonly observers: readonly QuorumMember[];
};

/**
 * `behind`: responds but lacks entries. `silent`: doesn't respond. `replaced`: its node has a new
 * disk, which has no vote yet.
 */
export type VoterReading = {
  readonly nodeId: number;
  readonly state: "caughtUp" | "behind" | "silent" | "replaced";
};

/** Metrics. Durations are histograms in microseconds (base/histogram.ts). */
export type RaftReading = {
  /** An observer is a follower that does not vote. */
  readonly role: "leader" | "candidate" | "prospective" | "follower" | "observer";
  readonly term: number;
  /** This and `votedFor` are -1 if unset. */
  readonly leaderId: number;
  readonly votedFor: number;
  readonly highWatermark: number;
  readonly logStartOffset: number;
  readonly logEndOffset: number;
  readonly logEndTerm: number;
  readonly logBytes: number;
  readonly segments: number;
  /** The latest local snapshot. Zero if this run hasn't taken one. */
  readonly snapshot: { readonly bytes: number; readonly atMs: number };
  readonly voters: number;
  /**
   * True if this node should be a voter but isn't yet, because it's joining or its disk was
   * replaced.
   */
  readonly lacksVote: boolean;
  /** This and the next two fields are known only to the leader. */
  readonly voterStates: readonly VoterReading[];
  readonly observers: number;
  readonly isChangingVoters: boolean;
  /** Records appended as the leader, and records received from a leader. */
  readonly appendedRecords: number;
  readonly fetchedRecords: number;
  /** Number of leader changes that this node has seen. */
  readonly leaders: number;
  readonly commits: Uint8Array;
  /** Durations without a leader. */
  readonly elections: Uint8Array;
};

export type RaftNodeProtocol = {
  /**
   * Subscribes the controller to all committed entries, from the start, and to leadership changes.
   * Nothing is delivered before this.
   */
  follow: Cast<Record<string, never>>;
  /**
   * Appends the records as one atomic batch, and replies once they're committed. Fails with
   * `refused` if this node doesn't lead in `term`.
   */
  propose: Call<{ term: number; records: readonly Uint8Array[] }, Outcome<{ lastOffset: number }>>;
  /**
   * Replies once this node has confirmed that it still led `term` when the request arrived.
   * Everything committed by then is below `end`. Read-only requests have to wait for this.
   */
  confirm: Call<{ term: number }, Outcome<{ end: number }>>;
  /** Adds or removes one voter. Replies once the change is committed or rejected. */
  changeVoters: Call<VoterChange, { result: VoterChangeResult }>;
  /** The controller has serialized its image up to `offset`, so older entries may be deleted. */
  snapshotTaken: Cast<{ offset: number; records: readonly Uint8Array[] }>;
  describeQuorum: Call<Record<string, never>, QuorumDescription>;
  /** Returns the metrics, or null until the log is open. */
  read: Call<Record<string, never>, RaftReading | null>;
  /**
   * Transfers leadership. Replies once this node no longer leads, or if no successor takes over in
   * time.
   */
  resign: Call<Record<string, never>, Record<string, never>>;
  close: Call<Record<string, never>, Record<string, never>>;
};

// Internal messages: peer streams and timers.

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
export type ReplyFor<K extends keyof RaftNodeProtocol> = ReplyTo<
  NonNullable<RaftNodeProtocol[K]["reply"]>
>;
