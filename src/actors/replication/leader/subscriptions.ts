// Reads partitions for their followers and pushes the records, as far as each follower has room for
// them.
//
// A subscription is *due* while there may be something to read for it. One that has caught up costs
// nothing: its partition is watched, and reports when the log grows. So the cost of following
// 10,000 partitions depends only on how many of them change.
//
// Hot path.

import { assert } from "../../../../protocol/src/base/assert.ts";
import type { Outcome } from "../../../../protocol/src/base/outcome.ts";
import { ErrorCode } from "../../../../protocol/src/kafka/error-codes.ts";
import {
  batchSizeOf,
  leaderEpochOf,
  nextOffsetOf,
} from "../../../../protocol/src/kafka/record-batch.ts";
import type { Lease } from "../../../base/lease.ts";
import { release, share } from "../../../base/lease.ts";
import type { Linked } from "../../../base/linked-list.ts";
import { LinkedList } from "../../../base/linked-list.ts";
import type { ActorRef } from "../../../runtime/actor.ts";
import type { PartitionProtocol, ReplicaFetchReply } from "../../partition/messages.ts";
import { partitionRef, placePartition } from "../../partition/messages.ts";
import type { ArgsOf, ReplicatorOutbox, SendScheduler } from "../events.ts";
import type { LogPosition } from "../messages.ts";
import type {
  FollowItem,
  HaveItem,
  LeaderMessage,
  Limits,
  MarksItem,
  RecordsItem,
  Session,
} from "../wire.ts";
import { CHANNEL, inMessages, recordsMessages } from "../wire.ts";

/** Per stream. No node has this many partitions. */
const SUBSCRIPTIONS_MAX = 200_000;
/** Marks aren't urgent: a follower only needs its high watermark once it becomes the leader. */
const MARKS_DELAY_MS = 50;
/** Reading pauses below this share of the window, to avoid many tiny reads. */
const WINDOW_SHARE_MIN = 1 / 512;
const UNWATCHED = -1;

/** A partition that this node leads, on any worker. All of its subscriptions share one watch. */
type LedPartition = {
  readonly ref: ActorRef<PartitionProtocol>;
  readonly subscriptions: Set<Subscription>;
  watchedEpoch: number;
  /** The offsets that the partition last reported. */
  logEndOffset: number;
  highWatermark: number;
  logStartOffset: number;
  /** The subscription with the most recent read in flight. */
  reader: Subscription | undefined;
};

/** A follower's request for one partition, in one leader epoch, from one offset on. */
class Subscription implements Linked<Subscription> {
  // Links in the list of due subscriptions.
  before: Subscription | undefined = undefined;
  after: Subscription | undefined = undefined;
  isLinked = false;

  /** Unique within this replicator. `sub` is the follower's own id for the subscription. */
  readonly id: number;
  readonly sub: number;
  readonly link: FollowerLink;
  readonly partition: LedPartition;
  readonly leaderEpoch: number;

  /** The follower's log, as last acknowledged. */
  endOffset: number;
  logStartOffset: number;
  /** The next offset to read, and the epoch of the last batch sent. */
  nextOffset: number;
  lastEpoch: number;

  /** Size limit of the read in flight, or 0. */
  bytesReserved = 0;
  /** Other subscriptions that get the result of this one's read. */
  sharers: Subscription[] = [];
  isRemoved = false;
  /** True once a read has shown that the follower's log hasn't diverged. */
  isConfirmed = false;
  /** True while it has used up its share of the window and waits for an acknowledgement. */
  isThrottled = false;
  bytesSent = 0;
  bytesAcknowledged = 0;

  sentHighWatermark = -1;
  sentLogStart = -1;
  isMarkDue = false;

  constructor(id: number, link: FollowerLink, partition: LedPartition, item: FollowItem) {
    const [sub, , , leaderEpoch, endOffset, lastEpoch, logStartOffset] = item;
    this.id = id;
    this.sub = sub;
    this.link = link;
    this.partition = partition;
    this.leaderEpoch = leaderEpoch;
    this.endOffset = endOffset;
    this.nextOffset = endOffset;
    this.lastEpoch = lastEpoch;
    this.logStartOffset = logStartOffset;
  }

  /** Returns true if the read in flight also suits `other`. Followers usually advance in step. */
  canShareRead(other: Subscription, maxBytes: number): boolean {
    return (
      this.isConfirmed &&
      other.isConfirmed &&
      this.nextOffset === other.nextOffset &&
      this.lastEpoch === other.lastEpoch &&
      this.leaderEpoch === other.leaderEpoch &&
      this.bytesReserved <= maxBytes
    );
  }

