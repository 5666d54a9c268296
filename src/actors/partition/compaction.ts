// Runs one compaction pass when the broker asks for it. The algorithm is in storage/compaction/.
//
// A pass runs alongside appends and fetches. Only the swap of a new segment for old ones uses the
// write queue. Closing or removing the log waits for the pass, which then stops at its next step.

import type { Fault, Outcome } from "../../../protocol/src/base/outcome.ts";
import { failure, FaultRaised, need } from "../../../protocol/src/base/outcome.ts";
import { INFLATED_BYTES_MAX } from "../../../protocol/src/kafka/record-batch.ts";
import type { Routine } from "../../runtime/routine.ts";
import { attempt, fire, newSignal, waitFor } from "../../runtime/routine.ts";
import type { Compaction, CompactionLimits, CompactionReport } from "../../storage/log.ts";
import type { Flusher } from "./flusher.ts";
import type { Replica, ReplyOf } from "./replica.ts";
import { isDiskFull } from "./replica.ts";
import type { Retention } from "./retention.ts";

const NOTHING_DUE = { isDue: false, dirtyRatio: 0 };

export class Compactor {
  private readonly replica: Replica;
  private readonly flusher: Flusher;
  private readonly retention: Retention;
  private readonly passEnded = newSignal();
  private isRunning = false;
  private hasFailed = false;

  constructor(replica: Replica, flusher: Flusher, retention: Retention) {
    this.replica = replica;
    this.flusher = flusher;
    this.retention = retention;
  }

  /** True after a pass has failed permanently. Compaction stays off until the node restarts. */
  get isUncleanable(): boolean {
    return this.hasFailed;
  }

  private isEnabled(): boolean {
    return this.replica.isHealthy && this.replica.config.cleanupPolicy.includes("compact");
  }

  private canStart(): boolean {
    return this.isEnabled() && !this.isRunning && !this.hasFailed;
  }

  reportCleanable(replyTo: ReplyOf<"cleanable">): void {
    const { out } = this.replica;
    if (this.canStart()) out.run(this.replyCleanable(replyTo));
    else out.reply(replyTo, NOTHING_DUE);
  }

  private *replyCleanable(replyTo: ReplyOf<"cleanable">): Routine<void> {
    const cleanable = yield* attempt(this.cleanableRange());
    this.replica.out.reply(replyTo, cleanable.ok ? cleanable.value : NOTHING_DUE);
  }

  /** A record that could still be lost or aborted must not replace an older one. */
  private *cleanableRange() {
    const { log, config, lastStableOffset, environment } = this.replica;
    const end = Math.min(lastStableOffset, this.flusher.durableEnd);
    return yield* log.cleanable(config, end, environment.wallMs());
  }

  compact(limits: CompactionLimits, replyTo: ReplyOf<"compact">): void {
    const { out } = this.replica;
    if (!this.canStart()) return out.reply(replyTo, failure("refused", "cannot compact right now"));
    this.isRunning = true;
    this.retention.pause();
    out.run(this.runAndReply(limits, replyTo));
  }

  *waitUntilIdle(): Routine<void> {
    // The signal may still be set by an earlier pass.
    while (this.isRunning) yield* waitFor(this.passEnded, Infinity);
  }

  private *runAndReply(limits: CompactionLimits, replyTo: ReplyOf<"compact">): Routine<void> {
    const result = yield* attempt(this.runPass(limits));
    this.isRunning = false;
    fire(this.passEnded);
    this.recordResult(result);
    this.retention.resume();
    this.replica.out.reply(replyTo, result);
  }

  private *runPass(limits: CompactionLimits): Routine<CompactionReport> {
    const cleanable = yield* this.cleanableRange();
    if (!cleanable.isDue) need(failure("refused", "there is nothing to compact"));
    const { log, config, environment } = this.replica;
    const compaction = log.compaction({
      ...limits,
      ...cleanable,
      // Not the topic's current limit: stored batches may have been accepted under a higher one.
      inflatedBytesMax: INFLATED_BYTES_MAX,
      deleteRetentionMs: config.deleteRetentionMs,
      nowMs: environment.wallMs(),
      hashKeys: [
        [environment.uint32(), environment.uint32()],
        [environment.uint32(), environment.uint32()],
      ],
      shouldContinue: () => this.isEnabled(),
    });
    const done = yield* attempt(this.rewriteSegments(compaction));
    if (done.ok) return done.value;
    yield* compaction.discard();
    throw new FaultRaised(compaction.isOutdated ? { ...done, fault: "refused" } : done);
  }

  private *rewriteSegments(compaction: Compaction): Routine<CompactionReport> {
    yield* compaction.mapKeys();
    while (compaction.hasMore) {
      if (yield* compaction.prepareNext()) yield* this.inWriteQueue(() => this.swap(compaction));
    }
    return yield* this.inWriteQueue(function* () {
      return compaction.finish();
    });
  }

  private *swap(compaction: Compaction): Routine<void> {
    const swapped = yield* attempt(compaction.swap(this.replica.environment.wallMs()));
    this.retention.segmentsDeleted();
    if (swapped.ok) return;
    // After a disk error, it's unknown whether the old or the new segments are on disk.
    if (swapped.fault !== "refused" && !isDiskFull(swapped))
      this.replica.fail(swapped, "compaction");
    need(swapped);
  }

  private *inWriteQueue<T>(work: () => Routine<T>): Routine<T> {
    const done = newSignal();
    const isEnabled = (): boolean => this.isEnabled();
    let outcome: Outcome<T> = failure("stopped", "compaction was stopped");
    // Entering the queue behind a close would deadlock, because the close waits for this pass.
    if (isEnabled()) {
      this.replica.queue.enter(function* () {
        if (isEnabled()) outcome = yield* attempt(work());
        fire(done);
      });
      yield* waitFor(done, Infinity);
    }
    return need(outcome);
  }

  private recordResult(result: Outcome<CompactionReport>): void {
    const { out, directory } = this.replica;
    if (result.ok) {
      const { cleanedTo, keysMapped, bytesRead, bytesWritten } = result.value;
      const fields = { directory, cleanedTo, keysMapped, bytesRead, bytesWritten };
      return out.log("info", "log compacted", fields);
    }
    if (!this.isEnabled()) return;
    const { fault, detail } = result;
    if (isRetriable(result)) {
      return out.log("warn", "log compaction failed and will be retried", { directory, detail });
    }
    this.hasFailed = true;
    const message =
      "log compaction failed and is disabled for this partition until the node restarts";
    out.log("error", message, { directory, fault, detail });
  }
}

/** The disk is full, the job pool is busy, or the log changed during the pass. */
function isRetriable(fault: Fault): boolean {
  return isDiskFull(fault) || ["refused", "stopped", "mailboxFull"].includes(fault.fault);
}
