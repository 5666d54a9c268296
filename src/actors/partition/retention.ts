// Deletes old data: segments past their retention, records that DeleteRecords names, and the state
// of idle producers. A deleted segment is renamed at once and unlinked later.

import { ErrorCode } from "../../../protocol/src/kafka/error-codes.ts";
import type { Routine } from "../../runtime/routine.ts";
import { attempt } from "../../runtime/routine.ts";
import type { Flusher } from "./flusher.ts";
import type { Leader } from "./leader.ts";
import { errorReplies } from "./messages.ts";
import type { ArgsOf, Replica, ReplyOf } from "./replica.ts";
import type { Watches } from "./watches.ts";

/**
 * Unlink times are wall-clock times, but timers are monotonic. This avoids a tight loop if they
 * drift.
 */
const UNLINK_DELAY_MS_MIN = 1_000;
/**
 * A check may read index files, so the checks of thousands of partitions are spread over this time.
 */
const ROUND_MS_MAX = 5_000;

export class Retention {
  private readonly replica: Replica;
  private readonly flusher: Flusher;
  private readonly watches: Watches;
  private readonly leader: Leader;
  private isPaused = false;
  /** A check came due during the pause. */
  private isOverdue = false;
  /** Segments deleted by the check in progress. */
  private deletedCount = 0;
  /** DeleteRecords has moved the log start, but a crash could still undo that. */
  private isLogStartUnsaved = false;

  constructor(replica: Replica, flusher: Flusher, watches: Watches, leader: Leader) {
    this.replica = replica;
    this.flusher = flusher;
    this.watches = watches;
    this.leader = leader;
  }

  startTimers(): void {
    this.startCheckTimer();
    this.startProducerTimer();
  }

  // ------------------------------------------------------------ retention by time and size

  /**
   * The node checks all partitions in one round. A new partition waits for the next round, as in
   * Kafka.
   */
  private startCheckTimer(): void {
    const { environment, out, settings } = this.replica;
    const { firstMs, intervalMs } = settings.retentionChecks;
    const nowMs = environment.monotonicMs();
    const rounds = Math.max(0, Math.floor((nowMs - firstMs) / intervalMs) + 1);
    const spreadMs = Math.min(ROUND_MS_MAX, intervalMs / 10) * (environment.uint32() / 2 ** 32);
    const delayMs = firstMs + rounds * intervalMs + spreadMs - nowMs;
    out.startTimer("retention", delayMs, "retentionDue", {});
  }

  checkDue(): void {
    this.enqueueCheck();
    this.startCheckTimer();
  }

  /** Continues the check in progress, now that its last deletion is on disk. */
  namesSynced(): void {
    if (this.deletedCount > 0) this.enqueueCheck();
  }

  /** Holds back retention during a compaction, whose work would be wasted on deleted segments. */
  pause(): void {
    this.isPaused = true;
  }

  resume(): void {
    this.isPaused = false;
    if (this.isOverdue) this.enqueueCheck();
  }

  private enqueueCheck(): void {
    this.flusher.enqueueMaintenance("retention", () => this.check());
  }

  private *check(): Routine<void> {
    const { log, out, directory, environment } = this.replica;
    const nowMs = environment.wallMs();
    const active = log.activePath();
    yield* log.rollIfDue(nowMs);
    // No append will request this sync, and compaction skips segments that aren't on disk.
    if (log.activePath() !== active) this.flusher.requestSyncs();
    this.isOverdue = this.isPaused;
    if (this.isOverdue) return;
    // Delete one segment per directory sync, so that appends don't wait for those syncs.
    const deleted = yield* log.applyRetention(nowMs, this.replica.highWatermark.offset, 1);
    if (deleted > 0) {
      this.deletedCount += deleted;
      this.segmentsDeleted();
    } else if (this.deletedCount > 0) {
      const fields = { directory, segments: this.deletedCount, logStartOffset: log.logStartOffset };
      this.deletedCount = 0;
      out.log("info", "old segments deleted", fields);
    }
  }

  // ------------------------------------------------------------ DeleteRecords

