// Measures a thread's event loop utilization, event loop delay and memory. Delay monitoring starts
// at the first call, so a node that isn't scraped pays nothing.
//
// Runs on: worker thread, or the main thread when inline.

import { monitorEventLoopDelay, performance } from "node:perf_hooks";
import { getHeapStatistics } from "node:v8";
import { monotonicMs } from "../../../protocol/src/base/timers.ts";
import type { ThreadVitals } from "../ports.ts";

const RESOLUTION_MS = 10;
/** Reset the histogram this often, so that it reflects recent delays. */
const RESET_AFTER_MS = 60_000;
const NS_PER_MS = 1e6;

/** Per thread, since each thread has its own copy of this module. */
let delays: ReturnType<typeof monitorEventLoopDelay> | undefined;
let startedMs = 0;

export function threadVitals(): ThreadVitals {
  const { idle, active } = performance.eventLoopUtilization();
  const { used_heap_size: heapBytes, external_memory: externalBytes } = getHeapStatistics();
  return { idleMs: idle, activeMs: active, delayMs: delaysSoFar(), heapBytes, externalBytes };
}

function delaysSoFar(): ThreadVitals["delayMs"] {
  if (delays === undefined) {
    delays = monitorEventLoopDelay({ resolution: RESOLUTION_MS });
    delays.enable();
    startedMs = monotonicMs();
  }
  const found = {
    median: lateness(delays.percentile(50)),
    p99: lateness(delays.percentile(99)),
    max: lateness(delays.max),
  };
  if (monotonicMs() - startedMs > RESET_AFTER_MS) {
    delays.reset();
    startedMs = monotonicMs();
  }
  return found;
}

/** The histogram records whole timer intervals, so subtract the expected one. */
function lateness(intervalNs: number): number {
  return Math.max(0, intervalNs / NS_PER_MS - RESOLUTION_MS);
}
