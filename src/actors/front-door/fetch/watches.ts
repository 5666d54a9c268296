// One partition of a fetch request or of a fetch session: where the client stands, what it was told
// last, and how it hears of more.

import { ErrorCode } from "../../../../protocol/src/kafka/error-codes.ts";
import type { Linked } from "../../../base/linked-list.ts";
import { LinkedList } from "../../../base/linked-list.ts";
import { Slots } from "../../../base/slots.ts";
import type { ActorRef, Outbox } from "../../../runtime/actor.ts";
import type { Signal } from "../../../runtime/routine.ts";
import { fire, newSignal } from "../../../runtime/routine.ts";
import type { FetchReply, PartitionProtocol } from "../../partition/messages.ts";
import { placePartition } from "../../partition/messages.ts";
import type { FrontDoorProtocol } from "../messages.ts";
import { noRecords } from "./reader.ts";

/** How a request names a topic: by name below Fetch 13, by id from then on. */
export type TopicKey = { readonly name: string | null; readonly topicId: string };

/** What a request says of one partition. */
type FetchPosition = {
  readonly fetchOffset: number;
  readonly currentLeaderEpoch: number;
  readonly lastFetchedEpoch: number;
  readonly maxBytes: number;
};

/** Whom to ask: a partition, as readers of one isolation level see it. */
type FetchSource = {
  readonly ref: ActorRef<PartitionProtocol>;
  readonly readCommitted: boolean;
};

export class FetchPartition implements Linked<FetchPartition> {
  readonly topic: TopicKey;
  readonly index: number;
  position: FetchPosition;

  /** What the topic was called when it was found last; undefined: it never was. */
  #foundName: string | undefined;

  // What the client was told last (CachedPartition of Kafka); -1: tell it again.
  #sentHighWatermark = -1;
  #sentLogStartOffset = -1;

  /** Known when the topic was found. */
  #source: FetchSource | undefined;
  /** Where reading ended last time it was looked; -1 when that is not known. */
  #fetchableEnd = -1;
  /** By which its set hears that there is more to read, and its slot among those who do. */
  watch: PartitionWatch | undefined;
  watchSlot = -1;

  // Its place among those of its set that are due.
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

  /** Whether an incremental response must include it (`CachedPartition.maybeUpdateResponseData`). */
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

/** Tells partitions of one request or session apart. */
export function fetchPartitionKey(topic: TopicKey, index: number): string {
  return `${topic.name ?? topic.topicId}/${index}`;
}

/** In the order in which they are to be read. */
export type FetchPartitions = Map<string, FetchPartition>;

// Partitions that a client fetches together: those of its session, or of one request without one. Only
// those that are due are looked at; the others have nothing to read, and a watch tells when they have. So
// a fetch costs what has changed, not what there is.

export class FetchSet {
  readonly partitions: FetchPartitions;
  /** In the order in which they are to be read. */
  readonly due = new LinkedList<FetchPartition>();
  /** The fetch that waits for more at present. */
  #parked: ParkedFetch | undefined;
  /** Whether it is a session's, and will be fetched again. */
  #isKept = false;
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

  /** The client names a partition, perhaps once more: it wants to hear of it. */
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
    this.#isKept = false;
    if (this.#parked !== undefined) return;
    for (const partition of this.partitions.values()) partition.leaveWatch();
  }
}

// Standing watches on partitions, seen from the front door: one on a partition for all fetches of this
// worker that wait for it. A partition with nothing new then costs no message at all, neither a read nor a
// watch, however many clients ask, and however often; with news it costs one. A watch that is told while
// no fetch is parked is taken off, for a partition that is read all the time needs none.
//
// A watch ends with the partition's actor. One that is closed or removed says so; one whose worker has
// died cannot, so a watch on another worker counts for some seconds only and is then set again. Those of
// our own worker end when we do.

type Readable = FrontDoorProtocol["partitionReadable"]["args"];
type Out = Pick<Outbox<FrontDoorProtocol>, "tell" | "self" | "workerIndex" | "workerCount">;

/** How long records may stay unnoticed after another worker has died, at worst. */
const REMOTE_TRUST_MS = 5000;

type Watcher = { readonly partition: FetchPartition; readonly set: FetchSet };

type PartitionWatch = {
  readonly source: FetchSource;
  /** Up to where the partition has told us, or was asked not to. */
  notifiedEnd: number;
  /** Until when it counts without being set again (monotonic). */
  trustedUntilMs: number;
  /** What the partition says to everybody who stands at `toldEnd`, once somebody has heard of it. */
  answerAtEnd: FetchReply | undefined;
  /** Those who are to hear of more, and with which set. All have seen as much as `toldEnd`, or more. */
  readonly waiting: Slots<Watcher>;
};

export class FetchWatches {
  readonly #out: Out;
  readonly #watches = new Map<string, PartitionWatch>();