  get hasMore(): boolean {
    return !this.isConfirmed || this.nextOffset < this.partition.logEndOffset;
  }

  get hasCurrentMarks(): boolean {
    const { highWatermark, logStartOffset } = this.partition;
    return this.sentHighWatermark === highWatermark && this.sentLogStart === logStartOffset;
  }

  marksSent(): void {
    this.sentHighWatermark = this.partition.highWatermark;
    this.sentLogStart = this.partition.logStartOffset;
  }
}

/**
 * One stream to a follower's replicator, with its flow control.
 *
 * A window limits the unacknowledged bytes, so that a follower with a slow disk needs bounded
 * memory. A partition may use at most half of what's left of the window, so stalled partitions
 * can't starve the others (dynamic thresholds, Choudhury and Hahne 1998).
 */
export class FollowerLink {
  readonly nodeId: number;
  readonly workerIndex: number;
  /** By the follower's id. */
  readonly subscriptions = new Map<number, Subscription>();
  readonly due = new LinkedList<Subscription>();
  #session: Session | undefined;
  #limits: Limits = [0, 0, 0];
  #bytesInFlight = 0;
  #bytesReserved = 0;
  #isFull = false;
  #isRegistered = false;
  #outgoing: RecordsItem[] = [];

  constructor(nodeId: number, workerIndex: number) {
    this.nodeId = nodeId;
    this.workerIndex = workerIndex;
  }

  get session(): Session | undefined {
    return this.#session;
  }

  get brokerEpoch(): number {
    return this.#session?.[0] ?? -1;
  }

  get messageBytesMax(): number {
    return this.#limits[1];
  }

  startSession(session: Session): void {
    this.#session = session;
  }

  setLimits(limits: Limits): void {
    this.#limits = limits;
  }

  setFull(isFull: boolean): void {
    this.#isFull = isFull;
  }

  setRegistered(isRegistered: boolean): void {
    this.#isRegistered = isRegistered;
  }

  get canRead(): boolean {
    const isIdle = this.#bytesInFlight + this.#bytesReserved === 0;
    const hasRoom = isIdle || this.#room > this.#limits[2] * WINDOW_SHARE_MIN;
    return this.#isRegistered && !this.#isFull && hasRoom;
  }

  get #room(): number {
    return this.#limits[2] - this.#bytesInFlight - this.#bytesReserved;
  }

  /** Returns the bytes to read for a subscription: at least 1 if it has nothing in flight. */
  roomFor({ bytesSent, bytesAcknowledged }: Subscription): number {
    const [partitionBytes] = this.#limits;
    const inFlight = bytesSent - bytesAcknowledged;
    const share = Math.floor(this.#room / 2) - inFlight;
    return Math.min(Math.max(partitionBytes, 1), Math.max(share, inFlight === 0 ? 1 : 0));
  }

  reserve(subscription: Subscription, bytes: number): void {
    subscription.bytesReserved = bytes;
    this.#bytesReserved += bytes;
  }

  unreserve(subscription: Subscription): void {
    this.#bytesReserved -= subscription.bytesReserved;
    subscription.bytesReserved = 0;
  }

  /** Returns true if nothing else was queued. */
  enqueue(subscription: Subscription, item: RecordsItem): boolean {
    const { length } = item[5];
    subscription.bytesSent += length;
    this.#bytesInFlight += length;
    return this.#outgoing.push(item) === 1;
  }

  takeOutgoing(): readonly RecordsItem[] {
    const items = this.#outgoing;
    this.#outgoing = [];
    return items;
  }

  acknowledge(subscription: Subscription, bytesAcknowledged: number): void {
    this.#bytesInFlight -= bytesAcknowledged - subscription.bytesAcknowledged;
    subscription.bytesAcknowledged = bytesAcknowledged;
  }

  remove(subscription: Subscription): void {
    this.acknowledge(subscription, subscription.bytesSent);
    this.subscriptions.delete(subscription.sub);
    this.due.delete(subscription);
  }
}

export class Subscriptions {
  readonly #out: ReplicatorOutbox;
  readonly #scheduler: SendScheduler;
  readonly #partitions = new Map<string, LedPartition>();
  /** Includes removed subscriptions whose read is still in flight. */
  readonly #byId = new Map<number, Subscription>();
  readonly #loggedLinks = new WeakSet<FollowerLink>();
  #lastId = 0;
  #linksWithRecords: FollowerLink[] = [];
  #marksDue: Subscription[] = [];

