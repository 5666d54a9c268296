// A group's lag over time. A Gofka node records it for its first 1,200 groups. For other groups and
// clusters, the page collects samples while it's open.

import { useMemo, useRef } from "preact/hooks";
import type { GroupDetails } from "../../api/operations.ts";
import { Chart, cluster, Panel } from "../../kit/index.ts";
import { SeriesChart, useSeries } from "../history/series-chart.tsx";

export type Samples = {
  readonly times: readonly number[];
  readonly lags: readonly (number | null)[];
};

/** One hour of responses. */
const SAMPLES_MAX = 720;
const TREND_MS = 60_000;
const TREND_MS_MIN = 14_000;

/** Adds a sample for each new response. */
export function useSamples(group: GroupDetails): Samples {
  const samples = useRef<Samples>({ times: [], lags: [] });
  return useMemo(() => {
    const { times, lags } = samples.current;
    // The first data can come from a cache, and is then replaced within moments.
    const end = Date.now() - times.at(-1)! < 1_000 ? -1 : undefined;
    return (samples.current = {
      times: [...times.slice(-SAMPLES_MAX, end), Date.now()],
      lags: [...lags.slice(-SAMPLES_MAX, end), group.lag],
    });
  }, [group]);
}

/** Returns the change of the lag in records per second, or undefined until there are enough samples. */
export function trendOf({ times, lags }: Samples): number | undefined {
  const lastMs = times.at(-1)!;
  const first = times.findIndex((ms) => lastMs - ms <= TREND_MS);
  const [from, to, spanMs] = [lags[first] ?? null, lags.at(-1) ?? null, lastMs - times[first]!];
  return from === null || to === null || spanMs < TREND_MS_MIN
    ? undefined
    : ((to - from) * 1_000) / spanMs;
}

export function LagHistory({ id, samples }: { readonly id: string; readonly samples: Samples }) {
  const series = useMemo(() => [{ name: "Records behind", values: samples.lags }], [samples]);
  const group = cluster.value.is_gofka ? { consumer_group_id: id } : null;
  const isUnrecorded = useSeries(group).data?.lag.length === 0;
  if (group !== null && !isUnrecorded) return <SeriesChart title="Lag" of={group} show="lag" />;
  return (
    <Panel title="Lag" note="since you opened this page">
      <Chart label="Records behind" times={samples.times} series={series} height={140} />
    </Panel>
  );
}
