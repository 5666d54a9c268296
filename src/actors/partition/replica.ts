// This node's copy of a partition: its log, role, high watermark and health. Every other part of
// the partition actor reads these, and changes them only through the methods here.

import type { Fault, FaultCode, Outcome } from "../../../protocol/src/base/outcome.ts";
import { ErrorCode } from "../../../protocol/src/kafka/error-codes.ts";
import type { TopicSettings } from "../../config/topic-config.ts";
import type { Cast, Environment, Outbox, ReplyTo } from "../../runtime/actor.ts";
import { SerialQueue } from "../../runtime/serial-queue.ts";
import type { Log } from "../../storage/log.ts";
import { brokerRef } from "../broker/messages.ts";
import type { IsrOutcome, IsrProposal } from "../replication/messages.ts";
import { Leadership } from "./leadership.ts";
import type { LeaderRole, PartitionProtocol, PartitionSettings, Role } from "./messages.ts";

type Signal = Cast<Record<string, never>>;

/** Messages that a partition sends to itself: timers, and replies to its own calls. */
type PartitionEvents = {
  openDue: Signal;
  syncAnswered: Cast<{
    outcome: Outcome<Outcome<null>>;
    context: { readonly path: string; readonly end: number };
  }>;
  namesSynced: Cast<{ outcome: Outcome<void>; context: Record<string, never> }>;
  /** Every segment except the active one is on disk. */
  segmentsSynced: Signal;
  flushDue: Signal;
  recoveryPointDue: Signal;
  watchesDue: Signal;
  retentionDue: Signal;
  unlinkDue: Signal;
  producerExpiryDue: Signal;
  transactionsDue: Signal;
  isrDue: Signal;
  isrAnswered: Cast<{ outcome: Outcome<IsrOutcome>; context: IsrProposal }>;
};
export type Self = PartitionProtocol & PartitionEvents;
export type PartitionOutbox = Outbox<Self>;
export type ArgsOf<K extends keyof Self> = Self[K]["args"];
export type ReplyOf<K extends keyof PartitionProtocol> = ReplyTo<PartitionProtocol[K]["reply"]>;

/**
 * `failed` means that the log couldn't be opened. A disk error after that leaves the replica `open`
 * with a `fault`: it serves the records that are known to be on disk, and takes no writes until the
 * next start.
 */
export type Phase = "opening" | "open" | "failed" | "closed" | "removed";

const DISK_FULL_REPORT_INTERVAL_MS = 1_000;

export class Replica {
  readonly settings: PartitionSettings;
  readonly out: PartitionOutbox;
  readonly environment: Environment;
  readonly directory: string;
  /** The write queue. Every change to the log runs in it, one at a time. Reads bypass it. */
  readonly queue: SerialQueue;
  readonly #onFailure: (fault: Fault, during: string) => void;

  #config: TopicSettings;
  #role: Role;
  #leadership: Leadership | undefined;
  #phase: Phase = "opening";
  #fault: Fault | undefined;
  #log: Log | undefined;
  #highWatermark = new HighWatermark(0, 0);
  #hasLoggedFull = false;
  #diskFullReportedMs = -Infinity;

  /** Calls `onFailure` once, on the first disk error after the log has opened. */
  constructor(
    settings: PartitionSettings,
    out: PartitionOutbox,
    environment: Environment,
    onFailure: (fault: Fault, during: string) => void,
  ) {
    this.settings = settings;
    this.out = out;
    this.environment = environment;
    this.directory = `${settings.logDirectory}/${settings.topicName}-${settings.index}`;
    this.queue = new SerialQueue(out);
    this.#onFailure = onFailure;
    this.#config = settings.config;
    this.#role = settings.role;
  }

  // ------------------------------------------------------------ phase and log

  get phase(): Phase {
    return this.#phase;
  }

  get hasLog(): boolean {
    return this.#log !== undefined;
  }

  /** Only valid if `hasLog` is true. */
  get log(): Log {
    return this.#log!;
  }

