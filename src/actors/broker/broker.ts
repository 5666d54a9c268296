// The broker actor of a worker. It keeps the worker's partitions in step with the metadata, and the
// checkpoint files in step with the partitions. At startup it reads the data directories, then
// announces the worker to the controller until an image arrives.
//
// This file wires the parts together and routes messages. Each part owns its state, and only uses
// parts above it:
//
//   context.ts           the metadata image and the config
//   checkpoint-files.ts  the checkpoint files of one data directory
//   directories.ts       data directories, their failures, stray partition directories
//   partitions.ts        placing, opening and removing partitions
//   replica-reports.ts   reports of failed and moved replicas to the controller
//   checkpointer.ts      collecting checkpoints, shutdown
//   coordinators.ts      group and transaction coordinators
//   cleaner.ts           scheduling compaction
//   disk-watch.ts        full and hung disks
//   metrics.ts           health and metrics
//   image-follower.ts    applying metadata updates

import { failure, success } from "../../../protocol/src/base/outcome.ts";
import type { ActorKind, Environment, Handlers, ReplyTo } from "../../runtime/actor.ts";
import type { Routine } from "../../runtime/routine.ts";
import { controllerRef } from "../controller/messages.ts";
import type { CheckpointFiles } from "./checkpoint-files.ts";
import { Checkpointer } from "./checkpointer.ts";
import { Cleaner } from "./cleaner.ts";
import type { ArgsOf, BrokerOutbox, ReplyOf, Self } from "./context.ts";
import { BrokerContext } from "./context.ts";
import { GroupCoordinators, TransactionCoordinators } from "./coordinators.ts";
import { DataDirectories } from "./directories.ts";
import { DiskWatch } from "./disk-watch.ts";
import { ImageFollower } from "./image-follower.ts";
import type { BrokerActorSettings } from "./messages.ts";
import { brokerKind } from "./messages.ts";
import { BrokerMetrics } from "./metrics.ts";
import { Partitions } from "./partitions.ts";
import { ReplicaReports } from "./replica-reports.ts";

/** The announcement is repeated because the controller may still be reading its log. */
const JOIN_INTERVAL_MS = 500;

class Broker implements Handlers<Self> {
  private readonly out: BrokerOutbox;
  private readonly context: BrokerContext;
  private readonly directories: DataDirectories;
  private readonly partitions: Partitions;
  private readonly reports: ReplicaReports;
  private readonly checkpointer: Checkpointer;
  private readonly groups: GroupCoordinators;
  private readonly transactions: TransactionCoordinators;
  private readonly cleaner: Cleaner;
  private readonly disks: DiskWatch;
  private readonly metrics: BrokerMetrics;
  private readonly imageFollower: ImageFollower;

  constructor(settings: BrokerActorSettings, out: BrokerOutbox, environment: Environment) {
    const context = new BrokerContext(settings, out, environment);
    const directories = new DataDirectories(context, (directory, detail) => {
      for (const { ref } of this.partitions.inDirectory(directory))
        out.tell(ref, "takeOffline", { detail });
    });
    const partitions = new Partitions(context, directories);
    this.out = out;
    this.context = context;
    this.directories = directories;
    this.partitions = partitions;
    this.reports = new ReplicaReports(context, partitions);
    this.checkpointer = new Checkpointer(context, directories, partitions);
    this.groups = new GroupCoordinators(context, partitions);
    this.transactions = new TransactionCoordinators(context, partitions);
    this.cleaner = new Cleaner(context, partitions, this.checkpointer);
    this.disks = new DiskWatch(context, directories, partitions);
    const { reports, groups, transactions, cleaner } = this;
    const parts = { context, directories, partitions, reports, groups, transactions, cleaner };
    this.metrics = new BrokerMetrics(parts);
    this.imageFollower = new ImageFollower({ ...parts, metrics: this.metrics });
    context.updateQueue.enter(() => this.start());
  }

  // ------------------------------------------------------------ startup and shutdown

  private *start(): Routine<void> {
    yield* this.directories.load();
    this.onJoinDue();
    this.disks.check();
    this.checkpointer.startTimer();
    this.cleaner.startTimer();
  }

  onJoinDue(): void {
    const { out, image, isDraining } = this.context;
    if (image !== undefined || isDraining) return;
    out.tell(controllerRef(), "workerJoined", { workerIndex: out.workerIndex });
    out.startTimer("join", JOIN_INTERVAL_MS, "joinDue", {});
  }

  onDrainCoordinators(): void {
    this.groups.drain();
    this.transactions.drain();
  }

  onDrain({ withinMs }: ArgsOf<"drain">, replyTo: ReplyOf<"drain">): void {
    this.context.startDraining();
    for (const timer of ["join", "checkpoints", "cleaner"]) this.out.stopTimer(timer);
    this.checkpointer.drain(withinMs, replyTo);
  }

  // ------------------------------------------------------------ metadata

  onImageReplaced({ image }: ArgsOf<"imageReplaced">): void {
    this.imageFollower.enqueue({ image });
  }

  onImageChanged({ delta }: ArgsOf<"imageChanged">): void {
    this.imageFollower.enqueue({ delta });
  }

  onLocate({ partitions }: ArgsOf<"locate">, replyTo: ReplyOf<"locate">): void {
    const { image } = this.context;
    const places = partitions.map(({ topicName, index }) => {
      // Until the first image arrives, a partition has no leader but isn't unknown.
      if (image === undefined) return { topicId: "", leaderId: -1 };
      const topic = image.topicByName(topicName);
      const partition = topic?.partitions[index];
      if (topic === undefined || partition === undefined) return null;
      return { topicId: topic.topicId, leaderId: partition.leader };
    });
    this.out.reply(replyTo, { places });
  }

