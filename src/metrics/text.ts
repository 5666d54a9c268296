// Formats metrics as Prometheus text or OpenMetrics. The formats differ in the counter names in
// their header lines, and in the last line.

import type { Facts } from "./facts.ts";
import type { Metric } from "./metric.ts";
import type { PartitionLines } from "./partitions.ts";

export type Format = "prometheus" | "openmetrics";

export const contentTypes: Readonly<Record<Format, string>> = {
  prometheus: "text/plain; version=0.0.4; charset=utf-8",
  openmetrics: "application/openmetrics-text; version=1.0.0; charset=utf-8",
};

/** Picks the format from the Accept header. OpenMetrics is used only if the client asks for it. */
export function formatFor(accept: string | undefined): Format {
  let best = { format: "prometheus" as Format, quality: 0 };
  for (const range of (accept ?? "").split(",")) {
    const [type = "", ...parameters] = range.split(";").map((part) => part.trim().toLowerCase());
    const isOpenMetrics = type === "application/openmetrics-text";
    const version = parameters.find((each) => each.startsWith("version="))?.slice(8);
    if (!isOpenMetrics && type !== "text/plain" && type !== "text/*" && type !== "*/*") continue;
    // Version 0.0.1 was a draft.
    if (isOpenMetrics && version !== undefined && !version.startsWith("1.")) continue;
    const given = parameters.find((each) => each.startsWith("q="))?.slice(2);
    const quality = given === undefined ? 1 : Number(given) || 0;
    const format = isOpenMetrics ? "openmetrics" : "prometheus";
    if (quality > best.quality) best = { format, quality };
  }
  return best.format;
}

/** Encode the text in chunks of this size, because building longer strings is slower. */
const CHUNK_CHARACTERS = 1 << 14;

const utf8 = new TextEncoder();

export function writeMetrics(
  metrics: readonly Metric[],
  facts: Facts,
  lines: PartitionLines,
  format: Format,
): readonly Uint8Array[] {
  lines.follow(facts.partitions);
  const chunks: Uint8Array[] = [];
  let text = "";
  for (const metric of metrics) {
    const { name, write, ofPartition } = metric;
    let head = headOf(metric, format);
    // Hot path: there can be many thousands of samples.
    write(facts, (labels, value, suffix) => {
      if (head !== "") text += head;
      head = "";
      const series = suffix === undefined ? name + labels : name + suffix + labels;
      text += series + " " + written(value) + "\n";
      if (text.length < CHUNK_CHARACTERS) return;
      chunks.push(utf8.encode(text));
      text = "";
    });
    if (ofPartition === undefined) continue;
    const ofPartitions = lines.of(name, facts.partitions.exported(ofPartition));
    if (ofPartitions.length === 0) continue;
    chunks.push(utf8.encode(text + head), ofPartitions);
    text = "";
  }
  if (format === "openmetrics") text += "# EOF\n";
  chunks.push(utf8.encode(text));
  return chunks;
}

function headOf({ name, type, help }: Metric, format: Format): string {
  const isOpenMetrics = format === "openmetrics";
  const family = isOpenMetrics && type === "counter" ? name.replace(/_total$/, "") : name;
  const kind = isOpenMetrics && type === "untyped" ? "unknown" : type;
  const text = help.replaceAll("\\", "\\\\").replaceAll("\n", "\\n");
  return `# HELP ${family} ${text}\n# TYPE ${family} ${kind}\n`;
}

function written(value: number): string | number {
  if (Number.isFinite(value)) return value;
  return Number.isNaN(value) ? "NaN" : value > 0 ? "+Inf" : "-Inf";
}
