// What a replicator hears: the public face of actors/replication. One on each worker that has partitions.
// For those that follow it fetches from the nodes that lead them, to replicators of other nodes it sends what
// partitions of this node have, and changes of in-sync sets go to the controller through it.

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
  /** The largest batch that a node takes from a producer. */
  readonly batchBytesMax: number;
};

/** Where a log ends, as KIP-595 compares logs. */
export type LogPosition = {
  readonly endOffset: number;
  /** Of the last batch before it; -1: the log is empty. */
  readonly lastEpoch: number;
};

export type FollowArgs = LogPosition & {
  readonly topicId: string;
  readonly index: number;
  /** -1: nobody leads. */
  readonly leaderId: number;
  readonly leaderEpoch: number;
};

/** A broker as the committed metadata has it, and where its replicators are to be found. */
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
  /** All brokers there are, this one among them; said on every change. */
  brokersKnown: Cast<{ brokers: readonly KnownBroker[] }>;

  /**
   * Said by a partition of this worker that is open and follows, and again whenever its leader, its epoch or
   * its log has changed by other hands than ours. Everything before `endOffset` counts already (commit.ts).
   */
  follow: Cast<FollowArgs>;
  /** It leads from now on, or is closed. */
  unfollow: Cast<{ topicId: string; index: number }>;

  /** By a partition that is watched. With an error code the watch has ended. */
  logGrown: Cast<{
    /** The partition's key. */
    partition: string;
    leaderEpoch: number;
    logEndOffset: number;
    highWatermark: number;
    logStartOffset: number;
    errorCode: ErrorCode;
  }>;

  /** Another in-sync set, if the partition is still as it was; gathered to one request to the controller. */
  proposeIsr: Call<IsrProposal, IsrOutcome>;

  /** From the replicator of another worker of this node, which has begun anew: its partitions are not watched. */
  workerStarted: Cast<{ workerIndex: number }>;
};
