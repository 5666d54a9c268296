// Collects the offsets of this worker's partitions and reports them to worker 0, which writes the
// checkpoint files (checkpoint-files.ts). That happens periodically, on request, and one last time
// at shutdown, when this file also closes the partitions.

import type { Outcome } from "../../../protocol/src/base/outcome.ts";
import { failure } from "../../../protocol/src/base/outcome.ts";
import type { Routine } from "../../runtime/routine.ts";
import { askAll, askEffect, askInGroups } from "../../runtime/routine.ts";
import { SerialQueue } from "../../runtime/serial-queue.ts";
import type { PartitionCheckpoint } from "../partition/messages.ts";
import type { BrokerContext, ReplyOf } from "./context.ts";
import type { DataDirectories, DataDirectory } from "./directories.ts";
import type { DirectoryCheckpoint, Drained } from "./messages.ts";
import { brokerRef } from "./messages.ts";
import type { LocalPartition, Partitions } from "./partitions.ts";
import { CHECKPOINT_TIMEOUT_MS, PARTITIONS_AT_ONCE } from "./partitions.ts";

type WriteRequest = {
  readonly logDirectory: string;
  readonly replyTo: ReplyOf<"writeCheckpoints">;
};

export class Checkpointer {
  readonly #context: BrokerContext;
  readonly #directories: DataDirectories;
  readonly #partitions: Partitions;
  /** Keeps reports in order, so that an older one never overwrites a newer one. */
  readonly #queue: SerialQueue;
  /** Requests that share the next report. */
  #requests: WriteRequest[] = [];
  #shutdown: Shutdown | undefined;

  constructor(context: BrokerContext, directories: DataDirectories, partitions: Partitions) {
    this.#context = context;
    this.#directories = directories;
    this.#partitions = partitions;
    this.#queue = new SerialQueue(context.out);
  }

  startTimer(): void {
    const { out, config } = this.#context;
    out.startTimer("checkpoints", config.logFlushOffsetCheckpointIntervalMs, "checkpointsDue", {});
  }

  writeSoon(): void {
    this.#queue.enter(() => this.#write());
  }

  /** Replies once the files of `logDirectory` have the current offsets. */
  request(logDirectory: string, replyTo: ReplyOf<"writeCheckpoints">): void {
    const { out, isDraining } = this.#context;
    // Queuing would deadlock: the shutdown waits for the partition that asks, and writes the files
    // anyway.
    if (isDraining) return out.reply(replyTo, failure("stopped", "draining"));
    if (this.#requests.push({ logDirectory, replyTo }) === 1) this.writeSoon();
  }

  *#write(): Routine<void> {
    const { out } = this.#context;
    const requests = this.#requests;
    this.#requests = [];
    const partitions = [...this.#partitions.values()];
    const calls = partitions.map(({ ref }) =>
      askEffect(ref, "checkpoint", {}, CHECKPOINT_TIMEOUT_MS),
    );
    const replies = yield* askInGroups<PartitionCheckpoint>(calls, PARTITIONS_AT_ONCE);
    const report = new CheckpointReport(this.#directories);
    replies.forEach((reply, i) => {
      if (reply.ok) report.add(partitions[i]!, reply.value);
    });
    const outcomes = yield* report.send(out.workerIndex);
    for (const { logDirectory, replyTo } of requests) {
      const outcome = outcomes.get(logDirectory) ?? failure("EIO", "the data directory is offline");
      out.reply(replyTo, outcome);
    }
    for (const [logDirectory, outcome] of outcomes) {
      if (outcome.ok) continue;
      const fields = { logDirectory, fault: outcome.fault, detail: outcome.detail };
      out.log("warn", "cannot write the offset checkpoints of a data directory", fields);
      this.#directories.probe(logDirectory);
    }
  }

  /** Continues the shutdown for about `withinMs`, and replies with what is left to do. */
  drain(withinMs: number, replyTo: ReplyOf<"drain">): void {
    this.#queue.enter(() => this.#drainAndReply(withinMs, replyTo));
  }

  *#drainAndReply(withinMs: number, replyTo: ReplyOf<"drain">): Routine<void> {
    this.#shutdown ??= new Shutdown(this.#context, this.#directories, this.#partitions);
    this.#context.out.reply(replyTo, yield* this.#shutdown.runFor(withinMs));
  }
}

/**
 * One worker's offsets for every online data directory. An empty list matters too: it removes old
 * entries.
 */
class CheckpointReport {
  readonly #byDirectory: ReadonlyMap<DataDirectory, DirectoryCheckpoint[]>;

