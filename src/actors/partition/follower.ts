// Keeps a follower's log identical to its leader's. The replicator delivers the leader's batches,
// which are appended byte for byte. Offsets that the leader doesn't have are truncated by leader
// epoch (KIP-101, KIP-279), never by the high watermark.
//
// A message from an earlier epoch, or one that doesn't continue the log, changes nothing.
//
// Hot path.

import { ErrorCode } from "../../../protocol/src/kafka/error-codes.ts";
import { batchSizeAt, isCrcRight } from "../../../protocol/src/kafka/record-batch.ts";
import type { ReplyTo } from "../../runtime/actor.ts";
import type { Routine } from "../../runtime/routine.ts";
import { attempt, borrowing } from "../../runtime/routine.ts";
import type { EpochEnd } from "../../storage/log/leader-epochs.ts";
import type { Batch, Log } from "../../storage/log.ts";
import { batchInfoAt } from "../../storage/log.ts";
import { OLD_FORMAT_REASON } from "../../storage/recovery/old-format.ts";
import type { LogPosition } from "../replication/messages.ts";
import { replicatorRef } from "../replication/messages.ts";
import type { Flusher } from "./flusher.ts";
import type { FollowerReply, FollowerRole } from "./messages.ts";
import { errorReplies } from "./messages.ts";
import type { ArgsOf, Replica, ReplyOf } from "./replica.ts";
import { isDiskFull } from "./replica.ts";
import type { Retention } from "./retention.ts";

/** A reply to the replicator that waits until the log is stored up to `end`. */
type PendingReply = {
  readonly end: number;
  readonly errorCode: ErrorCode;
  readonly replyTo: ReplyTo<FollowerReply>;
};

export class Follower {
  private readonly replica: Replica;
  private readonly flusher: Flusher;
  private readonly retention: Retention;
  /** In request order. */
  private readonly pendingReplies: PendingReply[] = [];
  private isFollowing = false;
  private isTruncationUnsaved = false;

  constructor(replica: Replica, flusher: Flusher, retention: Retention) {
    this.replica = replica;
    this.flusher = flusher;
    this.retention = retention;
  }

  /** Has the replicator fetch from the role's leader. Runs in the write queue. */
  *start(role: FollowerRole): Routine<void> {
    const { replica, flusher } = this;
    if (replica.phase !== "open") return;
    const { log, out, settings } = replica;
    const { leaderId, leaderEpoch } = role;
    // Drop epochs in which this replica led but wrote nothing, or the new leader's batches would
    // fall in them.
    log.epochs.truncateFromEnd(log.logEndOffset);
    if (replica.fault === undefined && leaderId >= 0) yield* this.truncateDamage();
    if (replica.fault === undefined && flusher.waitsForSync) yield* flusher.syncAll();
    if (replica.role !== role || !replica.isHealthy) return;
    if (leaderId < 0) return this.stop();
    this.isFollowing = true;
    const { topicId, index } = settings;
    const args = { topicId, index, leaderId, leaderEpoch, ...positionOf(log) };
    out.tell(replicatorRef(out.workerIndex), "follow", args);
  }

  stop(): void {
    if (!this.isFollowing) return;
    this.isFollowing = false;
    const { out, settings } = this.replica;
    const { topicId, index } = settings;
    out.tell(replicatorRef(out.workerIndex), "unfollow", { topicId, index });
  }

  // ------------------------------------------------------------ requests from the replicator

  replicate(args: ArgsOf<"replicate">, replyTo: ReplyOf<"replicate">): void {
    const serve = (): Routine<void> =>
      this.serve(args.leaderEpoch, replyTo, () => this.append(args));
    this.replica.queue.enter(() => borrowing(args.batches, serve));
  }

  truncate(args: ArgsOf<"truncate">, replyTo: ReplyOf<"truncate">): void {
    const work = (): Routine<ErrorCode> => this.truncateToLeader(args);
    this.replica.queue.enter(() => this.serve(args.leaderEpoch, replyTo, work));
  }

  leaderAt(args: ArgsOf<"leaderAt">): void {
    this.replica.queue.enter(() => this.applyLeaderAt(args));
  }

  private *applyLeaderAt(args: ArgsOf<"leaderAt">): Routine<void> {
    if (this.errorFor(args.leaderEpoch) === ErrorCode.NONE) yield* this.applyLeaderOffsets(args);
  }

  /** Runs `work`, and replies with the log's position once everything before it is stored. */
  private *serve(
    leaderEpoch: number,
    replyTo: ReplyTo<FollowerReply>,
    work: () => Routine<ErrorCode>,
  ): Routine<void> {
    const { replica } = this;
    const errorCode = this.errorFor(leaderEpoch) || (yield* work());
    // Check again: the disk may have failed, or the role changed, while `work` ran.
    const lateError = this.errorFor(leaderEpoch);
    if (lateError !== ErrorCode.NONE) {
      return replica.out.reply(replyTo, errorReplies.replicate(lateError));
    }
    this.pendingReplies.push({ end: replica.log.logEndOffset, errorCode, replyTo });
    this.flusher.settle();
  }

