// ------------------------------------------------------------------ log cleaner

import type { ConfigReader } from "./config-value.ts";

export type CleanerSettings = {
  readonly enabled: boolean;
  readonly backoffMs: number;
  /** Total memory for the key maps of all compactions on the node. */
  readonly mapBytes: number;
  readonly mapLoadFactor: number;
  /** Total memory for their read and write buffers. */
  readonly bufferBytes: number;
  /** Limit on their combined reads and writes. */
  readonly bytesPerSecondMax: number;
};

/** Even with a backoff of 0, the cleaner has to yield to other actors. */
const BACKOFF_MS_MIN = 10;
/** Longer backoffs are capped at one year. */
const BACKOFF_MS_MAX = 365 * 86_400_000;

export function cleanerSettings(reader: ConfigReader): CleanerSettings {
  const enabled = reader.boolean("log.cleaner.enable") && reader.number("log.cleaner.threads") > 0;
  const loadFactor = reader.number("log.cleaner.io.buffer.load.factor");
  return {
    enabled,
    backoffMs: Math.min(
      BACKOFF_MS_MAX,
      Math.max(BACKOFF_MS_MIN, reader.number("log.cleaner.backoff.ms")),
    ),
    mapBytes: reader.number("log.cleaner.dedupe.buffer.size"),
    // Kafka has no bounds here, but a map with load factor 0 couldn't hold a key.
    mapLoadFactor: Math.min(0.95, Math.max(0.05, loadFactor)),
    bufferBytes: reader.number("log.cleaner.io.buffer.size"),
    bytesPerSecondMax: Math.max(1, reader.number("log.cleaner.io.max.bytes.per.second")),
  };
}
