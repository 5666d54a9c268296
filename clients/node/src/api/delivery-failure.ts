// Builds the errors for rejected messages and topics, with advice on how to fix them.

import { describeError, ErrorCode } from "../../../../protocol/src/kafka/error-codes.ts";
import { ClientError } from "../client-error.ts";
import type { Cluster } from "../cluster.ts";
import type { DeliveryReport } from "../producer-batch.ts";
import { nameOf } from "../record-input.ts";

const advice: Readonly<Record<string, string>> = {
  TOPIC_AUTHORIZATION_FAILED: "the user needs WRITE permission on the topic",
  CLUSTER_AUTHORIZATION_FAILED: "the user needs IDEMPOTENT_WRITE permission on the cluster",
  MESSAGE_TOO_LARGE:
    "a message is larger than the topic's max.message.bytes: compress it, make it smaller, or raise the limit",
  UNKNOWN_TOPIC_OR_PARTITION:
    "the topic doesn't exist and wasn't created automatically: create it first",
  INVALID_TOPIC_EXCEPTION:
    "a topic name may have at most 249 characters, all letters, digits, dots, dashes or underscores",
  INVALID_RECORD: "the topic rejected the message; compacted topics require a key",
  NOT_ENOUGH_REPLICAS:
    "fewer replicas are in sync than the topic's min.insync.replicas: start the missing brokers",
};

/**
 * Codes that mean a broker was unreachable or didn't respond, as opposed to rejecting the request.
 */
const unreached: ReadonlySet<string> = new Set(["stopped", "timeout", "ECONNRESET", "no leader"]);

export function deliveryFailure(
  delivery: Exclude<DeliveryReport, { kind: "ok" }>,
  about: string,
  cluster: Cluster,
): ClientError {
  const code = nameOf(delivery.code);
  const trouble = cluster.lastFault?.detail;
  const isUnreached = unreached.has(code) && trouble !== undefined && !cluster.isClosed;
  const codes: Readonly<Record<string, number>> = ErrorCode;
  const meaning = codes[code] === undefined ? undefined : describeError(codes[code]).meaning;
  const why = advice[code] ?? (isUnreached ? `no broker is reachable (${trouble})` : meaning);
  return new ClientError(delivery.kind, code, why === undefined ? about : `${about}: ${why}`);
}

const permanentErrors: ReadonlySet<number | undefined> = new Set([
  ErrorCode.TOPIC_AUTHORIZATION_FAILED,
  ErrorCode.INVALID_TOPIC_EXCEPTION,
]);

/** Returns the topic's metadata error code if it's permanent, or undefined if a retry may help. */
export function permanentTopicError(cluster: Cluster, topic: string): string | undefined {
  const code = cluster.refusalOf(topic);
  return permanentErrors.has(code) ? String(code) : undefined;
}

/** Builds the consumer's error for a topic it can't read. */
export function refusedTopic(topic: string, code: string): ClientError {
  const { name, meaning } = describeError(Number(code));
  const isForbidden = name === "TOPIC_AUTHORIZATION_FAILED";
  const why = isForbidden ? "the user needs READ permission on the topic" : meaning;
  return new ClientError("refused", name, `${topic}: ${why}`);
}
