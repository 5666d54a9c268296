// Places new replicas on brokers and data directories, and validates assignments that clients
// specify (`StripedReplicaPlacer`, `ReplicationControlManager.validateManualPartitionAssignment`).

import type { BrokerRegistration, MetadataImage } from "../../metadata/image.ts";
import { ErrorCode } from "../../../protocol/src/kafka/error-codes.ts";
import type { MetadataRecord } from "../../../protocol/src/kafka/records/metadata-record.ts";
import { ableAmong, NO_LEADER } from "./partition-change.ts";
import { isUsable } from "./partition-planner.ts";
import { StripedPlacer } from "./striped-placer.ts";
import type { PlanContext, Refusal } from "./plan.ts";
import { refusal } from "./plan.ts";
import { requireLevel } from "./feature-levels.ts";

export type Replicas = readonly number[];

/**
 * Brokers that may get replicas. Includes fenced brokers, which are expected back, but not those
 * that are shutting down.
 */
export function placeableBrokers(image: MetadataImage): readonly BrokerRegistration[] {
  return [...image.brokers().values()]
    .filter(({ fenced, inControlledShutdown }) => fenced || !inControlledShutdown)
    .sort((a, b) => a.brokerId - b.brokerId);
}

/** Assigns replicas to `count` partitions, spread over racks and brokers. */
export function placePartitions(
  context: PlanContext,
  count: number,
  replicationFactor: number,
): readonly Replicas[] | Refusal {
  const { image, chance } = context;
  const impossible = (why: string): Refusal =>
    refusal(
      ErrorCode.INVALID_REPLICATION_FACTOR,
      `Unable to replicate the partition ${replicationFactor} time(s): ${why}`,
    );
  const brokers = placeableBrokers(image);
  if (!brokers.some(isUsable)) {
    return impossible(
      "All brokers are currently fenced, or have all their log directories cordoned.",
    );
  }
  if (replicationFactor > brokers.length) {
    return impossible(
      `The target replication factor of ${replicationFactor} cannot be reached because only ` +
        `${brokers.length} broker(s) are registered or some brokers have all their log ` +
        "directories cordoned.",
    );
  }
  const problem = replicationFactor > 1 ? requireLevel(image, "replicas") : undefined;
  if (problem !== undefined) return problem;
  const placer = new StripedPlacer(brokers, chance);
  return Array.from({ length: count }, () => placer.place(replicationFactor));
}

/** Validates a client's own assignment for a new partition. */
export function placementProblem(
  context: PlanContext,
  replicas: Replicas,
  partitionId: number,
  replicationFactor: number | undefined,
): Refusal | undefined {
  const problem = assignmentProblem(context, replicas, replicationFactor);
  if (problem !== undefined) return problem;
  const { image } = context;
  if (replicas.some((brokerId) => isUsable(image.brokers().get(brokerId)!))) return undefined;
  return refusal(
    ErrorCode.INVALID_REPLICA_ASSIGNMENT,
    "All brokers specified in the manual partition assignment for partition " +
      `${partitionId} are fenced or in controlled shutdown.`,
  );
}

/** Validates a list of replicas (`validateManualPartitionAssignment`). */
export function assignmentProblem(
  context: PlanContext,
  replicas: Replicas,
  replicationFactor: number | undefined,
): Refusal | undefined {
  const { image } = context;
  const wrong = (message: string): Refusal =>
    refusal(ErrorCode.INVALID_REPLICA_ASSIGNMENT, `The manual partition assignment ${message}`);
  if (replicas.length === 0) return wrong("includes an empty replica list.");
  const sorted = [...replicas].sort((a, b) => a - b);
  const stranger = sorted.find((brokerId) => !image.brokers().has(brokerId));
  if (stranger !== undefined) {
    return wrong(`includes broker ${stranger}, but no such broker is registered.`);
  }
  const twice = sorted.find((brokerId, at) => sorted[at - 1] === brokerId);
  if (twice !== undefined) return wrong(`includes the broker ${twice} more than once.`);
  if (replicationFactor !== undefined && replicas.length !== replicationFactor) {
    return wrong(
      `includes a partition with ${replicas.length} replica(s), but this is not consistent with ` +
        `previous partitions, which have ${replicationFactor} replica(s).`,
    );
  }
  return replicas.length > 1 ? requireLevel(image, "replicas") : undefined;
}

/**
 * Builds a new partition. All usable replicas are in sync, and the first one leads. A replica on a
 * blocked disk isn't usable.
 */
export function newPartition(
  { image, directories, isDirectoryBlocked }: PlanContext,
  topicId: string,
  partitionId: number,
  replicas: Replicas,
  leaderEpoch = 0,
): MetadataRecord {
  const places = new Map(replicas.map((id) => [id, directories.next(image, id)]));
  const isr = ableAmong(
    replicas.filter((brokerId) => isUsable(image.brokers().get(brokerId)!)),
    (brokerId) => isDirectoryBlocked(brokerId, places.get(brokerId)!),
  );
  const value = {
    partitionId,
    topicId,
    replicas,
    isr,
    removingReplicas: [],
    addingReplicas: [],
    leader: isr[0] ?? NO_LEADER,
    leaderRecoveryState: 0,
    leaderEpoch,
    partitionEpoch: 0,
    directories: [...places.values()],
    eligibleLeaderReplicas: null,
    lastKnownElr: null,
  };
  return { kind: "PartitionRecord", value };
}
