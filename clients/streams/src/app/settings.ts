// Application settings: types, validation, defaults (mostly those of Kafka Streams), and values
// derived from them.

import { aReset } from "../../../node/src/api/consumer-options.ts";
import type { Rule } from "../../../node/src/api/given-options.ts";
import {
  anInt32From,
  anObject,
  aNumberFrom,
  aText,
  checkGiven,
  oneOf,
} from "../../../node/src/api/given-options.ts";
import type { OffsetReset, OffsetResetOf } from "../../../node/src/group/start-positions.ts";
import type { ProducerOptions } from "../../../node/src/producer.ts";
import { aWholeNumber } from "../check-options.ts";
import type { ErrorOptions } from "../task/error-policy.ts";
import { aVerdict } from "../task/error-policy.ts";
import type { Topology } from "../topology/topology.ts";
import { fullNameOf } from "./task-plan.ts";

export type ErrorPolicy = "stop" | "restart" | ((error: Error) => "stop" | "restart");

export type StreamsSettings = ErrorOptions & {
  /**
   * Action after an error: `stop`, or `restart` from the last commit after a delay of 1 to 30
   * seconds. A function can decide for each error. Default: `stop`.
   */
  readonly onError?: ErrorPolicy;
  /**
   * Consumer group id and prefix of the internal topics. Instances that share the work use the same
   * id. 1 to 200 letters, digits, dots, dashes or underscores.
   */
  readonly applicationId: string;
  /**
   * Processing guarantee. With `exactly-once`, results, state and input offsets are committed in
   * one transaction. Default: `at-least-once`.
   */
  readonly guarantee?: "at-least-once" | "exactly-once";
  /**
   * Time between commits in milliseconds. Default: 30,000, or 100 with `exactly-once`, where
   * consumers see results only after a commit.
   */
  readonly commitIntervalMs?: number;
  /**
   * Size in bytes of each thread's cache of table updates, which forwards only the latest update of
   * each key at a commit. 0 turns it off. Default: 10 MiB.
   */
  readonly cacheBytesMax?: number;
  /**
   * Minimum time in milliseconds between checks for final window results. Default: 0, which emits
   * each result as soon as its window closes.
   */
  readonly emitIntervalMs?: number;
  /**
   * Time in milliseconds without input after which stream time follows the wall clock, so that
   * windows close. Default: never.
   */
  readonly silentAfterMs?: number;
  /**
   * Directory for the stores, one per process. Default: none; stores are kept in memory and
   * restored from their changelogs at every start.
   */
  readonly stateDirectory?: string;
  /**
   * Naming scheme for unnamed stores and topics: that of Kafka Streams, or `legacy` for Gofka
   * 0.1.0. Default: the one that already has state.
   */
  readonly generatedNames?: "kafka" | "legacy";
  /** Number of buffered records per partition at which reading pauses. Default: 1,000. */
  readonly bufferedRecordsMax?: number;
  /**
   * Time in milliseconds that a task waits for an empty input partition before it processes the
   * others. 0 waits only for records that the broker already has; -1 never waits. Default: 0.
   */
  readonly maxTaskIdleMs?: number;
  /** Where to start reading a partition that has no committed offset. Default: `earliest`. */
  readonly offsetReset?: OffsetReset;
  /**
   * Number of other processes that keep a copy of each task's state, ready to take over. Default:
   * 0.
   */
  readonly standbys?: number;
  /**
   * Changelog lag in records up to which a process may take over a running task. Default: 10,000.
   */
  readonly recoveryLagMax?: number;
  /** Replication factor of the internal topics. Default: -1, the cluster's default. */
  readonly replicationFactor?: number;
  /** Extra topic configs for the internal topics. Default: none. */
  readonly topicConfigs?: Readonly<Record<string, string>>;
  /**
   * Time in milliseconds to retry cluster errors before the application fails. Default: 300,000.
   */
  readonly taskTimeoutMs?: number;
  /**
   * Transaction timeout in milliseconds, for `exactly-once`. Default: `commitIntervalMs` + 10,000 +
   * twice the longest `timeoutMs` of an async operator.
   */
  readonly transactionTimeoutMs?: number;
  /**
   * Time in milliseconds without a heartbeat after which the group reassigns this instance's tasks.
   * Default: 45,000.
   */
  readonly sessionTimeoutMs?: number;
  /** Time between heartbeats in milliseconds. Heartbeats also report rebalances. Default: 1,000. */
  readonly heartbeatIntervalMs?: number;
  /**
   * Longest time between polls in milliseconds before the instance leaves its group. Default:
   * 300,000.
   */
  readonly maxPollIntervalMs?: number;
  /**
   * Time in milliseconds between checks for topics that have grown, were deleted, or newly match a
   * pattern. Default: 60,000.
   */
  readonly metadataMaxAgeMs?: number;
  /** Compression codec for everything that the application writes. Default: `none`. */
  readonly compression?: NonNullable<ProducerOptions["compression"]>;
};

type Optional =
  | keyof ErrorOptions
  | "transactionTimeoutMs"
  | "stateDirectory"
  | "silentAfterMs"
  | "generatedNames";
export type ResolvedSettings = Required<Omit<StreamsSettings, Optional>> &
  Pick<StreamsSettings, Optional>;