  // ------------------------------------------------------------ metrics

  onHealth(_: ArgsOf<"health">, replyTo: ReplyOf<"health">): void {
    this.out.run(this.replyWith(this.metrics.health(), replyTo));
  }

  onInventory(_: ArgsOf<"inventory">, replyTo: ReplyOf<"inventory">): void {
    this.out.reply(replyTo, this.metrics.inventory());
  }

  onReadPartitions(_: ArgsOf<"readPartitions">, replyTo: ReplyOf<"readPartitions">): void {
    this.out.run(this.replyWith(this.metrics.readPartitions(), replyTo));
  }

  private *replyWith<R>(routine: Routine<R>, replyTo: ReplyTo<R>): Routine<void> {
    this.out.reply(replyTo, yield* routine);
  }

  // ------------------------------------------------------------ checkpoints and compaction

  onCheckpointsDue(): void {
    this.checkpointer.writeSoon();
    this.checkpointer.startTimer();
  }

  onWriteCheckpoints(args: ArgsOf<"writeCheckpoints">, replyTo: ReplyOf<"writeCheckpoints">): void {
    this.checkpointer.request(args.logDirectory, replyTo);
  }

  onReportCheckpoints(args: ArgsOf<"reportCheckpoints">, replyTo: ReplyOf<"reportCheckpoints">) {
    const files = this.writableFiles(args.logDirectory);
    if (files === undefined) this.out.reply(replyTo, success(null));
    else files.report(args.workerIndex, args.checkpoints, replyTo);
  }

  onForgetCheckpoints(args: ArgsOf<"forgetCheckpoints">, replyTo: ReplyOf<"forgetCheckpoints">) {
    const files = this.writableFiles(args.logDirectory);
    if (files === undefined) this.out.reply(replyTo, success(null));
    else files.forget(args.directories, replyTo);
  }

  /** Only worker 0 writes checkpoint files, and only in directories that are online. */
  private writableFiles(path: string): CheckpointFiles | undefined {
    const directory = this.directories.at(path);
    if (this.out.workerIndex !== 0 || directory?.failure !== undefined) return undefined;
    return directory?.checkpoints;
  }

  onCleaningDue(): void {
    this.cleaner.startRound();
  }

  // ------------------------------------------------------------ reports from partitions

  onOpenedLate({ key }: ArgsOf<"openedLate">): void {
    if (!this.partitions.markOpen(key)) return;
    this.groups.start([key]);
    this.transactions.start([key]);
    const { image } = this.context;
    if (image !== undefined && this.groups.keys.has(key)) this.groups.sendTopics(image);
  }

  onIsrRefused(): void {
    this.metrics.isrRejected();
  }

  onReplicaFailed({ key }: ArgsOf<"replicaFailed">): void {
    const directory = this.partitions.get(key)?.dataDirectory;
    if (directory !== undefined) this.directories.reportLostWrites(directory);
    this.reports.reportFailed(key);
  }

  onNoRoom({ logDirectory }: ArgsOf<"noRoom">): void {
    this.disks.markFull(logDirectory);
  }

  onDeviceFailed({ logDirectory }: ArgsOf<"deviceFailed">): void {
    this.directories.probe(logDirectory);
  }

  // ------------------------------------------------------------ data directories

  onDisksDue(): void {
    this.disks.check();
  }

  onDirectoryFailed({ logDirectory, detail }: ArgsOf<"directoryFailed">): void {
    const directory = this.directories.at(logDirectory);
    if (directory !== undefined) this.directories.fail(directory, detail);
  }

  onRetireDirectory(
    { logDirectory, directory, topicId, index, asOf }: ArgsOf<"retireDirectory">,
    replyTo: ReplyOf<"retireDirectory">,
  ): void {
    const { image, out } = this.context;
    if (this.partitions.get(`${topicId}-${index}`)?.dataDirectory?.path === logDirectory) {
      const isCallerStale =
        (image?.lastOffset ?? 0) > asOf && image?.topicById(topicId) !== undefined;
      const fault = isCallerStale ? "EEXIST" : "refused";
      return out.reply(replyTo, failure(fault, `${directory} is in use by topic ${topicId}`));
    }
    const retire = this.directories.retire(
      logDirectory,
      directory,
      "its topic is not in the metadata",
    );
    out.run(retire, { context: replyTo, into: "directoryRetired" });
  }

  onDirectoryRetired({ outcome, context }: ArgsOf<"directoryRetired">): void {
    this.out.reply(context, outcome);
  }

  onDescribeLogDirectories(
    _: ArgsOf<"describeLogDirectories">,
    replyTo: ReplyOf<"describeLogDirectories">,
  ): void {
    this.out.run(this.directories.describe(), { context: replyTo, into: "directoriesDescribed" });
  }

  onDirectoriesDescribed({ outcome, context }: ArgsOf<"directoriesDescribed">): void {
    this.out.reply(context, outcome.ok ? outcome.value : { directories: [] });
  }
}

export const brokerActor: ActorKind<Self, BrokerActorSettings> = {
  kind: brokerKind,
  create: (settings, out, environment) => new Broker(settings, out, environment),
  placeOn: (key) => Number(key),
  mailbox: { messagesMax: 100_000, bytesMax: 100_000_000 },
};
