// Returns the memory used during startup to the OS. V8 only collects when it needs space, so an
// idle process would keep it forever. Once a thread is idle after startup, its heap is collected
// and shrunk, which takes tens of milliseconds and saves 8 MiB (benchmark `memory`).
//
// This happens only right after startup, because shrinking discards V8's optimization data. After
// real load, it made the next requests twice as slow, and the p99 five times. It's also off for
// embedded nodes, whose V8 belongs to the host program.
//
// Runs on: worker thread, main thread.

import module from "node:module";
import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";
import { getEnvironmentData, setEnvironmentData } from "node:worker_threads";
import { clearInterval, setInterval, setTimeout } from "../../../protocol/src/base/timers.ts";
import { startupFinished } from "./compile-cache.ts";

const CHECK_EVERY_MS = 500;
/** A thread that was busy for less than this between two checks is idle. */
const REST_MS = 5;
/** A thread that isn't idle after this many checks is serving clients. */
const CHECKS_MAX = 20;

/** Key of the environment data that new threads inherit. */
const IS_ALLOWED = "gofka: memory may be given back";

type Collect = (how: object) => void;

/** Enables shrinking for this thread and later ones. Only for a process that the node owns. */
export function allowHeapShrinking(): void {
  setEnvironmentData(IS_ALLOWED, true);
}

/**
 * Shrinks the heap once, if that's allowed and the thread goes idle soon. Doesn't keep the process
 * alive. The code cache is saved first, because shrinking changes V8's flags and drops unused code.
 */
export function shrinkHeapAfterStart(): void {
  setTimeout(() => startupFinished.publish(undefined), CHECK_EVERY_MS).unref();
  if (getEnvironmentData(IS_ALLOWED) !== true) return;
  module.flushCompileCache?.();
  let checks = 0;
  let before = performance.eventLoopUtilization();
  const timer = setInterval(() => {
    const now = performance.eventLoopUtilization();
    const busyMs = performance.eventLoopUtilization(now, before).active;
    before = now;
    checks += 1;
    // Skip the first check, so that other threads can save their code caches too.
    if (checks === 1) return;
    const isIdle = busyMs < REST_MS;
    if (isIdle || checks === CHECKS_MAX) clearInterval(timer);
    if (isIdle) collectAndShrink();
  }, CHECK_EVERY_MS);
  timer.unref();
}

/** Shrinks the heap now, if that's allowed. Call it only on an idle thread. */
export function shrinkHeap(): void {
  if (getEnvironmentData(IS_ALLOWED) === true) collectAndShrink();
}

/**
 * Runs V8's last-resort collection, the only kind that shrinks the heap immediately. The flag is
 * process-wide, so it's never reset. It's set late because changing flags invalidates the code
 * cache that Node uses for new threads.
 */
function collectAndShrink(): void {
  setFlagsFromString("--expose-gc");
  const collect = runInNewContext("gc") as Collect;
  collect({ type: "major", execution: "sync", flavor: "last-resort" });
}