const rules: Readonly<Record<keyof StreamsSettings, Rule>> = {
  applicationId: aText,
  guarantee: oneOf("at-least-once", "exactly-once"),
  commitIntervalMs: aNumberFrom(0),
  cacheBytesMax: aNumberFrom(0),
  emitIntervalMs: aNumberFrom(0),
  silentAfterMs: aNumberFrom(0),
  stateDirectory: aText,
  generatedNames: oneOf("kafka", "legacy"),
  bufferedRecordsMax: aNumberFrom(1),
  maxTaskIdleMs: aNumberFrom(-1),
  offsetReset: aReset,
  standbys: aNumberFrom(0),
  recoveryLagMax: aNumberFrom(0),
  replicationFactor: aWholeNumber(-1, 0x7fff),
  topicConfigs: anObject,
  taskTimeoutMs: aNumberFrom(0),
  transactionTimeoutMs: anInt32From(1),
  sessionTimeoutMs: anInt32From(1),
  heartbeatIntervalMs: aNumberFrom(1),
  maxPollIntervalMs: anInt32From(1),
  metadataMaxAgeMs: aNumberFrom(1),
  compression: oneOf("none", "gzip", "snappy", "lz4", "zstd"),
  onError: aVerdict("stop", "restart"),
  onFailure: aVerdict("continue", "fail"),
  deadLetterTopic: aText,
};

const COMMIT_MS = { "at-least-once": 30_000, "exactly-once": 100 };
/** The characters that Kafka allows in topic names. */
const NAME = /^[a-zA-Z0-9._-]{1,200}$/;

export function resolveSettings(given: StreamsSettings): ResolvedSettings {
  checkGiven("new Streams()", given, rules);
  const { applicationId, guarantee = "at-least-once" } = given;
  if (typeof applicationId !== "string" || !NAME.test(applicationId)) {
    throw new TypeError(
      `applicationId must be 1 to 200 letters, digits, dots, dashes or underscores, not ${JSON.stringify(applicationId)}`,
    );
  }
  const configs = Object.entries<unknown>(given.topicConfigs ?? {});
  return {
    commitIntervalMs: COMMIT_MS[guarantee],
    cacheBytesMax: 10 * 1024 * 1024,
    emitIntervalMs: 0,
    bufferedRecordsMax: 1_000,
    maxTaskIdleMs: 0,
    offsetReset: "earliest",
    onError: "stop",
    standbys: 0,
    recoveryLagMax: 10_000,
    replicationFactor: -1,
    taskTimeoutMs: 300_000,
    sessionTimeoutMs: 45_000,
    heartbeatIntervalMs: 1_000,
    maxPollIntervalMs: 300_000,
    metadataMaxAgeMs: 60_000,
    compression: "none",
    ...withoutUndefined(given),
    applicationId,
    guarantee,
    topicConfigs: Object.fromEntries(configs.map(([name, value]) => [name, String(value)])),
  };
}

/** `{ x: undefined }` must not override the default. */
function withoutUndefined<T extends object>(given: T): T {
  return Object.fromEntries(Object.entries(given).filter(([, value]) => value !== undefined)) as T;
}

/**
 * Returns each source topic's offset reset policy. Repartition topics always start at the
 * beginning, or records that the application wrote to them would be skipped.
 */
export function offsetResets(
  topology: Topology,
  applicationId: string,
  offsetReset: OffsetReset,
): OffsetResetOf {
  const resets = new Map<string, OffsetReset>();
  for (const node of topology.nodes.values()) {
    if (node.kind !== "source") continue;
    for (const topic of node.topics) {
      const isOwn = topology.repartitionTopics.has(topic);
      const reset = isOwn ? "earliest" : (node.offsetReset ?? offsetReset);
      resets.set(fullNameOf(topology, applicationId, topic), reset);
    }
  }
  return (topic) => resets.get(topic) ?? offsetReset;
}

type Times = Pick<ResolvedSettings, "commitIntervalMs" | "transactionTimeoutMs">;

/** Time allowed for processing, on top of the commit interval and async calls. */
const WORK_MS = 10_000;

/**
 * A transaction lasts from one commit to the next, and a commit waits for async calls. The cluster
 * aborts a transaction that takes longer, and its input is processed again.
 */
export function transactionTimeoutOf(
  topology: Topology,
  { commitIntervalMs, transactionTimeoutMs }: Times,
): number {
  const callsMs = [...topology.nodes.values()].map((node) =>
    node.kind === "processor" ? (node.callTimeoutMs ?? 0) : 0,
  );
  return transactionTimeoutMs ?? WORK_MS + commitIntervalMs + 2 * Math.max(0, ...callsMs);
}

/** Rejects a timeout that would abort every transaction before its commit. */
export function checkTransactionTime({
  guarantee,
  commitIntervalMs,
  transactionTimeoutMs = Infinity,
}: Times & Pick<ResolvedSettings, "guarantee">): void {
  if (guarantee !== "exactly-once" || transactionTimeoutMs > commitIntervalMs) return;
  throw new RangeError(
    `transactionTimeoutMs (${transactionTimeoutMs}) must be greater than commitIntervalMs (${commitIntervalMs}), because a transaction lasts from one commit to the next`,
  );
}