  /** Returns NONE if this replica is a healthy follower in `leaderEpoch`. */
  private errorFor(leaderEpoch: number): ErrorCode {
    const { replica } = this;
    if (replica.phase !== "open") return replica.serveError;
    if (replica.role.leads) return ErrorCode.NOT_LEADER_OR_FOLLOWER;
    if (replica.fault !== undefined) return ErrorCode.KAFKA_STORAGE_ERROR;
    return replica.leaderEpochError(leaderEpoch);
  }

  /** Sends the replies that waited for the log to be stored up to `storedEnd`. */
  replyUpTo(storedEnd: number): void {
    const { log, out } = this.replica;
    const pending = this.pendingReplies;
    while (pending.length > 0 && pending[0]!.end <= storedEnd) {
      const { end, errorCode, replyTo } = pending.shift()!;
      out.reply(replyTo, {
        errorCode,
        ...positionOf(log, end),
        logStartOffset: log.logStartOffset,
      });
    }
  }

  rejectAll(errorCode: ErrorCode): void {
    for (const { replyTo } of this.pendingReplies.splice(0)) {
      this.replica.out.reply(replyTo, errorReplies.replicate(errorCode));
    }
  }

  // ------------------------------------------------------------ appending

  private *append(args: ArgsOf<"replicate">): Routine<ErrorCode> {
    const { replica, flusher } = this;
    const { log, out, directory, environment } = replica;
    const { from, leaderEpoch } = args;
    if (from !== log.logEndOffset) return ErrorCode.OFFSET_OUT_OF_RANGE;
    if (this.isTruncationUnsaved && !(yield* this.saveTruncation())) {
      return ErrorCode.KAFKA_STORAGE_ERROR;
    }
    const batches = splitBatches(args.batches, from, log.epochs.latestEpoch, leaderEpoch);
    if (typeof batches === "string") {
      const fields = { directory, from, problem: batches };
      out.log("warn", "rejected corrupt batches from the leader", fields);
      return ErrorCode.CORRUPT_MESSAGE;
    }
    if (batches.length > 0) {
      const wrote = (path: string, end: number): void => flusher.wrote(path, end);
      const appended = yield* attempt(log.appendAll(batches, environment.wallMs(), wrote));
      if (log.logEndOffset > from) flusher.afterAppend();
      if (!appended.ok) {
        const message = "no space left on the disk: the partition cannot follow its leader";
        replica.appendFailed(appended, message);
        return ErrorCode.KAFKA_STORAGE_ERROR;
      }
      replica.appendSucceeded();
    }
    yield* this.applyLeaderOffsets(args);
    return ErrorCode.NONE;
  }

  /** Adopts the leader's high watermark and log start offset, as far as this log reaches. */
  private *applyLeaderOffsets(leader: ArgsOf<"leaderAt">): Routine<void> {
    const { log, highWatermark, environment } = this.replica;
    highWatermark.advance(Math.min(leader.highWatermark, log.logEndOffset), 0);
    log.producers.transactions.settle(highWatermark.offset);
    const start = Math.min(leader.logStartOffset, highWatermark.offset);
    if (start <= log.logStartOffset) return;
    const moved = yield* attempt(log.advanceLogStart(start, environment.wallMs()));
    if (moved.ok) this.retention.segmentsDeleted();
    else if (!isDiskFull(moved)) this.replica.fail(moved, "log start");
  }

  // ------------------------------------------------------------ truncating

  /**
   * Truncates the log where it diverges from the leader's, or empties it if the leader's starts
   * past its end.
   */
  private *truncateToLeader(args: ArgsOf<"truncate">): Routine<ErrorCode> {
    const { at, divergingEpoch, startAt, leaderEpoch } = args;
    const { log, out, directory } = this.replica;
    const { endOffset, lastEpoch } = positionOf(log);
    if (endOffset !== at.endOffset || lastEpoch !== at.lastEpoch) {
      return ErrorCode.OFFSET_OUT_OF_RANGE;
    }
    const isFull = startAt !== null && startAt > endOffset;
    const end = divergingEpoch === null ? endOffset : commonEnd(log, divergingEpoch);
    if (isFull || end < endOffset) {
      const isTruncated = yield* this.truncateTo(isFull ? startAt : end, isFull);
      if (!isTruncated) return ErrorCode.KAFKA_STORAGE_ERROR;
      const fields = { directory, from: log.logEndOffset, to: endOffset, leaderEpoch };
      out.log("info", "log truncated: its leader does not have these offsets", fields);
    }
    const isSaved = !this.isTruncationUnsaved || (yield* this.saveTruncation());
    return isSaved ? ErrorCode.NONE : ErrorCode.KAFKA_STORAGE_ERROR;
  }

