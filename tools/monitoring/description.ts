// How dashboards and alerts are described. Queries are PromQL; in those of panels `{}` stands for the cluster that is
// looked at, and `[]` for a span that fits the picture.

export type Query = {
  readonly expr: string;
  /** What a line is called: `{{topic}}` is the value of that label. */
  readonly legend?: string;
};

export type Unit = "short" | "bytes" | "Bps" | "s" | "ms" | "percentunit" | "ops" | "none";

export type Panel = {
  readonly title: string;
  /** What somebody who looks at it for the first time should know. */
  readonly help: string;
  readonly unit: Unit;
  readonly queries: readonly Query[];
  /** A number instead of lines; `bad`: from there on it is red. */
  readonly stat?: { readonly bad?: number };
};

export type Dashboard = {
  readonly uid: string;
  readonly title: string;
  /** Besides the data source and the cluster: chosen from the values of a label. */
  readonly variables: readonly { readonly name: string; readonly from: string }[];
  readonly rows: readonly { readonly title: string; readonly panels: readonly Panel[] }[];
};

export type Alert = {
  readonly name: string;
  readonly severity: "critical" | "warning";
  /** How long it has to hold. */
  readonly for: string;
  readonly expr: string;
  /** With values of labels as `{{ $labels.topic }}`. */
  readonly summary: string;
  readonly whatToDo: string;
};
