// Messages that the front door accepts. There's one front door per worker, keyed by the worker's
// index.

import type { Outcome } from "../../../protocol/src/base/outcome.ts";
import type { TlsSettings } from "../../../protocol/src/base/tls-settings.ts";
import type { ErrorCode } from "../../../protocol/src/kafka/error-codes.ts";
import type { BrokerSettings } from "../../config/broker-config.ts";
import type { Mechanism } from "../../config/login-config.ts";
import type { MetadataDelta, MetadataSnapshot } from "../../metadata/image.ts";
import type { ActorRef, Call, Cast, SocketCasts } from "../../runtime/actor.ts";
import { refTo } from "../../runtime/actor.ts";
import type { SocketAddress } from "../../runtime/ports.ts";
import type { GroupSummary, Rebalance } from "../group/messages.ts";
import type { Origin } from "../internal-link/messages.ts";
import type { ClientSoftware, CountersReading } from "./counters/reading.ts";

export const frontDoorKind = "front-door";

export function frontDoorRef(workerIndex: number): ActorRef<FrontDoorProtocol> {
  return refTo(frontDoorKind, String(workerIndex));
}

export type FrontDoorSettings = {
  readonly nodeId: number;
  readonly clusterId: string;
  readonly config: BrokerSettings;
  /** Memory limit of the process. Undefined means unlimited. */
  readonly processBytesMax?: number | undefined;
  /** Connections that the process has file descriptors for. Undefined means unlimited. */
  readonly connectionsMax?: number | undefined;
  /** Number of workers that serve clients. They split the node's limits between them. */
  readonly doorCount: number;
};

/** A listener's name and bind address. */
export type DoorListener = SocketAddress & {
  readonly name: string;
  readonly tls?: TlsSettings | undefined;
};

/**
 * Resources currently held for clients. Each is bounded, and the request counts are 0 when idle.
 */
export type FrontDoorCounters = {
  readonly connections: number;
  readonly requestsRunning: number;
  /** Bytes reserved for request frames. */
  readonly admittedBytes: number;
  readonly admittedBytesMax: number;
  readonly admissionsWaiting: number;
  /** Response bytes that haven't been sent yet. */
  readonly unsentBytes: number;
  readonly parkedFetches: number;
  /** Total number of fetches that timed out. */
  readonly expiredFetches: number;
  readonly fetchBytesGranted: number;
  readonly fetchSessions: number;
  readonly fetchSessionsMax: number;
  readonly fetchSessionPartitions: number;
  /** Total since the start. */
  readonly fetchSessionEvictions: number;
  readonly fetchWatches: number;
  readonly topicsBeingCreated: number;
  readonly clientSoftware: readonly ClientSoftware[];
};

/** A group's progress on one partition. */
export type GroupPartition = {
  readonly topic: string;
  readonly partition: number;
  /** The next offset to read, or null if none is committed. */
  readonly committedOffset: number | null;
  /** Metadata committed with the offset. */
  readonly metadata: string;
  /** End of the readable log, or null if the partition isn't available on this node. */
  readonly logEndOffset: number | null;
  /** Lag in records, or null if either offset is unknown. */
  readonly lag: number | null;
  /**
   * The assigned member, or null if the partition is unassigned or the assignment can't be decoded.
   */
  readonly memberId: string | null;
};

export type GroupMember = {
  readonly memberId: string;
  readonly groupInstanceId: string | null;
  readonly clientId: string;
  /** In Kafka's format: a slash followed by the address. */
  readonly clientHost: string;
};

export type GroupReport = GroupSummary & {
  /** The assignor's name, or an empty string. */
  readonly protocolName: string;
  readonly members: readonly GroupMember[];
  /** Partitions that are assigned or have a committed offset. */
  readonly partitions: readonly GroupPartition[];
  /** Total lag, or null if there are no partitions or any partition's lag is unknown. */
  readonly lag: number | null;
  /** Recent rebalances since the node started, newest first. */
  readonly rebalances: readonly Rebalance[];
};

/** A way to check a user's password. */
export type PasswordLogin = {
  readonly listener: string;
  readonly mechanism: Exclude<Mechanism, "OAUTHBEARER">;
};

export type FrontDoorProtocol = SocketCasts & {
  /** The full image. Sent when the worker starts and whenever a new controller takes over. */
  metadataReplaced: Call<{ image: MetadataSnapshot }, Record<string, never>>;
  /** An image change. Sent after the worker's partitions have applied it. */
  metadataChanged: Call<{ delta: MetadataDelta }, Record<string, never>>;
  /** Opens all listeners once the worker has metadata. If one fails, none stay open. */
  open: Call<
    { listeners: readonly DoorListener[]; shared: boolean },
    { failed: (DoorListener & { readonly reason: string }) | null }
  >;
  /**
   * A listener's JWKS, or null if it's unchanged. The keys take effect unless there's a `problem`.
   */
  tokenKeys: Call<{ listener: string; jwks: string | null }, { problem: string | null }>;
  /** Answered when a client presents a token signed by an unknown key. */
  tokenKeysWanted: Call<Record<string, never>, { listener: string }>;
  /**
   * Quota use on another worker, by allowance name, as the time needed to pay it off
   * (quotas/allowances.ts).
   */
  quotasUsed: Cast<{ names: readonly string[]; usedMs: readonly number[] }>;
  /** Whether a stalled disk is keeping this node from following the metadata. */
  metadataBehind: Cast<{ isBehind: boolean }>;
  /** A watched partition has new data or a new log start offset. */
  partitionReadable: Cast<{
    /** The partition's key. */
    partition: string;
    readCommitted: boolean;
    fetchableEnd: number;
    /** Bytes appended since the last notification. They count toward `fetch.min.bytes`. */
    bytes: number;
    errorCode: ErrorCode;
  }>;
  /** Accepts an internal connection, unless there's a `problem`. Socket events follow. */
  openInternal: Call<{ connectionId: number; origin: Origin }, { problem: string | null }>;
  /** The id of the broker with this advertised address. A null address means this node. */
  findBroker: Call<{ listener: string; address: SocketAddress | null }, Outcome<number>>;
  /** The logins to try for a user's password, among those of `listeners`. */
  passwordLogins: Call<{ user: string; listeners: readonly string[] }, readonly PasswordLogin[]>;
  /** Stops accepting connections, answers running requests, and closes all connections. */
  drain: Call<{ withinMs: number }, Record<string, never>>;
  counters: Call<Record<string, never>, FrontDoorCounters>;
  /** Request counters since the start (counters/reading.ts). */
  readCounters: Call<Record<string, never>, CountersReading>;
  /** All groups that this node coordinates. */
  listGroups: Call<Record<string, never>, readonly GroupSummary[]>;
  /** Returns null if the group doesn't exist. */
  reportGroup: Call<{ groupId: string }, GroupReport | null>;
};
