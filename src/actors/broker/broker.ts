// The broker actor of a worker: it keeps the worker's partitions in step with the metadata image, and the
// checkpoint files of the log directory in step with the partitions.
//
// At start it reads what the log directory holds, tells the controller that the worker is here, and
// repeats that until it is sent an image. From then on it follows (image-follower.ts).

import { HISTOGRAM_CELLS, observe } from "../../base/histogram.ts";
import type { Outcome } from "../../../protocol/src/base/outcome.ts";
import { failure, success } from "../../../protocol/src/base/outcome.ts";
import type { ActorKind, Handlers, ReplyTo, Environment } from "../../runtime/actor.ts";
import { SerialQueue } from "../../runtime/serial-queue.ts";
import type { Routine } from "../../runtime/routine.ts";
import { attempt } from "../../runtime/routine.ts";
import { controllerRef } from "../controller/messages.ts";
import type { CheckpointKeeper } from "./checkpoint-keeper.ts";
import { Cleaner } from "./cleaner.ts";
import { Closing } from "./closing.ts";
import { drainCoordinators, startCoordinators, tellTopics } from "./coordinators.ts";
import {
  describeDirectories,
  directoryAt,
  doubtDirectory,
  failDirectory,
  logDirectoryOf,
  suspectDirectory,
} from "./directories.ts";
import { DiskWatch } from "./disk-watch.ts";
import { FailedReplicas } from "./failed-replicas.ts";
import { MovedReplicas } from "./homes.ts";
import { followImage } from "./image-follower.ts";
import { inventoryOf, healthOf } from "./inventory.ts";
import { readLogDirectory, removeLeftovers, retireDirectory } from "./log-directory.ts";
import type { BrokerActorSettings, BrokerProtocol } from "./messages.ts";
import { brokerKind } from "./messages.ts";
import { gatherCheckpoints, reportCheckpoints } from "./partitions.ts";
import { readPartitions } from "./read-partitions.ts";
import type { BrokerOutbox, BrokerState, ImageUpdate, Self } from "./state.ts";
import { putStraysAside } from "./strays.ts";
import {
  drainTransactionCoordinators,
  placeOf,
  startTransactionCoordinators,
} from "./transaction-coordinators.ts";

/** The controller may still be reading its log; asking costs nothing. */
const JOIN_INTERVAL_MS = 500;

type ArgsOf<K extends keyof Self> = Self[K]["args"];
type Reply<K extends keyof BrokerProtocol> = ReplyTo<BrokerProtocol[K]["reply"]>;

class Broker implements Handlers<Self> {
  private readonly b: BrokerState;
  private readonly checkpoints: SerialQueue;
  private readonly failedReplicas: FailedReplicas;
  private readonly movedReplicas: MovedReplicas;
  private readonly disks: DiskWatch;
  private closing: Closing | undefined;
  private updates: ImageUpdate[] = [];
  private awaitCheckpoints: { logDirectory: string; replyTo: Reply<"writeCheckpoints"> }[] = [];

  constructor(settings: BrokerActorSettings, out: BrokerOutbox, environment: Environment) {
    this.b = {
      settings,
      out,
      environment,
      startedMs: environment.monotonicMs(),
      config: settings.config,
      image: undefined,
      topicSettings: undefined,
      brokersTold: "",
      fencedTold: [],
      partitions: new Map(),
      coordinators: new Set(),
      transactionCoordinators: new Map(),
      coordinatorPlacesTold: "",
      isrChanges: { isrShrinks: 0, isrExpands: 0, isrRefusals: 0 },
      followed: {
        times: new Float64Array(HISTOGRAM_CELLS),
        sizes: new Float64Array(HISTOGRAM_CELLS),
      },
      queue: new SerialQueue(out),
      directories: settings.directories.map((facts) => logDirectoryOf(facts, out)),
      draining: false,
      cleaner: undefined,
    };
    this.checkpoints = new SerialQueue(out);
    this.failedReplicas = new FailedReplicas(this.b);
    this.movedReplicas = new MovedReplicas(this.b);
    this.disks = new DiskWatch(this.b);
    this.b.queue.enter(() => this.start());
  }

  // ------------------------------------------------------------ start

  private *start(): Routine<void> {
    const { b } = this;
    const leftovers: string[] = [];
    for (const directory of b.directories.filter(({ failure: why }) => why === undefined)) {
      const read = yield* attempt(readLogDirectory(b, directory));
      if (!read.ok) {
        failDirectory(b, directory, `cannot read the log directory: ${read.detail}`);
        continue;
      }
      directory.keeper?.begin();
      leftovers.push(...read.value);
    }
    if (b.out.workerIndex === 0) b.out.run(removeLeftovers(b, leftovers));
    this.onJoinDue();
    this.disks.look();
    this.startCheckpointTimer();
    this.b.cleaner = new Cleaner(this.b, () =>
      this.checkpoints.enter(() => this.writeCheckpoints()),
    );
    this.b.cleaner.pause();
  }