  constructor(directories: DataDirectories) {
    this.#byDirectory = new Map(directories.online().map((directory) => [directory, []]));
  }

  add(
    { dataDirectory, directory, isLeaving }: LocalPartition,
    checkpoint: PartitionCheckpoint,
  ): void {
    if (isLeaving || dataDirectory === undefined) return;
    this.#byDirectory.get(dataDirectory)?.push({ directory, ...checkpoint });
  }

  /** Returns the outcome for each data directory, by path. */
  *send(workerIndex: number): Routine<ReadonlyMap<string, Outcome<null>>> {
    const calls = [...this.#byDirectory].map(([{ path: logDirectory }, checkpoints]) => {
      const args = { workerIndex, logDirectory, checkpoints };
      return askEffect(brokerRef(0), "reportCheckpoints", args, CHECKPOINT_TIMEOUT_MS);
    });
    const replies = yield* askInGroups<Outcome<null>>(calls, PARTITIONS_AT_ONCE);
    const paths = [...this.#byDirectory.keys()].map(({ path }) => path);
    return new Map(replies.map((reply, i) => [paths[i]!, reply.ok ? reply.value : reply] as const));
  }
}

type CloseReply = PartitionCheckpoint & { readonly clean: boolean };

/**
 * Closes the partitions in rounds, because thousands of logs can take longer than one deadline. The
 * node starts another round as long as each makes progress. A hung data directory is only waited
 * for once.
 */
class Shutdown {
  readonly #context: BrokerContext;
  readonly #report: CheckpointReport;
  /** Paths of the data directories that won't get a clean-shutdown marker. */
  readonly #notClean: Set<string>;
  #remaining: LocalPartition[];
  #isReported = false;

  constructor(context: BrokerContext, directories: DataDirectories, partitions: Partitions) {
    this.#context = context;
    this.#report = new CheckpointReport(directories);
    const failed = directories.all.filter((directory) => directory.failure !== undefined);
    this.#notClean = new Set(failed.map(({ path }) => path));
    this.#remaining = [...partitions.values()];
  }

  *runFor(withinMs: number): Routine<Drained> {
    const { environment, out } = this.#context;
    const untilMs = environment.monotonicMs() + withinMs;
    const leftMs = (): number => untilMs - environment.monotonicMs();
    // Work that starts late in the round could time out, and be mistaken for a hung disk.
    const isEarly = (): boolean => leftMs() > withinMs / 2;
    while (this.#remaining.length > 0 && isEarly()) {
      const group = this.#remaining.splice(0, PARTITIONS_AT_ONCE);
      const calls = group.map(({ ref }) => askEffect(ref, "close", {}, leftMs()));
      const replies = yield* askAll<CloseReply>(calls);
      replies.forEach((reply, i) => this.#closed(group[i]!, reply));
    }
    if (this.#remaining.length === 0 && !this.#isReported && isEarly()) {
      for (const [path, outcome] of yield* this.#report.send(out.workerIndex)) {
        if (!outcome.ok) this.#notClean.add(path);
      }
      this.#isReported = true;
    }
    const left = this.#remaining.length + (this.#isReported ? 0 : 1);
    return { notClean: [...this.#notClean], left };
  }

  #closed(partition: LocalPartition, reply: Outcome<CloseReply>): void {
    const { dataDirectory } = partition;
    if (dataDirectory === undefined) return;
    if (!reply.ok || !reply.value.clean) this.#notClean.add(dataDirectory.path);
    if (reply.ok) {
      const { clean: _, ...checkpoint } = reply.value;
      this.#report.add(partition, checkpoint);
    } else if (reply.fault === "timeout") {
      this.#remaining = this.#remaining.filter((other) => other.dataDirectory !== dataDirectory);
    }
  }
}
