// The life of a produced batch: checked, held against what its producer sent before, stamped with its
// offset and our leader epoch in place, appended. When it counts is said in commit.ts.
//
// Hot.

import type { Fault, Outcome } from "../../../../protocol/src/base/outcome.ts";
import { isInternalTopic } from "../../../metadata/topic-names.ts";
import { ErrorCode } from "../../../../protocol/src/kafka/error-codes.ts";
import type { Timestamp } from "../../../../protocol/src/kafka/record-batch.ts";
import {
  noProducerId,
  stampBaseOffset,
  stampLeaderEpoch,
} from "../../../../protocol/src/kafka/record-batch.ts";
import type { Routine } from "../../../runtime/routine.ts";
import { adopt, attempt, recycle } from "../../../runtime/routine.ts";
import type { BatchInfo } from "../../../storage/log.ts";
import { batchInfoAt } from "../../../storage/log.ts";
import { checkElsewhere, checkOnTheSpot, isRefusal, rulesFor } from "./check-batch.ts";
import { failPartition, logWritten, settle, syncInWriteQueue } from "../commit.ts";
import { isPassing, reportNoRoom } from "../device-faults.ts";
import { keepCut } from "../maintenance.ts";
import type { ProduceReply } from "../messages.ts";
import type { Waiting } from "./acknowledgements.ts";
import { lookAtIsrLater } from "./in-sync-set.ts";
import type { Leadership } from "./leadership.ts";
import { acknowledgeLater, askForWatchesTurn } from "./progress.ts";
import { beginTimes, endTimes, withTimes } from "./produce-times.ts";
import {
  refusalInTransaction,
  transactionBegun,
  verifyTransaction,
} from "./transactional-produce.ts";
import type { Verification } from "./verifications.ts";
import { produceRefusal } from "../refusals.ts";
import type { ArgsOf, PartitionState, ReplyOf } from "../state.ts";

/**
 * The bytes of waiting requests are bounded by the front doors before they are read; this bounds how
 * many small ones may pile up behind a stuck disk. Whoever finds the queue full may try again.
 */
const QUEUED_MAX = 10_000;

export function produce(
  p: PartitionState,
  args: ArgsOf<"produce">,
  replyTo: ReplyOf<"produce">,
): void {
  const { acks } = args;
  if (acks !== -1 && acks !== 0 && acks !== 1) {
    const why = `acks must be -1, 0 or 1, not ${acks}`;
    return p.out.reply(replyTo, produceRefusal(ErrorCode.INVALID_REQUIRED_ACKS, why));
  }
  if (p.writeError !== ErrorCode.NONE) return p.out.reply(replyTo, produceRefusal(p.writeError));
  if (isHandingOver(p))
    return p.out.reply(replyTo, produceRefusal(ErrorCode.NOT_LEADER_OR_FOLLOWER));
  if (p.queue.waiting + p.verifications.waiting >= QUEUED_MAX) {
    const why = "too many requests wait for this partition";
    return p.out.reply(replyTo, produceRefusal(ErrorCode.REQUEST_TIMED_OUT, why));
  }
  const plain = replyTo.worker === p.out.workerIndex ? appendBatch : appendMoved;
  const append = args.isTraced === true ? timed(p, plain) : plain;
  const { transaction } = args;
  if (transaction === undefined) return queueWrite(p, replyTo, () => append(p, args, replyTo));
  verifyTransaction(p, args, transaction, {
    enter: (verification) => queueWrite(p, replyTo, () => append(p, args, replyTo, verification)),
    refuse: (errorCode, why) => p.out.reply(replyTo, produceRefusal(errorCode, why)),
  });
}

/** Queues a write so that `diskHangs` can reject it while it waits. */
export function queueWrite(
  p: PartitionState,
  writer: ReplyOf<"produce">,
  write: () => Routine<void>,
): void {
  p.queuedWrites.add(writer);
  p.queue.enter(write);
}

/**
 * The controller moves the leadership to another in-sync replica, but this node may not be able to store that news. So writers
 * are sent away now, including those whose batch may still be written when the disk returns.
 */
export function diskHangs(p: PartitionState, hangs: boolean): void {
  p.diskHangs = hangs;
  if (!hangs || (p.leading !== undefined && !isHandingOver(p))) return;
  const errorCode = ErrorCode.NOT_LEADER_OR_FOLLOWER;
  p.acknowledgements.refuseWriters(errorCode);
  // The front door must not reuse a request's buffer while the disk may still read from it.
  const reply = { ...produceRefusal(errorCode), isBeingSent: true } as const;
  for (const writer of p.queuedWrites.takeAll()) p.out.reply(writer, reply);
}

