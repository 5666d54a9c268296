// Over how long quotas are averaged, typed.

import type { ConfigReader } from "./config-value.ts";

export type QuotaSettings = {
  /** What may be used at once by who has used nothing lately, in the time that the limit takes to make it good. */
  readonly burstMs: number;
  /** The longest pause for time of requests, and for new connections. */
  readonly windowMs: number;
  /** The first, for changes of topics. */
  readonly mutationBurstMs: number;
};

/** Kafka's rate is that of the whole windows before the current one; its token bucket has room for all. */
export function quotaSettings(reader: ConfigReader): QuotaSettings {
  const windowMs = 1000 * reader.number("quota.window.size.seconds");
  const mutationWindowMs = 1000 * reader.number("controller.quota.window.size.seconds");
  return {
    burstMs: (reader.number("quota.window.num") - 1) * windowMs,
    windowMs,
    mutationBurstMs: reader.number("controller.quota.window.num") * mutationWindowMs,
  };
}
