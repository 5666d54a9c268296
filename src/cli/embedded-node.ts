// Starts a node inside the current process, for `Gofka.start` and `gofka dev`.

import type { LogLevel } from "../runtime/ports.ts";
import { createLog } from "../runtime/threads/log.ts";
import type { RunningNode } from "../start/start-node.ts";
import { StartRefused } from "../base/start-refused.ts";
import { startNode } from "../start/start-node.ts";
import { gather, resolveSettings } from "./settings/resolve.ts";
import { settingsOf } from "./program-options.ts";

export type EmbeddedOptions = {
  readonly workers: number;
  /** Default: the port in `listeners`, or any free port. */
  readonly port?: number | undefined;
  /** Default: `log.dirs`, or in-memory storage if that isn't set. */
  readonly dataDir?: string | undefined;
  readonly config?: Readonly<Record<string, unknown>> | undefined;
  readonly logLevel: LogLevel | "silent";
  /** Whether the node keeps the process alive. Default: only if it has a fixed port. */
  readonly keepAlive: boolean | undefined;
  /** Called when the node fails. */
  readonly onFailed: (reason: string) => void;
};

/** Root of the in-memory file system. No real directory is touched. */
const MEMORY_DIRECTORY = "/memory";
/** In-memory nodes are short-lived, so a new group doesn't wait 3 s for more members. */
const memoryDefaults = [
  { key: "group.initial.rebalance.delay.ms", value: "0", from: "memory", isNamed: false },
];

export async function startEmbedded(options: EmbeddedOptions): Promise<RunningNode> {
  const { workers, port, dataDir, logLevel, onFailed } = options;
  const supplied = settingsOf(options.config).map(([key, value]) => {
    return { key, value, from: "config", isNamed: false };
  });
  let gathered = gather([supplied], process.env);
  const inMemory =
    dataDir === undefined &&
    !gathered.effective.has("log.dirs") &&
    !gathered.effective.has("log.dir");
  if (inMemory) gathered = gather([memoryDefaults, supplied], process.env);
  const resolved = resolveSettings(gathered, {
    port: port ?? (gathered.effective.has("listeners") ? null : 0),
    dataDirectory: inMemory ? MEMORY_DIRECTORY : (dataDir ?? null),
  });
  if ("problems" in resolved) {
    throw new StartRefused(resolved.problems.join("\n"), "INVALID_SETTING");
  }
  if (resolved.warnings.length > 0) {
    const log = await createLog({ level: logLevel });
    for (const warning of resolved.warnings) log.write("warn", warning, {});
  }
  const config = resolved.settings;
  const hasFixedPort = config.listeners.some((listener) => listener.port !== 0);
  const isBackground = config.quorum.listen === null && !(options.keepAlive ?? hasFixedPort);
  const log = { level: logLevel };
  return await startNode({ config, workers, inMemory, log, isBackground, onFailed });
}
