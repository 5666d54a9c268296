// Partitions that a client fetches together: those of its session, or of one request without one. Only
// those that are due are looked at; the others have nothing to read, and a watch tells when they have. So
// a fetch costs what has changed, not what there is.

import { LinkedList } from "../../../base/linked-list.ts";
import type { FetchPartition, FetchPartitions } from "./fetch-partition.ts";
import type { ParkedFetch } from "./purgatory.ts";

export class FetchSet {
  readonly partitions: FetchPartitions;
  /** In the order in which they are to be read. */
  readonly due = new LinkedList<FetchPartition>();
  /** The fetch that waits for more at present. */
  parked: ParkedFetch | undefined;
  /** Whether it is a session's, and will be fetched again. */
  isKept = false;
  /** Until when the watches of those that are not due need no look (monotonic). */
  watchedUntilMs = 0;
  #imageOffset = -1;

  constructor(partitions: FetchPartitions) {
    this.partitions = partitions;
    for (const partition of partitions.values()) this.due.add(partition);
  }

  /** What the partitions that are due may give, but for a first batch that is larger. */
  get bytesDue(): number {
    let bytes = 0;
    for (const { position } of this.due.all()) bytes += Math.max(0, position.maxBytes);
    return bytes;
  }

  isDue(partition: FetchPartition): boolean {
    return partition.isLinked;
  }

  /** The client names a partition, perhaps once more: it wants to hear of it. */
  name(key: string, named: FetchPartition): void {
    const known = this.partitions.get(key);
    if (known === undefined) this.partitions.set(key, named);
    else known.position = named.position;
    this.due.add(known ?? named);
  }

  forget(key: string): void {
    const partition = this.partitions.get(key);
    if (partition === undefined) return;
    this.partitions.delete(key);
    this.due.delete(partition);
    partition.leaveWatch();
  }

  /** Who was served goes behind those who were not, so that nobody starves. */
  moveToEnd(partition: FetchPartition): void {
    if (this.due.delete(partition)) this.due.add(partition);
  }

  /** All partitions are due when the metadata is not what it was: topics may have gone, come, or be refused. */
  follow(imageOffset: number): void {
    if (imageOffset === this.#imageOffset) return;
    this.#imageOffset = imageOffset;
    for (const partition of this.partitions.values()) this.due.add(partition);
  }

  /** It will not be fetched again. A fetch that waits still hears of more, and calls this when it ends. */
  release(): void {
    this.isKept = false;
    if (this.parked !== undefined) return;
    for (const partition of this.partitions.values()) partition.leaveWatch();
  }
}
