// Helpers for declaring a metric: its name, type, help text and samples.

import type { Facts } from "./facts.ts";
import type { OfPartition } from "./partitions.ts";

/** `untyped` is for metrics that Kafka's JMX exporter rules leave untyped. */
export type MetricType = "counter" | "gauge" | "histogram" | "untyped";

/**
 * Writes one sample. `labels` comes from `labels()`, and `suffix` is for the parts of a histogram.
 */
export type Put = (labels: string, value: number, suffix?: string) => void;

export type Metric = {
  /** The full name, including `_total` for a counter. */
  readonly name: string;
  readonly type: MetricType;
  readonly help: string;
  /** Condition for having samples, if there is one. For example, lag requires a consumer group. */
  readonly when?: string;
  readonly write: (facts: Facts, put: Put) => void;
  /**
   * Value for each partition with its own series, or NaN to skip it. Written after `write`'s
   * samples.
   */
  readonly ofPartition?: OfPartition;
};

type Options = Pick<Metric, "when" | "ofPartition">;

const declare =
  (type: MetricType) =>
  (name: string, help: string, write: Metric["write"], options: Options = {}): Metric => ({
    name,
    type,
    help,
    write,
    ...options,
  });
export const counter = declare("counter");
export const gauge = declare("gauge");
export const histogram = declare("histogram");
export const untyped = declare("untyped");

const SPECIAL = /[\\"\n]/g;
const escapes: Readonly<Record<string, string>> = { "\\": "\\\\", '"': '\\"', "\n": "\\n" };

export function escapedLabel(text: string): string {
  return text.replace(SPECIAL, (found) => escapes[found]!);
}

/** Formats labels as `{topic="orders",partition="0"}`, or as "" without labels. */
export function labels(values: Readonly<Record<string, string | number>>): string {
  const pairs = Object.entries(values).map(
    ([name, value]) =>
      `${name}="${typeof value === "number" ? String(value) : escapedLabel(value)}"`,
  );
  return pairs.length === 0 ? "" : `{${pairs.join()}}`;
}
