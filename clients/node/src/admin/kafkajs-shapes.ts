// What the calls of the admin client take and give where they have the names of kafkajs.

import type { ConfigSource } from "./configs.ts";

/** kafkajs' `ConfigResourceTypes`. */
export const ConfigResourceTypes = {
  TOPIC: 2,
  BROKER: 4,
  BROKER_LOGGER: 8,
  CLIENT_METRICS: 16,
  GROUP: 32,
} as const;

export type NewTopic = {
  readonly topic: string;
  /** -1 or left out: as the cluster has it by default. */
  readonly numPartitions?: number;
  readonly replicationFactor?: number;
  /** The brokers of each partition, instead of both. */
  readonly replicaAssignment?: readonly {
    readonly partition: number;
    readonly replicas: readonly number[];
  }[];
  readonly configEntries?: readonly { readonly name: string; readonly value: string }[];
};

export type TopicMetadata = {
  readonly name: string;
  readonly partitions: readonly {
    readonly partitionId: number;
    /** -1: none. */
    readonly leader: number;
    readonly replicas: readonly number[];
    readonly isr: readonly number[];
    readonly offlineReplicas: readonly number[];
  }[];
};

export type PartitionOffset = { readonly partition: number; readonly offset: number };
export type TopicOffset = PartitionOffset & { readonly high: number; readonly low: number };
/** Offsets may come as text, as kafkajs has them. */
export type SeekEntry = { readonly partition: number; readonly offset: number | string | bigint };

export type ConfigEntry = {
  readonly configName: string;
  /** Null: it is secret, or not set. */
  readonly configValue: string | null;
  readonly configSource: ConfigSource;
  readonly isDefault: boolean;
  readonly isSensitive: boolean;
  readonly readOnly: boolean;
  readonly configSynonyms: readonly {
    readonly configName: string;
    readonly configValue: string | null;
    readonly configSource: ConfigSource;
  }[];
};

export type ResourceToDescribe = {
  readonly type: number;
  readonly name: string;
  readonly configNames?: readonly string[];
};
