// Reading: everything a consumer's fetch may meet, from the epoch it names to the bytes it gets.
// Batches are handed out as they lie in the file; the first one is that which holds the offset asked
// for, so records before it may come along and clients pass them over.

import type { Fault } from "../../../../protocol/src/base/outcome.ts";
import { ErrorCode } from "../../../../protocol/src/kafka/error-codes.ts";
import type { ReplyTo } from "../../../runtime/actor.ts";
import type { Routine } from "../../../runtime/routine.ts";
import { attempt, exchange } from "../../../runtime/routine.ts";
import type { EpochEnd } from "../../../storage/log/leader-epochs.ts";
import type { FetchArgs, FetchReply } from "../messages.ts";
import { fetchRefusal } from "../refusals.ts";
import type { PartitionState, ReplyOf } from "../state.ts";
import { leaderEpochError } from "../state.ts";

type Moved = Required<Pick<FetchReply, "records" | "hasMoved">>;

const noRecords = new Uint8Array(0);
/** One line per fault would be one per poll of every consumer. */
const READ_FAULTS_LOGGED_MAX = 10;

export function fetch(p: PartitionState, args: FetchArgs, replyTo: ReplyOf<"fetch">): void {
  // Any epoch below 0 is none here (`FetchRequest.optionalEpoch`), elsewhere only -1 is.
  const error = leaderEpochError(p, Math.max(args.currentLeaderEpoch, -1));
  if (error !== ErrorCode.NONE) return p.out.reply(replyTo, fetchRefusal(error));
  const diverging = divergingEpoch(p, args);
  if (diverging !== undefined) return p.out.reply(replyTo, diverging);
  const { fetchOffset } = args;
  if (fetchOffset < p.log.logStartOffset || fetchOffset > p.log.logEndOffset) {
    return p.out.reply(replyTo, fetchRefusal(ErrorCode.OFFSET_OUT_OF_RANGE));
  }
  const end = p.servedEnd(args.readCommitted);
  if (fetchOffset < end) return p.out.run(readRecords(p, args, end, replyTo));
  if (p.fault !== undefined) {
    return p.out.reply(replyTo, fetchRefusal(ErrorCode.KAFKA_STORAGE_ERROR));
  }
  // At the end, or between it and what is not yet visible: nothing to read is no error.
  p.out.reply(replyTo, nothingToRead(p, args));
}

/**
 * KIP-595: the client has records of an epoch that our log does not have up to there; it must cut
 * back before it may go on (`Partition.readRecords`).
 */
function divergingEpoch(p: PartitionState, args: FetchArgs): FetchReply | undefined {
  const { lastFetchedEpoch, fetchOffset } = args;
  const parted = partingPoint(p, lastFetchedEpoch, fetchOffset);
  if (parted === undefined) return undefined;
  if (parted === "unknown" || fetchOffset < p.log.logStartOffset) {
    return fetchRefusal(ErrorCode.OFFSET_OUT_OF_RANGE);
  }
  return { ...nothingToRead(p, args), divergingEpoch: parted };
}

/** Where our log and one whose last record before `offset` is of `lastEpoch` part; undefined: not before there. */
export function partingPoint(
  { log }: PartitionState,
  lastEpoch: number,
  offset: number,
): EpochEnd | "unknown" | undefined {
  if (lastEpoch < 0) return undefined;
  const { epoch, endOffset } = log.epochs.endOffsetFor(lastEpoch, log.logEndOffset);
  if (epoch < 0 || endOffset < 0) return "unknown";
  return epoch >= lastEpoch && endOffset >= offset ? undefined : { epoch, endOffset };
}

function* readRecords(
  p: PartitionState,
  args: FetchArgs,
  end: number,
  replyTo: ReplyOf<"fetch">,
): Routine<void> {
  // Before it is read: who is told of more than he gets waits for it in vain.
  const highWatermark = p.highWatermark.offset;
  const { lastStableOffset } = p;
  const { fetchOffset, maxBytes, wholeFirstBatch, readCommitted } = args;
  const read = yield* attempt(p.log.read(fetchOffset, maxBytes, end, wholeFirstBatch));
  if (!read.ok) return p.out.reply(replyTo, fetchRefusal(readError(p, fetchOffset, read)));
  let aborted: FetchReply["abortedTransactions"] = null;
  if (readCommitted) {
    const found = yield* attempt(p.log.abortedAmong(fetchOffset, read.value));
    if (!found.ok) return p.out.reply(replyTo, fetchRefusal(readError(p, fetchOffset, found)));
    aborted = found.value;
  }
  const reply = fetched(p, highWatermark, lastStableOffset, read.value, aborted);
  if (staysHere(p, replyTo, read.value)) return p.out.reply(replyTo, reply);
  p.out.reply(replyTo, { ...reply, ...(yield* moved(p, read.value)) });
}

export function staysHere(
  p: PartitionState,
  { worker }: ReplyTo<unknown>,
  records: Uint8Array,
): boolean {
  return worker === p.out.workerIndex || records.length === 0;
}

/** To another worker they move with their buffer, which must then be the reply's alone. */
export function* moved(p: PartitionState, read: Uint8Array): Routine<Moved> {
  const records = p.log.isShared(read) ? yield* exchange(read) : read;
  p.out.giveAway(records.buffer as ArrayBuffer);
  return { records, hasMoved: true };
}

function nothingToRead(p: PartitionState, { readCommitted }: FetchArgs): FetchReply {
  const aborted = readCommitted ? [] : null;
  return fetched(p, p.highWatermark.offset, p.lastStableOffset, noRecords, aborted);
}

function fetched(
  p: PartitionState,
  highWatermark: number,
  lastStableOffset: number,
  records: Uint8Array,
  abortedTransactions: FetchReply["abortedTransactions"],
): FetchReply {
  return {
    errorCode: ErrorCode.NONE,
    highWatermark,
    lastStableOffset,
    logStartOffset: p.log.logStartOffset,
    records,
    divergingEpoch: null,
    abortedTransactions,
  };
}

export function readError(p: PartitionState, fetchOffset: number, fault: Fault): ErrorCode {
  // Retention or DeleteRecords may have run between two steps of the read.
  if (fetchOffset < p.log.logStartOffset) return ErrorCode.OFFSET_OUT_OF_RANGE;
  if (p.readFaultsLogged < READ_FAULTS_LOGGED_MAX) {
    p.readFaultsLogged += 1;
    p.out.log("error", "cannot read records of a partition", {
      directory: p.directory,
      fetchOffset,
      fault: fault.fault,
      detail: fault.detail,
    });
  }
  if (fault.fault === "refused") return ErrorCode.OFFSET_OUT_OF_RANGE;
  return fault.fault === "corrupt" ? ErrorCode.CORRUPT_MESSAGE : ErrorCode.KAFKA_STORAGE_ERROR;
}
