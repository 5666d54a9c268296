// `/metrics`: collects a reading from the node and formats it on this thread. Scrapes during a
// collection, or up to a second after it, share that reading. However often clients scrape, the
// workers do at most one reading per second.

import { readdirSync, readFileSync } from "node:fs";
import type { Fault } from "../../../protocol/src/base/outcome.ts";
import {
  clearTimeout,
  monotonicMs,
  setTimeout,
  wallMs,
} from "../../../protocol/src/base/timers.ts";
import type { HttpSettings } from "../../config/http-config.ts";
import type { ProcessFacts } from "../../metrics/facts.ts";
import { Facts, Memory } from "../../metrics/facts.ts";
import { metrics } from "../../metrics/index.ts";
import { PartitionLines } from "../../metrics/partitions.ts";
import type { Format } from "../../metrics/text.ts";
import { contentTypes, formatFor, writeMetrics } from "../../metrics/text.ts";
import { Gzip, acceptsGzip } from "../gzip.ts";
import type { AskNode } from "../node-link.ts";
import type { Route } from "../route.ts";
import { refusal } from "../route.ts";

const FRESH_MS = 1_000;
/** After this long without a scrape, the cached reading and text are released. */
const FORGOTTEN_AFTER_MS = 5 * 60_000;

class Readings {
  readonly #memory: Memory;
  readonly #shrinkHeap: () => void;
  readonly #lines = new PartitionLines();
  #latest: { readonly facts: Promise<Facts | Fault>; endedMs: number } | undefined;
  #forgetting: ReturnType<typeof setTimeout> | undefined;

  constructor(topicsMax: number, shrinkHeap: () => void) {
    this.#shrinkHeap = shrinkHeap;
    this.#memory = new Memory(topicsMax);
  }

  read(ask: AskNode): Promise<Facts | Fault> {
    const { endedMs = -Infinity, facts } = this.#latest ?? {};
    if (facts !== undefined && monotonicMs() - endedMs < FRESH_MS) return facts;
    const latest = { facts: this.#collect(ask), endedMs: Infinity };
    this.#latest = latest;
    void latest.facts.finally(() => (latest.endedMs = monotonicMs()));
    return latest.facts;
  }

  write(facts: Facts, format: Format): readonly Uint8Array[] {
    clearTimeout(this.#forgetting);
    this.#forgetting = setTimeout(() => {
      this.#latest = undefined;
      this.#lines.forget();
      this.#shrinkHeap();
    }, FORGOTTEN_AFTER_MS);
    return writeMetrics(metrics, facts, this.#lines, format);
  }

  async #collect(ask: AskNode): Promise<Facts | Fault> {
    const begunMs = monotonicMs();
    const [report, certificates] = await Promise.all([ask("report", {}), ask("certificates", {})]);
    if (!report.ok) return report;
    const around = {
      process: processFacts(),
      certificates: certificates.ok ? certificates.value : [],
      nowMs: wallMs(),
      collectedMs: monotonicMs() - begunMs,
    };
    return new Facts(report.value, around, this.#memory);
  }
}

/** Calls `shrinkHeap` after releasing the caches. */
export function routesOfMetrics(
  { metricsTopicsMax }: HttpSettings,
  shrinkHeap: () => void,
): readonly Route[] {
  const readings = new Readings(metricsTopicsMax, shrinkHeap);
  const gzip = new Gzip();
  const route: Route = {
    method: "GET",
    path: "/metrics",
    answer: async ({ headers }, ask) => {
      const facts = await readings.read(ask);
      if (!(facts instanceof Facts)) return refusal(503, facts.detail);
      const format = formatFor(headers.accept);
      const body = readings.write(facts, format);
      const type = { "content-type": contentTypes[format], vary: "accept, accept-encoding" };
      if (!acceptsGzip(headers["accept-encoding"])) return { status: 200, headers: type, body };
      const compressed = { ...type, "content-encoding": "gzip" };
      return { status: 200, headers: compressed, body: gzip.of(body) };
    },
  };
  return [route];
}

// ------------------------------------------------------------ process statistics

/** Computed once, because monitoring systems treat any change in this value as a restart. */
const startedMs = Math.round(wallMs() - 1000 * process.uptime());

export function processFacts(): ProcessFacts {
  const { user, system } = process.cpuUsage();
  return {
    cpuSeconds: (user + system) / 1e6,
    residentBytes: process.memoryUsage.rss(),
    startedMs,
    uptimeMs: 1000 * process.uptime(),
    openFiles: orNull(() => readdirSync("/proc/self/fd").length),
    disk: orNull(diskBytes),
  };
}

function diskBytes(): ProcessFacts["disk"] {
  const text = readFileSync("/proc/self/io", "latin1");
  const of = (name: string): number => Number(new RegExp(`^${name}: (\\d+)$`, "m").exec(text)?.[1]);
  const [readBytes, writtenBytes] = [of("read_bytes"), of("write_bytes")];
  return Number.isNaN(readBytes + writtenBytes) ? null : { readBytes, writtenBytes };
}

/** `/proc` doesn't exist on other systems, and may be unreadable. */
function orNull<T>(read: () => T): T | null {
  try {
    return read();
  } catch {
    return null;
  }
}
