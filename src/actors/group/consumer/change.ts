// An atomic change to a consumer group, and builders for the records that it consists of. Each
// record is applied when it's written, so later steps of the change see earlier ones. The records
// form one batch in the log: either all are stored, or the change is rolled back.

import { ErrorCode } from "../../../../protocol/src/kafka/error-codes.ts";
import type { PendingChange } from "../../coordinator/pending-changes.ts";
import type { CoordinatorRecord } from "../../coordinator/records.ts";
import type { RebalanceCause } from "../messages.ts";
import type { Assignment } from "./assignors.ts";
import { compareText } from "./assignors.ts";
import type { ConsumerGroup, Member, Owned, ResolvedPattern, Undo } from "./consumer-group.ts";
import type { ConsumerGroupRecord } from "./records.ts";
import { encodeConsumerGroupRecord } from "./records.ts";

/** Reason for a group epoch bump, which starts a rebalance. */
export type EpochReason = {
  readonly cause: RebalanceCause;
  /** The member that caused it, if there is one. */
  readonly member: Member | undefined;
};

type NewEpoch = EpochReason & { readonly groupEpoch: number };

export class Change implements PendingChange {
  readonly group: ConsumerGroup;
  /** Includes classic group records when the group migrates. */
  readonly #records: (ConsumerGroupRecord | CoordinatorRecord)[] = [];
  #newEpochs: NewEpoch[] = [];
  readonly #undos: Undo[] = [];
  #onStored: (() => void) | undefined;
  #hasRemovedMember = false;
  #refusedWith: ErrorCode = ErrorCode.NONE;

  constructor(group: ConsumerGroup) {
    this.group = group;
  }

  get isEmpty(): boolean {
    return this.#records.length === 0;
  }

  /** Applies the record to the group and adds it to the batch. */
  write(record: ConsumerGroupRecord): void {
    this.#undos.push(this.group.applyRecord(record));
    this.#records.push(record);
  }

  writeAll(records: readonly ConsumerGroupRecord[]): void {
    for (const record of records) this.write(record);
  }

  /** Adds tombstones for the whole group without applying them. Used when the group is replaced. */
  writeGroupTombstones(): void {
    this.#records.push(...groupTombstones(this.group));
  }

  /** Adds the classic group's record or tombstone. Calls `onStored` once the batch is durable. */
  writeClassic(record: CoordinatorRecord, onStored: () => void): void {
    this.#records.push(record);
    this.#onStored = onStored;
  }

  bumpEpoch(metadataHash: bigint, reason: EpochReason): void {
    const groupEpoch = this.group.groupEpoch + 1;
    this.write(groupRecord(groupEpoch, metadataHash));
    this.#newEpochs.push({ groupEpoch, ...reason });
  }

  /** Returns the epochs that this change started. Each is returned only once. */
  takeNewEpochs(): readonly NewEpoch[] {
    const epochs = this.#newEpochs;
    this.#newEpochs = [];
    return epochs;
  }

  /** True if the change removed a member, so that only classic members may be left. */
  get hasRemovedMember(): boolean {
    return this.#hasRemovedMember;
  }

  markMemberRemoved(): void {
    this.#hasRemovedMember = true;
  }

  toStore(): readonly CoordinatorRecord[] {
    const { groupId } = this.group;
    return this.#records.map((record) =>
      "kind" in record ? encodeConsumerGroupRecord(groupId, record) : record,
    );
  }

  onStored(): void {
    this.#onStored?.();
  }

  /** Registers an undo step for state outside the consumer group. */
  onRollback(undo: Undo): void {
    this.#undos.push(undo);
  }

  /** Undoes the change, last step first. */
  rollBack(errorCode: ErrorCode): void {
    this.#refusedWith = errorCode;
    for (const undo of this.#undos.splice(0).reverse()) undo();
  }

  get isRolledBack(): boolean {
    return this.#refusedWith !== ErrorCode.NONE;
  }

  /** The error that caused the rollback. */
  get refusedWith(): ErrorCode {
    return this.#refusedWith;
  }
}

