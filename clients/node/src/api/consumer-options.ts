// Options for `kafka.consumer()`: types, validation and defaults.

import type { AssignorName } from "../group/assignors/index.ts";
import { clientAssignors } from "../group/assignors/index.ts";
import type { GroupConsumerOptions } from "../group/group-consumer-options.ts";
import type { OffsetReset } from "../group/start-positions.ts";
import { durationMs } from "../group/start-positions.ts";
import { retryRules } from "./client-settings.ts";
import type { Rule, Rules } from "./given-options.ts";
import {
  aBoolean,
  aFunction,
  anInt32From,
  aNumberFrom,
  anObject,
  aText,
  checkGiven,
  listOf,
  oneOf,
} from "./given-options.ts";
import type { RetryOptions } from "./kafka-options.ts";

/** A topic name and a partition number. */
export type PartitionOfTopic = { readonly topic: string; readonly partition: number };
type RebalanceCallback = (partitions: readonly PartitionOfTopic[]) => Promise<void> | void;

/** Options for `kafka.consumer()`. */
export type ConsumerOptions = {
  /**
   * Consumer group to join. Members of a group share its partitions and committed offsets.
   * Required.
   */
  readonly groupId: string;
  /**
   * Group protocol. With `consumer`, the broker assigns partitions, and a rebalance pauses only the
   * partitions that move (KIP-848). Default: `classic`.
   */
  readonly protocol?: "classic" | "consumer";
  /**
   * Makes this a static member, which keeps its partitions if it restarts within the session
   * timeout (KIP-345).
   */
  readonly groupInstanceId?: string;
  /**
   * Assignors for the `classic` protocol, in order of preference. Default: `["range",
   * "cooperative-sticky"]`.
   */
  readonly partitionAssigners?: readonly AssignorName[];
  /**
   * Time without a heartbeat after which the group removes this member, in milliseconds. `classic`
   * protocol only. Default: 45,000.
   */
  readonly sessionTimeout?: number;
  /** Heartbeat interval in milliseconds. `classic` protocol only. Default: 3,000. */
  readonly heartbeatInterval?: number;
  /** Time that a rebalance waits for a running handler, in milliseconds. Default: 300,000. */
  readonly rebalanceTimeout?: number;
  /**
   * `read_uncommitted` also returns messages from open and aborted transactions. Default:
   * `read_committed`.
   */
  readonly isolation?: "read_committed" | "read_uncommitted";
  /**
   * Start position if there's no valid committed offset: `earliest`, `latest`, `none` (fail), or a
   * duration such as `by_duration:PT1H`. `fromBeginning` in `subscribe` overrides it with
   * `earliest`. Default: `latest`.
   */
  readonly offsetReset?: OffsetReset;
  /**
   * Rack of this consumer, matching the brokers' `broker.rack`. Lets brokers direct it to a replica
   * in the same rack.
   */
  readonly rackId?: string;
  /** Maximum bytes per partition in a fetch response. Default: 1 MiB. */
  readonly maxBytesPerPartition?: number;
  /** Maximum bytes in a fetch response. Default: 10 MiB. */
  readonly maxBytes?: number;
  /** Bytes that a broker waits for before it responds to a fetch. Default: 1. */
  readonly minBytes?: number;
  /** Maximum time that a broker waits for `minBytes`, in milliseconds. Default: 500. */
  readonly maxWaitTimeInMs?: number;
  /** Asks brokers to create missing topics, if their configuration allows it. Default: `true`. */
  readonly allowAutoTopicCreation?: boolean;
  /** Interval for discovering new topics and partitions, in milliseconds. Default: 300,000. */
  readonly metadataMaxAge?: number;
  /**
   * Retry settings for this consumer. When a failing handler has used up its retries, the consumer
   * emits `CRASH` and restarts at the same message. Default: the `retry` option of `new Kafka()`.
   */
  readonly retry?: RetryOptions;
  /** Called and awaited when partitions are assigned, before they are read. */
  readonly onPartitionsAssigned?: RebalanceCallback;
  /**
   * Called and awaited before partitions move to another member. This is the last chance to commit
   * their offsets.
   */
  readonly onPartitionsRevoked?: RebalanceCallback;
  /**
   * Called and awaited when partitions were taken away without a handover. Another member may own
   * them already, so it's too late to commit.
   */
  readonly onPartitionsLost?: RebalanceCallback;
};

export const aReset: Rule = {
  wanted: "earliest, latest, none or by_duration:PnDTnHnMn.nS",
  fits: (value) => {
    const [, duration] = /^by_duration:(.*)$/.exec(String(value)) ?? [];
    if (duration !== undefined) return durationMs(duration) !== undefined;
    return value === "earliest" || value === "latest" || value === "none";
  },
};

const rules: Rules = {
  groupId: aText,
  protocol: oneOf("classic", "consumer"),
  groupInstanceId: aText,
  partitionAssigners: listOf(oneOf(...Object.keys(clientAssignors))),
  sessionTimeout: anInt32From(1),
  heartbeatInterval: aNumberFrom(1),
  rebalanceTimeout: anInt32From(1),
  isolation: oneOf("read_committed", "read_uncommitted"),
  offsetReset: aReset,
  rackId: aText,
  maxBytesPerPartition: anInt32From(1),
  maxBytes: anInt32From(1),
  minBytes: anInt32From(1),
  maxWaitTimeInMs: anInt32From(0),
  allowAutoTopicCreation: aBoolean,
  metadataMaxAge: aNumberFrom(1),
  retry: anObject,
  onPartitionsAssigned: aFunction,
  onPartitionsRevoked: aFunction,
  onPartitionsLost: aFunction,
};

export function checkConsumerOptions(options: ConsumerOptions): void {
  checkGiven("kafka.consumer()", options, rules);
  if (options.groupId === undefined || options.groupId === "") {
    throw new TypeError('kafka.consumer() needs a groupId, as in { groupId: "billing" }');
  }
  if (options.partitionAssigners?.length === 0) {
    throw new TypeError("kafka.consumer(): partitionAssigners is empty: name at least one");
  }
  checkGiven("kafka.consumer(): retry", options.retry ?? {}, retryRules);
}

export function groupOptionsOf(
  options: ConsumerOptions,
  isFromBeginning: boolean,
): GroupConsumerOptions {
  const { groupInstanceId, rackId, protocol, partitionAssigners: assignors } = options;
  return {
    groupId: options.groupId,
    ...(groupInstanceId === undefined ? {} : { groupInstanceId }),
    ...(rackId === undefined ? {} : { rackId }),
    ...(protocol === undefined ? {} : { protocol }),
    ...(assignors === undefined ? {} : { assignors }),
    sessionTimeoutMs: options.sessionTimeout ?? 45_000,
    heartbeatIntervalMs: options.heartbeatInterval ?? 3_000,
    maxPollIntervalMs: options.rebalanceTimeout ?? 300_000,
    metadataMaxAgeMs: options.metadataMaxAge ?? 300_000,
    autoCommit: false,
    offsetReset: isFromBeginning ? "earliest" : (options.offsetReset ?? "latest"),
    readCommitted: options.isolation !== "read_uncommitted",
    partitionMaxBytes: options.maxBytesPerPartition ?? 1024 * 1024,
    maxBytes: options.maxBytes ?? 10 * 1024 * 1024,
    minBytes: options.minBytes ?? 1,
    maxWaitMs: options.maxWaitTimeInMs ?? 500,
  };
}
