// Generates the tables in docs/METRICS.md.

import { metrics } from "../../src/metrics/index.ts";
import { alerts } from "./alerts.ts";
import { leftOut } from "./left-out.ts";

type Rows = readonly (readonly string[])[];

function table(head: readonly string[], rows: Rows): string {
  const line = (cells: readonly string[]): string => `| ${cells.join(" | ")} |`;
  return [line(head), line(head.map(() => "---")), ...rows.map(line)].join("\n");
}

function metricTable(isIn: (name: string) => boolean): string {
  const rows = metrics
    .filter(({ name }) => isIn(name))
    .map(({ name, type, help, when }) => [
      `\`${name}\``,
      type,
      when === undefined ? help : `${help} Only ${when}.`,
    ]);
  return table(["metric", "type", "description"], rows);
}

const isKafka = (name: string): boolean => name.startsWith("kafka_");

export const metricsPage = {
  own: () => metricTable((name) => !isKafka(name)),
  kafka: () => metricTable(isKafka),
  "left-out": () =>
    table(
      ["reason", "metrics"],
      leftOut.map(({ why, names }) => [why, names.map((name) => `\`${name}\``).join(", ")]),
    ),
  alerts: () =>
    table(
      ["alert", "when", "what to do"],
      alerts.map(({ name, severity, for: patience, expr, whatToDo }) => [
        `${name} (${severity})`,
        `\`${expr.replaceAll("|", "\\|")}\` for ${patience}`,
        whatToDo.replaceAll("{{ $labels.consumergroup }}", "GROUP"),
      ]),
    ),
};
