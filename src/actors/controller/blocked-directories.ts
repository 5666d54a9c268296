// Each broker reports its blocked directories in its heartbeat, and every controller remembers them
// in case it leads next. They aren't in the metadata log, because a broker that restarts or
// recovers reports that within one heartbeat.
//
// While a directory is blocked, in-sync replicas elsewhere lead its partitions
// (partition-change.ts).

import type { MetadataImage, PartitionRegistration } from "../../metadata/image.ts";
import type { MetadataRecord } from "../../../protocol/src/kafka/records/metadata-record.ts";
import { NO_LEADER } from "./partition-change.ts";
import { isBlocked, PartitionPlanner } from "./partition-planner.ts";
import type { PlanContext } from "./plan.ts";

export class BlockedDirectories {
  /** Directory ids by broker id. */
  readonly #ids = new Map<number, ReadonlySet<string>>();

  /** Records the broker's latest heartbeat. Returns true if anything changed. */
  heard(brokerId: number, directoryIds: readonly string[]): boolean {
    const before = this.#ids.get(brokerId);
    const isSame =
      directoryIds.length === (before?.size ?? 0) &&
      directoryIds.every((id) => before?.has(id) === true);
    if (isSame) return false;
    if (directoryIds.length === 0) this.#ids.delete(brokerId);
    else this.#ids.set(brokerId, new Set(directoryIds));
    return true;
  }

  get any(): boolean {
    return this.#ids.size > 0;
  }

  has(brokerId: number, directoryId: string): boolean {
    return this.#ids.get(brokerId)?.has(directoryId) === true;
  }
}

/**
 * Moves leadership away from blocked directories and removes their replicas from the ISR, if the
 * remaining replicas are enough.
 */
export function withoutBlocked(context: PlanContext): readonly MetadataRecord[] {
  const { image } = context;
  const planner = new PartitionPlanner(context);
  const records: MetadataRecord[] = [];
  for (const topic of image.topics()) {
    for (const partition of topic.partitions) {
      if (!needsLook(context, image, partition)) continue;
      const record = planner.change(topic, partition, {});
      if (record !== undefined) records.push(record);
    }
  }
  return records;
}

function needsLook(
  context: PlanContext,
  image: MetadataImage,
  partition: PartitionRegistration,
): boolean {
  const { leader, isr } = partition;
  if (leader === NO_LEADER || isr.length < 2) return false;
  return isr.some((brokerId) => {
    const broker = image.brokers().get(brokerId);
    return broker !== undefined && isBlocked(context, partition, broker);
  });
}
