// Tracks which partitions a fetch needs to read, and wakes parked fetches when data arrives.
//
// A `FetchSet` holds the `FetchPartition`s of a request or session. `FetchWatches` marks them as
// due when their partitions report new data, and wakes the set's `ParkedFetch` in the `Purgatory`.

import { ErrorCode } from "../../../../protocol/src/kafka/error-codes.ts";
import { noBytes } from "../../../base/lease.ts";
import type { Linked } from "../../../base/linked-list.ts";
import { LinkedList } from "../../../base/linked-list.ts";
import { Slots } from "../../../base/slots.ts";
import type { ActorRef, Outbox } from "../../../runtime/actor.ts";
import type { Signal } from "../../../runtime/routine.ts";
import { fire, newSignal } from "../../../runtime/routine.ts";
import type { FetchReply, PartitionProtocol } from "../../partition/messages.ts";
import { placePartition } from "../../partition/messages.ts";
import type { FrontDoorProtocol } from "../messages.ts";

/** A topic by name (before Fetch v13) or by id. */
export type TopicKey = { readonly name: string | null; readonly topicId: string };

/** A request's parameters for one partition. */
type FetchPosition = {
  readonly fetchOffset: number;
  readonly currentLeaderEpoch: number;
  readonly lastFetchedEpoch: number;
  readonly maxBytes: number;
};

/** A partition actor and the isolation level to read it at. */
type FetchSource = {
  readonly ref: ActorRef<PartitionProtocol>;
  readonly readCommitted: boolean;
};

/** One partition of a fetch: the client's position, what it was last sent, and its watch. */
export class FetchPartition implements Linked<FetchPartition> {
  readonly topic: TopicKey;
  readonly index: number;
  position: FetchPosition;

  /** The topic's name at the last successful lookup. */
  #foundName: string | undefined;

  // Values last sent to the client, as in Kafka's `CachedPartition`. -1 forces a resend.
  #sentHighWatermark = -1;
  #sentLogStartOffset = -1;

  /** Set once the topic has been found. */
  #source: FetchSource | undefined;
  /** End of the readable range at the last check, or -1 if unknown. */
  #fetchableEnd = -1;
  /** The watch that reports new data, and this partition's slot in it. */
  watch: PartitionWatch | undefined;
  watchSlot = -1;

  // Links in the set's `due` list.
  before: FetchPartition | undefined;
  after: FetchPartition | undefined;
  isLinked = false;

  constructor(topic: TopicKey, index: number, position: FetchPosition) {
    this.topic = topic;
    this.index = index;
    this.position = position;
  }

  get source(): FetchSource | undefined {
    return this.#source;
  }

  get fetchableEnd(): number {
    return this.#fetchableEnd;
  }

  /** The topic's name. For a topic id, falls back to the last known name if the topic is gone. */
  resolveName(currentName: string | undefined): string | undefined {
    this.#foundName = currentName ?? this.#foundName;
    return this.topic.name ?? this.#foundName;
  }

  locate(ref: ActorRef<PartitionProtocol>, readCommitted: boolean): void {
    if (this.#source?.ref === ref && this.#source.readCommitted === readCommitted) return;
    this.#source = { ref, readCommitted };
  }

  noteFetchableEnd(offset: number): void {
    this.#fetchableEnd = offset;
  }

  /** Whether an incremental response must include the reply, as in Kafka's `CachedPartition`. */
  hasNews(reply: FetchReply): boolean {
    return (
      reply.records.length > 0 ||
      reply.errorCode !== ErrorCode.NONE ||
      reply.divergingEpoch !== null ||
      reply.highWatermark !== this.#sentHighWatermark ||
      reply.logStartOffset !== this.#sentLogStartOffset
    );
  }

  /** After an error, the next successful reply is always sent. */
  noteSent(reply: FetchReply): void {
    this.#sentHighWatermark = reply.errorCode === ErrorCode.NONE ? reply.highWatermark : -1;
    this.#sentLogStartOffset = reply.logStartOffset;
  }

  leaveWatch(): void {
    this.watch?.waiting.takeOut(this.watchSlot);
    this.watch = undefined;
  }
}

/** Unique key of a partition within a request or session. */
export function fetchPartitionKey(topic: TopicKey, index: number): string {
  return `${topic.name ?? topic.topicId}/${index}`;
}

/** In read order. */
export type FetchPartitions = Map<string, FetchPartition>;

/**
 * The partitions of a session, or of a single request without one. Only due partitions are read.
 * The others are caught up and watched, so a fetch's cost depends on what changed.
 */
export class FetchSet {
  readonly partitions: FetchPartitions;
  /** Partitions to read, in order. */
  readonly due = new LinkedList<FetchPartition>();
  /** The fetch that's currently waiting for data. */
  #parked: ParkedFetch | undefined;
  /** Whether the set belongs to a session and will be fetched again. */
  #isKept = false;
  /** Monotonic time at which the watches of skipped partitions must be renewed. */
  watchedUntilMs = 0;
  #imageOffset = -1;

  constructor(partitions: FetchPartitions) {
    this.partitions = partitions;
    for (const partition of partitions.values()) this.due.add(partition);
  }

