// Classifies a Produce response: the batch was written, was rejected, or can be retried.

import type { Outcome } from "../../../protocol/src/base/outcome.ts";
import { describeError, ErrorCode } from "../../../protocol/src/kafka/error-codes.ts";
import type { ProduceResponse } from "../../../protocol/src/kafka/messages/00-produce.ts";
import type { Infer } from "../../../protocol/src/kafka/schema.ts";
import type { LeaderHint } from "./cluster-picture.ts";
import type { PartitionQueue } from "./producer-queue.ts";

export type Verdict =
  | { readonly kind: "taken"; readonly baseOffset: number }
  | {
      readonly kind: "refused" | "retry";
      readonly maybeTaken: boolean;
      readonly code: string;
      /** The partition's log start offset, or -1 if not reported. */
      readonly logStartOffset?: number;
    };

export function verdictOf(outcome: Outcome<Infer<typeof ProduceResponse>>, acks: number): Verdict {
  if (!outcome.ok) {
    const maybeTaken = outcome.fault === "timeout" || outcome.fault === "ECONNRESET";
    if (outcome.fault === "refused") {
      return { kind: "refused", maybeTaken: false, code: outcome.detail };
    }
    return { kind: "retry", maybeTaken, code: outcome.fault };
  }
  if (acks === 0) return { kind: "taken", baseOffset: -1 };
  const answer = outcome.value.responses[0]?.partitionResponses[0];
  if (answer === undefined) return { kind: "retry", maybeTaken: true, code: "empty answer" };
  if (answer.errorCode === ErrorCode.NONE) return { kind: "taken", baseOffset: answer.baseOffset };
  // The batch was written earlier, and the broker no longer knows its offset.
  if (answer.errorCode === ErrorCode.DUPLICATE_SEQUENCE_NUMBER) {
    return { kind: "taken", baseOffset: -1 };
  }
  const code = String(answer.errorCode);
  const retriable = describeError(answer.errorCode).retriable || aboutSequences.has(code);
  const maybeTaken = leavesOpen.has(answer.errorCode);
  const { logStartOffset } = answer;
  return { kind: retriable ? "retry" : "refused", maybeTaken, code, logStartOffset };
}

/** Returns the current leader, if the response names one. */
export function leaderHintOf(
  outcome: Outcome<Infer<typeof ProduceResponse>>,
): LeaderHint | undefined {
  const answer = outcome.ok ? outcome.value.responses[0]?.partitionResponses[0] : undefined;
  if (!outcome.ok || answer === undefined || answer.currentLeader.leaderId < 0) return undefined;
  return { leader: answer.currentLeader, endpoints: outcome.value.nodeEndpoints };
}

const OUT_OF_ORDER = String(ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER);
const UNKNOWN_PRODUCER = String(ErrorCode.UNKNOWN_PRODUCER_ID);
const aboutSequences: ReadonlySet<string> = new Set([OUT_OF_ORDER, UNKNOWN_PRODUCER]);

export function isOutOfOrder(verdict: Verdict): boolean {
  return verdict.kind === "retry" && verdict.code === OUT_OF_ORDER;
}

const tooLarge: ReadonlySet<string> = new Set(
  [ErrorCode.MESSAGE_TOO_LARGE, ErrorCode.RECORD_LIST_TOO_LARGE].map(String),
);

export function isTooLarge(verdict: Verdict): boolean {
  return verdict.kind === "refused" && tooLarge.has(verdict.code);
}

/**
 * Brokers before Kafka 2.5 forget a producer once retention deletes its last record, and expect its
 * sequence numbers to restart.
 */
export function isForgotten(verdict: Verdict): boolean {
  return verdict.kind === "retry" && verdict.code === UNKNOWN_PRODUCER;
}

/** True if acknowledged batches are missing that retention can't have deleted. */
export function hasLost({ acknowledgedTo }: PartitionQueue, verdict: Verdict): boolean {
  const { logStartOffset = -1 } = verdict.kind === "taken" ? {} : verdict;
  return logStartOffset < Math.max(0, acknowledgedTo);
}

/**
 * Errors after which the batch may still be in the log. A leader that is deposed while an append
 * awaits acknowledgement also returns NOT_LEADER_OR_FOLLOWER (as Kafka's DelayedProduce does).
 */
const leavesOpen: ReadonlySet<number> = new Set([
  ErrorCode.NOT_LEADER_OR_FOLLOWER,
  ErrorCode.UNKNOWN_SERVER_ERROR,
  ErrorCode.REQUEST_TIMED_OUT,
  ErrorCode.NOT_ENOUGH_REPLICAS_AFTER_APPEND,
  ErrorCode.KAFKA_STORAGE_ERROR,
]);
