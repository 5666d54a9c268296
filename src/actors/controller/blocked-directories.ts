// Data directories that take no records for now: their disk is full or hangs. Each broker reports its own with its
// heartbeat, and every controller remembers them, in case it leads next. They are not in the metadata log: a broker that
// restarts or gets room again says so within a heartbeat.
//
// While a directory is blocked, in-sync replicas elsewhere lead its partitions (partition-change.ts).

import type { MetadataImage, PartitionRegistration } from "../../metadata/image.ts";
import type { MetadataRecord } from "../../../protocol/src/kafka/records/metadata-record.ts";
import { NO_LEADER } from "./partition-change.ts";
import { isBlocked, PartitionPlanner } from "./partition-planner.ts";
import type { PlanContext } from "./plan.ts";

export class BlockedDirectories {
  /** Ids of directories, by broker. */
  readonly #ids = new Map<number, ReadonlySet<string>>();

  /** What the broker's latest heartbeat says. True if something has changed. */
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

/** Moves leaders away from blocked directories, and takes replicas there out of the in-sync sets, where others can do without them. */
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
