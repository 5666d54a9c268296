// The follower half of a replicator. For each follower on this worker, it subscribes to the leader
// from the log end on, passes the records to the partition, and acknowledges them once they're
// stored.
//
// Nothing is retransmitted within a subscription. If a stream breaks, a call fails or records don't
// line up, the subscription ends, and a new one starts from the log end.

import { joined } from "../../../../protocol/src/base/bytes.ts";
import { MinHeap } from "../../../../protocol/src/base/heap.ts";
import type { Outcome } from "../../../../protocol/src/base/outcome.ts";
import { describeError, ErrorCode } from "../../../../protocol/src/kafka/error-codes.ts";
import { noBytes, release, share, unpooled } from "../../../base/lease.ts";
import type { ActorRef, Environment } from "../../../runtime/actor.ts";
import type { FollowerReply, PartitionProtocol } from "../../partition/messages.ts";
import { partitionRef } from "../../partition/messages.ts";
import type { ArgsOf, ReplicatorOutbox, SendScheduler } from "../events.ts";
import type { FollowArgs, KnownBroker } from "../messages.ts";
import type { LeaderMessage, Limits, MarksItem, RecordsItem } from "../wire.ts";
import { CHANNEL } from "../wire.ts";
import type { Source } from "./sources.ts";
import { NO_MESSAGE, NO_SUB, ReceivedMessages, Sources } from "./sources.ts";

type FollowerSettings = {
  readonly nodeId: number;
  readonly limits: Limits;
  /** Longest pause between retries: `replica.fetch.backoff.ms`. */
  readonly backoffMs: number;
  /** The largest batch that any node accepts from a producer. */
  readonly batchBytesMax: number;
};

/** The first retry comes quickly, because the leader may have only just been elected. */
const FIRST_BACKOFF_MS = 20;
/** Normal elections and restarts finish within fewer retries. */
const FAILURES_BEFORE_WARNING = 8;

/** A partition that follows one leader in one epoch. */
class Followed {
  readonly id: number;
  readonly ref: ActorRef<PartitionProtocol>;
  readonly topicId: string;
  readonly index: number;
  readonly leaderEpoch: number;
  readonly source: Source<Followed>;

  /** The position that the partition last reported as stored. */
  endOffset: number;
  lastEpoch: number;
  logStartOffset = 0;

  /** Id of the current subscription. */
  sub = NO_SUB;
  /** The offset at which the next records must start. */
  nextOffset = 0;
  bytesAcknowledged = 0;
  /** Parts received so far of a batch that is larger than a message. */
  pieces: Uint8Array[] = [];
  /** Calls to the partition that are in flight. Its log end is unknown until they return. */
  pendingCalls = 0;

  /** Consecutive failures since the last successful append. */
  failures = 0;
  isBackingOff = false;
  isRemoved = false;

  constructor(id: number, source: Source<Followed>, args: FollowArgs) {
    this.id = id;
    this.source = source;
    this.ref = partitionRef(args.topicId, args.index);
    this.topicId = args.topicId;
    this.index = args.index;
    this.leaderEpoch = args.leaderEpoch;
    this.endOffset = args.endOffset;
    this.lastEpoch = args.lastEpoch;
  }

  updatePosition({ endOffset, lastEpoch, logStartOffset }: FollowerReply): void {
    // The partition has stopped following in this epoch, and will send `follow` or `unfollow`
    // itself.
    if (endOffset < 0) return;
    this.endOffset = endOffset;
    this.lastEpoch = lastEpoch;
    this.logStartOffset = logStartOffset;
  }
}

export class FollowerHalf {
  readonly #out: ReplicatorOutbox;
  readonly #environment: Environment;
  readonly #scheduler: SendScheduler;
  readonly #settings: FollowerSettings;
  readonly #sources: Sources<Followed>;
  readonly #received = new ReceivedMessages();
  readonly #byKey = new Map<string, Followed>();
  readonly #byId = new Map<number, Followed>();
  readonly #bySub = new Map<number, Followed>();
  /** Partitions that are backing off, by the time of their retry. */
  readonly #retries = new MinHeap<Followed>();
  #retryTimerAtMs = Infinity;
  #lastId = 0;
  #lastSub = NO_SUB;