  constructor(out: ReplicatorOutbox, scheduler: SendScheduler) {
    this.#out = out;
    this.#scheduler = scheduler;
  }

  // ------------------------------------------------------------ requests from followers

  /** Replaces any subscription of the link that has the same partition or the same id. */
  subscribe(link: FollowerLink, item: FollowItem): void {
    const [sub, topicId, index] = item;
    const partition = this.#partitionOf(partitionRef(topicId, index));
    const subscription = new Subscription(++this.#lastId, link, partition, item);
    const sameId = link.subscriptions.get(sub);
    partition.subscriptions.add(subscription);
    for (const other of partition.subscriptions) {
      if (other !== subscription && other.link === link) this.#remove(other);
    }
    if (sameId !== undefined) this.#remove(sameId);
    this.#byId.set(subscription.id, subscription);
    link.subscriptions.set(sub, subscription);
    link.due.add(subscription);
    if (link.subscriptions.size <= SUBSCRIPTIONS_MAX) return;
    this.logInvalid(link, "it follows more partitions than a node can have", {});
    this.#end(subscription, ErrorCode.INVALID_REQUEST);
  }

  #partitionOf(ref: ActorRef<PartitionProtocol>): LedPartition {
    let partition = this.#partitions.get(ref.key);
    if (partition === undefined) {
      partition = {
        ref,
        subscriptions: new Set(),
        watchedEpoch: UNWATCHED,
        logEndOffset: 0,
        highWatermark: -1,
        logStartOffset: 0,
        reader: undefined,
      };
      this.#partitions.set(ref.key, partition);
    }
    return partition;
  }

  acknowledge(link: FollowerLink, [sub, endOffset, logStartOffset, bytes]: HaveItem): void {
    const subscription = link.subscriptions.get(sub);
    // The subscription ended while the message was in transit.
    if (subscription === undefined) return;
    const isPossible =
      endOffset >= subscription.endOffset &&
      endOffset <= subscription.nextOffset &&
      bytes >= subscription.bytesAcknowledged &&
      bytes <= subscription.bytesSent;
    if (!isPossible) {
      const { nextOffset: sentUpTo, partition } = subscription;
      const fields = { partition: partition.ref.key, endOffset, sentUpTo };
      this.logInvalid(link, "it acknowledged records that were never sent", fields);
      return this.#end(subscription, ErrorCode.INVALID_REQUEST);
    }
    link.acknowledge(subscription, bytes);
    subscription.endOffset = endOffset;
    subscription.logStartOffset = logStartOffset;
    this.#reportPosition(subscription);
    if (!subscription.isThrottled) return;
    subscription.isThrottled = false;
    link.due.add(subscription);
  }

