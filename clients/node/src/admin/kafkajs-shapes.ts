// Argument and result types of the admin methods that follow kafkajs.

import type { ConfigSource } from "./configs.ts";

/** Resource types for `describeConfigs` and `alterConfigs`. */
export const ConfigResourceTypes = {
  TOPIC: 2,
  BROKER: 4,
  BROKER_LOGGER: 8,
  CLIENT_METRICS: 16,
  GROUP: 32,
} as const;

/** A topic to create. */
export type NewTopic = {
  /** Topic name. */
  readonly topic: string;
  /** Number of partitions. Default (or -1): the broker's `num.partitions`. */
  readonly numPartitions?: number;
  /**
   * Number of replicas per partition. Default (or -1): the broker's `default.replication.factor`.
   */
  readonly replicationFactor?: number;
  /** Replicas of each partition. Use it instead of `numPartitions` and `replicationFactor`. */
  readonly replicaAssignment?: readonly {
    readonly partition: number;
    readonly replicas: readonly number[];
  }[];
  /** Topic configs, such as `retention.ms`. */
  readonly configEntries?: readonly { readonly name: string; readonly value: string }[];
};

/** A topic and the placement of its partitions. */
export type TopicMetadata = {
  /** Topic name. */
  readonly name: string;
  /** Partitions in order. Brokers are identified by node id. */
  readonly partitions: readonly {
    readonly partitionId: number;
    /** Node id of the leader, or -1 if there's no leader. */
    readonly leader: number;
    readonly replicas: readonly number[];
    readonly isr: readonly number[];
    readonly offlineReplicas: readonly number[];
  }[];
};

/** A partition and an offset in it. */
export type PartitionOffset = { readonly partition: number; readonly offset: number };
/**
 * A partition's offset range. `low` is the first available offset; `high` and `offset` are the end
 * offset.
 */
export type TopicOffset = PartitionOffset & { readonly high: number; readonly low: number };
/** A partition and an offset. As in kafkajs, the offset may be a string. */
export type SeekEntry = { readonly partition: number; readonly offset: number | string | bigint };

/** A config and its current value. */
export type ConfigEntry = {
  /** Config name, such as `retention.ms`. */
  readonly configName: string;
  /** Value, or null if it's sensitive or unset. */
  readonly configValue: string | null;
  /** Origin of the value, such as `topic` or `default`. */
  readonly configSource: ConfigSource;
  /** True if the value is the built-in default. */
  readonly isDefault: boolean;
  /** True if the broker hides the value. */
  readonly isSensitive: boolean;
  /** True if the config can't be changed at runtime. */
  readonly readOnly: boolean;
  /** Every source of the value, highest precedence first. Requires `includeSynonyms`. */
  readonly configSynonyms: readonly {
    readonly configName: string;
    readonly configValue: string | null;
    readonly configSource: ConfigSource;
  }[];
};

/** A resource whose configs to return. */
export type ResourceToDescribe = {
  /** A value of `ConfigResourceTypes`. */
  readonly type: number;
  /** Topic name, group id or broker id. */
  readonly name: string;
  /** Configs to return. Default: all. */
  readonly configNames?: readonly string[];
};
