// How one metric is declared: name, type, what it means, and where its samples come from.

import type { Facts } from "./facts.ts";
import type { OfPartition } from "./partitions.ts";

/** `untyped` is what Kafka's exporter rules leave so. */
export type MetricType = "counter" | "gauge" | "histogram" | "untyped";

/** Labels as `labels` writes them. `suffix`: of a histogram's parts. */
export type Put = (labels: string, value: number, suffix?: string) => void;

export type Metric = {
  /** In full, with `_total` where it is a counter. */
  readonly name: string;
  readonly type: MetricType;
  readonly help: string;
  /** When there are samples, if not always: a node without consumer groups has no lag. */
  readonly when?: string;
  readonly write: (facts: Facts, put: Put) => void;
  /** Of each partition with series of its own, behind the samples of `write`; NaN: it has none. */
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

/** Most text has nothing to escape. */
const SPECIAL = /[\\"\n]/g;
const escapes: Readonly<Record<string, string>> = { "\\": "\\\\", '"': '\\"', "\n": "\\n" };

export function escapedLabel(text: string): string {
  return text.replace(SPECIAL, (found) => escapes[found]!);
}

/** `{topic="orders",partition="0"}`; nothing for none. */
export function labels(values: Readonly<Record<string, string | number>>): string {
  const pairs = Object.entries(values).map(
    ([name, value]) =>
      `${name}="${typeof value === "number" ? String(value) : escapedLabel(value)}"`,
  );
  return pairs.length === 0 ? "" : `{${pairs.join()}}`;
}