  #reportPosition({ link, partition, leaderEpoch, endOffset, logStartOffset }: Subscription): void {
    const { nodeId: brokerId, brokerEpoch } = link;
    const args = { brokerId, brokerEpoch, leaderEpoch, endOffset, logStartOffset };
    this.#out.tell(partition.ref, "replicaAt", args);
  }

  unsubscribe(link: FollowerLink, sub: number): void {
    const subscription = link.subscriptions.get(sub);
    if (subscription !== undefined) this.#remove(subscription);
  }

  /** Logs once per stream, because a broken follower usually repeats its mistake. */
  logInvalid(link: FollowerLink, why: string, details: Readonly<Record<string, unknown>>): void {
    if (this.#loggedLinks.has(link)) return;
    this.#loggedLinks.add(link);
    const fields = { peer: link.nodeId, why, ...details };
    this.#out.log("error", "rejected an invalid message from a follower", fields);
  }

  // ------------------------------------------------------------ reading

  logGrown(args: ArgsOf<"logGrown">): void {
    const { errorCode, leaderEpoch } = args;
    const partition = this.#partitions.get(args.partition);
    // Ignore a notification from a watch that has been replaced.
    if (partition === undefined || leaderEpoch < partition.watchedEpoch) return;
    if (errorCode === ErrorCode.NONE) updateOffsets(partition, args);
    else partition.watchedEpoch = UNWATCHED;
    for (const subscription of [...partition.subscriptions]) {
      if (errorCode === ErrorCode.NONE) {
        this.#schedule(subscription);
        this.readDue(subscription.link);
      } else if (subscription.leaderEpoch <= leaderEpoch) this.#end(subscription, errorCode);
    }
  }

  /**
   * Makes the subscription due if it has records to read. Otherwise schedules its marks, if they
   * changed.
   */
  #schedule(subscription: Subscription): void {
    const { bytesReserved, isThrottled, hasMore, link } = subscription;
    if (hasMore) {
      // Otherwise the read's reply or the follower's acknowledgement makes it due.
      if (bytesReserved === 0 && !isThrottled) link.due.add(subscription);
    } else if (!subscription.isMarkDue && !subscription.hasCurrentMarks) {
      subscription.isMarkDue = true;
      if (this.#marksDue.push(subscription) > 1) return;
      this.#out.startTimer("marks", MARKS_DELAY_MS, "marksDue", {});
    }
  }

  /** Starts reads for the link's due subscriptions, in order, until the window is full. */
  readDue(link: FollowerLink): void {
    while (link.canRead) {
      const subscription = link.due.first;
      if (subscription === undefined) return;
      link.due.delete(subscription);
      const maxBytes = link.roomFor(subscription);
      if (maxBytes > 0) this.#startRead(subscription, maxBytes);
      else subscription.isThrottled = true;
    }
  }

  #startRead(subscription: Subscription, maxBytes: number): void {
    const { id, link, partition, leaderEpoch, nextOffset: offset, lastEpoch } = subscription;
    const { reader } = partition;
    if (reader?.canShareRead(subscription, maxBytes) === true) {
      link.reserve(subscription, reader.bytesReserved);
      return void reader.sharers.push(subscription);
    }
    partition.reader = subscription;
    link.reserve(subscription, maxBytes);
    const args = { brokerId: link.nodeId, leaderEpoch, offset, lastEpoch, maxBytes };
    // No timeout: a retry would only add load to a slow disk.
    const options = { timeoutMs: Infinity, context: { id }, into: "read" } as const;
    this.#out.ask(partition.ref, "replicaFetch", args, options);
  }

  onRead({ outcome, context: { id } }: ArgsOf<"read">): void {
    const reader = this.#byId.get(id);
    assert(reader !== undefined, `no read was in flight for subscription ${id}`);
    const readers = [reader, ...reader.sharers];
    reader.sharers = [];
    if (reader.partition.reader === reader) reader.partition.reader = undefined;
    for (const each of readers) {
      each.link.unreserve(each);
      if (each.isRemoved) this.#byId.delete(each.id);
    }
    const active = readers.filter(({ isRemoved }) => !isRemoved);
    for (const each of active) this.#applyRead(each, outcome);
    if (outcome.ok) release(outcome.value.records);
    for (const { link } of readers) this.readDue(link);
  }

  #applyRead(subscription: Subscription, outcome: Outcome<ReplicaFetchReply>): void {
    // The partition actor doesn't exist yet, was removed, or died with its worker.
    if (!outcome.ok) return this.#end(subscription, ErrorCode.NOT_LEADER_OR_FOLLOWER);
    const reply = outcome.value;
    const { sub, partition, nextOffset, lastEpoch } = subscription;
    if (reply.errorCode === ErrorCode.OFFSET_OUT_OF_RANGE) {
      const { logStartOffset, logEndOffset } = reply;
      const isBehind = nextOffset < logStartOffset;
      return this.#endWith(
        subscription,
        isBehind ? ["begins", sub, logStartOffset] : ["diverges", sub, lastEpoch, logEndOffset],
      );
    }
    if (reply.errorCode !== ErrorCode.NONE) return this.#end(subscription, reply.errorCode);
    if (reply.divergingEpoch !== null) {
      const { epoch, endOffset } = reply.divergingEpoch;
      return this.#endWith(subscription, ["diverges", sub, epoch, endOffset]);
    }
    updateOffsets(partition, reply);
    if (!subscription.isConfirmed) this.#confirm(subscription);
    if (reply.records.length > 0) this.#enqueue(subscription, share(reply.records));
    this.#schedule(subscription);
  }

  /** The logs match, so the partition can trust the follower's position. */
  #confirm(subscription: Subscription): void {
    const { partition, leaderEpoch } = subscription;
    subscription.isConfirmed = true;
    this.#reportPosition(subscription);
    if (partition.watchedEpoch >= leaderEpoch) return;
    partition.watchedEpoch = leaderEpoch;
    // A new watch reports the current offsets at once, so appends since the read aren't missed.
    this.#out.tell(partition.ref, "watchLog", { watcher: this.#out.self, leaderEpoch });
  }

  // ------------------------------------------------------------ sending

  #enqueue(subscription: Subscription, records: Lease): void {
    const { link, sub, nextOffset: from, partition } = subscription;
    const { highWatermark, logStartOffset } = partition;
    const { endOffset: to, lastEpoch } = endOfBatches(records);
    subscription.nextOffset = to;
    subscription.lastEpoch = lastEpoch;
    subscription.marksSent();
    const item: RecordsItem = [sub, from, to, highWatermark, logStartOffset, records, 0];
    if (!link.enqueue(subscription, item)) return;
    this.#linksWithRecords.push(link);
    this.#scheduler.schedule();
  }

  sendRecords(): void {
    for (const link of this.#linksWithRecords) {
      for (const message of recordsMessages(link.takeOutgoing(), link.messageBytesMax)) {
        this.#send(link, message);
      }
    }
    this.#linksWithRecords = [];
  }

  /**
   * Sends the high watermarks and log starts that haven't gone out with records in the meantime.
   */
  sendMarks(): void {
    const itemsByLink = new Map<FollowerLink, MarksItem[]>();
    for (const subscription of this.#marksDue) {
      subscription.isMarkDue = false;
      if (subscription.isRemoved || subscription.hasCurrentMarks) continue;
      subscription.marksSent();
      const { link, sub, partition } = subscription;
      const items = itemsByLink.get(link) ?? [];
      itemsByLink.set(link, items);
      items.push([sub, partition.highWatermark, partition.logStartOffset]);
    }
    this.#marksDue = [];
    for (const [link, items] of itemsByLink) {
      for (const chunk of inMessages(items)) this.#send(link, ["marks", chunk]);
    }
  }

  #send({ nodeId, workerIndex }: FollowerLink, message: LeaderMessage): void {
    const leases = message[0] === "records" ? message[1].map((item) => item[5]) : undefined;
    this.#out.peer({
      do: "send",
      lane: "bulk",
      nodeId,
      workerIndex,
      channel: CHANNEL,
      message,
      leases,
    });
  }

  // ------------------------------------------------------------ ending

  endAll(link: FollowerLink, errorCode: ErrorCode): void {
    for (const each of [...link.subscriptions.values()]) this.#end(each, errorCode);
  }

  /** A worker that has restarted has lost its watches. */
  endOnWorker(workerIndex: number): void {
    const affected = [...this.#partitions.values()]
      .filter(({ ref }) => placePartition(ref.key, this.#out.workerCount) === workerIndex)
      .flatMap(({ subscriptions }) => [...subscriptions]);
    for (const each of affected) this.#end(each, ErrorCode.NOT_LEADER_OR_FOLLOWER);
  }

  /** Drops the link's subscriptions and unsent records without notifying the follower. */
  removeAll(link: FollowerLink): void {
    link.takeOutgoing();
    for (const each of [...link.subscriptions.values()]) this.#remove(each);
  }

  /** Sends the reason to the follower, which may subscribe again. */
  #end(subscription: Subscription, errorCode: ErrorCode): void {
    this.#endWith(subscription, ["ended", subscription.sub, errorCode]);
  }

  #endWith(subscription: Subscription, message: LeaderMessage): void {
    this.#remove(subscription);
    this.#send(subscription.link, message);
  }

  #remove(subscription: Subscription): void {
    if (subscription.isRemoved) return;
    const { link, partition } = subscription;
    subscription.isRemoved = true;
    link.remove(subscription);
    if (subscription.bytesReserved === 0) this.#byId.delete(subscription.id);
    partition.subscriptions.delete(subscription);
    if (partition.subscriptions.size > 0) return;
    this.#partitions.delete(partition.ref.key);
    if (partition.watchedEpoch === UNWATCHED) return;
    this.#out.tell(partition.ref, "unwatchLog", { watcher: this.#out.self });
  }
}

function updateOffsets(
  partition: LedPartition,
  from: ReplicaFetchReply | ArgsOf<"logGrown">,
): void {
  partition.logEndOffset = from.logEndOffset;
  partition.highWatermark = from.highWatermark;
  partition.logStartOffset = from.logStartOffset;
}

/** Returns the position after one or more whole batches. Reads only their headers. */
function endOfBatches(batches: Uint8Array): LogPosition {
  let last = 0;
  for (let at = 0; at < batches.length; at += batchSizeOf(batches, at)) last = at;
  assert(last + batchSizeOf(batches, last) === batches.length, "a read returned a partial batch");
  return { endOffset: nextOffsetOf(batches, last), lastEpoch: leaderEpochOf(batches, last) };
}