  markOpen(log: Log): void {
    this.#log = log;
    this.#phase = "open";
    // The checkpointed high watermark can be stale, but it's never too high.
    const checkpointed = Math.max(this.settings.highWatermark, log.logStartOffset);
    this.resetHighWatermark(Math.min(checkpointed, log.logEndOffset));
  }

  markOpenFailed(fault: Fault): void {
    this.#phase = "failed";
    this.#fault = fault;
  }

  markReopening(): void {
    this.#phase = "opening";
    this.#fault = undefined;
  }

  markClosed(): void {
    this.#phase = "closed";
  }

  markRemoved(): void {
    this.#phase = "removed";
  }

  // ------------------------------------------------------------ config and role

  get config(): TopicSettings {
    return this.#config;
  }

  setConfig(config: TopicSettings): void {
    this.#config = config;
  }

  /** The role in the latest metadata. The log takes it on later, in the write queue. */
  get role(): Role {
    return this.#role;
  }

  get leaderEpoch(): number {
    return this.#role.leaderEpoch;
  }

  setRole(role: Role): void {
    this.#role = role;
  }

  /** Set while this replica acts as the leader. Each leader epoch gets a new object. */
  get leadership(): Leadership | undefined {
    return this.#leadership;
  }

  startLeading(role: LeaderRole): Leadership {
    this.#leadership = new Leadership(role, this.settings, this.log.logEndOffset, this.environment);
    return this.#leadership;
  }

  stopLeading(): void {
    this.#leadership = undefined;
  }

  // ------------------------------------------------------------ high watermark

  get highWatermark(): HighWatermark {
    return this.#highWatermark;
  }

