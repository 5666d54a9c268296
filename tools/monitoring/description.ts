// Types that describe dashboards and alerts. Queries are PromQL. In panel queries, `{}` expands to
// the selected cluster and `[]` to Grafana's rate interval.

export type Query = {
  readonly expr: string;
  /** Series name. `{{topic}}` expands to that label's value. */
  readonly legend?: string;
};

export type Unit = "short" | "bytes" | "Bps" | "s" | "ms" | "percentunit" | "ops" | "none";

export type Panel = {
  readonly title: string;
  /** Description for a first-time viewer. */
  readonly help: string;
  readonly unit: Unit;
  readonly queries: readonly Query[];
  /** Shows a single number instead of a graph. It turns red at `bad` and above. */
  readonly stat?: { readonly bad?: number };
};

export type Dashboard = {
  readonly uid: string;
  readonly title: string;
  /**
   * Variables besides the data source and the cluster. Their choices are label values of the metric
   * `from`.
   */
  readonly variables: readonly { readonly name: string; readonly from: string }[];
  readonly rows: readonly { readonly title: string; readonly panels: readonly Panel[] }[];
};

export type Alert = {
  readonly name: string;
  readonly severity: "critical" | "warning";
  /** Time that the condition must hold before the alert fires. */
  readonly for: string;
  readonly expr: string;
  /** May include label values, such as `{{ $labels.topic }}`. */
  readonly summary: string;
  readonly whatToDo: string;
};