  deleteRecords({ offset }: ArgsOf<"deleteRecords">, replyTo: ReplyOf<"deleteRecords">): void {
    const { config, out, queue } = this.replica;
    if (config.cleanupPolicy.includes("compact") && !config.cleanupPolicy.includes("delete")) {
      return out.reply(replyTo, errorReplies.deleteRecords(ErrorCode.POLICY_VIOLATION));
    }
    queue.enter(() => this.deleteBefore(offset, replyTo));
  }

  private *deleteBefore(offset: number, replyTo: ReplyOf<"deleteRecords">): Routine<void> {
    const errorCode = yield* this.moveLogStart(offset);
    const { leadership, log, out, serveError } = this.replica;
    if (errorCode !== ErrorCode.NONE || leadership === undefined) {
      return out.reply(replyTo, errorReplies.deleteRecords(errorCode || serveError));
    }
    const deletion = { offset: offset === -1 ? log.logStartOffset : offset, replyTo };
    this.leader.awaitDeletion(leadership, deletion);
  }

  /** An offset of -1 means the high watermark. */
  private *moveLogStart(offset: number): Routine<ErrorCode> {
    const { writeError, highWatermark, log, environment } = this.replica;
    if (writeError !== ErrorCode.NONE) return writeError;
    const target = offset === -1 ? highWatermark.offset : offset;
    if (target < 0 || target > highWatermark.offset) return ErrorCode.OFFSET_OUT_OF_RANGE;
    if (target > log.logStartOffset) {
      const moved = yield* attempt(log.advanceLogStart(target, environment.wallMs()));
      if (!moved.ok) {
        this.replica.maintenanceFailed(moved, "delete records");
        return ErrorCode.KAFKA_STORAGE_ERROR;
      }
      this.isLogStartUnsaved = true;
      this.segmentsDeleted();
    }
    return this.isLogStartUnsaved ? yield* this.saveLogStart() : ErrorCode.NONE;
  }

  /**
   * Only the checkpoint file records a log start inside a segment, so it's written before the
   * client gets a response. Otherwise a crash would bring the records back. On failure, the
   * client's retry writes it again.
   */
  private *saveLogStart(): Routine<ErrorCode> {
    const saved = yield* this.flusher.writeCheckpoints();
    this.isLogStartUnsaved = !saved.ok;
    if (saved.ok) return ErrorCode.NONE;
    const { out, directory } = this.replica;
    const fields = { directory, detail: saved.detail };
    out.log("warn", "DeleteRecords failed: cannot write the log start offset checkpoint", fields);
    return ErrorCode.KAFKA_STORAGE_ERROR;
  }

  // ------------------------------------------------------------ deleted segments

  /** Call this after the log start has moved or segments were replaced. Schedules the unlinking. */
  segmentsDeleted(): void {
    const { log, out, environment } = this.replica;
    this.flusher.segmentsDeleted();
    this.watches.logStartMoved();
    const dueMs = log.nextUnlinkMs();
    if (dueMs === null) return;
    const delayMs = Math.max(UNLINK_DELAY_MS_MIN, dueMs - environment.wallMs());
    out.startTimer("unlink", delayMs, "unlinkDue", {});
  }

  /** Runs outside the write queue, because the log no longer uses these files. */
  unlinkDue(): void {
    if (this.replica.isHealthy) this.replica.out.run(this.unlink());
  }

  private *unlink(): Routine<void> {
    const { replica } = this;
    const unlinked = yield* attempt(replica.log.unlinkDue(replica.environment.wallMs()));
    // The log may have been closed or removed in the meantime.
    if (!replica.isHealthy) return;
    if (unlinked.ok) this.segmentsDeleted();
    else replica.maintenanceFailed(unlinked, "unlink");
  }

  // ------------------------------------------------------------ idle producers

  private startProducerTimer(): void {
    const { out, settings } = this.replica;
    const delayMs = settings.producerIdExpirationCheckIntervalMs;
    out.startTimer("producers", delayMs, "producerExpiryDue", {});
  }

  expireProducers(): void {
    const { phase, log, environment } = this.replica;
    if (phase !== "open") return;
    log.producers.removeExpired(environment.wallMs());
    this.startProducerTimer();
  }
}