// The result of a request that makes no change. Messages match Kafka's, since its tools print them.

export type Refusal = { readonly errorCode: ErrorCode; readonly errorMessage: string };

export function refusal(errorCode: ErrorCode, errorMessage: string): Refusal {
  return { errorCode, errorMessage };
}

export function isRefusal(result: object): result is Refusal {
  return "errorCode" in result;
}

// ------------------------------------------------------------ record builders
//
// See `GroupCoordinatorRecordHelpers`. Lists are sorted, so the same state always encodes to the
// same bytes.

export function memberRecord(member: Member): ConsumerGroupRecord {
  const value = {
    instanceId: member.instanceId,
    rackId: member.rackId,
    clientId: member.clientId,
    clientHost: member.clientHost,
    subscribedTopicNames: member.subscribedTopicNames,
    subscribedTopicRegex: member.subscribedTopicRegex,
    rebalanceTimeoutMs: member.rebalanceTimeoutMs,
    serverAssignor: member.serverAssignor,
    classicMemberMetadata: member.classic,
  };
  return { kind: "member", memberId: member.memberId, value };
}

export function groupRecord(epoch: number, metadataHash: bigint): ConsumerGroupRecord {
  return { kind: "group", value: { epoch, metadataHash } };
}

export function targetEpochRecord(
  assignmentEpoch: number,
  assignmentTimestamp: number,
): ConsumerGroupRecord {
  return { kind: "targetEpoch", value: { assignmentEpoch, assignmentTimestamp } };
}

export function targetRecord(memberId: string, target: Assignment): ConsumerGroupRecord {
  const topicPartitions = [...target]
    .map(([topicId, partitions]) => ({ topicId, partitions }))
    .sort((a, b) => compareText(a.topicId, b.topicId));
  return { kind: "target", memberId, value: { topicPartitions } };
}

export function currentRecord(member: Member): ConsumerGroupRecord {
  const value = {
    memberEpoch: member.memberEpoch,
    previousMemberEpoch: member.previousMemberEpoch,
    state: member.state,
    assignedPartitions: listOf(member.assigned),
    partitionsPendingRevocation: listOf(member.pendingRevocation),
  };
  return { kind: "current", memberId: member.memberId, value };
}

function listOf(owned: Owned): readonly {
  topicId: string;
  partitions: number[];
  assignmentEpochs: number[];
}[] {
  return [...owned]
    .sort(([a], [b]) => compareText(a, b))
    .map(([topicId, epochs]) => {
      const partitions = [...epochs.keys()].sort((a, b) => a - b);
      const assignmentEpochs = partitions.map((partition) => epochs.get(partition)!);
      return { topicId, partitions, assignmentEpochs };
    });
}

export function patternRecord(pattern: string, resolved: ResolvedPattern): ConsumerGroupRecord {
  const { topics, version, timestampMs } = resolved;
  return { kind: "pattern", pattern, value: { topics, version, timestamp: timestampMs } };
}

/** Removes a member. Kafka expects the tombstones in this order. */
export function memberTombstones(memberId: string): readonly ConsumerGroupRecord[] {
  return [
    { kind: "current", memberId, value: null },
    { kind: "target", memberId, value: null },
    { kind: "member", memberId, value: null },
  ];
}

/** Removes the whole group. */
export function groupTombstones(group: ConsumerGroup): readonly ConsumerGroupRecord[] {
  const memberIds = [...group.members.keys()];
  const of = (kind: "current" | "target" | "member") => (memberId: string) =>
    ({ kind, memberId, value: null }) as const;
  return [
    ...memberIds.map(of("current")),
    ...memberIds.map(of("target")),
    { kind: "targetEpoch", value: null },
    ...memberIds.map(of("member")),
    ...[...group.patterns.keys()].map(
      (pattern) => ({ kind: "pattern", pattern, value: null }) as const,
    ),
    // An older Kafka version may have written this record.
    { kind: "partitions", value: null },
    { kind: "group", value: null },
  ];
}
