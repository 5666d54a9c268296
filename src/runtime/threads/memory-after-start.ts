// Gives back what a start has used. V8 frees what is dead when it needs the room, and keeps the pages for
// later: what was needed once, to load code and to open what is there, stays with the process for as long
// as nothing happens in it. So when the start's work is over and a thread has nothing to do, its heap is
// collected and shrunk, which takes some tens of milliseconds of that idle time.
//
// Only then: a heap that is shrunk loses what V8 has learnt of running code. After a load that has made
// code hot, the next requests took twice as long, and the slowest of a hundred five times.
//
// Only in processes that are the node's own: a program that a node is embedded in has its V8 to itself.
//
// Saves 8 MiB of an idle node; shown by the bench's row `memory`.
//
// Runs on: worker thread, main thread.

import module from "node:module";
import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";
import { getEnvironmentData, setEnvironmentData } from "node:worker_threads";
import { clearInterval, setInterval, setTimeout } from "../../../protocol/src/base/timers.ts";
import { startIsOver } from "./compile-cache.ts";

const LOOK_EVERY_MS = 500;
/** Of the time between two looks: who was busy for less is at rest. */
const REST_MS = 5;
/** Who has not come to rest by then works for clients. */
const LOOKS_MAX = 20;

/** What threads inherit when they begin. */
const IS_ALLOWED = "gofka: memory may be given back";

type Collect = (how: object) => void;

/** In this thread and in those that begin from now on. For a process that is the node's own. */
export function allowGivingMemoryBack(): void {
  setEnvironmentData(IS_ALLOWED, true);
}

/**
 * Once, when the thread comes to rest soon after now, where that is allowed; keeps no process alive. What was
 * compiled is kept before: V8's flags are changed then, and it forgets what has not run for a while.
 */
export function giveMemoryBackAfterStart(): void {
  setTimeout(() => startIsOver.publish(undefined), LOOK_EVERY_MS).unref();
  if (getEnvironmentData(IS_ALLOWED) !== true) return;
  module.flushCompileCache?.();
  let looks = 0;
  let before = performance.eventLoopUtilization();
  const timer = setInterval(() => {
    const now = performance.eventLoopUtilization();
    const busyMs = performance.eventLoopUtilization(now, before).active;
    before = now;
    looks += 1;
    // Not at the first look: other threads have to keep theirs too.
    if (looks === 1) return;
    const isAtRest = busyMs < REST_MS;
    if (isAtRest || looks === LOOKS_MAX) clearInterval(timer);
    if (isAtRest) collectAndShrink();
  }, LOOK_EVERY_MS);
  timer.unref();
}

/** What this thread has let go of, at once, where that is allowed. For one that is at rest. */
export function giveMemoryBack(): void {
  if (getEnvironmentData(IS_ALLOWED) === true) collectAndShrink();
}

/**
 * What V8 does before it gives up for want of memory, and the one kind that shrinks the heap at once. The flag
 * is the whole process's, so nobody takes it back; and it is not raised before it is needed, because V8 throws
 * away the compiled code that Node itself brings for new threads when that was made under other flags.
 */
function collectAndShrink(): void {
  setFlagsFromString("--expose-gc");
  const collect = runInNewContext("gc") as Collect;
  collect({ type: "major", execution: "sync", flavor: "last-resort" });
}
