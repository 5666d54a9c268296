// Reads the partitions of this worker: how each is replicated by the metadata, and what its log has by its gauge.

import type { PartitionRegistration } from "../../metadata/image.ts";
import { minInSyncOf } from "../../metadata/replicas.ts";
import { Pace } from "../../runtime/pace.ts";
import type { Routine } from "../../runtime/routine.ts";
import { giveWay } from "../../runtime/routine.ts";
import type { PartitionsReading } from "../meter/messages.ts";
import { PARTITION_CELLS, partitionCell } from "../meter/messages.ts";
import type { PartitionReading } from "../partition/messages.ts";
import { Registrations } from "./registrations.ts";
import type { BrokerState, OwnPartition } from "./state.ts";

/** In turns between which clients have theirs. */
export function* readPartitions(b: BrokerState): Routine<PartitionsReading> {
  const cells = new Float64Array(b.partitions.size * PARTITION_CELLS);
  const topics = new Topics();
  const registrations = new Registrations(b);
  const pace = new Pace(b.environment);
  let at = 0;
  for (const own of b.partitions.values()) {
    if (pace.isDue()) yield* giveWay();
    // Some have come meanwhile: they are told of the next time.
    if (at === cells.length) break;
    const { index, home, config, gauge, leaving } = own;
    // A topic of the same name may be there already.
    if (leaving) continue;
    const registration = registrations.of(own);
    cells[at + partitionCell.topic] = topics.placeOf(own);
    cells[at + partitionCell.partition] = index;
    cells[at + partitionCell.partitionsOfTopic] = registrations.partitions.length;
    cells[at + partitionCell.directory] = home === undefined ? -1 : b.directories.indexOf(home);
    cells[at + partitionCell.retentionBytes] = config.retentionBytes;
    cells[at + partitionCell.leader] = registration?.leader ?? -1;
    if (registration !== undefined) {
      const minInSync = minInSyncOf(registration, config.minInSyncReplicas);
      noteReplicas(cells, at, registration, b.settings.nodeId, minInSync);
    }
    const reading = gauge.partition?.reading();
    if (reading?.isOpen === true) noteLog(cells, at, reading);
    at += PARTITION_CELLS;
  }
  return { topics: topics.names, cells: new Uint8Array(cells.buffer, 0, at * 8) };
}

class Topics {
  readonly names: string[] = [];
  readonly #places = new Map<string, number>();
  #last = { topicId: "", place: -1 };

  placeOf({ topicId, directory }: OwnPartition): number {
    if (topicId === this.#last.topicId) return this.#last.place;
    let place = this.#places.get(topicId);
    if (place === undefined) {
      place = this.names.push(directory.slice(0, directory.lastIndexOf("-"))) - 1;
      this.#places.set(topicId, place);
    }
    this.#last = { topicId, place };
    return place;
  }
}

function noteReplicas(
  cells: Float64Array,
  at: number,
  { leader, replicas, isr, addingReplicas, removingReplicas }: PartitionRegistration,
  nodeId: number,
  minInSync: number,
): void {
  const isReassigned = addingReplicas.length + removingReplicas.length > 0;
  cells[at + partitionCell.isLeader] = Number(leader === nodeId);
  cells[at + partitionCell.isPreferredLeader] = Number(leader === replicas[0]);
  cells[at + partitionCell.replicas] = replicas.length;
  cells[at + partitionCell.addingReplicas] = addingReplicas.length;
  cells[at + partitionCell.inSync] = isr.length;
  cells[at + partitionCell.minInSync] = minInSync;
  cells[at + partitionCell.isReassigned] = Number(isReassigned);
}

function noteLog(cells: Float64Array, at: number, reading: PartitionReading): void {
  cells[at + partitionCell.isOpen] = 1;
  cells[at + partitionCell.logStartOffset] = reading.logStartOffset;
  cells[at + partitionCell.logEndOffset] = reading.logEndOffset;
  cells[at + partitionCell.highWatermark] = reading.highWatermark;
  cells[at + partitionCell.lastStableOffset] = reading.lastStableOffset;
  cells[at + partitionCell.sizeBytes] = reading.sizeBytes;
  cells[at + partitionCell.segments] = reading.segments;
  cells[at + partitionCell.followerLag] = reading.followerLag;
  cells[at + partitionCell.producerIds] = reading.producerIds;
  cells[at + partitionCell.hasLateTransaction] = Number(reading.hasLateTransaction);
  cells[at + partitionCell.isUncleanable] = Number(reading.isUncleanable);
}
