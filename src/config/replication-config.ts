// What followers and their leaders are configured to, typed.

import type { ConfigReader } from "./config-value.ts";

export type ReplicationSettings = {
  /** What a follower takes at once of one partition, and of all. */
  readonly fetchMaxBytes: number;
  readonly fetchResponseMaxBytes: number;
  /** The longest pause of a partition that cannot follow. */
  readonly fetchBackoffMs: number;
};

export type ReplicaSettings = ReplicationSettings & {
  /** A follower that has lagged behind for longer leaves the in-sync set. */
  readonly lagTimeMaxMs: number;
  /** Where nodes reach each other's data; null: at the first of a node's listeners. */
  readonly interBrokerListener: string | null;
};

export function replicationSettings(reader: ConfigReader): ReplicaSettings {
  return {
    fetchMaxBytes: reader.number("replica.fetch.max.bytes"),
    fetchResponseMaxBytes: reader.number("replica.fetch.response.max.bytes"),
    fetchBackoffMs: reader.number("replica.fetch.backoff.ms"),
    lagTimeMaxMs: reader.number("replica.lag.time.max.ms"),
    interBrokerListener: interBrokerListener(reader),
  };
}

/** A listener may be named by its protocol. That is PLAINTEXT where nothing is said, which then means nothing. */
export function interBrokerListener(reader: ConfigReader): string | null {
  const named = reader.stringOrNull("inter.broker.listener.name")?.toUpperCase();
  const protocol = reader.string("security.inter.broker.protocol");
  return named ?? (protocol === "PLAINTEXT" ? null : protocol);
}