  constructor(
    out: ReplicatorOutbox,
    environment: Environment,
    scheduler: SendScheduler,
    settings: FollowerSettings,
  ) {
    this.#out = out;
    this.#environment = environment;
    this.#scheduler = scheduler;
    this.#settings = settings;
    this.#sources = new Sources(out, settings.nodeId);
  }

  // ------------------------------------------------------------ requests from partitions

  follow(args: FollowArgs): void {
    const { key } = partitionRef(args.topicId, args.index);
    const before = this.#byKey.get(key);
    if (args.leaderId < 0) return this.#remove(before);
    const source = this.#sources.getOrDial(args.leaderId);
    const followed = new Followed(++this.#lastId, source, args);
    source.add(followed);
    this.#remove(before);
    this.#byKey.set(key, followed);
    this.#byId.set(followed.id, followed);
    this.#subscribe(followed);
  }

  unfollow(topicId: string, index: number): void {
    this.#remove(this.#byKey.get(partitionRef(topicId, index).key));
  }

  #remove(followed: Followed | undefined): void {
    if (followed === undefined) return;
    this.#unsubscribe(followed);
    followed.isRemoved = true;
    this.#byKey.delete(followed.ref.key);
    this.#byId.delete(followed.id);
    this.#sources.release(followed.source, followed);
  }

  // ------------------------------------------------------------ streams

  brokersKnown(brokers: ReadonlyMap<number, KnownBroker>): void {
    if (!this.#sources.brokersKnown(brokers)) return;
    for (const source of this.#sources.all()) this.#resubscribeAll(source);
  }

  opened(nodeId: number, workerIndex: number): void {
    this.#resubscribeAll(this.#sources.opened(nodeId, workerIndex));
  }

  closed(nodeId: number, workerIndex: number): void {
    this.#resubscribeAll(this.#sources.closed(nodeId, workerIndex));
  }

  sourcesDue(): void {
    this.#sources.closeUnused();
  }

  /** A new session invalidates everything that was in flight in the old one. */
  #resubscribeAll(source: Source<Followed> | undefined): void {
    if (source === undefined) return;
    for (const followed of source.partitions) {
      this.#dropSubscription(followed);
      this.#subscribe(followed);
    }
  }

  sendPending(): void {
    for (const source of this.#sources.all()) {
      const { nodeId, workerIndex } = source;
      for (const message of source.takeMessages(this.#settings.limits)) {
        const to = { nodeId, workerIndex: workerIndex!, channel: CHANNEL };
        this.#out.peer({ do: "send", lane: "bulk", ...to, message });
      }
    }
  }

  // ------------------------------------------------------------ subscriptions and retries

  /** Does nothing if the partition is already subscribed or can't subscribe yet. */
  #subscribe(followed: Followed): void {
    const { source, sub, pendingCalls, isBackingOff, isRemoved } = followed;
    if (!source.hasSession || sub !== NO_SUB) return;
    if (pendingCalls > 0 || isBackingOff || isRemoved) return;
    followed.sub = ++this.#lastSub;
    followed.nextOffset = followed.endOffset;
    followed.bytesAcknowledged = 0;
    this.#bySub.set(followed.sub, followed);
    source.queueFollow(followed);
    this.#scheduler.schedule();
  }

  #unsubscribe(followed: Followed): void {
    if (followed.sub === NO_SUB) return;
    followed.source.queueLeave(followed.sub);
    this.#scheduler.schedule();
    this.#dropSubscription(followed);
  }

