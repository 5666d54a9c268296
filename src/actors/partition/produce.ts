// Appends to a leader's log: producers' batches and transaction markers. In the write queue, a
// batch is validated, checked against its producer's sequence, stamped in place with its offset and
// leader epoch, and written. leader.ts acknowledges it.
//
// Hot path.

import type { Outcome } from "../../../protocol/src/base/outcome.ts";
import { ErrorCode } from "../../../protocol/src/kafka/error-codes.ts";
import type { Timestamp } from "../../../protocol/src/kafka/record-batch.ts";
import {
  buildEndMarker,
  noProducerId,
  stampBaseOffset,
  stampLeaderEpoch,
} from "../../../protocol/src/kafka/record-batch.ts";
import type { Lease } from "../../base/lease.ts";
import { release, share, unpooled } from "../../base/lease.ts";
import { isInternalTopic } from "../../metadata/topic-names.ts";
import type { Routine } from "../../runtime/routine.ts";
import { attempt, borrowing } from "../../runtime/routine.ts";
import type { BatchInfo } from "../../storage/log.ts";
import { batchInfoAt } from "../../storage/log.ts";
import { checkInJobPool, checkInline, isRejected, rulesFor } from "./check-batch.ts";
import type { Flusher } from "./flusher.ts";
import type { Follower } from "./follower.ts";
import type { Leader } from "./leader.ts";
import type { Leadership } from "./leadership.ts";
import type { ProduceReply } from "./messages.ts";
import { errorReplies } from "./messages.ts";
import type { ArgsOf, Replica, ReplyOf } from "./replica.ts";
import type { Transactions, Verification } from "./transactions.ts";

/**
 * Front doors limit the bytes of waiting requests. This limits the small ones that pile up behind a
 * stuck disk.
 */
const QUEUED_MAX = 10_000;
const ACKS_ALL = -1;

/**
 * Kafka returns the log start offset with every error but these
 * (`ReplicaManager.appendRecordsToLocalLog`).
 */
const errorsWithoutLogStart: ReadonlySet<ErrorCode> = new Set([
  ErrorCode.CORRUPT_MESSAGE,
  ErrorCode.MESSAGE_TOO_LARGE,
  ErrorCode.RECORD_LIST_TOO_LARGE,
]);

type ProduceArgs = ArgsOf<"produce">;
type Marker = ArgsOf<"endTransaction">;
type Writer = ReplyOf<"produce">;

export class Appender {
  private readonly replica: Replica;
  private readonly flusher: Flusher;
  private readonly leader: Leader;
  private readonly follower: Follower;
  private readonly transactions: Transactions;
  /** Writes in the write queue, tracked so that they can be rejected while the disk hangs. */
  private readonly queued: Writer[] = [];
  /** The write that started last. It may have its reply already; the runtime drops a second one. */
  private started: Writer | undefined;
  private isDiskHung = false;

  constructor(
    replica: Replica,
    flusher: Flusher,
    leader: Leader,
    follower: Follower,
    transactions: Transactions,
  ) {
    this.replica = replica;
    this.flusher = flusher;
    this.leader = leader;
    this.follower = follower;
    this.transactions = transactions;
  }

  // ------------------------------------------------------------ batches

  produce(args: ProduceArgs, replyTo: Writer): void {
    const { writeError, queue, environment } = this.replica;
    const { acks, transaction } = args;
    if (acks !== -1 && acks !== 0 && acks !== 1) {
      const message = `acks must be -1, 0 or 1, not ${acks}`;
      return this.rejectBatch(args, replyTo, ErrorCode.INVALID_REQUIRED_ACKS, message);
    }
    if (writeError !== ErrorCode.NONE) return this.rejectBatch(args, replyTo, writeError);
    if (this.isHandingOver)
      return this.rejectBatch(args, replyTo, ErrorCode.NOT_LEADER_OR_FOLLOWER);
    if (queue.waiting + this.transactions.pendingCount >= QUEUED_MAX) {
      const message = "too many requests are waiting for this partition";
      return this.rejectBatch(args, replyTo, ErrorCode.REQUEST_TIMED_OUT, message);
    }
    const receivedMs = args.isTraced === true ? environment.monotonicMs() : undefined;
    if (transaction === undefined) {
      return this.enqueue(replyTo, () => this.batchRoutine(args, replyTo, receivedMs));
    }
    this.transactions.verify(args, transaction, {
      accept: (verification) =>
        this.enqueue(replyTo, () => this.batchRoutine(args, replyTo, receivedMs, verification)),
      reject: (errorCode, message) => this.rejectBatch(args, replyTo, errorCode, message),
    });
  }

