// Commits what a leader has appended: tracks the followers' progress, advances the high watermark,
// and acknowledges producers. It also proposes changes of the in-sync set to the controller
// (KIP-497, KIP-841, KIP-903). The rules for that set are in leadership.ts.
//
// A producer gets its response when the batch is:
//
//   acks=0   written
//   acks=1   stored on the leader (see flusher.ts)
//   acks=-1  below the high watermark
//
// Hot path.

import { ErrorCode } from "../../../protocol/src/kafka/error-codes.ts";
import { baseOffsetOf } from "../../../protocol/src/kafka/record-batch.ts";
import type { Lease } from "../../base/lease.ts";
import { release, share } from "../../base/lease.ts";
import { isInternalTopic } from "../../metadata/topic-names.ts";
import type { Environment } from "../../runtime/actor.ts";
import { brokerRef } from "../broker/messages.ts";
import { replicatorRef } from "../replication/messages.ts";
import type { Flusher } from "./flusher.ts";
import type { Leadership } from "./leadership.ts";
import type { LeaderRole, ProduceReply, ProduceTimes } from "./messages.ts";
import { errorReplies } from "./messages.ts";
import type { ArgsOf, HighWatermark, PartitionOutbox, Replica, ReplyOf } from "./replica.ts";
import type { Watches } from "./watches.ts";

/**
 * The replicator retries until the controller replies. This timeout only covers a dead replicator.
 */
const PROPOSAL_TIMEOUT_MS = 30_000;
const PROPOSAL_RETRY_MS = 500;

/** Errors that prove that the controller didn't apply the proposal. */
const definiteRejections: ReadonlySet<ErrorCode> = new Set([
  ErrorCode.OPERATION_NOT_ATTEMPTED,
  ErrorCode.INELIGIBLE_REPLICA,
]);
/**
 * The metadata has changed, or an earlier attempt succeeded. The next metadata image shows which.
 */
const resolvedByMetadata: ReadonlySet<ErrorCode> = new Set([
  ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
  ErrorCode.UNKNOWN_TOPIC_ID,
  ErrorCode.NOT_LEADER_OR_FOLLOWER,
  ErrorCode.FENCED_LEADER_EPOCH,
  ErrorCode.INVALID_UPDATE_VERSION,
  ErrorCode.INVALID_REQUEST,
  ErrorCode.NEW_LEADER_ELECTED,
]);

type PendingAck = {
  /** The offset after the batch's last record. */
  readonly end: number;
  readonly replyTo: ReplyOf<"produce">;
  readonly reply: ProduceReply;
  /** The batch, if followers can be served from the request's buffer. */
  readonly records?: Lease | undefined;
};

type PendingDeletion = { readonly offset: number; readonly replyTo: ReplyOf<"deleteRecords"> };

export class Leader {
  readonly timer: BatchTimer;
  private readonly replica: Replica;
  private readonly flusher: Flusher;
  private readonly watches: Watches;
  private readonly acks: Acknowledgements;
  private deletions: PendingDeletion[] = [];
  private isrCheckMs = Infinity;
  private isProposalInFlight = false;

  constructor(replica: Replica, flusher: Flusher, watches: Watches) {
    this.replica = replica;
    this.flusher = flusher;
    this.watches = watches;
    this.acks = new Acknowledgements(replica.out, RequestMemory.of(replica.environment));
    this.timer = new BatchTimer(replica.environment);
  }

  /** Starts a leader epoch at the log end. Runs in the write queue. */
  start(role: LeaderRole): void {
    const { replica } = this;
    const { log } = replica;
    log.clearUnsure();
    log.epochs.assign(role.leaderEpoch, log.logEndOffset);
    this.watches.replicators.endAll(role.leaderEpoch, ErrorCode.FENCED_LEADER_EPOCH);
    if (replica.leadership === undefined) {
      replica.resetHighWatermark(replica.highWatermark.offset, log.sizeBytes);
      this.acks.track(log.logEndOffset, log.sizeBytes);
    }
    this.applyRole(replica.startLeading(role), role);
  }