export function isHandingOver({ diskHangs: hangs, leading }: PartitionState): boolean {
  return hangs && leading !== undefined && leading.isr.length > 1;
}

type Append = typeof appendBatch;

function timed(p: PartitionState, append: Append): Append {
  const askedMs = p.environment.monotonicMs();
  return function* (...args) {
    beginTimes(p, askedMs);
    yield* append(...args);
    endTimes(p);
  };
}

/** What comes from another worker is in a buffer of its own, which is of no use any more when it is written. */
function* appendMoved(
  p: PartitionState,
  args: ArgsOf<"produce">,
  replyTo: ReplyOf<"produce">,
  verification?: Verification,
): Routine<void> {
  yield* appendBatch(p, args, replyTo, verification);
  yield* adopt(args.batch);
  yield* recycle(args.batch);
}

/** In the write queue, so that sequences are checked against all that came before. */
function* appendBatch(
  p: PartitionState,
  { batch, acks, produceVersion, transaction }: ArgsOf<"produce">,
  replyTo: ReplyOf<"produce">,
  verification?: Verification,
): Routine<void> {
  if (!p.queuedWrites.begin(replyTo)) return;
  const tooFew = tooFewInSync(p, acks);
  if (tooFew !== undefined) return p.out.reply(replyTo, tooFew);
  if (p.cutUnkept && !(yield* keepCut(p))) {
    return p.out.reply(replyTo, produceRefusal(ErrorCode.KAFKA_STORAGE_ERROR));
  }
  const nowMs = p.environment.wallMs();
  // Clients may not write there, and of a transaction only its coordinator does.
  const isOfCoordinator = transaction !== undefined && isInternalTopic(p.settings.topicName);
  const rules = rulesFor(p.config, produceVersion, nowMs, isOfCoordinator);
  const bytes =
    checkOnTheSpot(batch, p.config, rules) ?? (yield* checkElsewhere(batch, p.config, rules));
  // It may have been away in the job pool, and the partition have failed, gone or got another leader meanwhile.
  const { leading } = p;
  if (leading === undefined || p.writeError !== ErrorCode.NONE) {
    return p.out.reply(replyTo, produceRefusal(p.writeError));
  }
  if (isRefusal(bytes)) {
    const { errorCode, message, recordErrors } = bytes;
    return p.out.reply(replyTo, { ...refusal(p, errorCode, message), recordErrors });
  }
  stampBaseOffset(bytes, 0, p.log.logEndOffset);
  stampLeaderEpoch(bytes, 0, leading.leaderEpoch);
  const info = batchInfoAt(bytes);

  const order = p.log.producers.check(info, nowMs);
  if (order.kind === "error") {
    return p.out.reply(replyTo, refusal(p, order.code, order.detail));
  }
  if (order.kind === "duplicate") {
    // Kafka names the time of the first append whatever the topic's timestamps are.
    const { baseOffset, timestamp: logAppendTimeMs } = order;
    const reply = { ...accepted(p, baseOffset, logAppendTimeMs), logAppendTimeMs };
    // It is acknowledged when the one that is there is.
    acknowledgeLater(p, leading, acks, { end: order.lastOffset + 1, replyTo, reply }, 0);
    return settle(p);
  }
  if (info.isTransactional && info.producerId !== noProducerId) {
    const unfit = refusalInTransaction(p, info, verification, nowMs);
    if (unfit !== undefined) {
      return p.out.reply(replyTo, refusal(p, unfit.errorCode, unfit.message));
    }
  }
  if (isFull(p, info)) return p.out.reply(replyTo, fullPartition(p));
  const appended = yield* attempt(p.log.append(bytes, info, nowMs));
  // What another worker has sent is used again at once.
  const isHere = replyTo.worker === p.out.workerIndex;
  settleAppend(p, leading, appended, info, acks, nowMs, replyTo, isHere ? bytes : undefined);
  if (verification !== undefined) transactionBegun(p, info, verification);
  if (appended.ok && mustSyncNow(p)) yield* syncInWriteQueue(p);
}