  /** Rejects a batch that never reaches the write queue. */
  private rejectBatch(
    { batch }: ProduceArgs,
    replyTo: Writer,
    errorCode: ErrorCode,
    message: string | null = null,
  ): void {
    release(batch);
    this.reject(replyTo, errorCode, message);
  }

  /** `receivedMs` is only set for a traced batch. */
  private batchRoutine(
    args: ProduceArgs,
    replyTo: Writer,
    receivedMs: number | undefined,
    verification?: Verification,
  ): Routine<void> {
    const routine = borrowing(args.batch, () => this.appendBatch(args, replyTo, verification));
    return receivedMs === undefined ? routine : this.timed(routine, receivedMs);
  }

  private *timed(append: Routine<void>, receivedMs: number): Routine<void> {
    this.leader.timer.startAppend(receivedMs);
    yield* append;
    this.leader.timer.endAppend();
  }

  private *appendBatch(
    { batch, acks, produceVersion, transaction }: ProduceArgs,
    replyTo: Writer,
    verification?: Verification,
  ): Routine<void> {
    const { replica, follower } = this;
    const { log, out } = replica;
    if (!this.dequeue(replyTo)) return;
    const tooFew = this.checkMinInSync(acks);
    if (tooFew !== undefined) return out.reply(replyTo, tooFew);
    if (follower.hasUnsavedTruncation && !(yield* follower.saveTruncation())) {
      return this.reject(replyTo, ErrorCode.KAFKA_STORAGE_ERROR);
    }
    const { config } = replica;
    const nowMs = replica.environment.wallMs();
    // Clients can't write to internal topics, so this batch comes from a coordinator.
    const isFromCoordinator =
      transaction !== undefined && isInternalTopic(replica.settings.topicName);
    const rules = rulesFor(config, produceVersion, nowMs, isFromCoordinator);
    const bytes =
      checkInline(batch, config, rules) ?? (yield* checkInJobPool(batch, config, rules));
    // The partition may have failed, been removed or changed leaders while the job ran.
    const { leadership, writeError } = replica;
    if (leadership === undefined || writeError !== ErrorCode.NONE) {
      return this.reject(replyTo, writeError);
    }
    if (isRejected(bytes)) {
      const { errorCode, message, recordErrors } = bytes;
      return out.reply(replyTo, { ...this.batchError(errorCode, message), recordErrors });
    }
    stampBaseOffset(bytes, 0, log.logEndOffset);
    stampLeaderEpoch(bytes, 0, leadership.leaderEpoch);
    const info = batchInfoAt(bytes);

    const order = log.producers.check(info, nowMs);
    if (order.kind === "error")
      return out.reply(replyTo, this.batchError(order.code, order.detail));
    if (order.kind === "duplicate") {
      // Kafka returns the time of the first append, whatever the topic's timestamp type.
      const { baseOffset, timestamp: logAppendTimeMs } = order;
      const reply = { ...this.success(baseOffset, logAppendTimeMs), logAppendTimeMs };
      return this.leader.duplicated(leadership, acks, {
        end: order.lastOffset + 1,
        replyTo,
        reply,
      });
    }
    if (info.isTransactional && info.producerId !== noProducerId) {
      const error = this.transactions.checkBatch(info, verification, nowMs);
      if (error !== undefined) {
        return out.reply(replyTo, this.batchError(error.errorCode, error.message));
      }
    }
    const { partitionBytesMax } = replica.config;
    if (partitionBytesMax >= 0 && log.sizeBytes + info.sizeBytes > partitionBytesMax) {
      return this.rejectFull(replyTo);
    }
    const appended = yield* attempt(log.append(bytes, info, nowMs));
    // A batch that was recompressed has a new buffer.
    const records = bytes.buffer === batch.buffer ? batch : unpooled(bytes);
    this.finishAppend(leadership, appended, info, acks, nowMs, replyTo, records);
    if (verification !== undefined) this.transactions.afterAppend(info, verification);
    if (appended.ok && this.syncsEachBatch) yield* this.flusher.syncAll();
  }

