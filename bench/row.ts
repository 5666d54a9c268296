// Types and helpers for benchmark rows. A row is a load, the figures that it measures, and their
// goals. The rows are defined in rows/, with one file per kind of load.

import type { Broker } from "./broker.ts";
import type { Goal } from "./goals.ts";
import type { LoadOptions, LoadResult } from "./load.ts";
import { load } from "./load.ts";
import { machineUsage } from "./machine.ts";

export type StartOptions = {
  readonly directory?: string;
  readonly port?: number;
  readonly pollMs?: number;
  /** Number of worker threads. Gofka only. */
  readonly workers?: number;
};

/** When a record is acknowledged: once it's in the page cache (Kafka's default) or on disk. */
export type Durability = "page cache" | "synced";

/** A broker under comparison. */
export type Side = {
  readonly label: string;
  readonly start: (options: StartOptions) => Promise<Broker>;
  /** Returns the topic configs that give this side the requested durability. */
  readonly topicConfigs: (durability: Durability) => string;
};

export type Settings = {
  readonly seconds: number;
  readonly warmSeconds: number;
  readonly clientCores: string | undefined;
};

export type Measurement = {
  /** The row's main figure. */
  readonly value: number;
  /** Secondary figures. */
  readonly notes?: Readonly<Record<string, number>>;
  readonly load?: LoadResult;
  readonly brokerCpuSeconds?: number;
  /** Cores used by kernel threads. Mostly write-back, which isn't charged to any process. */
  readonly kernelCores?: number;
  /** Cores used by other processes. */
  readonly othersCores?: number;
  /** Share of the time during which some process waited for a disk. */
  readonly diskWait?: number;
};

export type Common = {
  readonly name: string;
  readonly unit: string;
  readonly better: "more" | "less";
  /** Description of the load: client, linger, batches, acks, partitions. */
  readonly method?: string;
  readonly goals?: readonly Goal[];
};

/** A row that runs against the shared, warmed-up brokers. */
export type SteadyRow = Common & {
  readonly kind: "steady";
  /** Runs once per broker, before the first pair. */
  readonly prepare?: (side: Side, broker: Broker, settings: Settings) => Promise<void>;
  readonly measure: (side: Side, broker: Broker, settings: Settings) => Promise<Measurement>;
};

/** A row that starts its own brokers. */
export type ProcessRow = Common & {
  readonly kind: "process";
  /** Set if the row has only one side, to that side's label. */
  readonly alone?: string;
  /** The row's share of the time budget, relative to other rows. Default: 1. */
  readonly weight?: number;
  /** Prepares the data directory that every run starts from, and returns it. */
  readonly prepare?: (side: Side) => Promise<string>;
  readonly measure: (side: Side, directory: string, settings: Settings) => Promise<Measurement>;
};

export type Row = SteadyRow | ProcessRow;
export type Rows = Readonly<Record<string, Row>>;

export const PARTITIONS = 6;

export async function createTopic(
  side: Side,
  broker: Broker,
  topic: string,
  partitions = PARTITIONS,
  durability: Durability = "page cache",
): Promise<void> {
  const configs = side.topicConfigs(durability);
  await load("create", broker.bootstrap, { topic, partitions, configs });
}

/** Runs a load and records the machine's resource usage during it. */
export async function measured(
  broker: Broker,
  run: () => Promise<LoadResult>,
  value: (result: LoadResult) => number,
): Promise<Measurement> {
  const brokerBefore = broker.usage().cpuSeconds;
  const before = machineUsage();
  const result = await run();
  if (result.failed > 0) throw new Error(`${result.failed} records failed`);
  const after = machineUsage();
  const brokerCpuSeconds = broker.usage().cpuSeconds - brokerBefore;
  const seconds = after.atSeconds - before.atSeconds;
  // The total can drop, because a kernel thread's time disappears when it exits.
  const kernel = Math.max(0, after.kernelThreadsCpuSeconds - before.kernelThreadsCpuSeconds);
  const known = brokerCpuSeconds + result.clientCpuSeconds + kernel;
  const others = after.cpuSeconds - before.cpuSeconds - known;
  return {
    value: value(result),
    load: result,
    brokerCpuSeconds,
    kernelCores: kernel / seconds,
    othersCores: Math.max(0, others / seconds),
    diskWait: (after.diskWaitSeconds - before.diskWaitSeconds) / seconds,
  };
}

/** Calls `measured` with our own load generator. */
export function measuredLoad(
  broker: Broker,
  value: (result: LoadResult) => number,
  mode: string,
  options: LoadOptions,
  { clientCores }: Settings,
): Promise<Measurement> {
  return measured(broker, () => load(mode, broker.bootstrap, options, clientCores), value);
}
