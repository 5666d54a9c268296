// What the system tells of this process.

import { readdirSync, readFileSync } from "node:fs";
import { wallMs } from "../../protocol/src/base/timers.ts";
import type { ProcessFacts } from "../metrics/facts.ts";

/** Looked up once: whoever counts restarts takes every other time for one. */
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

/** There is no such file on other systems, or it may not be read. */
function orNull<T>(read: () => T): T | null {
  try {
    return read();
  } catch {
    return null;
  }
}
