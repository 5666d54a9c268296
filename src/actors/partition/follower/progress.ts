// What follows when more of a follower's log counts: its replicator hears how far it has come.

import type { ErrorCode } from "../../../../protocol/src/kafka/error-codes.ts";
import type { FollowerReply } from "../messages.ts";
import type { PartitionState } from "../state.ts";

/** Where the log ends, and in which epoch its last batch was written. */
export function positionOf({ log }: PartitionState, endOffset = log.logEndOffset) {
  const isEmpty = endOffset <= log.logStartOffset;
  return { endOffset, lastEpoch: isEmpty ? -1 : log.epochs.epochFor(endOffset - 1) };
}

/** Everything before `end` counts. */
export function answerReplicator(p: PartitionState, end: number): void {
  p.followerAnswers.settle(end, ({ end: endOffset, errorCode, replyTo }) =>
    p.out.reply(replyTo, followerReply(p, endOffset, errorCode)),
  );
}

function followerReply(p: PartitionState, endOffset: number, errorCode: ErrorCode): FollowerReply {
  return { errorCode, ...positionOf(p, endOffset), logStartOffset: p.log.logStartOffset };
}
