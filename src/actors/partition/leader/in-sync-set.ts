// The leader's part in who is in sync: it hears how far its followers have come, proposes another set to the
// controller, and goes by what the controller has decided (KIP-497, KIP-841, KIP-903).

import { isInternalTopic } from "../../../metadata/topic-names.ts";
import { ErrorCode } from "../../../../protocol/src/kafka/error-codes.ts";
import { brokerRef } from "../../broker/messages.ts";
import { replicatorRef } from "../../replication/messages.ts";
import { askForSyncs, settle, waitsForSync } from "../commit.ts";
import type { LeaderRole } from "../messages.ts";
import type { ArgsOf, PartitionState } from "../state.ts";
import type { Leadership } from "./leadership.ts";
import { settleDeletions } from "./progress.ts";

/** The replicator asks until the controller has answered; this is for one that does not answer itself. */
const PROPOSAL_TIMEOUT_MS = 30_000;
/** Before a proposal is made again that has had no answer. */
const ASK_AGAIN_MS = 500;

export function replicaAt(p: PartitionState, args: ArgsOf<"replicaAt">): void {
  const { leading } = p;
  const { brokerId, brokerEpoch, leaderEpoch, endOffset, logStartOffset } = args;
  if (leading?.leaderEpoch !== leaderEpoch || p.fault !== undefined) return;
  const follower = leading.followerOf(brokerId);
  // Of a replica that is none any more, or from before that broker was started again.
  if (follower === undefined || brokerEpoch < follower.brokerEpoch) return;
  const { logEndOffset } = p.log;
  if (endOffset > logEndOffset) {
    const { directory } = p;
    const fields = { directory, brokerId, endOffset, logEndOffset };
    return p.out.log("warn", "ignored a follower that says it has more than its leader", fields);
  }
  leading.heard(follower, { brokerEpoch, endOffset, logStartOffset }, logEndOffset);
  settle(p);
  settleDeletions(p, leading);
  if (!follower.counts) proposeIsr(p, leading);
}

// ------------------------------------------------------------ proposals

/** Asks the controller for another set, if there is one to ask for. */
function proposeIsr(p: PartitionState, leading: Leadership): void {
  const wanted = leading.wantedIsr(p.highWatermark.offset, p.log.logEndOffset);
  if (wanted !== undefined) {
    leading.propose(wanted);
    sendProposal(p, leading, wanted);
  }
  lookAtIsrLater(p, leading);
}

function sendProposal(p: PartitionState, leading: Leadership, isr: readonly number[]): void {
  const { topicId, index } = p.settings;
  const { leaderEpoch, partitionEpoch } = leading;
  const newIsr = leading.membersOf(isr);
  const proposal = { topicId, index, leaderEpoch, partitionEpoch, newIsr };
  p.isrAsked = true;
  p.out.ask(replicatorRef(p.out.workerIndex), "proposeIsr", proposal, {
    timeoutMs: PROPOSAL_TIMEOUT_MS,
    context: proposal,
    into: "isrAnswered",
  });
}

/** What is in force no matter what has become of the request. */
const refusedForGood: ReadonlySet<ErrorCode> = new Set([
  ErrorCode.OPERATION_NOT_ATTEMPTED,
  ErrorCode.INELIGIBLE_REPLICA,
]);
/** The metadata has moved on, or an earlier request has been granted: the next image says which. */
const settledByImage: ReadonlySet<ErrorCode> = new Set([
  ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
  ErrorCode.UNKNOWN_TOPIC_ID,
  ErrorCode.NOT_LEADER_OR_FOLLOWER,
  ErrorCode.FENCED_LEADER_EPOCH,
  ErrorCode.INVALID_UPDATE_VERSION,
  ErrorCode.INVALID_REQUEST,
  ErrorCode.NEW_LEADER_ELECTED,
]);

/** `Partition.handleAlterPartitionError` and `handleAlterPartitionUpdate` of Kafka. */
export function isrAnswered(p: PartitionState, { outcome, context }: ArgsOf<"isrAnswered">): void {
  p.isrAsked = false;
  const { leading } = p;
  if (p.fault !== undefined || leading === undefined || leading.leaderEpoch !== context.leaderEpoch)
    return;
  // The image was quicker.
  if (leading.partitionEpoch !== context.partitionEpoch) return lookAtIsrLater(p, leading);
  const errorCode = outcome.ok ? outcome.value.errorCode : ErrorCode.UNKNOWN_SERVER_ERROR;
  if (outcome.ok && errorCode === ErrorCode.NONE) {
    const { leaderEpoch, partitionEpoch, isr } = outcome.value;
    if (leaderEpoch === leading.leaderEpoch && partitionEpoch >= leading.partitionEpoch) {
      leading.settled(partitionEpoch, isr);
      isrChanged(p, leading);
    }
    return;
  }
  p.out.tell(brokerRef(p.out.workerIndex), "isrRefused", {});
  if (refusedForGood.has(errorCode)) {
    leading.withdraw();
    isrChanged(p, leading);
  } else if (!settledByImage.has(errorCode)) lookAtIsrLater(p, leading);
}

// ------------------------------------------------------------ what follows from a change

export function takeLeaderRole(p: PartitionState, leading: Leadership, role: LeaderRole): void {
  leading.take(role);
  if (p.fault === undefined) isrChanged(p, leading);
}

function isrChanged(p: PartitionState, leading: Leadership): void {
  // What a coordinator has written may be committed yet, and it cannot take it back: it waits.
  if (!leading.isWritable && !isInternalTopic(p.settings.topicName)) {
    p.acknowledgements.refuseAll(ErrorCode.NOT_ENOUGH_REPLICAS_AFTER_APPEND);
  }
  settle(p);
  settleDeletions(p, leading);
  // Until now others may have had in memory what is not on our disk.
  if (waitsForSync(p)) askForSyncs(p);
  proposeIsr(p, leading);
}

/** Only partitions whose followers have something to do have a timer. */
export function lookAtIsrLater(p: PartitionState, leading: Leadership): void {
  const nowMs = p.environment.monotonicMs();
  const isToAsk = leading.proposed !== undefined && !p.isrAsked;
  const atMs = isToAsk
    ? nowMs + ASK_AGAIN_MS
    : leading.lookAgainMs(p.highWatermark.offset, p.log.logEndOffset);
  if (atMs >= p.isrDueMs) return;
  p.isrDueMs = atMs;
  p.out.startTimer("isr", Math.max(0, atMs - nowMs), "isrDue", {});
}

export function isrDue(p: PartitionState): void {
  p.isrDueMs = Infinity;
  const { leading } = p;
  if (leading === undefined || p.phase !== "open" || p.fault !== undefined) return;
  // It may have waited for a follower that has not come.
  settle(p);
  if (leading.proposed !== undefined && !p.isrAsked) sendProposal(p, leading, leading.proposed);
  proposeIsr(p, leading);
}