  get lastStableOffset(): number {
    return this.log.lastStableOffset(this.#highWatermark.offset);
  }

  /** The only way to move the high watermark back, as a truncation must. */
  resetHighWatermark(offset: number, bytes = 0): void {
    this.#highWatermark = new HighWatermark(offset, bytes);
  }

  // ------------------------------------------------------------ errors for clients

  /** NONE if the replica is open and is the leader. */
  get serveError(): ErrorCode {
    switch (this.#phase) {
      case "open":
        return this.#leadership === undefined ? ErrorCode.NOT_LEADER_OR_FOLLOWER : ErrorCode.NONE;
      case "removed":
        return ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
      case "failed":
        return ErrorCode.KAFKA_STORAGE_ERROR;
      default:
        return ErrorCode.NOT_LEADER_OR_FOLLOWER;
    }
  }

  /** NONE if clients may write. */
  get writeError(): ErrorCode {
    if (this.#phase === "removed") return ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
    if (this.#fault !== undefined) return ErrorCode.KAFKA_STORAGE_ERROR;
    return this.#leadership === undefined ? ErrorCode.NOT_LEADER_OR_FOLLOWER : ErrorCode.NONE;
  }

  /**
   * A request that names a leader epoch must name the current one (KIP-320). -1 skips the check.
   */
  leaderEpochError(requested: number): ErrorCode {
    if (requested === -1 || requested === this.leaderEpoch) return ErrorCode.NONE;
    return requested < this.leaderEpoch
      ? ErrorCode.FENCED_LEADER_EPOCH
      : ErrorCode.UNKNOWN_LEADER_EPOCH;
  }

  // ------------------------------------------------------------ disk errors

  get fault(): Fault | undefined {
    return this.#fault;
  }

  /** Open, and without a disk error. */
  get isHealthy(): boolean {
    return this.#phase === "open" && this.#fault === undefined;
  }

  /**
   * Stops all writes, syncs and acknowledgements until the node restarts. After a failed sync it's
   * unknown which writes reached the disk, and a retry could wrongly report success.
   */
  fail(fault: Fault, during: string): void {
    if (this.#fault !== undefined) return;
    this.#fault = fault;
    this.#onFailure(fault, during);
  }

  /**
   * Fails the replica, unless the disk is only full: then the batch is rolled back and the next may
   * fit.
   */
  appendFailed(fault: Fault, diskFullMessage: string): void {
    if (!isDiskFull(fault)) return this.fail(fault, "append");
    this.reportDiskFull();
    this.logFullOnce("error", diskFullMessage);
  }

  appendSucceeded(): void {
    this.#hasLoggedFull = false;
  }

  /** Logs at most one line until an append succeeds again. */
  logFullOnce(level: "warn" | "error", message: string): void {
    if (this.#hasLoggedFull) return;
    this.#hasLoggedFull = true;
    this.out.log(level, message, { directory: this.directory });
  }

  /** Fails the replica, unless the disk is only full. */
  maintenanceFailed(fault: Fault, during: string): void {
    if (!isDiskFull(fault)) return this.fail(fault, during);
    const fields = { directory: this.directory, during, detail: fault.detail };
    this.out.log("warn", "log maintenance failed and will be retried", fields);
  }

  /** Rate-limited, because every rejected batch calls it. */
  reportDiskFull(): void {
    const nowMs = this.environment.monotonicMs();
    if (nowMs - this.#diskFullReportedMs < DISK_FULL_REPORT_INTERVAL_MS) return;
    this.#diskFullReportedMs = nowMs;
    const { logDirectory } = this.settings;
    this.out.tell(brokerRef(this.out.workerIndex), "noRoom", { logDirectory });
  }

  /** If the device may be at fault, asks the broker to check the whole data directory. */
  reportDeviceFault({ fault }: Fault): void {
    if (!deviceFaults.has(fault)) return;
    const { logDirectory } = this.settings;
    this.out.tell(brokerRef(this.out.workerIndex), "deviceFailed", { logDirectory });
  }

  /** Has the controller stop treating this replica as in sync or eligible to lead. */
  reportFailed(): void {
    this.out.tell(brokerRef(this.out.workerIndex), "replicaFailed", { key: this.out.self.key });
  }
}

/**
 * Errors that a bad request or one damaged file can't explain. EINVAL also covers unknown error
 * codes.
 */
const deviceFaults: ReadonlySet<FaultCode> = new Set([
  "EIO",
  "EROFS",
  "EACCES",
  "ENOENT",
  "EINVAL",
]);

/**
 * A full disk is the only error that a partition retries. The runtime retries other transient
 * errors, such as running out of file descriptors, before an actor sees them.
 */
export function isDiskFull({ fault }: Fault): boolean {
  return fault === "ENOSPC";
}

/** Past positions to keep. Watchers are rarely further behind than this. */
const MARKS_MAX = 64;

type Mark = { readonly end: number; readonly bytes: number };

/**
 * The offset up to which consumers may read, with a running byte count for the `min.bytes` of
 * parked fetches. The bytes since an offset are exact for recent offsets and overestimated for old
 * ones, so a fetch may wake up early but never late.
 */
export class HighWatermark {
  private marks: Mark[];

  constructor(end: number, bytes: number) {
    this.marks = [{ end, bytes }];
  }

  get offset(): number {
    return this.marks.at(-1)!.end;
  }

  /** Total bytes made visible. Only differences are meaningful. */
  get bytes(): number {
    return this.marks.at(-1)!.bytes;
  }

  /** Returns false if `end` isn't past the current offset. */
  advance(end: number, addedBytes: number): boolean {
    if (end <= this.offset) return false;
    this.marks.push({ end, bytes: this.bytes + addedBytes });
    if (this.marks.length >= MARKS_MAX * 2) this.marks = this.marks.slice(MARKS_MAX);
    return true;
  }

  /** The byte count at `offset`, rounded up to a known position. */
  bytesUpTo(offset: number): number {
    let { bytes } = this;
    for (let i = this.marks.length - 1; i >= 0 && this.marks[i]!.end >= offset; i--) {
      bytes = this.marks[i]!.bytes;
    }
    return bytes;
  }

  /** The byte count at `offset`, rounded down to a known position. */
  bytesAt(offset: number): number {
    for (let i = this.marks.length - 1; i >= 0; i--) {
      if (this.marks[i]!.end <= offset) return this.marks[i]!.bytes;
    }
    return 0;
  }
}
