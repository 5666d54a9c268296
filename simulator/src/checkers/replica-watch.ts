// Continuously checks the replicas of the records topic. If the topic syncs before acknowledging, a
// record acknowledged with acks=all must be durable on min.insync.replicas disks. A replica that
// leads, joins the in-sync set or is eligible must have all such records on its registered disk.
// For any topic, batches with the same epoch and offset must be identical.

import { need } from "../../../protocol/src/base/outcome.ts";
import { crcOf, leaderEpochOf } from "../../../protocol/src/kafka/record-batch.ts";
import { CommittedImage } from "../../../src/actors/controller/committed-image.ts";
import type { MetadataImage, PartitionRegistration } from "../../../src/metadata/image.ts";
import type { Routine } from "../../../src/runtime/routine.ts";
import { attempt } from "../../../src/runtime/routine.ts";
import type { Batch } from "../../../src/storage/log.ts";
import { Log } from "../../../src/storage/log.ts";
import { DATA_DIRECTORIES, directoryIdOn, pathsOfPartition } from "../worlds/data-directories.ts";
import type { SimDisk } from "../twins/disk.ts";
import type { DurableBatch } from "./durable-log.ts";
import { durableBatches } from "./durable-log.ts";
import { replaceMethod } from "../core/replace-method.ts";
import type { Verdict } from "../core/verdict.ts";
import { checkEqualReplicas } from "./equal-replicas.ts";

type ReplicaWatchOptions = {
  readonly topic: string;
  readonly minInSync: number;
  /** True if acknowledged records must be on disk. Otherwise only the logs are compared. */
  readonly isSynced: boolean;
  /** Every disk that the node has had, oldest first. */
  readonly disksOf: (nodeId: number) => readonly SimDisk[];
  /** True if the node had an unclean shutdown or a disk failure. */
  readonly mayLackRecords: (nodeId: number) => boolean;
  readonly nodeCount: number;
  readonly nowMs: () => number;
};

type Leadership = {
  readonly leader: number;
  readonly leaderEpoch: number;
  readonly sinceMs: number;
};

type AckedBatch = { readonly offset: number; readonly crc: number };

const NO_LEADER = -1;

export class ReplicaWatch {
  readonly #verdict: Verdict;
  readonly #about: ReplicaWatchOptions;
  /** Latest acknowledged batch of each partition. */
  readonly #acked = new Map<number, AckedBatch>();
  readonly #seen = new Map<number, PartitionRegistration>();
  readonly #led = new Map<number, Leadership>();
  readonly #registered: RegisteredDisks;
  /** Checksums by directory, epoch and offset. */
  readonly #batches = new Map<string, number>();

  constructor(verdict: Verdict, about: ReplicaWatchOptions) {
    this.#verdict = verdict;
    this.#about = about;
    this.#registered = new RegisteredDisks(about.disksOf);
  }

  /** Starts watching. Returns a function that stops it. */
  begin(): () => void {
    // oxlint-disable-next-line typescript/no-this-alias
    const watch = this;
    const mends = [
      replaceMethod(
        CommittedImage.prototype,
        "advance",
        (advance: CommittedImage["advance"]) =>
          function watched(this: CommittedImage, ...args: Parameters<typeof advance>) {
            const delta = advance.apply(this, args);
            watch.committed(this.image);
            return delta;
          },
      ),
      replaceMethod(
        Log.prototype,
        "append",
        (append: Log["append"]) =>
          function watched(this: Log, ...args: Parameters<typeof append>) {
            const [bytes, info] = args;
            return watch.#writing(this, [{ bytes, info }], append.apply(this, args));
          },
      ),
      replaceMethod(
        Log.prototype,
        "appendAll",
        (appendAll: Log["appendAll"]) =>
          function watched(this: Log, ...args: Parameters<typeof appendAll>) {
            return watch.#writing(this, args[0], appendAll.apply(this, args));
          },
      ),
    ];
    return () => mends.forEach((mend) => mend());
  }

