// A worker's Spans port. It exists only if `gofka.tracing.endpoint` is set, and loads the exporter
// lazily.
//
// Runs on: every worker thread that serves clients.

import type { TracingSettings } from "../config/monitoring-config.ts";
import type { Logger, Span, Spans } from "../runtime/ports.ts";

/** Spans to buffer while the exporter loads, which takes only milliseconds. */
const EARLY_MAX = 100;

export function spansPort(
  settings: TracingSettings | null,
  nodeId: number,
  log: Logger,
): Spans | undefined {
  if (settings === null) return undefined;
  const early: Span[] = [];
  let exporter: Spans | undefined;
  import("./exporter.ts").then(
    ({ Exporter }) => {
      exporter = new Exporter(settings, nodeId, log);
      for (const span of early.splice(0)) exporter.take(span);
    },
    (error: unknown) => log.write("error", "cannot trace requests", { error: String(error) }),
  );
  return {
    take(span) {
      if (exporter !== undefined) exporter.take(span);
      else if (early.length < EARLY_MAX) early.push(span);
    },
  };
}
