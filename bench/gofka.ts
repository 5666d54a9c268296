// Starts a Gofka node as a child process. Third-party client tests run it from source; benchmarks
// run the compiled build that users get.

import { existsSync, mkdtempSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Broker } from "./broker.ts";
import { launch } from "./broker.ts";

const root = join(import.meta.dirname, "..");

export type GofkaOptions = {
  /** If 0, the node picks a free port. */
  readonly port?: number;
  readonly dataDirectory?: string;
  readonly workers?: number;
  readonly settings?: Readonly<Record<string, string>>;
  readonly environment?: Readonly<Record<string, string>>;
  /** Runs dist/ instead of src/. */
  readonly compiled?: boolean;
  readonly pollMs?: number;
  readonly readyTimeoutMs?: number;
  readonly cores?: string;
  /** Arguments for the Node.js executable. */
  readonly nodeArguments?: readonly string[];
};

export async function startGofka(options: GofkaOptions = {}): Promise<Broker> {
  const dataDirectory = options.dataDirectory ?? mkdtempSync(join(tmpdir(), "gofka-"));
  const main = join(root, options.compiled === true ? "dist/main.js" : "src/main.ts");
  if (!existsSync(main)) throw new Error(`${main} is missing; run npm run build`);
  const port = options.port ?? 0;
  const hosts = options.workers === undefined ? [] : ["--workers", String(options.workers)];
  const settings = Object.entries(options.settings ?? {});
  return launch({
    name: "gofka",
    command: process.execPath,
    arguments: [
      ...(options.nodeArguments ?? []),
      main,
      "start",
      "--port",
      String(port),
      "--data-dir",
      dataDirectory,
      ...hosts,
      ...settings.flatMap(([name, value]) => ["--set", `${name}=${value}`]),
    ],
    dataDirectory,
    port,
    ...(options.environment !== undefined && { environment: options.environment }),
    ...(options.pollMs !== undefined && { pollMs: options.pollMs }),
    ...(options.readyTimeoutMs !== undefined && { readyTimeoutMs: options.readyTimeoutMs }),
    ...(options.cores !== undefined && { cores: options.cores }),
  });
}
