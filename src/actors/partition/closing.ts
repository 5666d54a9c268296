// The ends of a partition: closed in good order, or removed for ever. Both refuse what comes after
// at once, and wait in the write queue for what came before.

import { success } from "../../../protocol/src/base/outcome.ts";
import type { Outcome } from "../../../protocol/src/base/outcome.ts";
import { ErrorCode } from "../../../protocol/src/kafka/error-codes.ts";
import type { Routine } from "../../runtime/routine.ts";
import { ask, attempt } from "../../runtime/routine.ts";
import { removeTopicDirectory } from "../../storage/log.ts";
import { durabilityRef } from "../durability/messages.ts";
import { syncInWriteQueue } from "./commit.ts";
import { compactionEnded } from "./compaction.ts";
import { stopTimers } from "./maintenance.ts";
import type { PartitionCheckpoint } from "./messages.ts";
import { foreignTopicId } from "./opening.ts";
import { stopFollowing } from "./follower/stop-following.ts";
import type { PartitionState, ReplyOf } from "./state.ts";

/** What the checkpoint files may say; as long as there is no log, what they said. */
export function checkpointOf(p: PartitionState): PartitionCheckpoint {
  if (!p.hasLog) {
    const { recoveryPoint, logStartOffset, highWatermark, firstDirtyOffset } = p.settings;
    return { recoveryPoint, logStartOffset, highWatermark, firstDirtyOffset };
  }
  return {
    recoveryPoint: p.log.recoveryPoint,
    logStartOffset: p.log.logStartOffset,
    highWatermark: p.highWatermark.offset,
    firstDirtyOffset: p.log.firstDirtyOffset,
  };
}

export function close(p: PartitionState, replyTo: ReplyOf<"close">): void {
  const wasOpen = p.phase === "open";
  stopFollowing(p);
  if (wasOpen) {
    p.phase = "closed";
    stopTimers(p);
    p.watches.endAll(ErrorCode.NOT_LEADER_OR_FOLLOWER);
    p.logWatches.endAll(p.leaderEpoch, ErrorCode.NOT_LEADER_OR_FOLLOWER);
  }
  p.queue.enter(function* () {
    if (wasOpen) yield* closeLog(p);
    p.out.reply(replyTo, { clean: p.closedClean, ...checkpointOf(p) });
  });
}

function* closeLog(p: PartitionState): Routine<void> {
  yield* compactionEnded(p);
  if (p.fault === undefined) yield* syncInWriteQueue(p);
  // What is left waits for other replicas, which fetch from the next leader.
  p.refuseWaiting(ErrorCode.NOT_LEADER_OR_FOLLOWER);
  if (p.fault !== undefined) return;
  const closed = yield* attempt(closeSynced(p));
  p.closedClean = closed.ok;
  if (closed.ok) return;
  const { fault, detail } = closed;
  p.out.log("error", "cannot close the log of a partition", {
    directory: p.directory,
    fault,
    detail,
  });
}

function* closeSynced(p: PartitionState): Routine<void> {
  yield* p.log.recordSynced(p.durableEnd);
  yield* p.log.close();
}

export function remove(p: PartitionState, replyTo: ReplyOf<"remove">): void {
  p.phase = "removed";
  stopFollowing(p);
  stopTimers(p);
  p.refuseWaiting(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
  p.queue.enter(function* () {
    p.out.reply(replyTo, yield* removeLog(p));
  });
}

function* removeLog(p: PartitionState): Routine<Outcome<null>> {
  yield* compactionEnded(p);
  if (p.settings.offline !== null) return success(null);
  if (!p.hasLog) return yield* attempt(removeUnopened(p));
  const path = p.log.activePath();
  const removed = yield* attempt(p.log.remove());
  yield* ask(durabilityRef(p.out.workerIndex), "forget", { path }, Infinity);
  return removed.ok ? success(null) : removed;
}

/** The directory of a log that could not be opened, unless it is another topic's. */
function* removeUnopened(p: PartitionState): Routine<null> {
  if ((yield* foreignTopicId(p)) !== undefined) return null;
  yield* removeTopicDirectory(p.directory, p.settings.topicId);
  return null;
}
