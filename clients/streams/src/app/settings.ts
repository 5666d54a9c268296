// What an application of streams can be told, mostly with the defaults of Kafka Streams.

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
  /** What becomes of the application after an error: it stops, or begins anew from its last commit. `stop` when left out. */
  readonly onError?: ErrorPolicy;
  /** Names its group, and begins the names of its topics. The same for all that share the work. */
  readonly applicationId: string;
  /** `exactly-once`: results, state and how far was read count together or not at all. */
  readonly guarantee?: "at-least-once" | "exactly-once";
  /** 30 seconds; exactly once 100 ms, for results are read by others only then. */
  readonly commitIntervalMs?: number;
  /** Up to so many bytes of results, of all tables, wait for a commit, where later ones take their place; 0: none. */
  readonly cacheBytesMax?: number;
  /** Final results of windows leave together, no more often than this; 0: each as soon as its window is closed. */
  readonly emitIntervalMs?: number;
  /** When no record has come for so long, time goes on with the clock, and windows close. Left out: never. */
  readonly silentAfterMs?: number;
  /** Where stores are kept; left out: in memory, and restored from their topics after each start. */
  readonly stateDirectory?: string;
  /** Names of stores and topics without one: those of Kafka Streams, or of Gofka 0.1.0. Default: those that have state. */
  readonly generatedNames?: "kafka" | "legacy";
  /** A partition with so many records that wait for their turn is not read any further. */
  readonly bufferedRecordsMax?: number;
  /** For so long a task waits for one of its partitions that has nothing to read; -1: not even for what is there. */
  readonly maxTaskIdleMs?: number;
  /** Where to begin without a committed offset. */
  readonly offsetReset?: OffsetReset;
  /** So many other processes follow the state of each task, ready to take over. */
  readonly standbys?: number;
  /** A task stays where it runs until another process lacks no more than so many records of its state. */
  readonly recoveryLagMax?: number;
  /** Of the topics that the application makes; left out: as the cluster has it. */
  readonly replicationFactor?: number;
  /** Settings of those topics. */
  readonly topicConfigs?: Readonly<Record<string, string>>;
  /** What fails for so long because of the cluster ends the application. */
  readonly taskTimeoutMs?: number;
  /** The cluster aborts what is open for longer. The commit interval and 10 seconds, and more where functions take their time. */
  readonly transactionTimeoutMs?: number;
  readonly sessionTimeoutMs?: number;
  /** By heartbeats a member learns that others have come or gone. A second when left out. */
  readonly heartbeatIntervalMs?: number;
  readonly maxPollIntervalMs?: number;
  /** How often to look for topics that have grown, are gone, or newly match a pattern. Default: a minute. */
  readonly metadataMaxAgeMs?: number;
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
/** Kafka takes these letters in topics' names. */
const NAME = /^[a-zA-Z0-9._-]{1,200}$/;

export function resolveSettings(given: StreamsSettings): ResolvedSettings {
  checkGiven("new Streams()", given, rules);
  const { applicationId, guarantee = "at-least-once" } = given;
  if (typeof applicationId !== "string" || !NAME.test(applicationId)) {
    throw new TypeError(
      `applicationId has to be 1 to 200 letters, digits, dots, dashes or underscores, not ${JSON.stringify(applicationId)}`,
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

/** Whoever writes `{ x: maybe }` means the default where there is none. */
function withoutUndefined<T extends object>(given: T): T {
  return Object.fromEntries(Object.entries(given).filter(([, value]) => value !== undefined)) as T;
}

// Where an application begins in topics that it has never read.

/** What the application has written for itself is read from the start, whatever is said of others' topics. */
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

// For how long a transaction of an application may be open. The cluster aborts one that takes longer, and what was read is
// worked on again.

type Times = Pick<ResolvedSettings, "commitIntervalMs" | "transactionTimeoutMs">;

/** Beside what it waits for. */
const WORK_MS = 10_000;

/** It lasts from one commit to the next, and functions that take their time hold a commit up. */
export function transactionTimeoutOf(
  topology: Topology,
  { commitIntervalMs, transactionTimeoutMs }: Times,
): number {
  const callsMs = [...topology.nodes.values()].map((node) =>
    node.kind === "processor" ? (node.callTimeoutMs ?? 0) : 0,
  );
  return transactionTimeoutMs ?? WORK_MS + commitIntervalMs + 2 * Math.max(0, ...callsMs);
}

/** Where every transaction would be aborted before its commit, nothing ever came out. */
export function checkTransactionTime({
  guarantee,
  commitIntervalMs,
  transactionTimeoutMs = Infinity,
}: Times & Pick<ResolvedSettings, "guarantee">): void {
  if (guarantee !== "exactly-once" || transactionTimeoutMs > commitIntervalMs) return;
  throw new RangeError(
    `a transaction lasts from one commit to the next, so transactionTimeoutMs has to be more than commitIntervalMs, which is ${commitIntervalMs}, and not ${transactionTimeoutMs}`,
  );
}
