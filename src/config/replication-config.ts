// ------------------------------------------------------------------ replication

import type { ConfigReader } from "./config-value.ts";

export type ReplicationSettings = {
  /** Maximum bytes that a follower fetches per partition, and per response. */
  readonly fetchMaxBytes: number;
  readonly fetchResponseMaxBytes: number;
  /** Maximum backoff for a partition that fails to replicate. */
  readonly fetchBackoffMs: number;
};

export type ReplicaSettings = ReplicationSettings & {
  /** A follower that lags for longer than this leaves the ISR. */
  readonly lagTimeMaxMs: number;
  /** The listener that nodes replicate through. Null means each node's first listener. */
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

/**
 * The listener may also be selected by protocol. PLAINTEXT is that key's default, so it selects
 * nothing.
 */
export function interBrokerListener(reader: ConfigReader): string | null {
  const named = reader.stringOrNull("inter.broker.listener.name")?.toUpperCase();
  const protocol = reader.string("security.inter.broker.protocol");
  return named ?? (protocol === "PLAINTEXT" ? null : protocol);
}