  // ------------------------------------------------------------ transaction markers

  /**
   * Appends a commit or abort marker, like a batch with `acks=all`
   * (`KafkaApis.handleWriteTxnMarkersRequest`).
   */
  endTransaction(marker: Marker, replyTo: ReplyOf<"endTransaction">): void {
    if (this.isHandingOver) {
      return this.replica.out.reply(replyTo, { errorCode: ErrorCode.NOT_LEADER_OR_FOLLOWER });
    }
    this.enqueue(replyTo as Writer, () => this.appendMarker(marker, replyTo));
  }

  private *appendMarker(marker: Marker, replyTo: ReplyOf<"endTransaction">): Routine<void> {
    // The caller may get a whole produce reply, and only reads its error code.
    const writer = replyTo as Writer;
    if (!this.dequeue(writer)) return;
    const { log, out, environment } = this.replica;
    const errorCode = yield* this.checkMarker(marker);
    if (errorCode !== ErrorCode.NONE) return out.reply(replyTo, { errorCode });
    const leadership = this.replica.leadership!;
    this.transactions.beforeMarker(marker);
    const nowMs = environment.wallMs();
    const bytes = buildEndMarker({ ...marker, timestampMs: nowMs });
    stampBaseOffset(bytes, 0, log.logEndOffset);
    stampLeaderEpoch(bytes, 0, leadership.leaderEpoch);
    const info = batchInfoAt(bytes);
    const appended = yield* attempt(log.append(bytes, info, nowMs));
    this.finishAppend(leadership, appended, info, ACKS_ALL, nowMs, writer);
    if (appended.ok && this.syncsEachBatch) yield* this.flusher.syncAll();
  }

  private *checkMarker(marker: Marker): Routine<ErrorCode> {
    const { replica, follower } = this;
    if (replica.writeError !== ErrorCode.NONE) return replica.writeError;
    const tooFew = this.checkMinInSync(ACKS_ALL);
    if (tooFew !== undefined) return tooFew.errorCode;
    if (follower.hasUnsavedTruncation && !(yield* follower.saveTruncation())) {
      return ErrorCode.KAFKA_STORAGE_ERROR;
    }
    if (replica.writeError !== ErrorCode.NONE) return replica.writeError;
    const problem = replica.log.producers.checkMarker(marker, marker.transactionVersion);
    if (problem === undefined) return ErrorCode.NONE;
    return problem === "stale producer epoch"
      ? ErrorCode.INVALID_PRODUCER_EPOCH
      : ErrorCode.TRANSACTION_COORDINATOR_FENCED;
  }

  // ------------------------------------------------------------ steps for both

  private checkMinInSync(acks: number): ProduceReply | undefined {
    const { leadership } = this.replica;
    if (acks !== ACKS_ALL || leadership === undefined || leadership.hasMinInSync) return undefined;
    const { isr, minInSync } = leadership;
    const message = `${isr.length} replicas are in sync, and min.insync.replicas is ${minInSync}`;
    return errorReplies.produce(ErrorCode.NOT_ENOUGH_REPLICAS, message);
  }

