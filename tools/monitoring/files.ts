// Generates the monitoring files in deploy/: Grafana dashboards, and Prometheus rules both
// standalone and for the Helm chart.

import { alerts } from "./alerts.ts";
import { dashboards } from "./dashboards.ts";
import type { Alert, Dashboard, Panel } from "./description.ts";

/** Expands `{}` and `[]` to Grafana's `$job` and `$__rate_interval` variables. */
export function panelQuery(expr: string): string {
  return expr
    .replaceAll(/\{(?=[^{}]*\})/g, '{job=~"$job",')
    .replaceAll('{job=~"$job",}', '{job=~"$job"}')
    .replaceAll("[]", "[$__rate_interval]");
}

const source = { type: "prometheus", uid: "${datasource}" };

function variable(name: string, metric: string, isJob = false): object {
  const label = name === "group" ? "consumergroup" : name;
  const selected = isJob ? metric : `${metric}{job=~"$job"}`;
  const query = { query: `label_values(${selected}, ${label})`, refId: name };
  return {
    name,
    type: "query",
    datasource: source,
    query,
    definition: query.query,
    refresh: 2,
    sort: 1,
    includeAll: true,
    multi: true,
    allValue: ".*",
    current: { text: "All", value: "$__all" },
  };
}

function thresholds({ stat }: Panel): object {
  const steps: object[] = [{ color: stat === undefined ? "green" : "text", value: null }];
  if (stat?.bad !== undefined) steps.push({ color: "red", value: stat.bad });
  return { mode: "absolute", steps };
}

type Place = { readonly x: number; readonly y: number; readonly w: number; readonly h: number };

function panelOf(panel: Panel, id: number, gridPos: Place): object {
  const { title, help: description, unit, queries, stat } = panel;
  return {
    id,
    type: stat === undefined ? "timeseries" : "stat",
    title,
    description,
    datasource: source,
    gridPos,
    fieldConfig: { defaults: { unit, min: 0, thresholds: thresholds(panel) }, overrides: [] },
    options:
      stat === undefined
        ? { tooltip: { mode: "multi", sort: "desc" }, legend: { displayMode: "list" } }
        : { reduceOptions: { calcs: ["lastNotNull"] }, colorMode: "value" },
    targets: queries.map(({ expr, legend }, at) => ({
      refId: String.fromCharCode(65 + at),
      datasource: source,
      expr: panelQuery(expr),
      ...(legend === undefined ? {} : { legendFormat: legend }),
    })),
  };
}

const COLUMNS = 24;

function dashboardOf({ uid, title, variables, rows }: Dashboard): object {
  const panels: object[] = [];
  let y = 0;
  for (const row of rows) {
    panels.push({
      id: panels.length + 1,
      type: "row",
      title: row.title,
      collapsed: false,
      gridPos: { x: 0, y: y++, w: COLUMNS, h: 1 },
      panels: [],
    });
    const isOfStats = row.panels.every(({ stat }) => stat !== undefined);
    const [w, h] = isOfStats ? [Math.floor(COLUMNS / row.panels.length), 4] : [8, 8];
    row.panels.forEach((panel, at) => {
      const place = { x: (at * w) % COLUMNS, y: y + h * Math.floor((at * w) / COLUMNS), w, h };
      panels.push(panelOf(panel, panels.length + 1, place));
    });
    y += h * Math.ceil((row.panels.length * w) / COLUMNS);
  }
  const datasource = { name: "datasource", type: "datasource", query: "prometheus" };
  return {
    uid,
    title,
    tags: ["gofka"],
    schemaVersion: 39,
    editable: true,
    refresh: "30s",
    time: { from: "now-1h", to: "now" },
    templating: {
      list: [
        datasource,
        variable("job", "gofka_info", true),
        ...variables.map(({ name, from }) => variable(name, from)),
      ],
    },
    panels,
  };
}

/** JSON strings are valid YAML. */
function ruleOf(alert: Alert): string {
  const text = (value: string): string => JSON.stringify(value);
  return [
    `      - alert: ${alert.name}`,
    `        expr: ${text(alert.expr)}`,
    `        for: ${alert.for}`,
    `        labels: { severity: ${alert.severity} }`,
    "        annotations:",
    `          summary: ${text(alert.summary)}`,
    `          description: ${text(alert.whatToDo)}`,
  ].join("\n");
}

function rules(): string {
  const head = "# Generated from tools/monitoring/alerts.ts.\ngroups:\n  - name: gofka\n    rules:";
  return `${head}\n${alerts.map(ruleOf).join("\n")}\n`;
}

/** Returns the files' contents, keyed by path from the repository root. */
export function monitoringFiles(): ReadonlyMap<string, string> {
  return new Map([
    ["deploy/monitoring/rules.yaml", rules()],
    ["deploy/helm/gofka/files/rules.yaml", rules()],
    ...dashboards.map(
      (dashboard) =>
        [
          `deploy/monitoring/${dashboard.uid}.json`,
          `${JSON.stringify(dashboardOf(dashboard), null, 1)}\n`,
        ] as const,
    ),
  ]);
}