  /** Sum of the due partitions' byte limits. An oversized first batch can exceed it. */
  get bytesDue(): number {
    let bytes = 0;
    for (const { position } of this.due.all()) bytes += Math.max(0, position.maxBytes);
    return bytes;
  }

  get parked(): ParkedFetch | undefined {
    return this.#parked;
  }

  get isKept(): boolean {
    return this.#isKept;
  }

  /** Hands the set to a session. */
  keep(): void {
    this.#isKept = true;
  }

  park(parked: ParkedFetch): void {
    this.#parked = parked;
  }

  /** Does nothing if a newer fetch has parked in the meantime. */
  unpark(parked: ParkedFetch): void {
    if (this.#parked === parked) this.#parked = undefined;
  }

  /** Skips the partition until its watch reports new data. */
  skip(partition: FetchPartition): void {
    this.due.delete(partition);
  }

  isDue(partition: FetchPartition): boolean {
    return partition.isLinked;
  }

  /** Adds a partition or updates its position, and marks it as due. */
  upsert(key: string, named: FetchPartition): void {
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

  /** Moves a partition that returned data behind the others, so none of them starves. */
  moveToEnd(partition: FetchPartition): void {
    if (this.due.delete(partition)) this.due.add(partition);
  }

  /**
   * Marks every partition as due after a metadata change, which may have affected topics or ACLs.
   */
  follow(imageOffset: number): void {
    if (imageOffset === this.#imageOffset) return;
    this.#imageOffset = imageOffset;
    for (const partition of this.partitions.values()) this.due.add(partition);
  }

  /** Drops the set's watches. A parked fetch keeps them, and calls this again when it ends. */
  release(): void {
    this.#isKept = false;
    if (this.#parked !== undefined) return;
    for (const partition of this.partitions.values()) partition.leaveWatch();
  }
}

// ------------------------------------------------------------ watches

type Readable = FrontDoorProtocol["partitionReadable"]["args"];
type Out = Pick<Outbox<FrontDoorProtocol>, "tell" | "self" | "workerIndex" | "workerCount">;

/** Longest time that records can go unnoticed after another worker dies. */
const REMOTE_TRUST_MS = 5000;

type Watcher = { readonly partition: FetchPartition; readonly set: FetchSet };

type PartitionWatch = {
  readonly source: FetchSource;
  /** The partition only reports data beyond this offset. */
  notifiedEnd: number;
  /** Monotonic time at which the watch must be renewed. */
  trustedUntilMs: number;
  /** Cached reply for a fetch at `notifiedEnd`, once a read has returned one. */
  answerAtEnd: FetchReply | undefined;
  /** The fetch partitions to notify. All of them have seen at least `notifiedEnd`. */
  readonly waiting: Slots<Watcher>;
};

/**
 * Keeps one watch per partition for all of this worker's fetches. An idle partition then costs no
 * messages, however many clients poll it, and new data costs one. A watch that fires while no fetch
 * is parked is removed, because a partition that's read constantly doesn't need one.
 *
 * A closed or removed partition notifies its watchers, but one whose worker died can't. Watches on
 * other workers therefore expire after a few seconds and are renewed.
 */
export class FetchWatches {
  readonly #out: Out;
  readonly #watches = new Map<string, PartitionWatch>();

  constructor(out: Out) {
    this.#out = out;
  }

  get size(): number {
    return this.#watches.size;
  }

  /** Returns the cached empty reply if the watch guarantees that a read would find nothing. */
  answerAtEnd({ source, position }: FetchPartition, nowMs: number): FetchReply | undefined {
    const watch = this.#watches.get(keyOf(source!.ref.key, source!.readCommitted));
    const isAtEnd = watch?.notifiedEnd === position.fetchOffset && nowMs < watch.trustedUntilMs;
    return isAtEnd ? watch.answerAtEnd : undefined;
  }

  /** Caches a reply for later fetches if it ends exactly where the watch does. */
  noteAnswer({ source, fetchableEnd }: FetchPartition, reply: FetchReply): void {
    const watch = this.#watches.get(keyOf(source!.ref.key, source!.readCommitted));
    if (fetchableEnd < 0 || watch?.notifiedEnd !== fetchableEnd || watch.answerAtEnd !== undefined)
      return;
    watch.answerAtEnd = reply.records.length === 0 ? reply : { ...reply, records: noBytes };
  }

  /** Notifies the set when the partition has data beyond its `fetchableEnd`. */
  join(partition: FetchPartition, set: FetchSet, nowMs: number): void {
    partition.leaveWatch();
    const { fetchableEnd } = partition;
    const watch = this.#watchOn(partition.source!);
    if (fetchableEnd < watch.notifiedEnd || nowMs >= watch.trustedUntilMs) {
      this.#set(watch, Math.min(fetchableEnd, watch.notifiedEnd), nowMs);
    }
    partition.watchSlot = watch.waiting.put({ partition, set });
    partition.watch = watch;
  }

  /** Renews the set's watches on other workers once they've expired. */
  renew(set: FetchSet, nowMs: number): void {
    if (nowMs < set.watchedUntilMs) return;
    set.watchedUntilMs = nowMs + REMOTE_TRUST_MS;
    for (const partition of set.partitions.values()) {
      if (!set.isDue(partition)) this.join(partition, set, nowMs);
    }
  }

  onReadable({ partition, readCommitted, fetchableEnd, bytes, errorCode }: Readable): void {
    const key = keyOf(partition, readCommitted);
    const watch = this.#watches.get(key);
    // A notification can arrive just after its watch was removed.
    if (watch === undefined) return;
    if (errorCode !== ErrorCode.NONE) {
      // The partition has dropped the watch. The next read returns the error to the clients.
      this.#watches.delete(key);
      for (const { partition: each, set } of watch.waiting.all()) {
        set.due.add(each);
        set.parked?.answerNow();
      }
      return;
    }
    // The notification may predate a renewal at a later offset.
    watch.notifiedEnd = Math.max(watch.notifiedEnd, fetchableEnd);
    watch.answerAtEnd = undefined;
    for (const { partition: each, set } of watch.waiting.all()) {
      const { parked } = set;
      if (parked === undefined) {
        // The next fetch reads the partition, and watches it again if it parks.
        set.due.add(each);
        each.leaveWatch();
      } else if (fetchableEnd > each.fetchableEnd) {
        set.due.add(each);
        each.noteFetchableEnd(fetchableEnd);
        parked.readable(Math.min(bytes, each.position.maxBytes));
      } else if (bytes === 0) {
        // The log start moved, or data arrived behind an open transaction. The response must report
        // that.
        set.due.add(each);
      }
    }
    if (watch.waiting.size > 0) return;
    this.#watches.delete(key);
    this.#out.tell(watch.source.ref, "unwatch", { watcher: this.#out.self, readCommitted });
  }

  #watchOn(source: FetchSource): PartitionWatch {
    const key = keyOf(source.ref.key, source.readCommitted);
    let watch = this.#watches.get(key);
    if (watch === undefined) {
      const unset = { notifiedEnd: Infinity, trustedUntilMs: -Infinity, answerAtEnd: undefined };
      watch = { source, ...unset, waiting: new Slots() };
      this.#watches.set(key, watch);
    }
    return watch;
  }

  /** Callers must not move the offset forward, or current watchers could miss a notification. */
  #set(watch: PartitionWatch, afterOffset: number, nowMs: number): void {
    const { ref, readCommitted } = watch.source;
    const { self: watcher, workerIndex, workerCount } = this.#out;
    const isOurs = placePartition(ref.key, workerCount) === workerIndex;
    watch.notifiedEnd = afterOffset;
    watch.answerAtEnd = undefined;
    watch.trustedUntilMs = isOurs ? Infinity : nowMs + REMOTE_TRUST_MS;
    this.#out.tell(ref, "watch", { watcher, readCommitted, afterOffset });
  }
}

function keyOf(partition: string, readCommitted: boolean): string {
  return readCommitted ? `${partition} committed` : partition;
}

// ------------------------------------------------------------ parked fetches

/**
 * A fetch that's waiting for data (Kafka's `DelayedFetch`). It wakes when there are enough bytes,
 * on an error or a drain, or when its connection closes. The handler enforces the timeout.
 */
export class ParkedFetch {
  readonly connectionId: number;
  /** Position in the purgatory. */
  slot = -1;
  readonly signal: Signal = newSignal();
  #missingBytes: number;
  #isAbandoned = false;

  constructor(connectionId: number, missingBytes: number) {
    this.connectionId = connectionId;
    this.#missingBytes = missingBytes;
  }

  /** True if the connection has closed. */
  get isAbandoned(): boolean {
    return this.#isAbandoned;
  }

  /** Reports newly readable bytes. */
  readable(bytes: number): void {
    this.#missingBytes -= bytes;
    if (this.#missingBytes <= 0) this.answerNow();
  }

  answerNow(): void {
    fire(this.signal);
  }

  abandon(): void {
    this.#isAbandoned = true;
    this.answerNow();
  }
}

export class Purgatory {
  readonly #parked = new Slots<ParkedFetch>();
  #isDraining = false;
  /** Number of fetches that timed out before enough data arrived. */
  #expired = 0;

  get expired(): number {
    return this.#expired;
  }

  get size(): number {
    return this.#parked.size;
  }

  park(connectionId: number, missingBytes: number): ParkedFetch {
    const fetch = new ParkedFetch(connectionId, missingBytes);
    fetch.slot = this.#parked.put(fetch);
    if (this.#isDraining) fetch.answerNow();
    return fetch;
  }

  leave(fetch: ParkedFetch, hasExpired: boolean): void {
    if (hasExpired) this.#expired += 1;
    this.#parked.takeOut(fetch.slot);
  }

  connectionClosed(connectionId: number): void {
    for (const fetch of this.#parked.all()) {
      if (fetch.connectionId === connectionId) fetch.abandon();
    }
  }

  /** Wakes all parked fetches. Later fetches don't wait. */
  drain(): void {
    this.#isDraining = true;
    for (const fetch of this.#parked.all()) fetch.answerNow();
  }
}
