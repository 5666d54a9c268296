// A probe that is loaded into every thread of a node with `--import`. It replies on a channel with
// the longest time that actors blocked their worker since the previous query. Time spent waiting
// for a CPU is excluded, so it works on a busy machine too.

import { openSync, readSync } from "node:fs";
import { BroadcastChannel } from "node:worker_threads";
import { Worker } from "../../src/runtime/worker.ts";

export const CHANNEL = "longest turn";

type Entered = { running: boolean };

let longestMs = 0;
let hasWorker = false;

const schedule = openSync("/proc/thread-self/schedstat", "r");
const text = Buffer.alloc(64);

/** Returns the milliseconds that this thread has spent waiting for a CPU. */
function waitedMs(): number {
  const length = readSync(schedule, text, 0, text.length, 0);
  return Number(text.toString("latin1", 0, length).split(" ")[1]) / 1e6;
}

type Enter = (this: Worker, happening: () => void) => void;
const enter = Reflect.get(Worker.prototype, "enter") as Enter;
Worker.prototype.enter = function (happening): void {
  if ((this as unknown as Entered).running) return enter.call(this, happening);
  hasWorker = true;
  const begunMs = performance.now() - waitedMs();
  enter.call(this, happening);
  longestMs = Math.max(longestMs, performance.now() - waitedMs() - begunMs);
};

const channel = new BroadcastChannel(CHANNEL);
channel.onmessage = ({ data }) => {
  if (data !== "now" || !hasWorker) return;
  channel.postMessage(longestMs);
  longestMs = 0;
};
(channel as unknown as { unref(): void }).unref();