  constructor(out: Out) {
    this.#out = out;
  }

  get size(): number {
    return this.#watches.size;
  }

  /** What a read would bring, if that is nothing and we would have heard of more. */
  answerAtEnd({ source, position }: FetchPartition, nowMs: number): FetchReply | undefined {
    const watch = this.#watches.get(keyOf(source!.ref.key, source!.readCommitted));
    const isAtEnd = watch?.notifiedEnd === position.fetchOffset && nowMs < watch.trustedUntilMs;
    return isAtEnd ? watch.answerAtEnd : undefined;
  }

  /** The partition has said so, to one who had read up to `visibleEnd` then. */
  noteAnswer({ source, fetchableEnd }: FetchPartition, reply: FetchReply): void {
    const watch = this.#watches.get(keyOf(source!.ref.key, source!.readCommitted));
    if (fetchableEnd < 0 || watch?.notifiedEnd !== fetchableEnd || watch.answerAtEnd !== undefined)
      return;
    watch.answerAtEnd = reply.records.length === 0 ? reply : { ...reply, records: noRecords };
  }

  /** From now on the set hears when more can be read of it than up to its `visibleEnd`. */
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

  /** Sets watches on other workers again that have stood for long. */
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
    // One that was taken off a moment ago may still be heard of.
    if (watch === undefined) return;
    if (errorCode !== ErrorCode.NONE) {
      // The partition has dropped the watch by itself; reading it will tell the clients why.
      this.#watches.delete(key);
      for (const { partition: each, set } of watch.waiting.all()) {
        set.due.add(each);
        set.parked?.answerNow();
      }
      return;
    }
    // It may have been told before the watch was set anew, further on.
    watch.notifiedEnd = Math.max(watch.notifiedEnd, fetchableEnd);
    watch.answerAtEnd = undefined;
    for (const { partition: each, set } of watch.waiting.all()) {
      const { parked } = set;
      if (parked === undefined) {
        // The next fetch looks at it, or is told again when it parks.
        set.due.add(each);
        each.leaveWatch();
      } else if (fetchableEnd > each.fetchableEnd) {
        set.due.add(each);
        each.noteFetchableEnd(fetchableEnd);
        parked.readable(Math.min(bytes, each.position.maxBytes));
      } else if (bytes === 0) {
        // The log begins elsewhere, or has more behind an open transaction: the answer is to tell that.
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

  /** Never moves it forwards: those who wait may not have heard yet of what they would then not be told. */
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

// Fetches that wait for more to read: parked until enough bytes have become visible, until something
// needs an answer now (an error, a drain, the connection's end), or until their time is over, which
// their own routine waits for (DelayedFetch of Kafka).

export class ParkedFetch {
  readonly connectionId: number;
  /** Among all that are parked. */
  slot = -1;
  readonly signal: Signal = newSignal();
  #missingBytes: number;
  #isAbandoned = false;

  constructor(connectionId: number, missingBytes: number) {
    this.connectionId = connectionId;
    this.#missingBytes = missingBytes;
  }

  /** Nobody waits for the answer any more. */
  get isAbandoned(): boolean {
    return this.#isAbandoned;
  }

  /** So many bytes more can be read. */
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
  /** How often there was not enough to read in time. */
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

  /** Answers all that wait, and from now on whoever would. */
  drain(): void {
    this.#isDraining = true;
    for (const fetch of this.#parked.all()) fetch.answerNow();
  }
}
