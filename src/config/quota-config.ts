// ------------------------------------------------------------------ quotas

import type { ConfigReader } from "./config-value.ts";

export type QuotaSettings = {
  /** The burst that an idle client may use at once, as the time its quota needs to replenish it. */
  readonly burstMs: number;
  /** Maximum throttle time for request quotas and connection rate quotas. */
  readonly windowMs: number;
  /** The same as `burstMs`, for controller mutation quotas. */
  readonly mutationBurstMs: number;
};

/**
 * Kafka measures rates over the complete windows before the current one. Its token bucket holds all
 * windows.
 */
export function quotaSettings(reader: ConfigReader): QuotaSettings {
  const windowMs = 1000 * reader.number("quota.window.size.seconds");
  const mutationWindowMs = 1000 * reader.number("controller.quota.window.size.seconds");
  return {
    burstMs: (reader.number("quota.window.num") - 1) * windowMs,
    windowMs,
    mutationBurstMs: reader.number("controller.quota.window.num") * mutationWindowMs,
  };
}
