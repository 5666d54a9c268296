// The controller's messages. Each node has one controller: the state machine on the metadata log,
// which holds topics, partitions, configs, features and producer id blocks.

import type { Outcome } from "../../../protocol/src/base/outcome.ts";
import type { ErrorCode } from "../../../protocol/src/kafka/error-codes.ts";
import type { BrokerSettings } from "../../config/broker-config.ts";
import type { ActorRef, Call, Cast, PeerCasts } from "../../runtime/actor.ts";
import { refTo } from "../../runtime/actor.ts";
import type { LogDirectoryFacts, ImportScan } from "../log-directory/messages.ts";
import type { CommittedEntry, QuorumDescription } from "../raft-node/messages.ts";
import type { OperationProtocol } from "./operation-protocol.ts";

export { shouldRetry, mayHaveSucceeded } from "./operation-protocol.ts";
export type { Payer } from "./mutation-quotas.ts";
export type { OperationName, PlannedName } from "./operation-protocol.ts";
export { refusalOf } from "./operation-protocol.ts";

export const controllerKind = "controller";

export function controllerRef(): ActorRef<ControllerProtocol> {
  return refTo(controllerKind, "0");
}

export type ControllerSettings = {
  readonly nodeId: number;
  readonly clusterId: string;
  readonly directories: readonly LogDirectoryFacts[];
  /** True if the previous run shut down cleanly, so no acknowledged record can be missing. */
  readonly cleanStart: boolean;
  /** True if no write was lost. This also holds after a kill, as long as the OS kept running. */
  readonly hasAllWritten: boolean;
  readonly config: BrokerSettings;
};

export type ControllerReading = {
  /** True for the active controller. Only it reports on other brokers' heartbeats. */
  readonly isActive: boolean;
  readonly brokers: readonly {
    readonly brokerId: number;
    readonly host: string;
    readonly port: number;
    readonly isFenced: boolean;
    readonly isLeaving: boolean;
    /** Time since the broker's last heartbeat, or null if unknown here. */
    readonly silentMs: number | null;
    /** Number of its directories whose disks are full or hanging, as of its last heartbeat. */
    readonly blockedDirectories: number;
  }[];
  readonly topics: number;
  readonly partitions: number;
  /** Partitions without a leader, or whose sole replica is in an offline directory. */
  readonly offlinePartitions: number;
  /** Topics with fewer replicas than the settings require, although there are enough brokers. */
  readonly topicsShortOfReplicas: number;
  /** Directories that hold replicas of this node but that it can't use. */
  readonly missingDirectories: number;
  /** Paths of this node's directories whose disks are full or hanging. */
  readonly blockedDirectories: readonly string[];
  /** Partitions that aren't led by their preferred replica. */
  readonly notPreferredPartitions: number;
  readonly lastAppliedOffset: number;
  /** This counter and the next two start at zero when the node starts. */
  readonly uncleanElections: number;
  readonly electionsFromEligible: number;
  readonly heartbeatsMissed: number;
  /** Number of metadata snapshots loaded. */
  readonly snapshots: number;
  /** Number of requests from clients and other nodes. */
  readonly operations: number;
  readonly features: readonly (readonly [name: string, level: number])[];
};

/** Operations are requested by front doors and by other nodes' controllers. */
export type ControllerProtocol = OperationProtocol & {
  /**
   * The ids of the data directories that a worker finds full or hanging. Sent every 500 ms, so that
   * a worker that hangs is noticed too. `isBehind`: a disk keeps the worker from following the
   * metadata.
   */
  directoriesSeen: Cast<{ workerIndex: number; blocked: readonly string[]; isBehind: boolean }>;
  /** Returns the paths of this node's data directories whose disks are full or hanging. */
  blockedDirectories: Call<Record<string, never>, readonly string[]>;
  /** One of this node's data directories has failed. */
  directoryFailed: Cast<{ directoryId: string }>;

  /**
   * Starts this node's controlled shutdown. Replies once the broker is fenced, no other node is
   * connected, or `withinMs` has passed.
   */
  leave: Call<{ withinMs: number }, Record<string, never>>;

  // From the Raft node.
  /** The current leader, or null if none is known. Sent only in a multi-node cluster. */
  leaderIs: Cast<{ leaderId: number | null }>;
  becameLeader: Cast<{ term: number }>;
  lostLeadership: Cast<{ term: number }>;
  /** Whether committed entries are waiting for this node's disk, which is full or hanging. */
  metadataStuck: Cast<{ isStuck: boolean }>;
  /**
   * Entries in log order. If `snapshot` is true, they form a complete image that replaces the
   * current one.
   */
  committed: Cast<{ snapshot: boolean; entries: readonly CommittedEntry[]; lastOffset: number }>;

  // From the broker actors on this node's workers.
  /** A worker has started or restarted, and needs the whole image. */
  workerJoined: Cast<{ workerIndex: number }>;
  /** The worker has applied everything up to `offset`. */
  workerApplied: Cast<{ workerIndex: number; offset: number }>;
  /** Returns the controller's metrics. */
  read: Call<Record<string, never>, ControllerReading>;
  /** Called during startup. Replies once all workers have applied the first image. */
  ready: Call<Record<string, never>, { ok: boolean; reason: string }>;
};

// Internal messages: replies to the controller's own calls, and its timers.

type ControllerEvents = {
  proposed: Cast<{
    outcome: Outcome<Outcome<{ lastOffset: number }>>;
    context: { term: number };
  }>;
  confirmed: Cast<{ outcome: Outcome<Outcome<{ end: number }>>; context: { id: number } }>;
  importScanned: Cast<{ outcome: Outcome<Outcome<ImportScan>>; context: { term: number } }>;
  registered: Cast<{ outcome: Outcome<{ errorCode: ErrorCode }>; context: Record<string, never> }>;
  quorumDescribed: Cast<{ outcome: Outcome<QuorumDescription>; context: Record<string, never> }>;
  /** The outcome of a request that another node forwarded. */
  forwardedDone: Cast<{ outcome: Outcome<unknown>; context: { nodeId: number; id: number } }>;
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
  failureReported: Cast<{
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
