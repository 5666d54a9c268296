// What the parts of a partition actor share.
//
// A partition is `opening` until its log is there. `open` it serves; a fault of the device while it
// is open leaves it open for reads of what is surely on disk (`fault`), and for nothing else until
// the next start. `failed` its log could not be opened; where only room was missing, it is tried again.
// `closed` and `removed` are ends.
//
// While it is open it leads (`leading`) or follows (role.ts). Clients are served by a leader alone.

import type { Fault, Outcome } from "../../../protocol/src/base/outcome.ts";
import type { TopicSettings } from "../../config/topic-config.ts";
import { ErrorCode } from "../../../protocol/src/kafka/error-codes.ts";
import type { Cast, Outbox, ReplyTo, Environment } from "../../runtime/actor.ts";
import { SerialQueue } from "../../runtime/serial-queue.ts";
import { newSignal } from "../../runtime/routine.ts";
import type { Log } from "../../storage/log.ts";
import type { IsrOutcome, IsrProposal } from "../replication/messages.ts";
import { FollowerAnswers } from "./follower/answers.ts";
import { Acknowledgements, RequestMemory } from "./leader/acknowledgements.ts";
import { Deletions } from "./leader/deletions.ts";
import type { Timing } from "./leader/produce-times.ts";
import type { Leadership } from "./leader/leadership.ts";
import { LogWatches } from "./leader/log-watches.ts";
import { QueuedWrites } from "./leader/queued-writes.ts";
import type { PartitionProtocol, PartitionSettings, Role } from "./messages.ts";
import { refusals } from "./refusals.ts";
import { UnsyncedFiles } from "./unsynced-files.ts";
import { HighWatermark } from "./high-watermark.ts";
import { Verifications } from "./leader/verifications.ts";
import { Watches } from "./leader/watches.ts";

/** What a partition tells itself. */
export type PartitionEvents = {
  openDue: Cast<Record<string, never>>;
  syncAnswered: Cast<{
    outcome: Outcome<Outcome<null>>;
    context: { readonly path: string; readonly end: number };
  }>;
  watchesDue: Cast<Record<string, never>>;
  flushDue: Cast<Record<string, never>>;
  retentionDue: Cast<Record<string, never>>;
  producerExpiryDue: Cast<Record<string, never>>;
  /** A transaction may have been open for too long. */
  transactionsDue: Cast<Record<string, never>>;
  unlinkDue: Cast<Record<string, never>>;
  recoveryPointDue: Cast<Record<string, never>>;
  namesSynced: Cast<{ outcome: Outcome<void>; context: Record<string, never> }>;
  /** All segments but the active one are on disk. */
  segmentsSynced: Cast<Record<string, never>>;
  /** The in-sync set is to be looked at: who lags, who may join. */
  isrDue: Cast<Record<string, never>>;
  isrAnswered: Cast<{ outcome: Outcome<IsrOutcome>; context: IsrProposal }>;
};
export type Self = PartitionProtocol & PartitionEvents;
export type PartitionOutbox = Outbox<Self>;
export type ReplyOf<K extends keyof PartitionProtocol> = ReplyTo<PartitionProtocol[K]["reply"]>;
export type ArgsOf<K extends keyof Self> = Self[K]["args"];

export type Phase = "opening" | "open" | "failed" | "closed" | "removed";

/** Requests that may wait for the log to open. Whoever comes then is refused and tries again. */
const HELD_MAX = 10_000;

export class PartitionState {
  readonly settings: PartitionSettings;
  readonly out: PartitionOutbox;
  readonly environment: Environment;
  readonly directory: string;
  config: TopicSettings;
  /** As the metadata has it; the log follows in the write queue. */
  role: Role;
  /** Of the role that the log follows. */
  begunEpoch = -1;
  /** Its replicator fetches for it. */
  isFollowing = false;
  /** There while it leads. */
  leading: Leadership | undefined;

  phase: Phase = "opening";
  fault: Fault | undefined;
  /** There while `phase` is `open` and after a close. */
  private theLog: Log | undefined;
  readonly queue: SerialQueue;
  unsynced = new UnsyncedFiles(0);
  highWatermark = new HighWatermark(0, 0);
  readonly acknowledgements: Acknowledgements;
  /** Undefined while no batch is traced. */
  timing: Timing | undefined;
  readonly queuedWrites = new QueuedWrites();
  /** Set while its data directory hangs. */
  diskHangs = false;
  readonly deletions = new Deletions();
  readonly followerAnswers = new FollowerAnswers();
  readonly verifications = new Verifications();
  readonly watches: Watches;
  readonly logWatches: LogWatches;
  watchesTurnAsked = false;
  flushTimerRunning = false;
  /** When the in-sync set is looked at again. */
  isrDueMs = Infinity;
  /** The controller has not answered the last proposal yet. */
  isrAsked = false;
  recoveryPointTimerRunning = false;
  transactionTimerRunning = false;
  fullSegmentsNoted = false;
  readFaultsLogged = 0;
  /** Since the last append that fitted. */
  diskFullLogged = false;
  /** When the broker was last told that records don't fit. */
  noRoomToldMs = -Infinity;
  /** There was no room to open it at first. */
  isLate = false;
  /** Whoever came before the log was open, in the order of arrival. */
  held: (() => void)[] = [];
  closedClean = false;
  isCompacting = false;
  readonly compactionEnd = newSignal();
  /** Its log cannot be compacted, and why has been told. */
  uncleanable = false;
  /** A deletion has moved the log start, and a crash may still undo it. */
  logStartUnkept = false;
  /** The log has been cut, and the checkpoint files may still tell of more than it has. */
  cutUnkept = false;
  /** It came due while the log was being compacted. */
  retentionWaits = false;
  /** Segments that it has removed so far; 0: it is not under way. */
  segmentsRemoved = 0;
  isSyncingNames = false;

