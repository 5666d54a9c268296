// What a front door hears: the public face of actors/front-door. There is one per worker; its key is
// the worker's index. It owns the worker's listener and every connection accepted there.

import type { ActorRef, Call, Cast, SocketCasts } from "../../runtime/actor.ts";
import { refTo } from "../../runtime/actor.ts";
import type { TlsSettings } from "../../../protocol/src/base/tls-settings.ts";
import type { SocketAddress } from "../../runtime/ports.ts";
import type { BrokerSettings } from "../../config/broker-config.ts";
import type { MetadataDelta, MetadataSnapshot } from "../../metadata/image.ts";
import type { ErrorCode } from "../../../protocol/src/kafka/error-codes.ts";
import type { GroupSummary, Rebalance } from "../group/messages.ts";
import type { ClientSoftware, CountersReading } from "./counters/reading.ts";

export const frontDoorKind = "front-door";

export function frontDoorRef(workerIndex: number): ActorRef<FrontDoorProtocol> {
  return refTo(frontDoorKind, String(workerIndex));
}

export type FrontDoorSettings = {
  readonly nodeId: number;
  readonly clusterId: string;
  readonly config: BrokerSettings;
  /** What the process may take of memory; undefined: more than it needs. */
  readonly processBytesMax?: number | undefined;
  /** Clients that the process has file descriptors for; undefined: more than come. */
  readonly connectionsMax?: number | undefined;
  /** How many of the node's workers have clients, and share what clients may take. */
  readonly doorCount: number;
};

/** Where clients are listened for; `name` is that of the listener. */
export type DoorListener = SocketAddress & {
  readonly name: string;
  readonly tls?: TlsSettings | undefined;
};

/** What is in memory on behalf of clients. Each has a bound; at rest those of requests are 0. */
export type FrontDoorCounters = {
  readonly connections: number;
  readonly requestsRunning: number;
  /** Of request frames, and the pool they come from. */
  readonly admittedBytes: number;
  readonly admittedBytesMax: number;
  readonly admissionsWaiting: number;
  /** Of responses that have not left yet. */
  readonly unsentBytes: number;
  readonly parkedFetches: number;
  /** So far: those that were answered because their time was over. */
  readonly expiredFetches: number;
  readonly fetchBytesGranted: number;
  readonly fetchSessions: number;
  readonly fetchSessionsMax: number;
  readonly fetchSessionPartitions: number;
  /** So far. */
  readonly fetchSessionEvictions: number;
  readonly fetchWatches: number;
  readonly topicsBeingCreated: number;
  readonly clientSoftware: readonly ClientSoftware[];
};

/** How far a group is with one partition. */
export type GroupPartition = {
  readonly topic: string;
  readonly partition: number;
  /** The next offset to be read; null: none is committed. */
  readonly committedOffset: number | null;
  /** What was committed beside it. */
  readonly metadata: string;
  /** The end of what consumers can read; null: the partition is not there, or does not answer. */
  readonly logEndOffset: number | null;
  /** In records; null when either end is not known. */
  readonly lag: number | null;
  /** Who is assigned it; null: nobody, or it is not to be told. */
  readonly memberId: string | null;
};

export type GroupMember = {
  readonly memberId: string;
  readonly groupInstanceId: string | null;
  readonly clientId: string;
  /** As Kafka tells it: a slash and the address. */
  readonly clientHost: string;
};

export type GroupReport = GroupSummary & {
  /** The assignor; empty when there is none. */
  readonly protocolName: string;
  readonly members: readonly GroupMember[];
  /** Those that are committed or assigned. */
  readonly partitions: readonly GroupPartition[];
  /** The sum; null while that of any partition is not known, or nothing is committed. */
  readonly lag: number | null;
  /** The newest first. A bounded number since the node has started. */
  readonly rebalances: readonly Rebalance[];
};

export type FrontDoorProtocol = SocketCasts & {
  /** The whole image, at the worker's start and whenever a controller takes over. */
  metadataReplaced: Call<{ image: MetadataSnapshot }, Record<string, never>>;
  /** A change of the image; told after the worker's partitions have followed it. */
  metadataChanged: Call<{ delta: MetadataDelta }, Record<string, never>>;
  /** Listens on all of them, once partitions can be reached; `failed`: on none, because of that one. */
  open: Call<
    { listeners: readonly DoorListener[]; shared: boolean },
    { failed: (DoorListener & { readonly reason: string }) | null }
  >;
  /** Keys that sign tokens for a listener, as they are published; null: nothing new. No problem: they hold from now on. */
  tokenKeys: Call<{ listener: string; jwks: string | null }, { problem: string | null }>;
  /** Answered when a token has come that none of the keys has signed. */
  tokenKeysWanted: Call<Record<string, never>, { listener: string }>;
  /**
   * What clients of another worker have used of quotas, in the time that it takes to make it good; of each by its name
   * (quotas/allowances.ts).
   */
  quotasUsed: Cast<{ names: readonly string[]; usedMs: readonly number[] }>;
  /** A disk keeps this node from following the metadata, or no longer does. */
  metadataBehind: Cast<{ isBehind: boolean }>;
  /** A watched partition has more to read than when the watch was told last, or begins elsewhere. */
  partitionReadable: Cast<{
    /** The partition's key. */
    partition: string;
    readCommitted: boolean;
    fetchableEnd: number;
    /** Bytes appended since the watch was told last: what min.bytes counts. */
    bytes: number;
    errorCode: ErrorCode;
  }>;
  /** Stops accepting, answers what is in flight, closes all connections. */
  drain: Call<{ withinMs: number }, Record<string, never>>;
  counters: Call<Record<string, never>, FrontDoorCounters>;
  /** What was asked of it since it began (counters/reading.ts). */
  readCounters: Call<Record<string, never>, CountersReading>;
  /** All groups that this node coordinates. */
  listGroups: Call<Record<string, never>, readonly GroupSummary[]>;
  /** null: there is no such group. */
  reportGroup: Call<{ groupId: string }, GroupReport | null>;
};
