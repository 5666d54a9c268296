// Advice that ends the message of each Python exception.

import type { ErrorName } from "../../protocol/src/kafka/error-codes.ts";

/** Errors that leave a client unusable. */
export const fatalErrors: ReadonlySet<ErrorName> = new Set<ErrorName>([
  "INVALID_PRODUCER_EPOCH",
  "PRODUCER_FENCED",
  "FENCED_INSTANCE_ID",
  "TRANSACTIONAL_ID_AUTHORIZATION_FAILED",
  "CLUSTER_AUTHORIZATION_FAILED",
  "UNSUPPORTED_VERSION",
  "UNSUPPORTED_SASL_MECHANISM",
  "SASL_AUTHENTICATION_FAILED",
  "ILLEGAL_SASL_STATE",
  "GROUP_AUTHORIZATION_FAILED",
  "INVALID_PRODUCER_ID_MAPPING",
  "OUT_OF_ORDER_SEQUENCE_NUMBER",
  "INVALID_TXN_STATE",
]);

const login = "Check the mechanism, the username and the password";
const rights = "Ask for an ACL that allows it";
const newer = "Only one process may use this id; close this client";
const rejoin = "The consumer rejoins automatically; commit sooner after each poll";
const position = "Seek, or set auto_offset_reset to earliest or latest";
const smaller = "Send smaller records, or raise the topic's max.message.bytes and max_request_size";
const replicas =
  "The client retries; if this persists, check for offline brokers and review min.insync.replicas";
const topicRules = "Use 1 to 249 characters from a-z, A-Z, 0-9, '.', '_' and '-'";

const advice: Readonly<Partial<Record<ErrorName, string>>> = {
  UNKNOWN_SERVER_ERROR: "Check the broker's log",
  OFFSET_OUT_OF_RANGE: position,
  CORRUPT_MESSAGE: "The data was corrupted in transit or on disk; the client retries",
  UNKNOWN_TOPIC_OR_PARTITION: "Create the topic, check its name, or wait if it was just created",
  MESSAGE_TOO_LARGE: smaller,
  RECORD_LIST_TOO_LARGE: smaller,
  OFFSET_METADATA_TOO_LARGE: "Commit a shorter metadata string",
  INVALID_COMMIT_OFFSET_SIZE: "Commit a shorter metadata string",
  INVALID_TOPIC_EXCEPTION: topicRules,
  NOT_ENOUGH_REPLICAS: replicas,
  NOT_ENOUGH_REPLICAS_AFTER_APPEND: replicas,
  LEADER_NOT_AVAILABLE: "The client retries; if this persists, check for offline brokers",
  INVALID_REQUIRED_ACKS: 'Set acks to 0, 1 or "all"',
  ILLEGAL_GENERATION: rejoin,
  UNKNOWN_MEMBER_ID: rejoin,
  REBALANCE_IN_PROGRESS: rejoin,
  FENCED_MEMBER_EPOCH: rejoin,
  STALE_MEMBER_EPOCH: rejoin,
  INCONSISTENT_GROUP_PROTOCOL: "Make sure that all members have an assignor in common",
  INVALID_GROUP_ID: "Set a non-empty group_id",
  INVALID_SESSION_TIMEOUT: "Keep session_timeout_ms within the broker's bounds",
  GROUP_MAX_SIZE_REACHED: "Run fewer members, or raise group.max.size on the broker",
  TOPIC_AUTHORIZATION_FAILED: rights,
  GROUP_AUTHORIZATION_FAILED: rights,
  CLUSTER_AUTHORIZATION_FAILED: rights,
  TRANSACTIONAL_ID_AUTHORIZATION_FAILED: rights,
  DELEGATION_TOKEN_AUTHORIZATION_FAILED: rights,
  INVALID_TIMESTAMP: "Use milliseconds since the Unix epoch, close to the broker's clock",
  UNSUPPORTED_SASL_MECHANISM: "Set sasl_mechanism to one the broker has enabled",
  ILLEGAL_SASL_STATE: "Check that security_protocol matches the listener",
  SASL_AUTHENTICATION_FAILED: login,
  UNSUPPORTED_VERSION: "The broker is too old or too new for this call",
  TOPIC_ALREADY_EXISTS: "Use the existing topic, or choose another name",
  INVALID_PARTITIONS: "Use a number greater than the current partition count",
  INVALID_REPLICATION_FACTOR:
    "Use a value between 1 and the number of brokers, or -1 for the broker's default",
  INVALID_CONFIG: "Check the config names and values",
  POLICY_VIOLATION: "Ask the cluster's operator about its policy",
  OUT_OF_ORDER_SEQUENCE_NUMBER:
    "Earlier records were lost; close this producer and check the topic",
  INVALID_PRODUCER_EPOCH: newer,
  PRODUCER_FENCED: newer,
  FENCED_INSTANCE_ID: "Another member uses this group_instance_id; give each its own",
  UNRELEASED_INSTANCE_ID: "Another member uses this group_instance_id; give each its own",
  INVALID_TXN_STATE: "Close this producer and create a new one",
  INVALID_PRODUCER_ID_MAPPING: "Close this producer and create a new one",
  TRANSACTION_ABORTABLE: "Abort the transaction and retry it",
  INVALID_TRANSACTION_TIMEOUT: "Lower transaction_timeout_ms",
  SECURITY_DISABLED: "Enable an authorizer on the broker",
  NON_EMPTY_GROUP: "Stop its members first",
  GROUP_ID_NOT_FOUND: "Check the group's name",
  GROUP_SUBSCRIBED_TO_TOPIC: "Stop the members that read the topic first",
  TOPIC_DELETION_DISABLED: "Set delete.topic.enable on the broker",
  UNSUPPORTED_COMPRESSION_TYPE: "Choose another compression_type",
  INVALID_RECORD: "The broker rejected the record; compacted topics require a key",
  THROTTLING_QUOTA_EXCEEDED: "Send fewer requests, or wait for the throttle time",
  UNSUPPORTED_ASSIGNOR: "Choose an assignor that the broker supports",
  INVALID_REGULAR_EXPRESSION: "Check the pattern, which must use RE2 syntax",
  REBOOTSTRAP_REQUIRED: "The client reconnects to bootstrap_servers automatically",
  INVALID_REQUEST: "Check for invalid or conflicting arguments",
  INVALID_REPLICA_ASSIGNMENT: "List only existing brokers, at most once per partition",
  UNACCEPTABLE_CREDENTIAL: "Use a password and 4096 to 16384 iterations",
  RESOURCE_NOT_FOUND: "Check the name",
};

export function adviceFor(name: ErrorName, retriable: boolean): string {
  const known = advice[name];
  if (known !== undefined) return known;
  return retriable ? "This may be temporary; the client retries automatically where it can" : "";
}
