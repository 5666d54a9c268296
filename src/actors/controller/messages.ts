// What the controller hears: the public face of actors/controller. It is the state machine on the
// metadata log: topics by id, partitions, configs, features, producer-id blocks. One per node.

import type { ActorRef, Call, Cast } from "../../runtime/actor.ts";
import { refTo } from "../../runtime/actor.ts";
import type { BrokerSettings } from "../../config/broker-config.ts";
import type { LogDirectoryFacts } from "../log-directory/messages.ts";
import type { CommittedEntry } from "../raft-node/messages.ts";
import type { OperationProtocol } from "./operation-protocol.ts";

export { isToBeAskedAgain, mayBeDoneAlready } from "./ask-again.ts";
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
  /** The node stopped in good order before this start: no acknowledged record can be missing. */
  readonly cleanStart: boolean;
  /** Nor can one after a kill: the system that had it in memory still runs. */
  readonly hasAllWritten: boolean;
  readonly config: BrokerSettings;
};

export type ControllerReading = {
  /** It is the one that decides. What it has heard and counted of others is told by it alone. */
  readonly isActive: boolean;
  readonly brokers: readonly {
    readonly brokerId: number;
    readonly host: string;
    readonly port: number;
    readonly isFenced: boolean;
    readonly isLeaving: boolean;
    /** Since its last heartbeat; null: not known here. */
    readonly silentMs: number | null;
    /** Its directories whose disks are full or hang, by its last heartbeat. */
    readonly blockedDirectories: number;
  }[];
  readonly topics: number;
  readonly partitions: number;
  /** Without a leader, or led by an only replica whose directory is offline. */
  readonly offlinePartitions: number;
  /** Topics with fewer replicas than the settings ask for, although there are brokers for more. */
  readonly topicsShortOfReplicas: number;
  /** Directories that have replicas of this node, and that it can't use. */
  readonly missingDirectories: number;
  /** Paths of this node's directories whose disks are full or hang. */
  readonly blockedDirectories: readonly string[];
  /** Led by another than the first of their replicas. */
  readonly notPreferredPartitions: number;
  readonly lastAppliedOffset: number;
  /** Seen since the node began, as are the next two. */
  readonly uncleanElections: number;
  readonly electionsFromEligible: number;
  readonly heartbeatsMissed: number;
  /** Snapshots of the metadata that it has begun anew from. */
  readonly snapshots: number;
  /** What it was asked to do, by clients and by other nodes. */
  readonly operations: number;
  readonly features: readonly (readonly [name: string, level: number])[];
};

/** Operations are asked for by front doors, and by the controllers of other nodes. */
export type ControllerProtocol = OperationProtocol & {
  /**
   * Which data directories a worker of this node finds full or hanging, by id. Repeated every half second, so that a
   * worker which hangs itself is noticed. `isBehind`: a disk keeps the worker from following the metadata.
   */
  directoriesSeen: Cast<{ workerIndex: number; blocked: readonly string[]; isBehind: boolean }>;
  /** Paths of this node's data directories whose disks are full or hang. */
  blockedDirectories: Call<Record<string, never>, readonly string[]>;
  /** One of this node's data directories has failed. */
  directoryFailed: Cast<{ directoryId: string }>;

  /** Of this node, as it stops: answered when it is fenced, when nobody is there to do it, or in time. */
  leave: Call<{ withinMs: number }, Record<string, never>>;

  // Facts from the Raft node.
  /** Null: nobody, as far as is known. Told where there are several nodes. */
  leaderIs: Cast<{ leaderId: number | null }>;
  becameLeader: Cast<{ term: number }>;
  lostLeadership: Cast<{ term: number }>;
  /** Entries are committed that this node's disk doesn't take: it hangs, or is full. */
  metadataStuck: Cast<{ isStuck: boolean }>;
  /** In log order. `snapshot`: the entries are a whole image; forget everything before. */
  committed: Cast<{ snapshot: boolean; entries: readonly CommittedEntry[]; lastOffset: number }>;

  // Facts from the brokers of this node's workers.
  /** A worker (again) has no image: it is sent the whole one. */
  workerJoined: Cast<{ workerIndex: number }>;
  /** The worker has applied everything up to `offset`. */
  workerApplied: Cast<{ workerIndex: number; offset: number }>;
  /** For metrics. */
  read: Call<Record<string, never>, ControllerReading>;
  /** Asked by the node's start: answered when all workers have applied the first image. */
  ready: Call<Record<string, never>, { ok: boolean; reason: string }>;
};