  /** Forgets a subscription without notifying the leader. */
  #dropSubscription(followed: Followed): void {
    this.#bySub.delete(followed.sub);
    followed.sub = NO_SUB;
    followed.pieces = [];
  }

  #retryLater(followed: Followed, why: string): void {
    const pauseMs = Math.min(this.#settings.backoffMs, FIRST_BACKOFF_MS * 2 ** followed.failures);
    followed.failures = Math.min(followed.failures + 1, 30);
    followed.isBackingOff = true;
    const dueMs = this.#environment.monotonicMs() + pauseMs;
    this.#retries.push(dueMs, followed);
    if (dueMs < this.#retryTimerAtMs) this.#startRetryTimer(dueMs);
    if (followed.failures !== FAILURES_BEFORE_WARNING) return;
    const fields = { partition: followed.ref.key, leaderId: followed.source.nodeId, why, pauseMs };
    this.#out.log("warn", "partition cannot follow its leader; retrying", fields);
  }

  #startRetryTimer(dueMs: number): void {
    this.#retryTimerAtMs = dueMs;
    const delayMs = Math.max(0, dueMs - this.#environment.monotonicMs());
    this.#out.startTimer("retries", delayMs, "retriesDue", {});
  }

  retriesDue(): void {
    const due: Followed[] = [];
    const nowMs = this.#environment.monotonicMs();
    while ((this.#retries.peekKey() ?? Infinity) <= nowMs) due.push(this.#retries.pop()!);
    this.#retryTimerAtMs = Infinity;
    const nextMs = this.#retries.peekKey();
    if (nextMs !== undefined) this.#startRetryTimer(nextMs);
    for (const followed of due) {
      followed.isBackingOff = false;
      this.#subscribe(followed);
    }
  }

  // ------------------------------------------------------------ messages from leaders

  receive(nodeId: number, message: LeaderMessage): void {
    const source = this.#sources.get(nodeId);
    switch (message[0]) {
      case "records": {
        const received = this.#received.add(source, message[1]);
        for (const item of message[1]) {
          this.#receiveRecords(item, source, received);
          release(item[5]);
        }
        return this.#received.finish(received);
      }
      case "marks":
        for (const item of message[1]) this.#receiveMarks(item);
        return;
      case "diverges": {
        const [, sub, epoch, endOffset] = message;
        return this.#truncate(sub, { divergingEpoch: { epoch, endOffset }, startAt: null });
      }
      case "begins":
        return this.#truncate(message[1], { divergingEpoch: null, startAt: message[2] });
      case "ended": {
        const followed = this.#bySub.get(message[1]);
        if (followed === undefined) return;
        this.#dropSubscription(followed);
        this.#retryLater(followed, describeError(message[2]).name);
      }
    }
  }

  /**
   * Restarts every subscription on the stream, because the message could have been meant for any of
   * them.
   */
  receiveMalformed(nodeId: number, workerIndex: number): void {
    const source = this.#sources.get(nodeId);
    if (source?.workerIndex !== workerIndex) return;
    for (const followed of source.partitions) {
      if (followed.sub !== NO_SUB) this.#reject(followed, "the message is malformed");
    }
  }

  #receiveRecords(item: RecordsItem, source: Source<Followed> | undefined, message: number): void {
    const [sub, from, to, highWatermark, logStartOffset, received, bytesToCome] = item;
    const followed = this.#bySub.get(sub);
    if (followed === undefined) {
      // Repeat the `leave`: the leader may have received the `follow` after it.
      source?.queueLeave(sub);
      return this.#scheduler.schedule();
    }
    const problem = this.#checkRecords(followed, item);
    if (problem !== undefined) return this.#reject(followed, problem);
    const isPiece = bytesToCome > 0 || followed.pieces.length > 0;
    // Copy the piece, because it outlives the message's buffer.
    if (isPiece) followed.pieces.push(received.slice());
    if (bytesToCome > 0) return;
    const batches = isPiece ? unpooled(joined(followed.pieces.splice(0))) : share(received);
    followed.nextOffset = to;
    this.#replicate(followed, { from, batches, highWatermark, logStartOffset }, message);
  }

  /** Returns the problem with an item, if it has one. */
  #checkRecords(followed: Followed, item: RecordsItem): string | undefined {
    const [, from, to, , , received, bytesToCome] = item;
    const { limits, batchBytesMax } = this.#settings;
    const [, , bytesInFlight] = limits;
    if (from !== followed.nextOffset || to < from) {
      return `received offsets ${from} to ${to}, but expected ${followed.nextOffset} next`;
    }
    const pieces = followed.pieces.reduce((sum, { length }) => sum + length, received.length);
    if (bytesToCome > 0 && pieces + bytesToCome > batchBytesMax) {
      return `a batch of ${pieces + bytesToCome} bytes is too large`;
    }
    // A single batch may exceed the window.
    return followed.source.bytesPending > bytesInFlight + batchBytesMax
      ? `the leader exceeded the limit of ${bytesInFlight} bytes in flight`
      : undefined;
  }

  #reject(followed: Followed, problem: string): void {
    const { source, ref } = followed;
    if (source.shouldLogError()) {
      const fields = { leaderId: source.nodeId, partition: ref.key, problem };
      this.#out.log("error", "invalid records from a partition's leader; resubscribing", fields);
    }
    this.#unsubscribe(followed);
    this.#retryLater(followed, problem);
  }

  #receiveMarks([sub, highWatermark, logStartOffset]: MarksItem): void {
    const followed = this.#bySub.get(sub);
    if (followed === undefined) return;
    const { ref, leaderEpoch, nextOffset: from } = followed;
    if (logStartOffset <= followed.logStartOffset) {
      return this.#out.tell(ref, "leaderAt", { leaderEpoch, highWatermark, logStartOffset });
    }
    // A new log start needs an acknowledgement, because DeleteRecords waits for every in-sync
    // replica.
    const marks = { from, batches: noBytes, highWatermark, logStartOffset };
    this.#replicate(followed, marks, NO_MESSAGE);
  }

  // ------------------------------------------------------------ calls to partitions

  #replicate(
    followed: Followed,
    args: Omit<PartitionProtocol["replicate"]["args"], "leaderEpoch">,
    message: number,
  ): void {
    const { id, sub, ref, leaderEpoch } = followed;
    followed.pendingCalls += 1;
    this.#received.start(message);
    const context = { id, sub, bytes: args.batches.length, message };
    // No timeout: the log end is unknown until the partition replies, however slow its disk is.
    const options = { timeoutMs: Infinity, context, into: "replicated" } as const;
    this.#out.ask(ref, "replicate", { leaderEpoch, ...args }, options);
  }

  onReplicated({ outcome, context }: ArgsOf<"replicated">): void {
    const { id, sub, bytes, message } = context;
    this.#received.finish(message);
    const followed = this.#byId.get(id);
    if (followed === undefined) return;
    followed.pendingCalls -= 1;
    if (outcome.ok) followed.updatePosition(outcome.value);
    // The call belongs to an earlier subscription. The next one starts after the last such call.
    if (sub !== followed.sub) return this.#subscribe(followed);
    const error = errorOf(outcome);
    if (error !== undefined) {
      this.#unsubscribe(followed);
      return this.#retryLater(followed, error);
    }
    followed.failures = 0;
    followed.bytesAcknowledged += bytes;
    followed.source.queueHave(followed);
    this.#scheduler.schedule();
  }

  /**
   * The logs may need several rounds of subscribing and truncating until they match (KIP-101,
   * KIP-279).
   */
  #truncate(
    sub: number,
    target: Omit<PartitionProtocol["truncate"]["args"], "leaderEpoch" | "at">,
  ): void {
    const followed = this.#bySub.get(sub);
    if (followed === undefined) return;
    this.#dropSubscription(followed);
    followed.pendingCalls += 1;
    const { id, ref, leaderEpoch, endOffset, lastEpoch } = followed;
    const options = { timeoutMs: Infinity, context: { id }, into: "truncated" } as const;
    const at = { endOffset, lastEpoch };
    this.#out.ask(ref, "truncate", { leaderEpoch, at, ...target }, options);
  }

  onTruncated({ outcome, context: { id } }: ArgsOf<"truncated">): void {
    const followed = this.#byId.get(id);
    if (followed === undefined) return;
    followed.pendingCalls -= 1;
    const { endOffset, lastEpoch } = followed;
    if (outcome.ok) followed.updatePosition(outcome.value);
    const hasMoved = followed.endOffset !== endOffset || followed.lastEpoch !== lastEpoch;
    const error =
      errorOf(outcome) ?? (hasMoved ? undefined : "the logs diverge, but nothing was truncated");
    if (error !== undefined) this.#retryLater(followed, error);
    this.#subscribe(followed);
  }
}

function errorOf(outcome: Outcome<FollowerReply>): string | undefined {
  if (!outcome.ok) return `${outcome.fault}: ${outcome.detail}`;
  const { errorCode } = outcome.value;
  return errorCode === ErrorCode.NONE ? undefined : describeError(errorCode).name;
}