/** The batch is in the log, or is not. Whoever asked is answered when `acks` says. */
export function settleAppend(
  p: PartitionState,
  leading: Leadership,
  appended: Outcome<void>,
  info: BatchInfo,
  acks: number,
  nowMs: number,
  replyTo: ReplyOf<"produce">,
  records?: Uint8Array,
): void {
  if (!appended.ok) return appendFailed(p, appended, replyTo);
  p.diskFullLogged = false;
  const plain = accepted(p, info.baseOffset, nowMs);
  const reply = p.timing === undefined ? plain : withTimes(p, plain);
  // While it was being written a sync may have failed, or somebody else have begun to lead.
  if (p.writeError !== ErrorCode.NONE) {
    // The log has it all the same, and whatever role comes next goes by what of the log is on disk.
    if (p.writeError === ErrorCode.NOT_LEADER_OR_FOLLOWER) noteWritten(p, info);
    return p.out.reply(replyTo, produceRefusal(p.writeError));
  }
  const sent = leading.followers.length > 0 ? records : undefined;
  const batch = { end: info.lastOffset + 1, replyTo, reply, records: sent };
  batchWritten(p, leading, info, acks, batch);
}

function noteWritten(p: PartitionState, { lastOffset }: BatchInfo): void {
  p.unsynced.wrote(p.log.activePath(), lastOffset + 1);
  logWritten(p);
}

/** Before the next batch is written. */
export function mustSyncNow(p: PartitionState): boolean {
  return p.config.flushPolicy === "each" && p.writeError === ErrorCode.NONE;
}

function batchWritten(
  p: PartitionState,
  leading: Leadership,
  { baseOffset, sizeBytes }: BatchInfo,
  acks: number,
  batch: Waiting,
): void {
  p.unsynced.wrote(p.log.activePath(), batch.end);
  acknowledgeLater(p, leading, acks, batch, sizeBytes);
  logWritten(p);
  if (leading.followers.length === 0) return;
  leading.appended(baseOffset);
  lookAtIsrLater(p, leading);
  askForWatchesTurn(p);
}

/** `acks=all` is not to promise less than `min.insync.replicas` says, and so nothing is written. */
export function tooFewInSync({ leading }: PartitionState, acks: number): ProduceReply | undefined {
  if (acks !== -1 || leading === undefined || leading.isWritable) return undefined;
  const { isr, minInSync } = leading;
  const why = `${isr.length} replicas are in sync, and min.insync.replicas is ${minInSync}`;
  return produceRefusal(ErrorCode.NOT_ENOUGH_REPLICAS, why);
}

function accepted(p: PartitionState, baseOffset: number, appendTimeMs: Timestamp): ProduceReply {
  return {
    errorCode: ErrorCode.NONE,
    baseOffset,
    // -1 tells the client that its own timestamps stand.
    logAppendTimeMs: p.config.messageTimestampType === "LogAppendTime" ? appendTimeMs : -1,
    logStartOffset: p.log.logStartOffset,
    recordErrors: [],
    errorMessage: null,
  };
}

/** Where the log starts Kafka tells beside most errors (`ReplicaManager.appendRecordsToLocalLog`). */
function refusal(p: PartitionState, errorCode: ErrorCode, message: string): ProduceReply {
  const reply = produceRefusal(errorCode, message);
  return withoutLogStart.has(errorCode)
    ? reply
    : { ...reply, logStartOffset: p.log.logStartOffset };
}

const withoutLogStart: ReadonlySet<ErrorCode> = new Set([
  ErrorCode.CORRUPT_MESSAGE,
  ErrorCode.MESSAGE_TOO_LARGE,
  ErrorCode.RECORD_LIST_TOO_LARGE,
]);

function isFull({ config, log }: PartitionState, { sizeBytes }: BatchInfo): boolean {
  const { partitionBytesMax } = config;
  return partitionBytesMax >= 0 && log.sizeBytes + sizeBytes > partitionBytesMax;
}

/** As on a full disk: retention goes on, and the next batch may fit. */
function fullPartition(p: PartitionState): ProduceReply {
  const why = "the partition has reached gofka.partition.bytes.max";
  if (!p.diskFullLogged) {
    p.diskFullLogged = true;
    const { directory } = p;
    p.out.log("warn", `${why}: produce requests to it fail until there is room`, { directory });
  }
  return produceRefusal(ErrorCode.KAFKA_STORAGE_ERROR, why);
}

/** On a full disk the batch is gone again and the next may fit; anything else ends all writing. */
function appendFailed(p: PartitionState, fault: Fault, replyTo: ReplyOf<"produce">): void {
  if (!isPassing(fault)) failPartition(p, fault, "append");
  else {
    reportNoRoom(p);
    if (!p.diskFullLogged) {
      p.diskFullLogged = true;
      p.out.log("error", "no space left on the disk: produce requests to the partition fail", {
        directory: p.directory,
      });
    }
  }
  p.out.reply(replyTo, produceRefusal(ErrorCode.KAFKA_STORAGE_ERROR, fault.detail));
}
