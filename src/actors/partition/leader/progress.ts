// What follows when more of a leader's log counts, here or on a follower: producers are answered, the high
// watermark moves, and whoever waits for more to read hears of it.
//
// Hot.

import { ErrorCode } from "../../../../protocol/src/kafka/error-codes.ts";
import type { PartitionState } from "../state.ts";
import type { Waiting } from "./acknowledgements.ts";
import type { Leadership } from "./leadership.ts";
import type { LogMarks } from "./log-watches.ts";
import { noteTimes } from "./produce-times.ts";

/** `ownEnd`: up to where our own log counts. */
export function advanceHighWatermark(p: PartitionState, leading: Leadership, ownEnd: number): void {
  const { acknowledgements } = p;
  acknowledgements.ownCopyUpTo(ownEnd);
  const end = leading.highWatermark(ownEnd);
  if (p.timing !== undefined) noteTimes(p, ownEnd, end);
  if (!acknowledgements.allUpTo(end, p.highWatermark, leading.areAllInSync)) return;
  p.log.producers.transactions.settle(p.highWatermark.offset);
  askForWatchesTurn(p);
}

/** A batch that is in the log now, or was there already (`bytes` is 0), is answered when `acks` says. */
export function acknowledgeLater(
  p: PartitionState,
  leading: Leadership,
  acks: number,
  batch: Waiting,
  bytes: number,
): void {
  const { acknowledgements } = p;
  if (acks === 0) {
    p.out.reply(batch.replyTo, batch.reply);
    acknowledgements.forNobody(batch.end, bytes);
  } else if (acks === 1 && leading.followers.length > 0) acknowledgements.forOwnCopy(batch, bytes);
  else acknowledgements.forAll(batch, bytes);
}

/** What becomes visible in one run of the worker is told in one message. */
export function askForWatchesTurn(p: PartitionState): void {
  if (p.watchesTurnAsked || (p.watches.size === 0 && p.logWatches.size === 0)) return;
  p.watchesTurnAsked = true;
  p.out.tell(p.out.self, "watchesDue", {});
}

export function watchesDue(p: PartitionState): void {
  p.watchesTurnAsked = false;
  p.watches.tellAll(p.highWatermark, p.lastStableOffset);
  if (p.leading !== undefined) p.logWatches.tellAll(p.leading.leaderEpoch, marksOf(p));
}

export function marksOf(p: PartitionState): LogMarks {
  const { logEndOffset, logStartOffset } = p.log;
  return { logEndOffset, highWatermark: p.highWatermark.offset, logStartOffset };
}

/** Whoever is in sync has deleted what clients want to be gone. */
export function settleDeletions(p: PartitionState, leading: Leadership): void {
  if (!p.deletions.any) return;
  const lowWatermark = leading.lowWatermark(p.log.logStartOffset);
  p.deletions.settle(lowWatermark, (replyTo) =>
    p.out.reply(replyTo, { errorCode: ErrorCode.NONE, lowWatermark }),
  );
}