  onJoinDue(): void {
    const { out, image, draining } = this.b;
    if (image !== undefined || draining) return;
    out.tell(controllerRef(), "workerJoined", { workerIndex: out.workerIndex });
    out.startTimer("join", JOIN_INTERVAL_MS, "joinDue", {});
  }

  // ------------------------------------------------------------ the image

  onImageReplaced({ image }: ArgsOf<"imageReplaced">): void {
    this.follow({ image });
  }

  onImageChanged({ delta }: ArgsOf<"imageChanged">): void {
    this.follow({ delta });
  }

  /** What comes while one change is being followed is followed in one: what came and went is never opened. */
  private follow(update: ImageUpdate): void {
    const { b } = this;
    if (b.draining) return;
    this.updates.push(update);
    if (this.updates.length === 1) b.queue.enter(() => this.followUpdates());
  }

  private *followUpdates(): Routine<void> {
    const { b, updates } = this;
    this.updates = [];
    const isFirst = b.image === undefined;
    const begunMs = b.environment.monotonicMs();
    this.movedReplicas.look(yield* followImage(b, updates));
    observe(b.followed.times, 0, 1000 * (b.environment.monotonicMs() - begunMs));
    for (const { image, delta } of updates) {
      observe(b.followed.sizes, 0, (image ?? delta).records.length);
    }
    if (isFirst && b.out.workerIndex === 0) b.out.run(putStraysAside(b));
  }

  onLocate({ partitions }: ArgsOf<"locate">, replyTo: Reply<"locate">): void {
    const { out, image } = this.b;
    out.reply(replyTo, { places: partitions.map((partition) => placeOf(image, partition)) });
  }

  onHealth(_: ArgsOf<"health">, replyTo: Reply<"health">): void {
    this.b.out.run(this.answer(healthOf(this.b), replyTo));
  }

  onInventory(_: ArgsOf<"inventory">, replyTo: Reply<"inventory">): void {
    this.b.out.reply(replyTo, inventoryOf(this.b));
  }

  onReadPartitions(_: ArgsOf<"readPartitions">, replyTo: Reply<"readPartitions">): void {
    this.b.out.run(this.answer(readPartitions(this.b), replyTo));
  }

  private *answer<R>(routine: Routine<R>, replyTo: ReplyTo<R>): Routine<void> {
    this.b.out.reply(replyTo, yield* routine);
  }

  // ------------------------------------------------------------ checkpoints and directories

  private startCheckpointTimer(): void {
    const { out, config } = this.b;
    const intervalMs = config.logFlushOffsetCheckpointIntervalMs;
    out.startTimer("checkpoints", intervalMs, "checkpointsDue", {});
  }

  onCheckpointsDue(): void {
    this.checkpoints.enter(() => this.writeCheckpoints());
    this.startCheckpointTimer();
  }

  onCleaningDue(): void {
    this.b.cleaner?.cleaningDue();
  }

  onWriteCheckpoints(
    { logDirectory }: ArgsOf<"writeCheckpoints">,
    replyTo: Reply<"writeCheckpoints">,
  ): void {
    // The drain waits for whoever asks this, and writes them itself.
    if (this.b.draining) return this.b.out.reply(replyTo, failure("stopped", "draining"));
    this.awaitCheckpoints.push({ logDirectory, replyTo });
    // Those who ask while one is being written share the next.
    if (this.awaitCheckpoints.length === 1) this.checkpoints.enter(() => this.writeCheckpoints());
  }

  private *writeCheckpoints(): Routine<void> {
    const { b } = this;
    const answers = this.awaitCheckpoints;
    this.awaitCheckpoints = [];
    const reported = yield* reportCheckpoints(b, yield* gatherCheckpoints(b));
    for (const { logDirectory, replyTo } of answers) {
      b.out.reply(
        replyTo,
        reported.get(logDirectory) ?? failure("EIO", "the data directory is offline"),
      );
    }
    for (const [logDirectory, outcome] of reported) {
      if (outcome.ok) continue;
      const { fault, detail } = outcome;
      const fields = { logDirectory, fault, detail };
      b.out.log("warn", "cannot write the offset checkpoints of a data directory", fields);
      suspectDirectory(b, logDirectory);
    }
  }

  onReportCheckpoints(args: ArgsOf<"reportCheckpoints">, replyTo: Reply<"reportCheckpoints">) {
    this.keep(args, replyTo, (keeper) => keeper.report(args, replyTo));
  }

