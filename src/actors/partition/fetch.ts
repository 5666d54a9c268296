// Serves reads from a leader's log: fetches by consumers and followers, and offset lookups. Reads
// bypass the write queue.
//
// Batches are returned exactly as stored. The first one contains the requested offset, so it may
// start with earlier records, which clients skip.
//
// Hot path.

import type { Fault } from "../../../protocol/src/base/outcome.ts";
import { ErrorCode } from "../../../protocol/src/kafka/error-codes.ts";
import type { Lease } from "../../base/lease.ts";
import { noBytes } from "../../base/lease.ts";
import type { Routine } from "../../runtime/routine.ts";
import { attempt } from "../../runtime/routine.ts";
import type { EpochEnd } from "../../storage/log/leader-epochs.ts";
import type { OffsetAtTime } from "../../storage/log/types.ts";
import type { Log } from "../../storage/log.ts";
import type { Flusher } from "./flusher.ts";
import type { Leader } from "./leader.ts";
import type { FetchArgs, FetchReply, ReplicaFetchReply } from "./messages.ts";
import { errorReplies } from "./messages.ts";
import type { ArgsOf, Replica, ReplyOf } from "./replica.ts";
import { offsetsOf } from "./watches.ts";

/** Without a limit, a damaged segment would log a line for every poll of every consumer. */
const READ_ERRORS_LOGGED_MAX = 10;

/** ListOffsets timestamps that name a position instead of a time. */
const SpecialTimestamp = {
  LATEST: -1,
  EARLIEST: -2,
  /** KIP-734 */
  MAX_TIMESTAMP: -3,
  /** KIP-405 */
  EARLIEST_LOCAL: -4,
  /** KIP-1005 */
  LATEST_TIERED: -5,
  /** KIP-1023 */
  EARLIEST_PENDING_UPLOAD: -6,
} as const;

/** The first ListOffsets version that supports each special timestamp. */
const SINCE_VERSION: ReadonlyMap<number, number> = new Map([
  [SpecialTimestamp.LATEST, 1],
  [SpecialTimestamp.EARLIEST, 1],
  [SpecialTimestamp.MAX_TIMESTAMP, 7],
  [SpecialTimestamp.EARLIEST_LOCAL, 8],
  [SpecialTimestamp.LATEST_TIERED, 9],
  [SpecialTimestamp.EARLIEST_PENDING_UPLOAD, 11],
]);

export class Reader {
  private readonly replica: Replica;
  private readonly flusher: Flusher;
  private readonly leader: Leader;
  private readErrorsLogged = 0;

  constructor(replica: Replica, flusher: Flusher, leader: Leader) {
    this.replica = replica;
    this.flusher = flusher;
    this.leader = leader;
  }

  // ------------------------------------------------------------ consumers

  fetch(args: FetchArgs, replyTo: ReplyOf<"fetch">): void {
    const { log, out, fault } = this.replica;
    const { fetchOffset } = args;
    // Fetch treats every negative epoch as absent (`FetchRequest.optionalEpoch`). Other APIs only
    // treat -1 so.
    const error = this.replica.leaderEpochError(Math.max(args.currentLeaderEpoch, -1));
    if (error !== ErrorCode.NONE) return out.reply(replyTo, errorReplies.fetch(error));
    // A client whose log has diverged must truncate before it continues (KIP-595).
    const divergingEpoch = findDivergence(log, args.lastFetchedEpoch, fetchOffset);
    if (divergingEpoch === "unknown" || isOutOfRange(log, fetchOffset, divergingEpoch)) {
      return out.reply(replyTo, errorReplies.fetch(ErrorCode.OFFSET_OUT_OF_RANGE));
    }
    if (divergingEpoch !== undefined) {
      return out.reply(replyTo, { ...this.emptyFetchReply(args), divergingEpoch });
    }
    const end = this.readableEnd(args.readCommitted);
    if (fetchOffset < end) return out.run(this.readForConsumer(args, end, replyTo));
    if (fault !== undefined) {
      return out.reply(replyTo, errorReplies.fetch(ErrorCode.KAFKA_STORAGE_ERROR));
    }
    out.reply(replyTo, this.emptyFetchReply(args));
  }