  constructor(settings: PartitionSettings, out: PartitionOutbox, environment: Environment) {
    const { topicName, index, logDirectory } = settings;
    this.settings = settings;
    this.out = out;
    this.environment = environment;
    this.directory = `${logDirectory}/${topicName}-${index}`;
    this.config = settings.config;
    this.role = settings.role;
    this.queue = new SerialQueue(out);
    this.acknowledgements = new Acknowledgements(out, RequestMemory.of(environment));
    this.watches = new Watches(out, out.self.key);
    this.logWatches = new LogWatches(out, out.self.key);
  }

  get leaderEpoch(): number {
    return this.role.leaderEpoch;
  }

  get log(): Log {
    return this.theLog!;
  }

  get hasLog(): boolean {
    return this.theLog !== undefined;
  }

  /** Everything in it is on disk. */
  logOpened(log: Log): void {
    this.theLog = log;
    this.unsynced = new UnsyncedFiles(log.logEndOffset);
    // What we knew of it may be old, but never too much.
    const known = Math.max(this.settings.highWatermark, log.logStartOffset);
    this.highWatermark = new HighWatermark(Math.min(known, log.logEndOffset), 0);
  }

  openLater(delayMs: number): void {
    this.out.startTimer("open", delayMs, "openDue", {});
  }

  get heldIsFull(): boolean {
    return this.held.length >= HELD_MAX;
  }

  /** It will serve clients or refuse them, and does not know yet. */
  get isUndecided(): boolean {
    if (this.phase === "opening") return true;
    return this.phase === "open" && this.role.leads && this.leading === undefined;
  }

  /** Whoever waits for something that will not happen now, at this node or at all, hears why. */
  refuseWaiting(errorCode: ErrorCode): void {
    const { out } = this;
    this.acknowledgements.refuseEverybody(errorCode);
    this.verifications.refuseAll(errorCode);
    for (const replyTo of this.deletions.takeAll()) {
      out.reply(replyTo, refusals.deleteRecords(errorCode));
    }
    for (const replyTo of this.followerAnswers.takeAll()) {
      out.reply(replyTo, refusals.replicate(errorCode));
    }
    this.watches.endAll(errorCode);
    this.logWatches.endAll(this.leaderEpoch, errorCode);
  }

  letIn(): void {
    const { held } = this;
    this.held = [];
    for (const again of held) again();
  }

  /** Up to where records may be served: after a fault only what is surely on disk. */
  servedEnd(readCommitted: boolean): number {
    const end = readCommitted ? this.lastStableOffset : this.highWatermark.offset;
    return this.fault === undefined ? end : Math.min(end, this.durableEnd);
  }

  get lastStableOffset(): number {
    return this.log.lastStableOffset(this.highWatermark.offset);
  }

  /** Everything below is on disk, and so are the names of the files that it is in. */
  get durableEnd(): number {
    return Math.min(this.unsynced.durableEnd, this.log.namedEnd);
  }

  /** Why no client may change anything; NONE when one may. */
  get writeError(): ErrorCode {
    if (this.phase === "removed") return ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
    if (this.fault !== undefined) return ErrorCode.KAFKA_STORAGE_ERROR;
    return this.leading === undefined ? ErrorCode.NOT_LEADER_OR_FOLLOWER : ErrorCode.NONE;
  }

  /** Why clients are not served; NONE while the partition is open and leads. */
  get serveError(): ErrorCode {
    switch (this.phase) {
      case "open":
        return this.leading === undefined ? ErrorCode.NOT_LEADER_OR_FOLLOWER : ErrorCode.NONE;
      case "removed":
        return ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
      case "failed":
        return ErrorCode.KAFKA_STORAGE_ERROR;
      default:
        return ErrorCode.NOT_LEADER_OR_FOLLOWER;
    }
  }
}

/** KIP-320: a client that names an epoch must name ours (`Partition.checkCurrentLeaderEpoch`). */
export function leaderEpochError(p: PartitionState, currentLeaderEpoch: number): ErrorCode {
  if (currentLeaderEpoch === -1 || currentLeaderEpoch === p.leaderEpoch) return ErrorCode.NONE;
  return currentLeaderEpoch < p.leaderEpoch
    ? ErrorCode.FENCED_LEADER_EPOCH
    : ErrorCode.UNKNOWN_LEADER_EPOCH;
}