  onForgetCheckpoints(args: ArgsOf<"forgetCheckpoints">, replyTo: Reply<"forgetCheckpoints">) {
    this.keep(args, replyTo, (keeper) => keeper.forget(args, replyTo));
  }

  /** In a directory that has failed there is nothing to be kept, nor to be forgotten. */
  private keep(
    { logDirectory }: { readonly logDirectory: string },
    replyTo: ReplyTo<Outcome<null>>,
    ask: (keeper: CheckpointKeeper) => void,
  ): void {
    const directory = directoryAt(this.b, logDirectory);
    if (directory?.keeper === undefined || directory.failure !== undefined) {
      this.b.out.reply(replyTo, success(null));
    } else ask(directory.keeper);
  }

  onOpenedLate({ key }: ArgsOf<"openedLate">): void {
    const own = this.b.partitions.get(key);
    if (own === undefined) return;
    own.isOpen = true;
    startCoordinators(this.b, [key]);
    startTransactionCoordinators(this.b, [key]);
    if (this.b.image !== undefined && this.b.coordinators.has(key)) {
      tellTopics(this.b, this.b.image);
    }
  }

  onIsrRefused(): void {
    this.b.isrChanges.isrRefusals += 1;
  }

  // ------------------------------------------------------------ data directories

  onReplicaFailed({ key }: ArgsOf<"replicaFailed">): void {
    doubtDirectory(this.b, this.b.partitions.get(key)?.home);
    this.failedReplicas.report(key);
  }

  onDisksDue(): void {
    this.disks.look();
  }

  onNoRoom({ logDirectory }: ArgsOf<"noRoom">): void {
    this.disks.noRoom(logDirectory);
  }

  onDeviceFailed({ logDirectory }: ArgsOf<"deviceFailed">): void {
    suspectDirectory(this.b, logDirectory);
  }

  onDirectoryFailed({ logDirectory, detail }: ArgsOf<"directoryFailed">): void {
    const directory = directoryAt(this.b, logDirectory);
    if (directory !== undefined) failDirectory(this.b, directory, detail);
  }

  onRetireDirectory(
    { logDirectory, directory, topicId, index, asOf }: ArgsOf<"retireDirectory">,
    replyTo: Reply<"retireDirectory">,
  ): void {
    const { b } = this;
    const own = b.partitions.get(`${topicId}-${index}`);
    if (own?.home?.path === logDirectory) {
      const { lastOffset = 0 } = b.image ?? {};
      const stays = lastOffset > asOf && b.image?.topicById(topicId) !== undefined;
      const fault = stays ? "EEXIST" : "refused";
      return b.out.reply(replyTo, failure(fault, `${directory} is in use by topic ${topicId}`));
    }
    const retired = retireDirectory(b, logDirectory, directory, "its topic is not in the metadata");
    b.out.run(retired, { context: replyTo, into: "directoryRetired" });
  }

  onDirectoryRetired({ outcome, context }: ArgsOf<"directoryRetired">): void {
    this.b.out.reply(context, outcome);
  }

  onDescribeLogDirectories(
    _: ArgsOf<"describeLogDirectories">,
    replyTo: Reply<"describeLogDirectories">,
  ): void {
    this.b.out.run(describeDirectories(this.b), { context: replyTo, into: "spaceTold" });
  }

  onSpaceTold({ outcome, context }: ArgsOf<"spaceTold">): void {
    this.b.out.reply(context, outcome.ok ? outcome.value : { directories: [] });
  }

  // ------------------------------------------------------------ the end

  onDrainCoordinators(): void {
    drainCoordinators(this.b);
    drainTransactionCoordinators(this.b);
  }

  private *drainFor(withinMs: number, replyTo: Reply<"drain">): Routine<void> {
    this.closing ??= new Closing(this.b);
    this.b.out.reply(replyTo, yield* this.closing.turn(withinMs));
  }

  onDrain({ withinMs }: ArgsOf<"drain">, replyTo: Reply<"drain">): void {
    const { b } = this;
    b.draining = true;
    b.out.stopTimer("join");
    b.out.stopTimer("checkpoints");
    b.out.stopTimer("cleaner");
    // In the queue, so that no earlier report overtakes the last one.
    this.checkpoints.enter(() => this.drainFor(withinMs, replyTo));
  }
}

export const brokerActor: ActorKind<Self, BrokerActorSettings> = {
  kind: brokerKind,
  create: (settings, out, environment) => new Broker(settings, out, environment),
  placeOn: (key) => Number(key),
  mailbox: { messagesMax: 100_000, bytesMax: 100_000_000 },
};
