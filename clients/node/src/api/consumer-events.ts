// What `consumer.on` tells, under the names that kafkajs has for it.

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

export type ConsumerEvents = {
  "consumer.connect": Readonly<Record<string, never>>;
  /** Partitions have come to what the consumer had. */
  "consumer.group_join": {
    readonly groupId: string;
    readonly memberId: string;
    readonly assigned: readonly PartitionOfTopic[];
  };
  /** They go to others. */
  "consumer.rebalancing": {
    readonly groupId: string;
    readonly revoked: readonly PartitionOfTopic[];
  };
  "consumer.commit_offsets": {
    readonly groupId: string;
    readonly offsets: readonly (PartitionOfTopic & { readonly offset: number })[];
  };
  "consumer.end_batch_process": PartitionOfTopic & {
    readonly firstOffset: number;
    readonly nextOffset: number;
  };
  /** A handler has used up its retries, or the consumer can't continue. If `restart` is false, the consumer has left its group. */
  "consumer.crash": { readonly error: Error; readonly groupId: string; readonly restart: boolean };
  "consumer.stop": Readonly<Record<string, never>>;
  "consumer.disconnect": Readonly<Record<string, never>>;
  /** A broker has answered. */
  "consumer.network.request": RequestReport;
  "consumer.network.request_timeout": RequestReport;
};

export type ConsumerEventName = keyof ConsumerEvents;
export type ConsumerEvent<Name extends ConsumerEventName> = ClientEvent<ConsumerEvents, Name>;
