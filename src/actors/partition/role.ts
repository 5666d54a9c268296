// From one role to another. What the old role had promised ends at once: producers and parked fetches hear that
// somebody else leads. The new one begins in the write queue, when the log has all that was under way: only
// then is it known where an epoch begins, or from where on a follower has to fetch.

import { ErrorCode } from "../../../protocol/src/kafka/error-codes.ts";
import type { Routine } from "../../runtime/routine.ts";
import { brokerRef } from "../broker/messages.ts";
import { replicatorRef } from "../replication/messages.ts";
import { syncInWriteQueue, waitsForSync } from "./commit.ts";
import { isPassing } from "./device-faults.ts";
import { cutDamaged } from "./follower/cut.ts";
import { positionOf } from "./follower/progress.ts";
import { stopFollowing } from "./follower/stop-following.ts";
import { HighWatermark } from "./high-watermark.ts";
import { watchTransactions } from "./leader/abandoned-transactions.ts";
import { takeLeaderRole } from "./leader/in-sync-set.ts";
import { Leadership } from "./leader/leadership.ts";
import type { FollowerRole, LeaderRole, Role } from "./messages.ts";
import type { PartitionState } from "./state.ts";

/** What the metadata says now. It never takes an epoch back. */
export function takeRole(p: PartitionState, role: Role): void {
  if (role.leaderEpoch < p.leaderEpoch) return;
  const before = p.role;
  p.role = role;
  if (hasFailed(p) && (role.leads || role.isInSync)) {
    // It was counted again by a controller or leader that didn't know of the fault yet.
    p.out.tell(brokerRef(p.out.workerIndex), "replicaFailed", { key: p.out.self.key });
  }
  if (role.leaderEpoch === before.leaderEpoch) {
    if (role.leads && p.leading !== undefined) takeLeaderRole(p, p.leading, role);
    // Its leader takes it in again when it has heard of it since.
    const isOut = !role.leads && !role.isInSync && !before.leads && before.isInSync;
    if (isOut) p.queue.enter(() => follow(p, role));
    return;
  }
  if (!role.leads) {
    p.leading = undefined;
    p.out.stopTimer("isr");
    p.isrDueMs = Infinity;
  }
  if (!role.leads || !before.leads) p.refuseWaiting(ErrorCode.NOT_LEADER_OR_FOLLOWER);
  p.queue.enter(() => beginRole(p));
}

/** It can't be written until the node restarts. */
function hasFailed({ fault }: PartitionState): boolean {
  return fault !== undefined && !isPassing(fault);
}

/** In the write queue, when the log is open. */
export function* beginRole(p: PartitionState): Routine<void> {
  const { role } = p;
  if (p.phase === "open" && p.begunEpoch < role.leaderEpoch) {
    p.begunEpoch = role.leaderEpoch;
    if (role.leads) lead(p, role);
    else yield* follow(p, role);
  }
  if (!p.isUndecided) p.letIn();
}

function lead(p: PartitionState, role: LeaderRole): void {
  const { logEndOffset } = p.log;
  const isFirst = p.leading === undefined;
  stopFollowing(p);
  p.log.makeSure();
  p.log.epochs.assign(role.leaderEpoch, logEndOffset);
  p.logWatches.endAll(role.leaderEpoch, ErrorCode.FENCED_LEADER_EPOCH);
  if (isFirst) {
    p.highWatermark = new HighWatermark(p.highWatermark.offset, p.log.sizeBytes);
    p.acknowledgements.forNobody(logEndOffset, p.log.sizeBytes);
  }
  p.leading = new Leadership(role, p.settings, logEndOffset, p.environment);
  takeLeaderRole(p, p.leading, role);
  watchTransactions(p);
}

function* follow(p: PartitionState, role: FollowerRole): Routine<void> {
  if (p.phase !== "open") return;
  // An epoch in which we led and nothing was written has never been, or what others have written would count as of it.
  p.log.epochs.truncateFromEnd(p.log.logEndOffset);
  if (p.fault === undefined && role.leaderId >= 0) yield* cutDamaged(p);
  if (p.fault === undefined && waitsForSync(p)) yield* syncInWriteQueue(p);
  if (p.role !== role || p.phase !== "open" || p.fault !== undefined) return;
  const { topicId, index } = p.settings;
  const { leaderId, leaderEpoch } = role;
  if (leaderId < 0) return stopFollowing(p);
  p.isFollowing = true;
  const args = { topicId, index, leaderId, leaderEpoch, ...positionOf(p) };
  p.out.tell(replicatorRef(p.out.workerIndex), "follow", args);
}
