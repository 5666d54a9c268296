// Preloaded into every thread of the fuzzed node with `--import`. On SIGUSR2, each thread collects
// garbage and writes its live bytes to a file. Resident memory would be misleading, because V8 lets
// a heap grow to several times its live size before collecting.

import { renameSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { getHeapStatistics, setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";
import { BroadcastChannel, isMainThread, threadId } from "node:worker_threads";

const directory = process.env["GOFKA_LIVE_BYTES_DIR"] ?? ".";
setFlagsFromString("--expose-gc");
const collect = runInNewContext("gc") as () => void;

function report(): void {
  // Weakly held objects are only freed by the second collection.
  collect();
  collect();
  const { used_heap_size: heap, external_memory: external } = getHeapStatistics();
  const file = join(directory, `live-${threadId}.txt`);
  writeFileSync(`${file}.part`, String(heap + external));
  renameSync(`${file}.part`, file);
}

const channel = new BroadcastChannel("live-bytes");
channel.onmessage = report;
// Node's type declarations lack `unref`.
(channel as unknown as { unref(): void }).unref();
if (isMainThread) {
  process.on("SIGUSR2", () => {
    channel.postMessage("report");
    report();
  });
}