  applyRole(leadership: Leadership, role: LeaderRole): void {
    leadership.applyRole(role);
    if (this.replica.fault === undefined) this.isrChanged(leadership);
  }

  stop(): void {
    this.replica.stopLeading();
    this.replica.out.stopTimer("isr");
    this.isrCheckMs = Infinity;
  }

  // ------------------------------------------------------------ producers

  /** Takes over a batch that was just appended at `baseOffset`. */
  appended(
    leadership: Leadership,
    acks: number,
    batch: PendingAck,
    baseOffset: number,
    bytes: number,
  ): void {
    this.flusher.wrote(this.replica.log.activePath(), batch.end);
    this.acknowledgeLater(leadership, acks, batch, bytes);
    this.flusher.afterAppend();
    if (leadership.followers.length === 0) return;
    leadership.appended(baseOffset);
    this.scheduleIsrCheck(leadership);
    this.watches.schedule();
  }

  /** Acknowledges a retried batch no earlier than the original. */
  duplicated(leadership: Leadership, acks: number, batch: PendingAck): void {
    this.acknowledgeLater(leadership, acks, batch, 0);
    this.flusher.settle();
  }

  private acknowledgeLater(
    leadership: Leadership,
    acks: number,
    batch: PendingAck,
    bytes: number,
  ): void {
    if (acks === 0) {
      this.replica.out.reply(batch.replyTo, batch.reply);
      this.acks.track(batch.end, bytes);
    } else if (acks === 1 && leadership.followers.length > 0) this.acks.whenStored(batch, bytes);
    else this.acks.whenCommitted(batch, bytes);
  }

  /** `storedEnd` is how far the leader's own log is stored. */
  advanceHighWatermark(leadership: Leadership, storedEnd: number): void {
    const { highWatermark, log } = this.replica;
    this.acks.stored(storedEnd);
    const end = leadership.highWatermark(storedEnd);
    this.timer.advanced(storedEnd, end);
    if (!this.acks.committed(end, highWatermark)) return;
    log.producers.transactions.settle(highWatermark.offset);
    this.watches.schedule();
  }

  /** Returns the batch that starts at `offset`, if it's still in its request's buffer. */
  batchInMemory(offset: number): Lease | undefined {
    return this.acks.batchAt(offset);
  }

  /** Rejects every waiting producer. Their batches stay in the log and may still be committed. */
  rejectProducers(errorCode: ErrorCode): void {
    this.acks.rejectAll(errorCode);
  }

  /** Like `rejectProducers`, for a leader that won't commit those batches. */
  abandonBatches(errorCode: ErrorCode): void {
    this.acks.rejectAll(errorCode);
    this.acks.clear();
  }

  // ------------------------------------------------------------ DeleteRecords

  /**
   * Replies once every in-sync replica has deleted the records, so that no later leader restores
   * them.
   */
  awaitDeletion(leadership: Leadership, deletion: PendingDeletion): void {
    this.deletions.push(deletion);
    this.settleDeletions(leadership);
  }

  private settleDeletions(leadership: Leadership): void {
    if (this.deletions.length === 0) return;
    const { log, out } = this.replica;
    const lowWatermark = leadership.lowWatermark(log.logStartOffset);
    const done = this.deletions.filter(({ offset }) => offset <= lowWatermark);
    this.deletions = this.deletions.filter(({ offset }) => offset > lowWatermark);
    for (const { replyTo } of done) out.reply(replyTo, { errorCode: ErrorCode.NONE, lowWatermark });
  }

  rejectDeletions(errorCode: ErrorCode): void {
    for (const { replyTo } of this.deletions.splice(0)) {
      this.replica.out.reply(replyTo, errorReplies.deleteRecords(errorCode));
    }
  }

  // ------------------------------------------------------------ the in-sync set

