// A follower's log is its leader's: batches are appended as they come, byte for byte, and what the leader does
// not have is cut off, by leader epochs (KIP-101, KIP-279) and never by the high watermark.
//
// What belongs to an earlier epoch, or does not continue the log, changes nothing, however late it comes.
//
// Hot.

import type { Fault } from "../../../../protocol/src/base/outcome.ts";
import { ErrorCode } from "../../../../protocol/src/kafka/error-codes.ts";
import type { ReplyTo } from "../../../runtime/actor.ts";
import type { Routine } from "../../../runtime/routine.ts";
import { attempt } from "../../../runtime/routine.ts";
import { failPartition, logWritten, settle } from "../commit.ts";
import { isPassing, reportNoRoom } from "../device-faults.ts";
import { keepCut, segmentsGone } from "../maintenance.ts";
import type { FollowerReply } from "../messages.ts";
import { refusals } from "../refusals.ts";
import type { ArgsOf, PartitionState, ReplyOf } from "../state.ts";
import { leaderEpochError } from "../state.ts";
import { batchesIn } from "./batches-in.ts";
import { cut } from "./cut.ts";

/** Why a replicator's word does not count here: it speaks of another epoch, or we lead. */
function followerError(p: PartitionState, leaderEpoch: number): ErrorCode {
  if (p.phase !== "open") return p.serveError;
  if (p.role.leads) return ErrorCode.NOT_LEADER_OR_FOLLOWER;
  if (p.fault !== undefined) return ErrorCode.KAFKA_STORAGE_ERROR;
  return leaderEpochError(p, leaderEpoch);
}

export function replicate(
  p: PartitionState,
  args: ArgsOf<"replicate">,
  replyTo: ReplyOf<"replicate">,
): void {
  p.queue.enter(() => inTurn(p, args.leaderEpoch, replyTo, () => appendAll(p, args)));
}

export function truncate(
  p: PartitionState,
  args: ArgsOf<"truncate">,
  replyTo: ReplyOf<"truncate">,
): void {
  p.queue.enter(() => inTurn(p, args.leaderEpoch, replyTo, () => cutForGood(p, args)));
}

function* cutForGood(p: PartitionState, args: ArgsOf<"truncate">): Routine<ErrorCode> {
  const errorCode = yield* cut(p, args);
  if (errorCode !== ErrorCode.NONE || !p.cutUnkept) return errorCode;
  return (yield* keepCut(p)) ? ErrorCode.NONE : ErrorCode.KAFKA_STORAGE_ERROR;
}

export function leaderAt(p: PartitionState, args: ArgsOf<"leaderAt">): void {
  p.queue.enter(function* () {
    if (followerError(p, args.leaderEpoch) === ErrorCode.NONE) yield* followMarks(p, args);
  });
}

/** In the write queue. The answer tells where the log stands, and waits until all before that counts. */
function* inTurn(
  p: PartitionState,
  leaderEpoch: number,
  replyTo: ReplyTo<FollowerReply>,
  work: () => Routine<ErrorCode>,
): Routine<void> {
  const refusal = followerError(p, leaderEpoch);
  const errorCode = refusal === ErrorCode.NONE ? yield* work() : refusal;
  // A disk that has failed, or the end of being a follower, while it was under way.
  const isOver = followerError(p, leaderEpoch);
  if (isOver !== ErrorCode.NONE) return p.out.reply(replyTo, refusals.replicate(isOver));
  p.followerAnswers.add({ end: p.log.logEndOffset, errorCode, replyTo });
  settle(p);
}

function* appendAll(p: PartitionState, args: ArgsOf<"replicate">): Routine<ErrorCode> {
  const { from, batches } = args;
  if (from !== p.log.logEndOffset) return ErrorCode.OFFSET_OUT_OF_RANGE;
  if (p.cutUnkept && !(yield* keepCut(p))) return ErrorCode.KAFKA_STORAGE_ERROR;
  const epochs = { latest: p.log.epochs.latestEpoch, leader: args.leaderEpoch };
  const checked = batchesIn(batches, from, epochs);
  if (checked.problem !== undefined) {
    const { directory } = p;
    const fields = { directory, from, problem: checked.problem };
    p.out.log("warn", "refused damaged batches that the leader has sent", fields);
    return ErrorCode.CORRUPT_MESSAGE;
  }
  if (checked.batches.length > 0) {
    const wrote = (path: string, end: number): void => p.unsynced.wrote(path, end);
    const appended = yield* attempt(
      p.log.appendAll(checked.batches, p.environment.wallMs(), wrote),
    );
    if (p.log.logEndOffset > from) logWritten(p);
    if (!appended.ok) return appendFailed(p, appended);
    p.diskFullLogged = false;
  }
  yield* followMarks(p, args);
  return ErrorCode.NONE;
}

function appendFailed(p: PartitionState, fault: Fault): ErrorCode {
  if (!isPassing(fault)) failPartition(p, fault, "append");
  else {
    reportNoRoom(p);
    if (!p.diskFullLogged) {
      p.diskFullLogged = true;
      p.out.log("error", "no space left on the disk: the partition cannot follow its leader", {
        directory: p.directory,
      });
    }
  }
  return ErrorCode.KAFKA_STORAGE_ERROR;
}

type Marks = { readonly highWatermark: number; readonly logStartOffset: number };

/** The leader's high watermark and log start, as far as our log goes. */
function* followMarks(p: PartitionState, { highWatermark, logStartOffset }: Marks): Routine<void> {
  p.highWatermark.advance(Math.min(highWatermark, p.log.logEndOffset), 0);
  p.log.producers.transactions.settle(p.highWatermark.offset);
  const start = Math.min(logStartOffset, p.highWatermark.offset);
  if (start <= p.log.logStartOffset) return;
  const moved = yield* attempt(p.log.advanceLogStart(start, p.environment.wallMs()));
  if (moved.ok) segmentsGone(p);
  else if (!isPassing(moved)) failPartition(p, moved, "log start");
}