  /** Hands a written batch to the leader for acknowledgement, or rejects the writer. */
  private finishAppend(
    leadership: Leadership,
    appended: Outcome<void>,
    info: BatchInfo,
    acks: number,
    nowMs: number,
    replyTo: Writer,
    records?: Lease,
  ): void {
    const { replica, flusher, leader } = this;
    if (!appended.ok) {
      const message = "no space left on the disk: produce requests to the partition fail";
      replica.appendFailed(appended, message);
      return this.reject(replyTo, ErrorCode.KAFKA_STORAGE_ERROR, appended.detail);
    }
    replica.appendSucceeded();
    const end = info.lastOffset + 1;
    const reply = leader.timer.written(this.success(info.baseOffset, nowMs), end);
    // A sync may have failed, or the leader changed, during the write.
    const { writeError } = replica;
    if (writeError === ErrorCode.NOT_LEADER_OR_FOLLOWER) {
      // The batch is in the log anyway, and the next role needs to know whether it's on disk.
      flusher.wrote(replica.log.activePath(), end);
      flusher.afterAppend();
    }
    if (writeError !== ErrorCode.NONE) return this.reject(replyTo, writeError);
    const isKept = records !== undefined && acks === ACKS_ALL && leadership.followers.length > 0;
    const batch = { end, replyTo, reply, records: isKept ? share(records) : undefined };
    leader.appended(leadership, acks, batch, info.baseOffset, info.sizeBytes);
  }

  private get syncsEachBatch(): boolean {
    const { config, writeError } = this.replica;
    return config.flushPolicy === "each" && writeError === ErrorCode.NONE;
  }

  // ------------------------------------------------------------ the write queue and hung disks

  private enqueue(writer: Writer, write: () => Routine<void>): void {
    this.queued.push(writer);
    this.replica.queue.enter(write);
  }

  /** Returns false if the write was rejected while it waited. */
  private dequeue(writer: Writer): boolean {
    if (this.queued[0] !== writer) return false;
    this.started = this.queued.shift();
    return true;
  }

  /**
   * When the disk hangs, the controller moves leadership to another in-sync replica, but this node
   * may be unable to store that change. Writers are rejected right away, including one whose batch
   * may still be written.
   */
  setDiskHung(isHung: boolean): void {
    this.isDiskHung = isHung;
    if (!isHung || (this.replica.leadership !== undefined && !this.isHandingOver)) return;
    const errorCode = ErrorCode.NOT_LEADER_OR_FOLLOWER;
    this.leader.rejectProducers(errorCode);
    const reply = errorReplies.produce(errorCode);
    const { out } = this.replica;
    if (this.started !== undefined) out.reply(this.started, reply);
    this.started = undefined;
    for (const writer of this.queued.splice(0)) out.reply(writer, reply);
  }

  private get isHandingOver(): boolean {
    const { leadership } = this.replica;
    return this.isDiskHung && leadership !== undefined && leadership.isr.length > 1;
  }

  // ------------------------------------------------------------ replies

  private success(baseOffset: number, appendTimeMs: Timestamp): ProduceReply {
    const { config, log } = this.replica;
    return {
      errorCode: ErrorCode.NONE,
      baseOffset,
      logAppendTimeMs: config.messageTimestampType === "LogAppendTime" ? appendTimeMs : -1,
      logStartOffset: log.logStartOffset,
      recordErrors: [],
      errorMessage: null,
    };
  }

  private batchError(errorCode: ErrorCode, message: string): ProduceReply {
    const reply = errorReplies.produce(errorCode, message);
    if (errorsWithoutLogStart.has(errorCode)) return reply;
    return { ...reply, logStartOffset: this.replica.log.logStartOffset };
  }

  private reject(replyTo: Writer, errorCode: ErrorCode, message: string | null = null): void {
    this.replica.out.reply(replyTo, errorReplies.produce(errorCode, message));
  }

  /** Retriable, like a full disk: retention may make room. */
  private rejectFull(replyTo: Writer): void {
    const message = "the partition has reached gofka.partition.bytes.max";
    this.replica.logFullOnce("warn", `${message}: produce requests to it fail until there is room`);
    this.reject(replyTo, ErrorCode.KAFKA_STORAGE_ERROR, message);
  }
}
