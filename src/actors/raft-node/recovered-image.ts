// ------------------------------------------------------------------ the recovered metadata

import type { MetadataImage, PartitionRegistration } from "../../metadata/image.ts";
import type { MetadataRecord } from "../../../protocol/src/kafka/records/metadata-record.ts";

// The lost voters may have committed changes that the survivor never received, so skip ahead.
// Clients ignore metadata with lower epochs than they've seen, and two producers with the same id
// would have their records dropped as duplicates.
const EPOCHS_SKIPPED = 1_000;
const PRODUCER_IDS_SKIPPED = 1_000_000;

/** `whole`: a remaining replica has every acknowledged record. `behind`: none was in sync. `gone`: none remains. */
export type Prospect = "whole" | "behind" | "gone";

export function prospectOf(partition: PartitionRegistration, lost: readonly number[]): Prospect {
  if (partition.replicas.every((id) => lost.includes(id))) return "gone";
  return wholeReplicas(partition, lost).length > 0 ? "whole" : "behind";
}

function wholeReplicas(
  { isr, eligibleLeaderReplicas }: PartitionRegistration,
  lost: readonly number[],
): readonly number[] {
  return [...isr, ...(eligibleLeaderReplicas ?? [])].filter((id) => !lost.includes(id));
}

export function recoveredRecords(
  image: MetadataImage,
  lost: readonly number[],
): readonly MetadataRecord[] {
  const records = image.snapshot().records.flatMap((record): MetadataRecord[] => {
    const { kind, value } = record;
    if (kind === "ProducerIdsRecord") return [];
    if (kind === "RegisterBrokerRecord" && lost.includes(value.brokerId)) {
      return [{ kind, value: { ...value, fenced: true } }];
    }
    if (kind !== "PartitionRecord") return [record];
    return [{ kind, value: { ...value, ...withoutLost(value, lost), ...laterEpochs(value) } }];
  });
  const nextProducerId = image.nextProducerId + PRODUCER_IDS_SKIPPED;
  const value = { brokerId: -1, brokerEpoch: -1, nextProducerId };
  return [...records, { kind: "ProducerIdsRecord", value }];
}

function laterEpochs({ leaderEpoch, partitionEpoch }: PartitionRegistration) {
  return {
    leaderEpoch: leaderEpoch + EPOCHS_SKIPPED,
    partitionEpoch: partitionEpoch + EPOCHS_SKIPPED,
  };
}

/**
 * Removes the lost nodes from a partition's state. Otherwise, the restarting survivor would leave
 * the ISR to them, and the partition would wait for them forever. The controller then elects an
 * eligible replica, or else the first last known one.
 */
function withoutLost(
  partition: PartitionRegistration,
  lost: readonly number[],
): Partial<PartitionRegistration> {
  const remaining = partition.replicas.filter((id) => !lost.includes(id));
  if (remaining.length === partition.replicas.length) return {};
  if (remaining.length === 0) return { leader: -1 };
  const whole = wholeReplicas(partition, lost);
  const lastKnownElr = whole.length > 0 ? whole : remaining;
  return { leader: -1, isr: [], eligibleLeaderReplicas: whole, lastKnownElr };
}
