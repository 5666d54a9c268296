// One run of an application in a process of its own, and what it took.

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
  /** So many have to come as far as the stores; 0: it ends when it runs. */
  readonly records: number;
  readonly cores: string | undefined;
};

export type Timed = {
  /** From the start of the process until it had all its tasks, restored. */
  readonly runningMs: number;
  /** From the first record until all was committed. */
  readonly workMs: number;
  readonly cpuSeconds: number;
  readonly peakMiB: number;
  /** Where the application says it. */
  readonly restoreMs: number | undefined;
};

type Command = readonly [command: string, ...rest: string[]];

/** As users get them: one bundle, and classes that are compiled. */
export async function compiled(
  profiles: string | undefined,
): Promise<Readonly<Record<SideName, Command>>> {
  const outfile = join(root, "dist", "bench-streams.mjs");
  await build({
    entryPoints: [join(here, "application.ts")],
    ...{ outfile, bundle: true, platform: "node", format: "esm", packages: "external" },
    // A profile tells more with the names of functions.
    ...{ minify: profiles === undefined, logLevel: "error" },
  });
  const jars = classPath("kafka-streams");
  const classes = join(root, "dist", "bench-streams");
  const program = join(here, "KafkaStreamsApplication.java");
  const javac = spawnSync("javac", ["-d", classes, "-cp", jars, program], { stdio: "inherit" });
  if (javac.status !== 0 || !existsSync(classes)) throw new Error("javac has failed");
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
  if (closedMs === undefined) throw new Error(`${program} has ended before it was done`);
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
