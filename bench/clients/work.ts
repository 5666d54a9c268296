// Runs one client in its own process. Produces or consumes until a time or message limit is
// reached, then prints the results as JSON. The first fifth of the run is warm-up.
//
//   node bench/clients/work.ts '{"client":"gofka","role":"produce","brokers":"127.0.0.1:9092",...}'

import { performance } from "node:perf_hooks";
import type { ClientLoad, ClientName, Role } from "./clients.ts";
import { clients } from "./clients.ts";

export type Work = ClientLoad & {
  readonly client: ClientName;
  readonly role: Role;
  /** Null means no limit, since JSON has no `Infinity`. */
  readonly seconds: number | null;
};

export type WorkResult = {
  readonly seconds: number;
  readonly cpuSeconds: number;
  readonly messages: number;
  readonly residentMiB: number;
};

const work = JSON.parse(process.argv[2] ?? "{}") as Work;
const count = work.count ?? Infinity;
const measuredMs = (work.seconds ?? Infinity) * 1000;
const warmMs = measuredMs / 5;

type Start = { readonly ms: number; readonly cpu: NodeJS.CpuUsage; readonly done: number };
let firstMs: number | undefined;
let start: Start | undefined;
let done = 0;

/** Called each time more messages have been acknowledged or received. */
function counted(messages: number): void {
  done += messages;
  const nowMs = performance.now();
  firstMs ??= nowMs;
  if (start === undefined) {
    if (nowMs - firstMs < warmMs && done < count / 5) return;
    start = { ms: nowMs, cpu: process.cpuUsage(), done };
  } else if (done >= count || nowMs - start.ms >= measuredMs) end(start, nowMs);
}

function end({ ms, cpu, done: before }: Start, nowMs: number): void {
  const { user, system } = process.cpuUsage(cpu);
  const result: WorkResult = {
    seconds: (nowMs - ms) / 1000,
    cpuSeconds: (user + system) / 1e6,
    messages: done - before,
    residentMiB: process.memoryUsage.rss() / 1024 / 1024,
  };
  process.stdout.write(JSON.stringify(result), () => process.exit(0));
  // Ignore any further progress.
  start = { ms: Infinity, cpu, done: Infinity };
}

await clients[work.client][work.role](work, counted);
