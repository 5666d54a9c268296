// The brokers that can be compared, with the topic configs that make them equally durable.

import { mkdtempSync, readFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Broker } from "./broker.ts";
import { startGofka } from "./gofka.ts";
import { startKafka } from "./peer/kafka.ts";
import type { Durability, Side } from "./row.ts";

export type SideOptions = {
  /** Parent directory for data directories. */
  readonly scratch: string;
  /** Worker threads for a Gofka node, unless the row overrides it. */
  readonly workers: number | undefined;
  /** Cores for the broker, in taskset syntax. */
  readonly cores: string | undefined;
};

/** Remove deleted topics' files quickly, so rows don't fill the disk. */
const common = "file.delete.delay.ms=1000";

const given = <K extends string, V>(name: K, value: V | undefined): Partial<Record<K, V>> =>
  value === undefined ? {} : ({ [name]: value } as Record<K, V>);

/** Returns the environment from the systemd unit, so the benchmark measures what we ship. */
export function environmentOfService(): Readonly<Record<string, string>> {
  const unit = readFileSync(join(import.meta.dirname, "../deploy/gofka.service"), "utf8");
  const lines = unit.matchAll(/^Environment=([^=\s]+)=(.*)$/gm);
  // `%C` is systemd's cache directory.
  const expanded = (value: string): string => value.replace("%C", tmpdir());
  return Object.fromEntries(Array.from(lines, ([, name, value]) => [name!, expanded(value!)]));
}

const gofka = (label: string, options: SideOptions): Side =>
  gofkaIn(environmentOfService(), label, options);

/** Gofka as `npx gofka start` runs it, with no Node.js options. */
const gofkaByHand = (label: string, options: SideOptions): Side => gofkaIn({}, label, options);

function gofkaIn(
  environment: Readonly<Record<string, string>>,
  label: string,
  { scratch, workers, cores }: SideOptions,
): Side {
  const policy: Readonly<Record<Durability, string>> = { "page cache": "os", synced: "group" };
  return {
    label,
    topicConfigs: (durability) => `gofka.flush.policy=${policy[durability]},${common}`,
    start: (options) =>
      startGofka({
        compiled: true,
        environment,
        dataDirectory: options.directory ?? mkdtempSync(join(scratch, "gofka-")),
        ...given("workers", options.workers ?? workers),
        ...given("cores", cores),
        ...given("port", options.port),
        ...given("pollMs", options.pollMs),
      }),
  };
}

function kafka(label: string, { scratch, cores }: SideOptions): Side {
  return {
    label,
    topicConfigs: (durability) => (durability === "synced" ? `flush.messages=1,${common}` : common),
    start: (options) =>
      startKafka({
        directory: options.directory ?? mkdtempSync(join(scratch, "kafka-")),
        ...given("cores", cores),
        ...given("port", options.port),
        ...given("pollMs", options.pollMs),
      }),
  };
}

const makers: Readonly<Record<string, (label: string, options: SideOptions) => Side>> = {
  gofka,
  "gofka-by-hand": gofkaByHand,
  kafka,
};

/** Adds every broker that the side starts to `started`, so a failed row can be cleaned up. */
export function sideOf(
  which: string,
  label: string,
  options: SideOptions,
  started: Broker[],
): Side {
  const make = makers[which];
  if (make === undefined)
    throw new Error(`unknown side ${which}; use ${Object.keys(makers).join(" or ")}`);
  const side = make(label, options);
  return {
    ...side,
    start: async (how) => {
      const broker = await side.start(how);
      started.push(broker);
      return broker;
    },
  };
}