  /** After a disk error, only records that are known to be on disk are served. */
  private readableEnd(readCommitted: boolean): number {
    const { replica } = this;
    const end = readCommitted ? replica.lastStableOffset : replica.highWatermark.offset;
    return replica.fault === undefined ? end : Math.min(end, this.flusher.durableEnd);
  }

  private *readForConsumer(args: FetchArgs, end: number, replyTo: ReplyOf<"fetch">): Routine<void> {
    const { log, out, lastStableOffset } = this.replica;
    // Capture these before the read. With later values, the fetcher would miss the wake-up for
    // newer records.
    const highWatermark = this.replica.highWatermark.offset;
    const { fetchOffset, maxBytes, wholeFirstBatch, readCommitted } = args;
    const read = yield* attempt(log.read(fetchOffset, maxBytes, end, wholeFirstBatch));
    if (!read.ok) return out.reply(replyTo, errorReplies.fetch(this.readError(fetchOffset, read)));
    let aborted: FetchReply["abortedTransactions"] = null;
    if (readCommitted) {
      const found = yield* attempt(log.abortedAmong(fetchOffset, read.value));
      if (!found.ok)
        return out.reply(replyTo, errorReplies.fetch(this.readError(fetchOffset, found)));
      aborted = found.value;
    }
    out.reply(replyTo, this.fetchReply(highWatermark, lastStableOffset, read.value, aborted));
  }

  private emptyFetchReply({ readCommitted }: FetchArgs): FetchReply {
    const { highWatermark, lastStableOffset } = this.replica;
    const aborted = readCommitted ? [] : null;
    return this.fetchReply(highWatermark.offset, lastStableOffset, noBytes, aborted);
  }

  private fetchReply(
    highWatermark: number,
    lastStableOffset: number,
    records: Lease,
    abortedTransactions: FetchReply["abortedTransactions"],
  ): FetchReply {
    return {
      errorCode: ErrorCode.NONE,
      highWatermark,
      lastStableOffset,
      logStartOffset: this.replica.log.logStartOffset,
      records,
      divergingEpoch: null,
      abortedTransactions,
    };
  }

  // ------------------------------------------------------------ followers

  /**
   * Reads up to the log end. A fetch doesn't acknowledge anything: followers do that with
   * `replicaAt`.
   */
  replicaFetch(args: ArgsOf<"replicaFetch">, replyTo: ReplyOf<"replicaFetch">): void {
    const { replica } = this;
    const { leadership, log, out } = replica;
    const { brokerId, leaderEpoch, offset, lastEpoch } = args;
    const error = replica.serveError || replica.leaderEpochError(leaderEpoch) || replica.writeError;
    if (error !== ErrorCode.NONE || leadership?.followerOf(brokerId) === undefined) {
      return out.reply(
        replyTo,
        errorReplies.replicaFetch(error || ErrorCode.NOT_LEADER_OR_FOLLOWER),
      );
    }
    const divergence = findDivergence(log, lastEpoch, offset);
    if (divergence === "unknown" || isOutOfRange(log, offset, divergence)) {
      const errorCode = ErrorCode.OFFSET_OUT_OF_RANGE;
      return out.reply(replyTo, { ...this.replicaReply(noBytes), errorCode });
    }
    if (divergence !== undefined || offset === log.logEndOffset) {
      const divergingEpoch = divergence ?? null;
      return out.reply(replyTo, { ...this.replicaReply(noBytes), divergingEpoch });
    }
    const mayUseMemory = replyTo.worker === out.workerIndex && leadership.areAllInSync;
    const records = mayUseMemory ? this.leader.batchInMemory(offset) : undefined;
    if (records !== undefined) return out.reply(replyTo, this.replicaReply(records));
    out.run(this.readForFollower(args, replyTo));
  }

