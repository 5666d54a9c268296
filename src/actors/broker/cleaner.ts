// Decides which log to compact, like Kafka's `LogCleaner` and `LogCleanerManager`. A round compacts
// the dirtiest log that is due, one at a time, until none is left. Each worker gets an equal share
// of the node's limits on memory and throughput.

import type { Routine } from "../../runtime/routine.ts";
import { ask, askEffect, askInGroups } from "../../runtime/routine.ts";
import type { CompactionLimits } from "../../storage/log.ts";
import type { CleanerReading } from "../meter/messages.ts";
import type { PartitionProtocol } from "../partition/messages.ts";
import type { Checkpointer } from "./checkpointer.ts";
import type { BrokerContext } from "./context.ts";
import type { LocalPartition, Partitions } from "./partitions.ts";
import { PARTITIONS_AT_ONCE } from "./partitions.ts";

/** Generous: a partition reads at most a few batch headers to reply. */
const CLEANABLE_TIMEOUT_MS = 30_000;
/** A smaller chunk would be all overhead. */
const CHUNK_BYTES_MIN = 4_096;

export class Cleaner {
  private readonly context: BrokerContext;
  private readonly partitions: Partitions;
  private readonly checkpointer: Checkpointer;
  private isBusy = false;
  private roundStartedMs: number | undefined;
  private dirtyRatioMax = 0;
  private passMsMax = 0;
  private keptRatio = 0;

  constructor(context: BrokerContext, partitions: Partitions, checkpointer: Checkpointer) {
    this.context = context;
    this.partitions = partitions;
    this.checkpointer = checkpointer;
  }

  reading(): CleanerReading {
    const { roundStartedMs, dirtyRatioMax, passMsMax, keptRatio } = this;
    const nowMs = this.context.environment.monotonicMs();
    return { idleMs: nowMs - (roundStartedMs ?? nowMs), dirtyRatioMax, passMsMax, keptRatio };
  }

  /**
   * Schedules the next round. Call it again after a config change, which may have shortened the
   * backoff.
   */
  startTimer(): void {
    const { out, config, isDraining } = this.context;
    if (this.isBusy || isDraining || !config.cleaner.enabled) return;
    out.startTimer("cleaner", config.cleaner.backoffMs, "cleaningDue", {});
  }

  startRound(): void {
    if (this.isBusy || this.context.isDraining) return;
    this.isBusy = true;
    this.context.out.run(this.runRound());
  }

  private *runRound(): Routine<void> {
    const { context } = this;
    const { environment } = context;
    // A partition whose pass fails is skipped until the next round.
    const failed = new Set<string>();
    let hasCompacted = false;
    this.roundStartedMs = environment.monotonicMs();
    this.passMsMax = 0;
    while (!context.isDraining && context.config.cleaner.enabled) {
      const dirtiest = yield* this.findDirtiest(failed);
      if (dirtiest === undefined) break;
      const startedMs = environment.monotonicMs();
      const reply = yield* ask(dirtiest.ref, "compact", this.limits(), Infinity);
      this.passMsMax = Math.max(this.passMsMax, environment.monotonicMs() - startedMs);
      if (reply.ok && reply.value.ok) {
        hasCompacted = true;
        const { bytesRead, bytesWritten } = reply.value.value;
        this.keptRatio = bytesRead === 0 ? 0 : bytesWritten / bytesRead;
      } else failed.add(dirtiest.key);
    }
    this.isBusy = false;
    if (hasCompacted) this.checkpointer.writeSoon();
    this.startTimer();
  }

  private *findDirtiest(failed: ReadonlySet<string>): Routine<LocalPartition | undefined> {
    const candidates = [...this.partitions.values()].filter(
      ({ key, config, isLeaving }) =>
        config.cleanupPolicy.includes("compact") && !isLeaving && !failed.has(key),
    );
    const calls = candidates.map(({ ref }) =>
      askEffect(ref, "cleanable", {}, CLEANABLE_TIMEOUT_MS),
    );
    type Cleanable = PartitionProtocol["cleanable"]["reply"];
    const replies = yield* askInGroups<Cleanable>(calls, PARTITIONS_AT_ONCE);
    let dirtiest: LocalPartition | undefined;
    let ratio = -1;
    this.dirtyRatioMax = 0;
    replies.forEach((reply, at) => {
      if (!reply.ok) return;
      const { isDue, dirtyRatio } = reply.value;
      this.dirtyRatioMax = Math.max(this.dirtyRatioMax, dirtyRatio);
      if (!isDue || dirtyRatio <= ratio) return;
      dirtiest = candidates[at];
      ratio = dirtyRatio;
    });
    return dirtiest;
  }

  private limits(): CompactionLimits {
    const { mapBytes, mapLoadFactor, bufferBytes, bytesPerSecondMax } = this.context.config.cleaner;
    const { workerCount } = this.context.out;
    return {
      chunkBytes: Math.max(CHUNK_BYTES_MIN, Math.floor(bufferBytes / 2 / workerCount)),
      mapBytes: Math.floor(mapBytes / workerCount),
      mapLoadFactor,
      bytesPerSecondMax: bytesPerSecondMax / workerCount,
    };
  }
}
