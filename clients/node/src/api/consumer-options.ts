// What a consumer can be told.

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

export type PartitionOfTopic = { readonly topic: string; readonly partition: number };
type Told = (partitions: readonly PartitionOfTopic[]) => Promise<void> | void;

export type ConsumerOptions = {
  readonly groupId: string;
  /** `consumer`: the brokers share partitions out, and only those that move stand still (KIP-848). `classic` when left out. */
  readonly protocol?: "classic" | "consumer";
  /** A static member: after a restart within `sessionTimeout` it has its partitions back (KIP-345). */
  readonly groupInstanceId?: string;
  /** Of the protocol `classic`, in order of preference. `["range", "cooperative-sticky"]` when left out. */
  readonly partitionAssigners?: readonly AssignorName[];
  /** A member that is not heard of for so long is out of the group. 45,000 when left out. */
  readonly sessionTimeout?: number;
  /** 3,000 when left out. */
  readonly heartbeatInterval?: number;
  /** So long a rebalance waits for the message, or the batch, that is being worked on. 300,000 when left out. */
  readonly rebalanceTimeout?: number;
  /** `read_uncommitted` also reads transactions that are open or aborted. `read_committed` when left out. */
  readonly isolation?: "read_committed" | "read_uncommitted";
  /** Where to begin without a committed offset; `fromBeginning` of `subscribe` is another word for `earliest`. */
  readonly offsetReset?: OffsetReset;
  /** Where the program runs, as the brokers' `broker.rack` has it. Brokers may let it read from a replica there. */
  readonly rackId?: string;
  /** Bytes that one answer brings of a partition. 1 MiB when left out. */
  readonly maxBytesPerPartition?: number;
  /** Bytes that one answer brings. 10 MiB when left out. */
  readonly maxBytes?: number;
  /** A broker that has fewer waits, for `maxWaitTimeInMs`. 1 when left out. */
  readonly minBytes?: number;
  /** 500 when left out. */
  readonly maxWaitTimeInMs?: number;
  readonly allowAutoTopicCreation?: boolean;
  /** After so long new topics and partitions are looked for. 300,000 when left out. */
  readonly metadataMaxAge?: number;
  /** Retries of a handler that fails. When they are used up, the consumer emits `CRASH` and restarts at the same message. */
  readonly retry?: RetryOptions;
  /** Each is waited for. Whoever has a partition next gets it after `onPartitionsRevoked`. */
  readonly onPartitionsAssigned?: Told;
  readonly onPartitionsRevoked?: Told;
  /** They may be others' already: there is nothing left to commit. */
  readonly onPartitionsLost?: Told;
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