  private *readForFollower(
    { offset, maxBytes }: ArgsOf<"replicaFetch">,
    replyTo: ReplyOf<"replicaFetch">,
  ): Routine<void> {
    const { leadership, log, out } = this.replica;
    const read = yield* attempt(log.read(offset, maxBytes, log.logEndOffset, true));
    // After a change of leader, the batches that were read may have been truncated.
    if (this.replica.leadership !== leadership) {
      const errorCode = this.replica.serveError || ErrorCode.FENCED_LEADER_EPOCH;
      return out.reply(replyTo, errorReplies.replicaFetch(errorCode));
    }
    if (!read.ok) {
      const errorCode = this.readError(offset, read);
      return out.reply(replyTo, { ...this.replicaReply(noBytes), errorCode });
    }
    out.reply(replyTo, this.replicaReply(read.value));
  }

  private replicaReply(records: Lease): ReplicaFetchReply {
    return { errorCode: ErrorCode.NONE, records, divergingEpoch: null, ...offsetsOf(this.replica) };
  }

  // ------------------------------------------------------------ steps for both

  private readError(fetchOffset: number, { fault, detail }: Fault): ErrorCode {
    const { log, out, directory } = this.replica;
    // Retention or DeleteRecords may have run during the read.
    if (fetchOffset < log.logStartOffset) return ErrorCode.OFFSET_OUT_OF_RANGE;
    if (this.readErrorsLogged < READ_ERRORS_LOGGED_MAX) {
      this.readErrorsLogged += 1;
      const fields = { directory, fetchOffset, fault, detail };
      out.log("error", "cannot read records of a partition", fields);
    }
    if (fault === "refused") return ErrorCode.OFFSET_OUT_OF_RANGE;
    return fault === "corrupt" ? ErrorCode.CORRUPT_MESSAGE : ErrorCode.KAFKA_STORAGE_ERROR;
  }

  // ------------------------------------------------------------ offset lookups

  listOffset(args: ArgsOf<"listOffset">, replyTo: ReplyOf<"listOffset">): void {
    const { log, out, leaderEpoch } = this.replica;
    const { timestamp, currentLeaderEpoch, version, readCommitted } = args;
    const reject = (errorCode: ErrorCode): void =>
      out.reply(replyTo, errorReplies.listOffset(errorCode));
    const reply = (offset: number, epoch: number): void =>
      out.reply(replyTo, { errorCode: ErrorCode.NONE, timestamp: -1, offset, leaderEpoch: epoch });

    const sinceVersion = timestamp < 0 ? SINCE_VERSION.get(Number(timestamp)) : 0;
    if (sinceVersion === undefined || version < sinceVersion) {
      return reject(ErrorCode.UNSUPPORTED_VERSION);
    }
    const epochError = this.replica.leaderEpochError(currentLeaderEpoch);
    if (epochError !== ErrorCode.NONE) return reject(epochError);
    const endError = this.logEndError(version);
    switch (timestamp) {
      case SpecialTimestamp.LATEST:
        if (endError !== ErrorCode.NONE) return reject(endError);
        return reply(this.readableEnd(readCommitted), leaderEpoch);
      case SpecialTimestamp.EARLIEST:
      case SpecialTimestamp.EARLIEST_LOCAL:
        return reply(log.logStartOffset, log.epochs.epochFor(log.logStartOffset));
      // Gofka has no tiered storage.
      case SpecialTimestamp.LATEST_TIERED:
      case SpecialTimestamp.EARLIEST_PENDING_UPLOAD:
        return reply(-1, -1);
      case SpecialTimestamp.MAX_TIMESTAMP: {
        if (endError !== ErrorCode.NONE) return reject(endError);
        const search = log.maxTimestamp(this.readableEnd(readCommitted));
        return out.run(this.searchByTime(search, version, replyTo));
      }
      default: {
        const search = log.offsetForTimestamp(timestamp, this.readableEnd(readCommitted));
        return out.run(this.searchByTime(search, version, replyTo));
      }
    }
  }