  followerReported(args: ArgsOf<"replicaAt">): void {
    const { leadership, fault, log, out, directory } = this.replica;
    const { brokerId, brokerEpoch, leaderEpoch, endOffset, logStartOffset } = args;
    if (leadership?.leaderEpoch !== leaderEpoch || fault !== undefined) return;
    const follower = leadership.followerOf(brokerId);
    // The broker is no longer a replica, or it has restarted since it sent this.
    if (follower === undefined || brokerEpoch < follower.brokerEpoch) return;
    const { logEndOffset } = log;
    if (endOffset > logEndOffset) {
      const fields = { directory, brokerId, endOffset, logEndOffset };
      return out.log("warn", "ignored a follower whose log end is past the leader's", fields);
    }
    leadership.recordProgress(follower, { brokerEpoch, endOffset, logStartOffset }, logEndOffset);
    this.flusher.settle();
    this.settleDeletions(leadership);
    if (!follower.isMember) this.proposeIsr(leadership);
  }

  /** Proposes a new set if one is due, and schedules the next check. */
  private proposeIsr(leadership: Leadership): void {
    const { highWatermark, log } = this.replica;
    const wanted = leadership.wantedIsr(highWatermark.offset, log.logEndOffset);
    if (wanted !== undefined) {
      leadership.propose(wanted);
      this.sendProposal(leadership, wanted);
    }
    this.scheduleIsrCheck(leadership);
  }

  private sendProposal(leadership: Leadership, isr: readonly number[]): void {
    const { out, settings } = this.replica;
    const { topicId, index } = settings;
    const { leaderEpoch, partitionEpoch } = leadership;
    const newIsr = leadership.withBrokerEpochs(isr);
    const proposal = { topicId, index, leaderEpoch, partitionEpoch, newIsr };
    this.isProposalInFlight = true;
    out.ask(replicatorRef(out.workerIndex), "proposeIsr", proposal, {
      timeoutMs: PROPOSAL_TIMEOUT_MS,
      context: proposal,
      into: "isrAnswered",
    });
  }

  /** Mirrors Kafka's `Partition.handleAlterPartitionError` and `handleAlterPartitionUpdate`. */
  isrAnswered({ outcome, context }: ArgsOf<"isrAnswered">): void {
    this.isProposalInFlight = false;
    const { leadership, fault, out } = this.replica;
    if (fault !== undefined || leadership?.leaderEpoch !== context.leaderEpoch) return;
    // Newer metadata arrived before this reply.
    if (leadership.partitionEpoch !== context.partitionEpoch) {
      return this.scheduleIsrCheck(leadership);
    }
    const errorCode = outcome.ok ? outcome.value.errorCode : ErrorCode.UNKNOWN_SERVER_ERROR;
    if (outcome.ok && errorCode === ErrorCode.NONE) {
      const { leaderEpoch, partitionEpoch, isr } = outcome.value;
      if (leaderEpoch === leadership.leaderEpoch && partitionEpoch >= leadership.partitionEpoch) {
        leadership.commit(partitionEpoch, isr);
        this.isrChanged(leadership);
      }
      return;
    }
    out.tell(brokerRef(out.workerIndex), "isrRefused", {});
    if (definiteRejections.has(errorCode)) {
      leadership.withdraw();
      this.isrChanged(leadership);
    } else if (!resolvedByMetadata.has(errorCode)) this.scheduleIsrCheck(leadership);
  }

  private isrChanged(leadership: Leadership): void {
    // Coordinators keep waiting: their records may still be committed, and they can't undo them.
    if (!leadership.hasMinInSync && !isInternalTopic(this.replica.settings.topicName)) {
      this.acks.rejectUncommitted(ErrorCode.NOT_ENOUGH_REPLICAS_AFTER_APPEND);
    }
    this.flusher.settle();
    this.settleDeletions(leadership);
    // Under `auto`, a leader that is now alone must sync what its followers held in memory.
    if (this.flusher.waitsForSync) this.flusher.requestSyncs();
    this.proposeIsr(leadership);
  }

  /** A partition whose followers are all caught up has no timer. */
  private scheduleIsrCheck(leadership: Leadership): void {
    const { environment, highWatermark, log, out } = this.replica;
    const nowMs = environment.monotonicMs();
    const needsRetry = leadership.proposed !== undefined && !this.isProposalInFlight;
    const atMs = needsRetry
      ? nowMs + PROPOSAL_RETRY_MS
      : leadership.nextCheckMs(highWatermark.offset, log.logEndOffset);
    if (atMs >= this.isrCheckMs) return;
    this.isrCheckMs = atMs;
    out.startTimer("isr", Math.max(0, atMs - nowMs), "isrDue", {});
  }

