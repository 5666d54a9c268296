// SyncGroup (`GroupMetadataManager.classicGroupSync`): the leader brings everybody's assignment, each
// member fetches its own. It is in force when it is stored; until then all wait.

import { OFFSETS_TOPIC } from "../../../metadata/topic-names.ts";
import { ErrorCode } from "../../../../protocol/src/kafka/error-codes.ts";
import { sizeUntold } from "../../coordinator/journal.ts";
import { tooLargeFor } from "../../coordinator/too-large.ts";
import type { SyncArgs } from "../messages.ts";
import { noJoin } from "../messages.ts";
import type { GroupState } from "../state.ts";
import { refuse } from "../state.ts";
import { answerJoin, answerSync, parkSync } from "./answers.ts";
import type { ClassicGroup } from "./classic-group.ts";
import type { SyncReplyTo } from "./member.ts";
import { noBytes } from "./member.ts";
import { rebalance, resetAssignments } from "./rebalance.ts";
import { restartSession } from "./sessions.ts";
import { storeGroup } from "./store.ts";

export function syncGroup(g: GroupState, args: SyncArgs, replyTo: SyncReplyTo): void {
  const { classic } = g;
  const error = syncError(g, args);
  if (error !== ErrorCode.NONE) {
    const nothing = { protocolType: null, protocolName: null, assignment: noBytes };
    return g.out.reply(replyTo, { errorCode: error, ...nothing });
  }
  const member = classic.members.get(args.memberId)!;
  classic.pendingSyncs.delete(args.memberId);
  if (classic.pendingSyncs.size === 0) g.out.stopTimer("sync");
  parkSync(g, member, replyTo);
  if (classic.state === "Stable") {
    answerSync(g, member, ErrorCode.NONE);
    restartSession(g, member);
  } else if (classic.isLeader(args.memberId)) {
    storeAssignments(g, args);
  }
}

function syncError({ classic }: GroupState, args: SyncArgs): ErrorCode {
  const error = classic.memberError(args.memberId, args.groupInstanceId);
  if (error !== ErrorCode.NONE) return error;
  if (args.generationId !== classic.generationId) return ErrorCode.ILLEGAL_GENERATION;
  // KIP-559: both sides must mean the same, where they say what they mean.
  const differ = (theirs: string | null, ours: string | null): boolean =>
    theirs !== null && ours !== null && theirs !== ours;
  if (
    differ(args.protocolType, classic.protocolType) ||
    differ(args.protocolName, classic.protocolName)
  ) {
    return ErrorCode.INCONSISTENT_GROUP_PROTOCOL;
  }
  if (classic.state === "PreparingRebalance") return ErrorCode.REBALANCE_IN_PROGRESS;
  return classic.state === "Empty" ? ErrorCode.UNKNOWN_MEMBER_ID : ErrorCode.NONE;
}

/**
 * Replicas that are to have it may be out of reach. Members may find another coordinator, who reaches them. Of a join
 * they would not think so for minutes, as others may have to be waited for.
 */
export function storeDue(g: GroupState, generationId: number): void {
  const { classic, joinsToStore } = g;
  const { COORDINATOR_NOT_AVAILABLE } = ErrorCode;
  for (const replyTo of joinsToStore) refuse<"joinGroup">(g, replyTo, COORDINATOR_NOT_AVAILABLE);
  joinsToStore.clear();
  if (isAwaited(classic, generationId)) return notStored(g, COORDINATOR_NOT_AVAILABLE);
  if (classic.state !== "Stable" || classic.generationId !== generationId) return;
  // Static members that have come back: for nothing else does anybody join and wait in a stable group.
  for (const member of classic.members.values()) {
    if (member.awaitsJoin === undefined) continue;
    answerJoin(g, member, noJoin(COORDINATOR_NOT_AVAILABLE, ""));
    restartSession(g, member);
  }
}

/** Another member may have joined or gone meanwhile: then this assignment is of no use. */
function isAwaited(classic: ClassicGroup, generationId: number): boolean {
  return classic.state === "CompletingRebalance" && classic.generationId === generationId;
}

function notStored(g: GroupState, errorCode: ErrorCode): void {
  resetAssignments(g, sizeUntold(errorCode));
  const reason = errorCode === ErrorCode.MESSAGE_TOO_LARGE ? tooLargeFor(OFFSETS_TOPIC) : null;
  rebalance(g, "assignment not stored", undefined, reason);
}

function storeAssignments(g: GroupState, { assignments }: SyncArgs): void {
  const { classic } = g;
  const { generationId } = classic;
  const byMember = new Map(assignments.map(({ memberId, assignment }) => [memberId, assignment]));
  g.out.startTimer("store", g.config.offsetsCommitTimeoutMs, "storeDue", { generationId });
  storeGroup(g, byMember, (errorCode) => {
    if (!isAwaited(classic, generationId)) return;
    g.out.stopTimer("store");
    if (errorCode !== ErrorCode.NONE) return notStored(g, errorCode);
    classic.enter("Stable", g.environment.wallMs());
    for (const member of classic.members.values()) {
      // Whom the leader has forgotten gets nothing to read, which is no error.
      member.assignment = byMember.get(member.memberId) ?? noBytes;
      if (member.awaitsSync === undefined) continue;
      answerSync(g, member, ErrorCode.NONE);
      restartSession(g, member);
    }
  });
}
