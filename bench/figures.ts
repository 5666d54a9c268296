// Statistics derived from measurements: medians and ranges, CPU time per GiB, and a run's
// bottleneck.

import type { Measurement } from "./row.ts";

/** `right` is absent for rows that measure only one side. */
export type Pair = { readonly left: Measurement; readonly right?: Measurement };

export type Spread = { readonly min: number; readonly median: number; readonly max: number };

export function spread(values: readonly number[]): Spread {
  const sorted = values.toSorted((a, b) => a - b);
  const middle = Math.floor(sorted.length / 2);
  const median =
    sorted.length % 2 === 1 ? sorted[middle]! : (sorted[middle - 1]! + sorted[middle]!) / 2;
  return { min: sorted[0]!, median, max: sorted.at(-1)! };
}

const gibibyte = 2 ** 30;
/** Below this volume, CPU time per GiB is meaningless. */
const BYTES_MIN = 4 * 2 ** 20;

/** Name of the figure for broker CPU seconds per GiB, which every row with a load has. */
export const CPU = "CPU per GiB";

/** Broker CPU seconds per GiB of record values, including the warm-up. */
export function cpuPerGiB(measurement: Measurement): number | undefined {
  const { load, brokerCpuSeconds } = measurement;
  if (load === undefined || brokerCpuSeconds === undefined) return undefined;
  if (load.totalBytes < BYTES_MIN) return undefined;
  return brokerCpuSeconds / (load.totalBytes / gibibyte);
}

/** Returns the named figure, or the row's main figure if `name` is undefined. */
export function figureOf(measurement: Measurement, name: string | undefined): number | undefined {
  if (name === undefined) return measurement.value;
  return name === CPU ? cpuPerGiB(measurement) : measurement.notes?.[name];
}

/** Returns left divided by right for each pair that has both figures. */
export function ratios(pairs: readonly Pair[], name: string | undefined): readonly number[] {
  return pairs
    .map(({ left, right }) => {
      const above = figureOf(left, name);
      const below = right === undefined ? undefined : figureOf(right, name);
      return above === undefined || below === undefined ? Number.NaN : above / below;
    })
    .filter(Number.isFinite);
}

/**
 * Returns the cores that the broker used. Its CPU time includes the warm-up, so the duration does
 * too.
 */
function brokerShare({ load, brokerCpuSeconds }: Measurement): number {
  if (load === undefined || brokerCpuSeconds === undefined) return 0;
  const measuredBytes = load.mibPerSecond * load.seconds * 2 ** 20;
  return brokerCpuSeconds / ((load.seconds * load.totalBytes) / measuredBytes);
}

export type Limit = {
  readonly by: "client" | "disk" | "cores" | "broker" | "others" | "waiting";
  /** Median usage in cores. */
  readonly client: number;
  readonly broker: number;
  readonly kernel: number;
  readonly others: number;
  readonly diskWait: number;
};

/** A core is considered saturated above this utilization. */
const FULL = 0.9;
const DISK_WAIT_MIN = 0.5;

/** Infers the bottleneck of these runs from the machine's resource usage. */
export function limitOf(runs: readonly Measurement[], cores: number): Limit {
  const middle = (of: (run: Measurement) => number | undefined): number =>
    spread(runs.map((run) => of(run) ?? 0)).median;
  const client = middle(({ load }) => load?.clientCpuShare);
  const broker = middle(brokerShare);
  const kernel = middle(({ kernelCores }) => kernelCores);
  const others = middle(({ othersCores }) => othersCores);
  const diskWait = middle((run) => run.diskWait);
  const by = (): Limit["by"] => {
    if (others > 0.25 * cores) return "others";
    if (client > FULL) return "client";
    if (client + broker + kernel > FULL * cores) return "cores";
    if (broker > FULL) return "broker";
    return diskWait > DISK_WAIT_MIN ? "disk" : "waiting";
  };
  return { by: by(), client, broker, kernel, others, diskWait };
}
