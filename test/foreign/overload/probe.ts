// Measures the latency that other clients see during an overload, with small sequential requests.
// The probe runs in its own process: next to 10,000 connections, it would measure this process's
// garbage collector.

import { execFile } from "node:child_process";
import { join } from "node:path";
import { promisify } from "node:util";

/** Builds a Fetch request for partition 0. */
export function fetchOf(
  topic: string,
  options: { fetchOffset?: number; maxWaitMs?: number; minBytes?: number; maxBytes?: number } = {},
) {
  const { fetchOffset = 0, maxWaitMs = 0, minBytes = 0, maxBytes = 64 * 1024 } = options;
  const partitions = [{ partition: 0, fetchOffset, partitionMaxBytes: maxBytes }];
  return { maxWaitMs, minBytes, maxBytes, topics: [{ topic, partitions }] };
}

export const FETCH_VERSION = 11;

export type Question = "metadata" | "heartbeat" | "fetch";
export type Times = Readonly<Record<Question, number>>;

/** Returns each request type's p99 latency in ms. `topic` must have records at offset 0. */
export async function probe(bootstrap: string, topic: string, rounds = 500): Promise<Times> {
  const words = [join(import.meta.dirname, "probe-process.ts"), bootstrap, topic, String(rounds)];
  const { stdout } = await promisify(execFile)(process.execPath, words);
  const times = JSON.parse(stdout) as Readonly<Record<Question, number[]>>;
  const p99 = (all: number[]): number =>
    all.sort((a, b) => a - b)[Math.floor(0.99 * (all.length - 1))]!;
  return {
    metadata: p99(times.metadata),
    heartbeat: p99(times.heartbeat),
    fetch: p99(times.fetch),
  };
}

/**
 * Latencies below this always pass: another process on the machine could just as well cause them.
 */
const UNNOTICED_MS = 5;
const TIMES_MAX = 3;

/** Throws if a p99 is more than three times its baseline. */
export function compareLatencies(quiet: Times, meanwhile: Times): string {
  const said: string[] = [];
  const slow: string[] = [];
  for (const question of Object.keys(quiet) as Question[]) {
    const [before, now] = [quiet[question], meanwhile[question]];
    const what = `${question} p99 ${before.toFixed(2)} -> ${now.toFixed(2)} ms`;
    said.push(what);
    if (now > Math.max(TIMES_MAX * before, UNNOTICED_MS)) slow.push(what);
  }
  if (slow.length > 0)
    throw new Error(`more than ${TIMES_MAX} times the baseline: ${slow.join(", ")}`);
  return said.join(", ");
}