  /**
   * Returns an error if the end of the log is uncertain. After a disk error, unsynced records may
   * be lost. And until a new leader's high watermark reaches its epoch, it may trail the previous
   * leader's (KIP-207).
   */
  private logEndError(version: number): ErrorCode {
    const { fault, leadership, highWatermark } = this.replica;
    if (fault !== undefined) return ErrorCode.KAFKA_STORAGE_ERROR;
    if (leadership === undefined || highWatermark.offset >= leadership.epochStart) {
      return ErrorCode.NONE;
    }
    return version >= 5 ? ErrorCode.OFFSET_NOT_AVAILABLE : ErrorCode.LEADER_NOT_AVAILABLE;
  }

  private *searchByTime(
    search: Routine<OffsetAtTime | null>,
    version: number,
    replyTo: ReplyOf<"listOffset">,
  ): Routine<void> {
    const { out, directory } = this.replica;
    const found = yield* attempt(search);
    if (!found.ok) {
      const { fault, detail } = found;
      out.log("error", "cannot look up an offset by timestamp", { directory, fault, detail });
      const error = fault === "corrupt" ? ErrorCode.CORRUPT_MESSAGE : ErrorCode.KAFKA_STORAGE_ERROR;
      return out.reply(replyTo, errorReplies.listOffset(error));
    }
    // Finding no record isn't an error in itself: the offset and timestamp are -1.
    if (found.value === null) {
      return out.reply(replyTo, errorReplies.listOffset(this.logEndError(version)));
    }
    out.reply(replyTo, { errorCode: ErrorCode.NONE, ...found.value });
  }

  /** Returns where a leader epoch ended, so that a client can detect a truncation (KIP-320). */
  offsetForLeaderEpoch(
    { leaderEpoch, currentLeaderEpoch }: ArgsOf<"offsetForLeaderEpoch">,
    replyTo: ReplyOf<"offsetForLeaderEpoch">,
  ): void {
    const { log, out } = this.replica;
    const errorCode = this.replica.leaderEpochError(currentLeaderEpoch);
    if (errorCode !== ErrorCode.NONE) {
      return out.reply(replyTo, errorReplies.offsetForLeaderEpoch(errorCode));
    }
    // The current epoch ends at the log end, even if it has no records yet.
    const { epoch, endOffset } =
      leaderEpoch === this.replica.leaderEpoch
        ? { epoch: leaderEpoch, endOffset: log.logEndOffset }
        : log.epochs.endOffsetFor(leaderEpoch, log.logEndOffset);
    out.reply(replyTo, { errorCode, leaderEpoch: epoch, endOffset });
  }
}

/**
 * Returns where a fetcher's log diverges from this one, or undefined if they match up to `offset`.
 * `lastEpoch` is the epoch of the fetcher's last record (Kafka's `Partition.readRecords`).
 */
function findDivergence(
  log: Log,
  lastEpoch: number,
  offset: number,
): EpochEnd | "unknown" | undefined {
  if (lastEpoch < 0) return undefined;
  const { epoch, endOffset } = log.epochs.endOffsetFor(lastEpoch, log.logEndOffset);
  if (epoch < 0 || endOffset < 0) return "unknown";
  return epoch >= lastEpoch && endOffset >= offset ? undefined : { epoch, endOffset };
}

/**
 * A fetcher that has diverged may be past the log end. It gets the diverging epoch instead of an
 * error.
 */
function isOutOfRange(log: Log, offset: number, divergence: EpochEnd | undefined): boolean {
  return offset < log.logStartOffset || (divergence === undefined && offset > log.logEndOffset);
}
