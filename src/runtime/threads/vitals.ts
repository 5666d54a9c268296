// How a thread is: how busy its event loop is and how late, and what memory it has. Measuring begins with the first
// question, so that a node nobody asks does without.
//
// Runs on: worker thread (and the main thread inline).

import { monitorEventLoopDelay, performance } from "node:perf_hooks";
import { getHeapStatistics } from "node:v8";
import { monotonicMs } from "../../../protocol/src/base/timers.ts";
import type { ThreadVitals } from "../vitals.ts";

const RESOLUTION_MS = 10;
/** What was long ago says nothing of today. */
const ANEW_AFTER_MS = 60_000;
const NS_PER_MS = 1e6;

/** Each thread has its own copy of this module. */
let delays: ReturnType<typeof monitorEventLoopDelay> | undefined;
let begunMs = 0;

export function threadVitals(): ThreadVitals {
  const { idle, active } = performance.eventLoopUtilization();
  const { used_heap_size: heapBytes, external_memory: externalBytes } = getHeapStatistics();
  return { idleMs: idle, activeMs: active, delayMs: delaysSoFar(), heapBytes, externalBytes };
}

function delaysSoFar(): ThreadVitals["delayMs"] {
  if (delays === undefined) {
    delays = monitorEventLoopDelay({ resolution: RESOLUTION_MS });
    delays.enable();
    begunMs = monotonicMs();
  }
  const found = {
    median: lateness(delays.percentile(50)),
    p99: lateness(delays.percentile(99)),
    max: lateness(delays.max),
  };
  if (monotonicMs() - begunMs > ANEW_AFTER_MS) {
    delays.reset();
    begunMs = monotonicMs();
  }
  return found;
}

/** It is told how long after the last one a timer went off, that was to come after `RESOLUTION_MS`. */
function lateness(intervalNs: number): number {
  return Math.max(0, intervalNs / NS_PER_MS - RESOLUTION_MS);
}