  /**
   * Truncates the log at its first damaged or missing batch. A power failure can lose one batch and
   * keep later ones. If the follower resumed from its log end, it would rejoin the in-sync set
   * without that batch.
   */
  private *truncateDamage(): Routine<void> {
    const { log, out, directory } = this.replica;
    const damaged = log.damaged.filter(
      ({ toOffset, reason }) => toOffset > log.logStartOffset && reason !== OLD_FORMAT_REASON,
    );
    const firstBad = Math.min(log.unsureFrom, ...damaged.map((range) => range.fromOffset));
    if (firstBad === Infinity) return;
    const oldEnd = log.logEndOffset;
    // The controller may still consider this replica eligible to lead.
    this.replica.reportFailed();
    if (!(yield* this.truncateTo(Math.max(log.logStartOffset, firstBad), false))) return;
    const fields = { directory, from: log.logEndOffset, to: oldEnd };
    out.log(
      "warn",
      "log truncated at damaged or missing batches: the leader will resend them",
      fields,
    );
  }

  /**
   * A full truncation empties the log and restarts it at `end`. Returns false if the replica has
   * failed.
   */
  private *truncateTo(end: number, isFull: boolean): Routine<boolean> {
    const { replica, flusher } = this;
    // A sync still in flight would later be credited to new batches at the same offsets.
    yield* flusher.syncAll();
    if (replica.fault !== undefined) return false;
    const { log } = replica;
    const nowMs = replica.environment.wallMs();
    const oldEnd = log.logEndOffset;
    this.isTruncationUnsaved = true;
    const done = yield* attempt(
      isFull ? log.truncateFullyAndStartAt(end, nowMs) : log.truncateTo(end, nowMs),
    );
    // If the disk is full and the log end has moved, only the leader epoch file is left to write,
    // and `saveTruncation` retries that. Any other error can leave the log half truncated.
    if (!done.ok && !(isDiskFull(done) && log.logEndOffset !== oldEnd)) {
      replica.fail(done, "truncation");
      return false;
    }
    flusher.reset();
    const highWatermark = Math.min(replica.highWatermark.offset, log.logEndOffset);
    replica.resetHighWatermark(isFull ? log.logEndOffset : highWatermark);
    return true;
  }

  /**
   * While this is true, nothing may be appended, even if the replica has since become the leader.
   */
  get hasUnsavedTruncation(): boolean {
    return this.isTruncationUnsaved;
  }

  /**
   * Rewrites the checkpoint files after a truncation, and returns false if that fails. With a
   * recovery point past the log end, the next start would assume that new batches are already on
   * disk.
   */
  *saveTruncation(): Routine<boolean> {
    const { log, out, directory } = this.replica;
    const epochs = yield* attempt(log.writeEpochs());
    const saved = epochs.ok ? yield* this.flusher.writeCheckpoints() : epochs;
    this.isTruncationUnsaved = !saved.ok;
    if (saved.ok) return true;
    const fields = { directory, detail: saved.detail };
    out.log("warn", "appends are paused: cannot write checkpoint files after a truncation", fields);
    return false;
  }
}

/**
 * Returns the offset to truncate to (Kafka's `getOffsetTruncationState`). If this log doesn't have
 * the leader's epoch either, the leader replies with an earlier one in the next round.
 */
function commonEnd(log: Log, theirs: EpochEnd): number {
  const ours = log.epochs.endOffsetFor(theirs.epoch, log.logEndOffset);
  if (ours.epoch < 0) return Math.min(theirs.endOffset, log.logEndOffset);
  return ours.epoch === theirs.epoch ? Math.min(ours.endOffset, theirs.endOffset) : ours.endOffset;
}

function positionOf(log: Log, endOffset = log.logEndOffset): LogPosition {
  const isEmpty = endOffset <= log.logStartOffset;
  return { endOffset, lastEpoch: isEmpty ? -1 : log.epochs.epochFor(endOffset - 1) };
}

/**
 * Splits the leader's bytes into batches, or returns what is wrong with them. Offsets and epochs
 * must not go backward. Gaps are fine, because the leader's log may be compacted.
 */
function splitBatches(
  bytes: Uint8Array,
  from: number,
  minEpoch: number,
  maxEpoch: number,
): Batch[] | string {
  const batches: Batch[] = [];
  let nextOffset = from;
  let epoch = minEpoch;
  for (let at = 0; at < bytes.length;) {
    const size = batchSizeAt(bytes, at);
    if (size <= 0) return "a batch is incomplete";
    if (!isCrcRight(bytes, at)) return "a batch has the wrong checksum";
    const info = batchInfoAt(bytes, at);
    const { baseOffset, lastOffset, leaderEpoch } = info;
    if (baseOffset < nextOffset || lastOffset < baseOffset) {
      return `batch ${baseOffset} to ${lastOffset} is out of order: the next offset is ${nextOffset}`;
    }
    if (leaderEpoch < epoch || leaderEpoch > maxEpoch) {
      return `batch ${baseOffset} has leader epoch ${leaderEpoch}, expected ${epoch} to ${maxEpoch}`;
    }
    batches.push({ bytes: bytes.subarray(at, at + size), info });
    nextOffset = lastOffset + 1;
    epoch = leaderEpoch;
    at += size;
  }
  return batches;
}
