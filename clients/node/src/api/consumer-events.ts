// Events of `consumer.on`. The names match kafkajs.

import type { RequestReport } from "../connection.ts";
import type { PartitionOfTopic } from "./consumer-options.ts";
import type { ClientEvent } from "./event-listeners.ts";

export const consumerEvents = {
  CONNECT: "consumer.connect",
  GROUP_JOIN: "consumer.group_join",
  REBALANCING: "consumer.rebalancing",
  COMMIT_OFFSETS: "consumer.commit_offsets",
  END_BATCH_PROCESS: "consumer.end_batch_process",
  CRASH: "consumer.crash",
  STOP: "consumer.stop",
  DISCONNECT: "consumer.disconnect",
  REQUEST: "consumer.network.request",
  REQUEST_TIMEOUT: "consumer.network.request_timeout",
} as const;

/** Payloads of consumer events, by event name. */
export type ConsumerEvents = {
  /** `connect()` succeeded. */
  "consumer.connect": Readonly<Record<string, never>>;
  /** The consumer joined or rebalanced. `assigned` lists the partitions that were added. */
  "consumer.group_join": {
    readonly groupId: string;
    readonly memberId: string;
    readonly assigned: readonly PartitionOfTopic[];
  };
  /** Partitions are about to be revoked. */
  "consumer.rebalancing": {
    readonly groupId: string;
    readonly revoked: readonly PartitionOfTopic[];
  };
  /** Offsets were committed. */
  "consumer.commit_offsets": {
    readonly groupId: string;
    readonly offsets: readonly (PartitionOfTopic & { readonly offset: number })[];
  };
  /** Processing of a batch ended. `nextOffset` is the first unprocessed offset. */
  "consumer.end_batch_process": PartitionOfTopic & {
    readonly firstOffset: number;
    readonly nextOffset: number;
  };
  /** A handler has used up its retries, or the consumer can't continue. If `restart` is false, the consumer has left its group. */
  "consumer.crash": { readonly error: Error; readonly groupId: string; readonly restart: boolean };
  /** The consumer stopped and left its group. */
  "consumer.stop": Readonly<Record<string, never>>;
  /** `disconnect()` finished. */
  "consumer.disconnect": Readonly<Record<string, never>>;
  /** A broker responded to a request. */
  "consumer.network.request": RequestReport;
  /** A request timed out. */
  "consumer.network.request_timeout": RequestReport;
};

/** Name of a consumer event. */
export type ConsumerEventName = keyof ConsumerEvents;
/** An event passed to a listener of `consumer.on`. */
export type ConsumerEvent<Name extends ConsumerEventName> = ClientEvent<ConsumerEvents, Name>;