  checkIsr(): void {
    this.isrCheckMs = Infinity;
    const { leadership, isHealthy } = this.replica;
    if (leadership === undefined || !isHealthy) return;
    // The high watermark may have been waiting for a follower that didn't catch up in time.
    this.flusher.settle();
    const { proposed } = leadership;
    if (proposed !== undefined && !this.isProposalInFlight) this.sendProposal(leadership, proposed);
    this.proposeIsr(leadership);
  }
}

/** Followers that keep up ask for one of the last few batches. */
const SEARCHED_BATCHES_MAX = 16;
/** Smaller batches are cheaper to read from the file, many at a time, unless there's only one. */
const OWN_MESSAGE_BYTES_MIN = 64 * 1024;

/**
 * A batch above the high watermark. Batches without a waiting producer are merged into one entry.
 */
type UncommittedBatch = {
  end: number;
  /** 0 for a duplicate. */
  bytes: number;
  readonly replyTo: ReplyOf<"produce"> | undefined;
  readonly reply: ProduceReply | undefined;
  readonly records: Lease | undefined;
  readonly requestBytes: number;
};

const noProducer = {
  replyTo: undefined,
  reply: undefined,
  records: undefined,
  requestBytes: 0,
} as const;

/**
 * The producers that wait for a response. An `acks=-1` request stays in memory until it's answered,
 * so followers that keep up are served from its buffer instead of the file.
 */
class Acknowledgements {
  private readonly out: PartitionOutbox;
  private readonly memory: RequestMemory;
  /** In log order. */
  private uncommitted: UncommittedBatch[] = [];
  /** `acks=1` producers. Without followers, they wait in `uncommitted` instead. */
  private unstored: PendingAck[] = [];

  constructor(out: PartitionOutbox, memory: RequestMemory) {
    this.out = out;
    this.memory = memory;
  }

  whenCommitted({ end, replyTo, reply, records }: PendingAck, bytes: number): void {
    // A batch keeps its whole request in memory.
    const requestBytes = records === undefined ? 0 : this.memory.reserve(records.buffer.byteLength);
    if (records !== undefined && requestBytes === 0) release(records);
    const kept = requestBytes === 0 ? undefined : records;
    this.uncommitted.push({ end, bytes, replyTo, reply, records: kept, requestBytes });
  }

  whenStored(batch: PendingAck, bytes: number): void {
    this.unstored.push(batch);
    this.track(batch.end, bytes);
  }

  /** Tracks a batch only for the high watermark. */
  track(end: number, bytes: number): void {
    const last = this.uncommitted.at(-1);
    if (last !== undefined && last.replyTo === undefined) {
      last.end = Math.max(last.end, end);
      last.bytes += bytes;
    } else this.uncommitted.push({ end, bytes, ...noProducer });
  }

  batchAt(offset: number): Lease | undefined {
    const last = this.uncommitted.length - 1;
    for (let at = last; at >= 0 && at > last - SEARCHED_BATCHES_MAX; at--) {
      const batch = this.uncommitted[at]!;
      const { records } = batch;
      if (records === undefined || baseOffsetOf(records) !== offset) continue;
      if (at < last && records.length < OWN_MESSAGE_BYTES_MIN) return undefined;
      return share(records);
    }
    return undefined;
  }

  stored(end: number): void {
    for (let batch = this.unstored[0]; batch !== undefined; batch = this.unstored[0]) {
      if (batch.end > end) return;
      this.unstored.shift();
      this.out.reply(batch.replyTo, batch.reply);
    }
  }

  /**
   * Advances the high watermark to `end` and acknowledges the batches below it. Returns true if it
   * moved.
   */
  committed(end: number, highWatermark: HighWatermark): boolean {
    let moved = false;
    for (let batch = this.uncommitted[0]; batch !== undefined; batch = this.uncommitted[0]) {
      if (batch.end > end) {
        // An entry can span several batches, or the whole log as of the election.
        if (!highWatermark.advance(end, batch.bytes)) return moved;
        batch.bytes = 0;
        return true;
      }
      this.uncommitted.shift();
      moved = highWatermark.advance(batch.end, batch.bytes) || moved;
      if (batch.reply !== undefined) this.reply(batch, batch.reply);
    }
    return moved;
  }

