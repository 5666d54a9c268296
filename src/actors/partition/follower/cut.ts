// What a follower cuts off: the end that its leader does not have, and what lies behind a damaged place or a hole,
// as its leader has all of that. Nothing is appended before the cut has been kept (`keepCut`).

import { ErrorCode } from "../../../../protocol/src/kafka/error-codes.ts";
import type { Routine } from "../../../runtime/routine.ts";
import { attempt } from "../../../runtime/routine.ts";
import type { EpochEnd } from "../../../storage/log/leader-epochs.ts";
import { OLD_FORMAT_REASON } from "../../../storage/recovery/old-format.ts";
import { brokerRef } from "../../broker/messages.ts";
import { failPartition, syncInWriteQueue } from "../commit.ts";
import { isPassing } from "../device-faults.ts";
import { HighWatermark } from "../high-watermark.ts";
import type { ArgsOf, PartitionState } from "../state.ts";
import { UnsyncedFiles } from "../unsynced-files.ts";
import { positionOf } from "./progress.ts";

export function* cut(p: PartitionState, args: ArgsOf<"truncate">): Routine<ErrorCode> {
  const { at, divergingEpoch, startAt } = args;
  const { log } = p;
  const { endOffset, lastEpoch } = positionOf(p);
  if (endOffset !== at.endOffset || lastEpoch !== at.lastEpoch) {
    return ErrorCode.OFFSET_OUT_OF_RANGE;
  }
  const before = log.logEndOffset;
  const isAnew = startAt !== null && startAt > before;
  const end = divergingEpoch === null ? before : commonEnd(p, divergingEpoch);
  if (!isAnew && end >= before) return ErrorCode.NONE;
  if (!(yield* endAt(p, isAnew ? startAt : end, isAnew))) return ErrorCode.KAFKA_STORAGE_ERROR;
  const { directory } = p;
  const fields = { directory, from: log.logEndOffset, to: before, leaderEpoch: args.leaderEpoch };
  p.out.log("info", "log truncated: its leader does not have these offsets", fields);
  return ErrorCode.NONE;
}

/**
 * A power cut may take a batch and leave those behind it. A replica that went on from its end would count as having
 * everything, and lack that batch when it leads. In the write queue, before anything is followed.
 */
export function* cutDamaged(p: PartitionState): Routine<void> {
  const { log, directory } = p;
  const damaged = log.damaged.filter(
    ({ toOffset, reason }) => toOffset > log.logStartOffset && reason !== OLD_FORMAT_REASON,
  );
  const badFrom = Math.min(log.unsureFrom, ...damaged.map((range) => range.fromOffset));
  if (badFrom === Infinity) return;
  const before = log.logEndOffset;
  const end = Math.max(log.logStartOffset, badFrom);
  // It may have been eligible to lead, with all that it had.
  p.out.tell(brokerRef(p.out.workerIndex), "replicaFailed", { key: p.out.self.key });
  if (!(yield* endAt(p, end, false))) return;
  const fields = { directory, from: log.logEndOffset, to: before };
  p.out.log(
    "warn",
    "log truncated where batches are damaged or missing: its leader sends the rest anew",
    fields,
  );
}

/** False: the disk has failed. */
function* endAt(p: PartitionState, end: number, isAnew: boolean): Routine<boolean> {
  // No sync may be under way: its answer would be taken for one of what is written here next.
  yield* syncInWriteQueue(p);
  if (p.fault !== undefined) return false;
  const { log } = p;
  const nowMs = p.environment.wallMs();
  const before = log.logEndOffset;
  p.cutUnkept = true;
  const done = yield* attempt(
    isAnew ? log.truncateFullyAndStartAt(end, nowMs) : log.truncateTo(end, nowMs),
  );
  // On a full disk only the leader epochs may be left to write, which `keepCut` does. Any other fault may leave half of it done.
  if (!done.ok && !(isPassing(done) && log.logEndOffset !== before)) {
    failPartition(p, done, "truncation");
    return false;
  }
  p.unsynced = new UnsyncedFiles(log.logEndOffset);
  const known = Math.min(p.highWatermark.offset, log.logEndOffset);
  p.highWatermark = new HighWatermark(isAnew ? log.logEndOffset : known, 0);
  return true;
}

/** `getOffsetTruncationState` of Kafka. Where we do not know the leader's epoch either, it is asked again. */
function commonEnd({ log }: PartitionState, theirs: EpochEnd): number {
  const ours = log.epochs.endOffsetFor(theirs.epoch, log.logEndOffset);
  if (ours.epoch < 0) return Math.min(theirs.endOffset, log.logEndOffset);
  return ours.epoch === theirs.epoch ? Math.min(ours.endOffset, theirs.endOffset) : ours.endOffset;
}
