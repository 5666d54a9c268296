// Runs a load against a sink that speaks Kafka's protocol and discards everything. This measures
// the client's own maximum throughput and minimum latency.

import { launch } from "./broker.ts";
import type { LoadOptions, LoadResult } from "./load.ts";
import { buildLoad, loadCommand } from "./load.ts";
import type { Measurement, Settings } from "./row.ts";
import { measuredLoad } from "./row.ts";

export async function againstSink(
  value: (result: LoadResult) => number,
  mode: string,
  options: LoadOptions,
  settings: Settings,
): Promise<Measurement> {
  buildLoad();
  const [command, ...words] = loadCommand("sink", {}, undefined);
  const process = { name: "sink", command: command!, arguments: words };
  const sink = await launch({ ...process, dataDirectory: "", port: 0 });
  try {
    return await measuredLoad(sink, value, mode, options, settings);
  } finally {
    await sink.stop();
  }
}
