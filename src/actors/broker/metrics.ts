// Answers the meter's questions about this worker: its health, its counters, and the state of each
// partition. Loops over partitions yield regularly, so that clients aren't stalled by a scrape.

import { HISTOGRAM_CELLS, observe } from "../../base/histogram.ts";
import type { PartitionRegistration } from "../../metadata/image.ts";
import { isInOfflineDirectory, minInSyncOf } from "../../metadata/replicas.ts";
import { Pace } from "../../runtime/pace.ts";
import type { Routine } from "../../runtime/routine.ts";
import { giveWay } from "../../runtime/routine.ts";
import type { PartitionsReading } from "../meter/messages.ts";
import { PARTITION_CELLS, partitionCell } from "../meter/messages.ts";
import type { PartitionReading, Role } from "../partition/messages.ts";
import type { Cleaner } from "./cleaner.ts";
import type { BrokerContext, ImageUpdate } from "./context.ts";
import { knownBrokers } from "./context.ts";
import type { GroupCoordinators } from "./coordinators.ts";
import type { DataDirectories } from "./directories.ts";
import type { BrokerHealth, Inventory } from "./messages.ts";
import type { LocalPartition, Partitions } from "./partitions.ts";
import { offlineReason } from "./partitions.ts";

type Parts = {
  readonly context: BrokerContext;
  readonly directories: DataDirectories;
  readonly partitions: Partitions;
  readonly groups: GroupCoordinators;
  readonly cleaner: Cleaner;
};

export class BrokerMetrics {
  readonly #parts: Parts;
  readonly #isrChanges = { isrShrinks: 0, isrExpands: 0, isrRefusals: 0 };
  readonly #updateMicroseconds = new Float64Array(HISTOGRAM_CELLS);
  readonly #updateRecords = new Float64Array(HISTOGRAM_CELLS);

  constructor(parts: Parts) {
    this.#parts = parts;
  }

  // ------------------------------------------------------------ counting

  roleAssigned(before: Role | undefined, after: Role): void {
    if (before?.leads !== true || !after.leads) return;
    if (after.isr.length < before.isr.length) this.#isrChanges.isrShrinks += 1;
    if (after.isr.length > before.isr.length) this.#isrChanges.isrExpands += 1;
  }

  isrRejected(): void {
    this.#isrChanges.isrRefusals += 1;
  }

  updatesApplied(updates: readonly ImageUpdate[], elapsedMs: number): void {
    observe(this.#updateMicroseconds, 0, 1000 * elapsedMs);
    for (const { image, delta } of updates) {
      observe(this.#updateRecords, 0, (image ?? delta).records.length);
    }
  }

  // ------------------------------------------------------------ reading

  inventory(): Inventory {
    const { context, groups, cleaner } = this.#parts;
    return {
      coordinators: [...groups.keys].map((key) => {
        const dash = key.lastIndexOf("-");
        return [key.slice(0, dash), Number(key.slice(dash + 1))];
      }),
      brokers: context.image === undefined ? [] : knownBrokers(context.image, context.config),
      ...this.#isrChanges,
      metadataTimes: new Uint8Array(this.#updateMicroseconds.slice().buffer),
      metadataSizes: new Uint8Array(this.#updateRecords.slice().buffer),
      cleaner: cleaner.reading(),
    };
  }

  *health(): Routine<BrokerHealth> {
    const { context, partitions, directories } = this.#parts;
    const { nodeId } = context.settings;
    const topic = new TopicCursor(context);
    const pace = new Pace(context.environment);
    const self = context.image?.brokers().get(nodeId);
    let behind = 0;
    let offline = 0;
    for (const partition of partitions.values()) {
      const registration = topic.moveTo(partition)[partition.index];
      const { isr = [], addingReplicas = [] } = registration ?? {};
      // Check both views: a new partition briefly has no directory, and one that was moved by hand
      // is in another.
      const isOfflineInMetadata = registration && self && isInOfflineDirectory(registration, self);
      offline += Number(isOfflineInMetadata === true && offlineReason(partition) !== null);
      // A replica that a reassignment is still adding isn't expected to be in sync.
      behind += Number(!isr.includes(nodeId) && !addingReplicas.includes(nodeId));
      if (pace.isDue()) yield* giveWay();
    }
    return {
      isFenced: self?.fenced !== false,
      replicas: partitions.size,
      behind,
      offline,
      failedDirectories: directories.all.flatMap(({ path, failure }) => (failure ? [path] : [])),
    };
  }

  /** Returns one row of cells per partition, from the metadata and the partition's gauge. */
  *readPartitions(): Routine<PartitionsReading> {
    const { context, partitions, directories } = this.#parts;
    const cells = new Float64Array(partitions.size * PARTITION_CELLS);
    const topic = new TopicCursor(context);
    const names = new TopicNames();
    const pace = new Pace(context.environment);
    let at = 0;
    for (const partition of partitions.values()) {
      if (pace.isDue()) yield* giveWay();
      // Partitions that were added during this read show up in the next one.
      if (at === cells.length) break;
      const { index, dataDirectory, config, gauge, isLeaving } = partition;
      // A new topic with the same name may already exist.
      if (isLeaving) continue;
      const registrations = topic.moveTo(partition);
      const registration = registrations[index];
      const directory = dataDirectory === undefined ? -1 : directories.all.indexOf(dataDirectory);
      cells[at + partitionCell.topic] = names.indexOf(partition);
      cells[at + partitionCell.partition] = index;
      cells[at + partitionCell.partitionsOfTopic] = registrations.length;
      cells[at + partitionCell.directory] = directory;
      cells[at + partitionCell.retentionBytes] = config.retentionBytes;
      cells[at + partitionCell.leader] = registration?.leader ?? -1;
      if (registration !== undefined) {
        const minInSync = minInSyncOf(registration, config.minInSyncReplicas);
        writeReplicaCells(cells, at, registration, context.settings.nodeId, minInSync);
      }
      const reading = gauge.partition?.reading();
      if (reading?.isOpen === true) writeLogCells(cells, at, reading);
      at += PARTITION_CELLS;
    }
    return { topics: names.all, cells: new Uint8Array(cells.buffer, 0, at * 8) };
  }
}

/** Caches the last topic that was looked up, because a topic's partitions are usually adjacent. */
class TopicCursor {
  readonly #context: BrokerContext;
  #topicId = "";
  #registrations: readonly PartitionRegistration[] = [];

  constructor(context: BrokerContext) {
    this.#context = context;
  }

  /** Returns all registrations of the partition's topic, or none if the topic is being removed. */
  moveTo({ topicId }: LocalPartition): readonly PartitionRegistration[] {
    if (topicId !== this.#topicId) {
      this.#topicId = topicId;
      this.#registrations = this.#context.image?.topicById(topicId)?.partitions ?? [];
    }
    return this.#registrations;
  }
}

/** Numbers topics in order of first use. */
class TopicNames {
  readonly all: string[] = [];
  readonly #indexes = new Map<string, number>();

  indexOf({ topicId, topicName }: LocalPartition): number {
    let index = this.#indexes.get(topicId);
    if (index === undefined) {
      index = this.all.push(topicName) - 1;
      this.#indexes.set(topicId, index);
    }
    return index;
  }
}

function writeReplicaCells(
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

function writeLogCells(cells: Float64Array, at: number, reading: PartitionReading): void {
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