  rejectUncommitted(errorCode: ErrorCode): void {
    const batches = this.uncommitted;
    this.uncommitted = [];
    for (const batch of batches) {
      this.track(batch.end, batch.bytes);
      this.reply(batch, errorReplies.produce(errorCode));
    }
  }

  rejectAll(errorCode: ErrorCode): void {
    for (const { replyTo } of this.unstored)
      this.out.reply(replyTo, errorReplies.produce(errorCode));
    this.unstored = [];
    this.rejectUncommitted(errorCode);
  }

  clear(): void {
    this.uncommitted = [];
  }

  private reply({ replyTo, records, requestBytes }: UncommittedBatch, reply: ProduceReply): void {
    if (records !== undefined) release(records);
    this.memory.free(requestBytes);
    if (replyTo !== undefined) this.out.reply(replyTo, reply);
  }
}

const REQUEST_BYTES_MAX = 64 * 1024 * 1024;

/**
 * Caps the request buffers that a worker's partitions hold, including those of clients that gave
 * up.
 */
class RequestMemory {
  private static readonly byWorker = new WeakMap<Environment, RequestMemory>();
  private bytesLeft = REQUEST_BYTES_MAX;

  static of(environment: Environment): RequestMemory {
    const memory = this.byWorker.get(environment) ?? new RequestMemory();
    this.byWorker.set(environment, memory);
    return memory;
  }

  /** Returns `bytes`, or 0 if they don't fit. */
  reserve(bytes: number): number {
    if (bytes > this.bytesLeft) return 0;
    this.bytesLeft -= bytes;
    return bytes;
  }

  free(bytes: number): void {
    this.bytesLeft += bytes;
  }
}

/** Bounds the timings of batches that are never committed. */
const TIMED_BATCHES_MAX = 1_000;

type TimedBatch = {
  readonly end: number;
  readonly times: { -readonly [K in keyof ProduceTimes]: ProduceTimes[K] };
  readonly writtenMs: number;
  storedMs: number | undefined;
};

/** Measures the stages of traced batches. Does nothing for other batches. */
class BatchTimer {
  private readonly clock: Environment;
  private appending: { readonly receivedMs: number; readonly startedMs: number } | undefined;
  private uncommitted: TimedBatch[] = [];

  constructor(clock: Environment) {
    this.clock = clock;
  }

  startAppend(receivedMs: number): void {
    this.appending = { receivedMs, startedMs: this.clock.monotonicMs() };
  }

  endAppend(): void {
    this.appending = undefined;
  }

  /** Adds `times` to the reply of a traced batch. `advanced` fills in the remaining stages. */
  written(reply: ProduceReply, end: number): ProduceReply {
    if (this.appending === undefined) return reply;
    const { receivedMs, startedMs } = this.appending;
    const writtenMs = this.clock.monotonicMs();
    const queueMs = startedMs - receivedMs;
    const times = { queueMs, appendMs: writtenMs - startedMs, syncMs: 0, replicationMs: 0 };
    this.appending = undefined;
    if (this.uncommitted.length >= TIMED_BATCHES_MAX) this.uncommitted.shift();
    this.uncommitted.push({ end, times, writtenMs, storedMs: undefined });
    return { ...reply, times };
  }

  /** Must run in the same turn as the acknowledgements, whose replies share the `times` objects. */
  advanced(storedEnd: number, committedEnd: number): void {
    if (this.uncommitted.length === 0) return;
    const nowMs = this.clock.monotonicMs();
    for (const batch of this.uncommitted) {
      if (batch.end > storedEnd) continue;
      batch.storedMs ??= nowMs;
      batch.times.syncMs = batch.storedMs - batch.writtenMs;
      batch.times.replicationMs = nowMs - batch.storedMs;
    }
    this.uncommitted = this.uncommitted.filter((batch) => batch.end > committedEnd);
  }
}