  /** Called when a node applies committed metadata. */
  committed(image: MetadataImage): void {
    this.#registered.look(image);
    const topic = image.topicByName(this.#about.topic);
    for (const partition of topic?.partitions ?? []) this.#changed(image, partition);
  }

  /** True if every partition has a leader and all its replicas are in sync. */
  get isWhole(): boolean {
    return [...this.#seen.values()].every(
      ({ leader, isr, replicas }) => leader !== NO_LEADER && isr.length === replicas.length,
    );
  }

  /** Compares the replicas below offset `end`. Call it after all writes have stopped. */
  mustBeEqual(partition: number, end: number): void {
    const replicas = this.#seen.get(partition)?.replicas ?? [];
    const disks = new Map(replicas.map((id) => [id, this.#about.disksOf(id).at(-1)!]));
    checkEqualReplicas(this.#verdict, this.#nameOf(partition), disks, end);
  }

  #nameOf(partition: number): string {
    return `${this.#about.topic}-${partition}`;
  }

  /** A batch that doesn't fit on a full disk leaves its offset to the next one. */
  *#writing(log: Log, batches: readonly Batch[], append: Routine<void>): Routine<void> {
    const name = log.directory.slice(log.directory.lastIndexOf("/") + 1);
    if (!name.startsWith(`${this.#about.topic}-`)) return yield* append;
    const added = new Map<string, number>();
    for (const { bytes, info } of batches) {
      const key = `${name} ${leaderEpochOf(bytes, 0)}@${info.baseOffset}`;
      const crc = crcOf(bytes, 0);
      const known = this.#batches.get(key);
      if (known === undefined) added.set(key, info.baseOffset);
      this.#batches.set(key, crc);
      this.#verdict.hold((known ?? crc) === crc, "one leader writes in an epoch", () => {
        return `${key} has the checksum ${crc}, and ${known} elsewhere`;
      });
    }
    const appended = yield* attempt(append);
    if (!appended.ok && appended.fault === "ENOSPC") {
      for (const [key, offset] of added) if (offset >= log.logEndOffset) this.#batches.delete(key);
    }
    need(appended);
  }

  /** Returns the leader in the newest metadata on any node, and when it took over. */
  leaderOf(partition: number): Leadership | undefined {
    return this.#led.get(partition);
  }

  /** Called when an offset becomes readable for clients. */
  visible(partition: number, offset: number): void {
    const { isSynced, minInSync } = this.#about;
    if (!isSynced) return;
    const [, count = 0] = this.#copiesOf(partition, offset)[0] ?? [];
    const what = "readable records are on min.insync.replicas disks";
    this.#verdict.hold(count >= minInSync, what, () => `${partition}@${offset} is on ${count}`);
  }

  /** Called when a client receives an acknowledgement. */
  acknowledged(partition: number, offset: number): void {
    const { isSynced, minInSync } = this.#about;
    if (!isSynced) return;
    const [best] = this.#copiesOf(partition, offset);
    const count = best?.[1] ?? 0;
    this.#verdict.hold(
      count >= minInSync,
      "acknowledged records are on min.insync.replicas disks",
      () => `${partition}@${offset} is on ${count}`,
    );
    const known = this.#acked.get(partition);
    if (best !== undefined && (known === undefined || known.offset < offset)) {
      this.#acked.set(partition, { offset, crc: best[0] });
    }
  }

