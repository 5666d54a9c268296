// Messages of the replicator actor. Each worker with partitions has one. It receives records for
// the worker's followers, sends records to followers on other nodes, and forwards proposals for
// in-sync sets to the controller.

import type { ErrorCode } from "../../../protocol/src/kafka/error-codes.ts";
import type { ReplicationSettings } from "../../config/broker-config.ts";
import type { ActorRef, Call, Cast } from "../../runtime/actor.ts";
import { refTo } from "../../runtime/actor.ts";

export const replicatorKind = "replicator";

export function replicatorRef(workerIndex: number): ActorRef<ReplicatorProtocol> {
  return refTo(replicatorKind, String(workerIndex));
}

export type ReplicatorSettings = {
  readonly nodeId: number;
  readonly clusterId: string;
  readonly config: ReplicationSettings;
  /** The largest batch that a node accepts from a producer. */
  readonly batchBytesMax: number;
};

/** The end of a log, in the form that KIP-595 uses to detect divergence. */
export type LogPosition = {
  readonly endOffset: number;
  /** Leader epoch of the last batch, or -1 if the log is empty. */
  readonly lastEpoch: number;
};

export type FollowArgs = LogPosition & {
  readonly topicId: string;
  readonly index: number;
  /** -1 if the partition has no leader. */
  readonly leaderId: number;
  readonly leaderEpoch: number;
};

/** A broker in the committed metadata, with the address of its replicators. */
export type KnownBroker = {
  readonly nodeId: number;
  readonly host: string;
  readonly port: number;
  readonly incarnationId: string;
  readonly brokerEpoch: number;
};

export type IsrMember = { readonly brokerId: number; readonly brokerEpoch: number };

export type IsrProposal = {
  readonly topicId: string;
  readonly index: number;
  readonly leaderEpoch: number;
  readonly partitionEpoch: number;
  readonly newIsr: readonly IsrMember[];
};

export type IsrOutcome = {
  readonly errorCode: ErrorCode;
  readonly leaderEpoch: number;
  readonly partitionEpoch: number;
  readonly isr: readonly number[];
};

export type ReplicatorProtocol = {
  /** All registered brokers, including this one. Sent on every change. */
  brokersKnown: Cast<{ brokers: readonly KnownBroker[] }>;

  /**
   * Starts replicating for a follower on this worker. The partition sends it again whenever its
   * leader or epoch changes, or it drops out of the in-sync set. Everything before `endOffset` is
   * already stored.
   */
  follow: Cast<FollowArgs>;
  /** Stops replicating, for example because the partition now leads, has failed or is closed. */
  unfollow: Cast<{ topicId: string; index: number }>;

  /** Sent by a watched partition. An error code means that the watch has ended. */
  logGrown: Cast<{
    /** The partition's key. */
    partition: string;
    leaderEpoch: number;
    logEndOffset: number;
    highWatermark: number;
    logStartOffset: number;
    errorCode: ErrorCode;
  }>;

  /**
   * Proposes a new in-sync set. The controller only applies it if the partition's epochs still
   * match.
   */
  proposeIsr: Call<IsrProposal, IsrOutcome>;

  /**
   * Sent by the replicator of another worker when it starts. Watches on that worker's partitions
   * are lost.
   */
  workerStarted: Cast<{ workerIndex: number }>;
};
