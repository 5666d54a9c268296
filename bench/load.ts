// Runs the Go load generator in bench/load and parses its JSON output.

import type { ChildProcess } from "node:child_process";
import { spawn, spawnSync } from "node:child_process";
import { join } from "node:path";

const directory = join(import.meta.dirname, "load");

export type LoadResult = {
  readonly records: number;
  readonly seconds: number;
  readonly recordsPerSecond: number;
  readonly mibPerSecond: number;
  readonly failed: number;
  /** Includes the warm-up. */
  readonly totalBytes: number;
  readonly clientCpuSeconds: number;
  /** In cores. */
  readonly clientCpuShare: number;
  readonly p50Ms: number;
  readonly p99Ms: number;
  readonly p999Ms: number;
};

export type Verified = {
  readonly acked: number;
  readonly failed: number;
  readonly read: number;
  readonly missing: number;
  readonly duplicates: number;
  readonly damaged: number;
  readonly disordered: number;
};

let built = false;

export function buildLoad(): void {
  if (built) return;
  const go = spawnSync("go", ["build", "-o", "load", "."], { cwd: directory, stdio: "inherit" });
  if (go.status !== 0) throw new Error("failed to build bench/load");
  built = true;
}

/** Kills a load that hangs. No row takes this long. */
export const LOAD_MS_MAX = 5 * 60_000;

export type LoadOptions = Readonly<Record<string, string | number | boolean>>;

/** `{ recordBytes: 100 }` becomes `-record-bytes=100`. */
function flags(options: LoadOptions): string[] {
  return Object.entries(options).map(
    ([name, value]) => `-${name.replace(/[A-Z]/g, (c) => `-${c.toLowerCase()}`)}=${value}`,
  );
}

/** Returns the generator's command line, pinned to `cores` if given. */
export function loadCommand(
  mode: string,
  options: LoadOptions,
  cores: string | undefined,
): readonly string[] {
  const whole = [join(directory, "load"), mode, ...flags(options)];
  return cores === undefined ? whole : ["taskset", "-c", cores, ...whole];
}

type Running = {
  readonly child: ChildProcess;
  /** Resolves with stdout, or rejects with stderr if the process fails. */
  readonly stdout: Promise<string>;
};

function run(mode: string, bootstrap: string, options: LoadOptions, cores?: string): Running {
  buildLoad();
  const [command, ...words] = loadCommand(mode, { bootstrap, ...options }, cores);
  const child = spawn(command!, words, {
    stdio: ["pipe", "pipe", "pipe"],
    timeout: LOAD_MS_MAX,
    killSignal: "SIGKILL",
  });
  const { promise, resolve, reject } = Promise.withResolvers<string>();
  let [out, errors] = ["", ""];
  child.stdout.on("data", (chunk: Buffer) => {
    out += chunk.toString();
  });
  child.stderr.on("data", (chunk: Buffer) => {
    errors += chunk.toString();
  });
  child.on("error", reject);
  child.on("close", (code, signal) => {
    const why = signal === null ? errors.trim() : `killed by ${signal}`;
    if (code === 0) resolve(out);
    else reject(new Error(`${mode} against ${bootstrap}: ${why}`));
  });
  return { child, stdout: promise };
}

/** Runs the generator once. If it fails, the error message contains its stderr. */
export async function load<T = LoadResult>(
  mode: string,
  bootstrap: string,
  options: LoadOptions = {},
  cores?: string,
): Promise<T> {
  return JSON.parse(await run(mode, bootstrap, options, cores).stdout) as T;
}

export type HeldConnections = {
  /** Closes all connections. */
  end(): Promise<{ readonly asked: number; readonly failed: number }>;
};

/** Opens connections and keeps them open. Resolves once all are connected. */
export async function holdConnections(
  bootstrap: string,
  options: LoadOptions,
): Promise<HeldConnections> {
  const { child, stdout } = run("connections", bootstrap, options);
  const opened = new Promise<void>((resolve) => child.stdout!.once("data", () => resolve()));
  await Promise.race([opened, stdout]);
  return {
    end: async () => {
      child.stdin!.end();
      return JSON.parse((await stdout).trim().split("\n").at(-1)!) as {
        asked: number;
        failed: number;
      };
    },
  };
}