  /** Returns the checksum and number of copies of each batch at this offset, most copies first. */
  #copiesOf(partition: number, offset: number): readonly (readonly [number, number])[] {
    const { nodeCount, disksOf } = this.#about;
    const name = this.#nameOf(partition);
    const copies = new Map<number, number>();
    for (let nodeId = 1; nodeId <= nodeCount; nodeId++) {
      const crcs = new Set(disksOf(nodeId).map((disk) => crcAt(disk, name, offset)));
      for (const crc of crcs) {
        if (crc !== undefined) copies.set(crc, (copies.get(crc) ?? 0) + 1);
      }
    }
    return [...copies].sort(([, a], [, b]) => b - a);
  }

  #changed(image: MetadataImage, partition: PartitionRegistration): void {
    const before = this.#seen.get(partition.partitionId);
    if (before !== undefined && before.partitionEpoch >= partition.partitionEpoch) return;
    this.#seen.set(partition.partitionId, partition);
    const { leader: leads, leaderEpoch } = partition;
    if (before?.leaderEpoch !== leaderEpoch) {
      const sinceMs = this.#about.nowMs();
      this.#led.set(partition.partitionId, { leader: leads, leaderEpoch, sinceMs });
    }
    if (!this.#about.isSynced || before === undefined) return;
    const { leader, isr, eligibleLeaderReplicas } = partition;
    const isNew = leader !== NO_LEADER && leader !== before.leader;
    const added = isr.filter((id) => !before.isr.includes(id) && !(isNew && id === leader));
    this.#isRemembered(before, partition);
    const mustHaveAll = (id: number, who: string): void => {
      this.#mustHaveAll(partition, id, this.#registered.of(image, id), who);
    };
    for (const id of added) mustHaveAll(id, "a replica that joins the in-sync set");
    if (isNew) mustHaveAll(leader, "a new leader");
    for (const id of eligibleLeaderReplicas ?? []) mustHaveAll(id, "an eligible replica");
  }

  /**
   * A replica that leaves an in-sync set below min.insync.replicas must stay eligible, unless it
   * had an unclean shutdown or a disk failure.
   */
  #isRemembered(before: PartitionRegistration, partition: PartitionRegistration): void {
    const { isr, eligibleLeaderReplicas, partitionId, partitionEpoch } = partition;
    // If several changes are applied at once we see only the last, and can't tell when a replica
    // left.
    if (partitionEpoch !== before.partitionEpoch + 1) return;
    if (isr.length >= this.#about.minInSync) return;
    if (partition.replicas.length < before.replicas.length) return;
    const forgotten = before.isr.find(
      (id) =>
        !isr.includes(id) &&
        eligibleLeaderReplicas?.includes(id) !== true &&
        !this.#about.mayLackRecords(id),
    );
    this.#verdict.hold(
      forgotten === undefined,
      "a replica that leaves the in-sync set below min.insync.replicas is eligible",
      () => `node ${forgotten}, ${partitionId} in partition epoch ${partitionEpoch}`,
    );
  }

  #mustHaveAll(
    { partitionId, partitionEpoch }: PartitionRegistration,
    id: number,
    disks: readonly SimDisk[],
    who: string,
  ): void {
    const acked = this.#acked.get(partitionId);
    if (acked === undefined) return;
    const { offset, crc } = acked;
    const name = this.#nameOf(partitionId);
    const has = disks.some((disk) => crcAt(disk, name, offset) === crc);
    const what = `${who} has all acknowledged records`;
    this.#verdict.hold(has, what, () => {
      return `node ${id} lacks ${partitionId}@${offset}, partition epoch ${partitionEpoch}`;
    });
  }
}

function crcAt(disk: SimDisk, name: string, offset: number): number | undefined {
  const holds = (batch: DurableBatch): boolean =>
    batch.baseOffset <= offset && offset < batch.nextOffset;
  for (const path of pathsOfPartition(disk, name)) {
    const batch = durableBatches(disk, path).find(holds);
    if (batch !== undefined) return batch.crc;
  }
  return undefined;
}

// Tracks which disk each node is registered with. A disk can be lost or restored while a change
// that relies on it is being committed. Until the node registers again, the change refers to the
// old disk.

class RegisteredDisks {
  /** Length of each node's disk list when its latest registration was first seen. */
  readonly #seen = new Map<number, { readonly brokerEpoch: number; readonly disks: number }>();
  readonly #disksOf: (nodeId: number) => readonly SimDisk[];

  constructor(disksOf: (nodeId: number) => readonly SimDisk[]) {
    this.#disksOf = disksOf;
  }

  look(image: MetadataImage): void {
    for (const { brokerId, brokerEpoch } of image.brokers().values()) {
      const seen = this.#seen.get(brokerId);
      if (seen !== undefined && seen.brokerEpoch >= brokerEpoch) continue;
      this.#seen.set(brokerId, { brokerEpoch, disks: this.#disksOf(brokerId).length });
    }
  }

  /**
   * Returns the registered disk and all later ones, because a node keeps writing after one of its
   * directories is deleted.
   */
  of(image: MetadataImage, nodeId: number): readonly SimDisk[] {
    const logDirs = image.brokers().get(nodeId)?.logDirs ?? [];
    const disks = this.#disksOf(nodeId);
    const at = disks.slice(0, this.#seen.get(nodeId)?.disks).findLastIndex((disk) => {
      const found = DATA_DIRECTORIES.map((directory) => directoryIdOn(disk, directory));
      return logDirs.length > 0 && logDirs.every((directoryId) => found.includes(directoryId));
    });
    return at < 0 ? [] : disks.slice(at);
  }
}
