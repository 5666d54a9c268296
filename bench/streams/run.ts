// Runs a streams application in a child process and measures it.

import type { ChildProcess } from "node:child_process";
import { spawn, spawnSync } from "node:child_process";
import { existsSync } from "node:fs";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { build } from "esbuild";
import { usageOf } from "../broker.ts";
import { classPath } from "../peer/kafka.ts";
import type { Workload } from "./workloads.ts";

const here = import.meta.dirname;
const root = join(here, "../..");

export const sides = ["gofka", "kafka"] as const;
export type SideName = (typeof sides)[number];

export type Run = {
  readonly workload: Workload;
  readonly bootstrap: string;
  readonly applicationId: string;
  readonly stateDirectory: string;
  /**
   * Number of records that must reach the stores. If 0, the application stops as soon as it's
   * running.
   */
  readonly records: number;
  readonly cores: string | undefined;
};

export type Timed = {
  /** Time from process start until all tasks are assigned and restored. */
  readonly runningMs: number;
  /** Time from the first record until everything is committed. */
  readonly workMs: number;
  readonly cpuSeconds: number;
  readonly peakMiB: number;
  /** Undefined if the application doesn't report it. */
  readonly restoreMs: number | undefined;
};

type Command = readonly [command: string, ...rest: string[]];

/** Builds both applications as users would run them: a bundle and compiled classes. */
export async function compiled(
  profiles: string | undefined,
): Promise<Readonly<Record<SideName, Command>>> {
  const outfile = join(root, "dist", "bench-streams.mjs");
  await build({
    entryPoints: [join(here, "application.ts")],
    ...{ outfile, bundle: true, platform: "node", format: "esm", packages: "external" },
    // Keep function names when profiling.
    ...{ minify: profiles === undefined, logLevel: "error" },
  });
  const jars = classPath("kafka-streams");
  const classes = join(root, "dist", "bench-streams");
  const program = join(here, "KafkaStreamsApplication.java");
  const javac = spawnSync("javac", ["-d", classes, "-cp", jars, program], { stdio: "inherit" });
  if (javac.status !== 0 || !existsSync(classes)) throw new Error("javac failed");
  const profiling = profiles === undefined ? [] : ["--cpu-prof", `--cpu-prof-dir=${profiles}`];
  const quiet = "-Dorg.slf4j.simpleLogger.defaultLogLevel=error";
  return {
    gofka: [process.execPath, ...profiling, outfile],
    kafka: ["java", quiet, "-cp", `${classes}:${jars}`, "KafkaStreamsApplication"],
  };
}

export async function run(
  command: Command,
  given: Run,
  started: Set<ChildProcess>,
): Promise<Timed> {
  const { workload, bootstrap, applicationId, stateDirectory, records, cores } = given;
  const words = [...command, workload, bootstrap, applicationId, stateDirectory, `${records}`];
  const [program, ...rest] = cores === undefined ? words : ["taskset", "-c", cores, ...words];
  const startedMs = performance.now();
  const child = spawn(program!, rest, { stdio: ["ignore", "pipe", "inherit"] });
  started.add(child);
  const atMs = new Map<string, number>();
  let before = 0;
  for await (const word of createInterface({ input: child.stdout })) {
    atMs.set(word, performance.now());
    if (word === "first") before = usageOf(child.pid!).cpuSeconds;
    if (word === "closed") break;
  }
  const closedMs = atMs.get("closed");
  if (closedMs === undefined) throw new Error(`${program} exited before it finished`);
  const { cpuSeconds, residentPeakMiB } = usageOf(child.pid!);
  child.kill("SIGTERM");
  started.delete(child);
  const restoredMs = atMs.get("restored");
  return {
    runningMs: atMs.get("running")! - startedMs,
    workMs: closedMs - (atMs.get("first") ?? closedMs),
    cpuSeconds: cpuSeconds - before,
    peakMiB: residentPeakMiB,
    restoreMs: restoredMs === undefined ? undefined : restoredMs - atMs.get("restoring")!,
  };
}
