// Measures the per-record cost of operators, serdes and stores without a broker. One task reads
// records from memory, and its output is only counted. Add `--cpu-prof` to Node's options to
// profile it.
//
//   node bench/streams/hot-path.ts [--workload map] [--records 2000000] [--directory DIR] [--no-cache]

import { parseArgs } from "node:util";
import { cacheBudgets } from "../../clients/streams/src/state/cache-budget.ts";
import { openStateDirectory } from "../../clients/streams/src/state/disk/state-directory.ts";
import { MemoryStateDirectory } from "../../clients/streams/src/state/backend.ts";
import { TaskState } from "../../clients/streams/src/state/task-state.ts";
import type {
  OutgoingStreamRecord,
  SourceRecord,
} from "../../clients/streams/src/task/environment.ts";
import { Task } from "../../clients/streams/src/task/task.ts";
import { inputsOf } from "./inputs.ts";
import type { Workload } from "./workloads.ts";
import { topologyOf } from "./workloads.ts";

const { values: given } = parseArgs({
  options: {
    workload: { type: "string", default: "map" },
    records: { type: "string", default: "2000000" },
    /** State directory. By default, state stays in memory. */
    directory: { type: "string" },
    "no-cache": { type: "boolean", default: false },
  },
});
const COMMIT_EVERY = 200_000;
const BATCH = 1_000;

const workload = given.workload as Workload;
const topology = topologyOf(workload);
const own = "bench-";
const written = new Map<string, number>();
const waiting = new Map<string, SourceRecord[]>();
let offset = 0;

function take(record: OutgoingStreamRecord): void {
  written.set(record.topic, (written.get(record.topic) ?? 0) + 1);
  const topic = record.topic.slice(own.length);
  if (!topology.repartitionTopics.has(topic)) return;
  const { key, value, timestamp, headers } = record;
  const records = waiting.get(topic) ?? [];
  records.push({ offset: offset++, key, value, timestamp, headers });
  waiting.set(topic, records);
}

const directory =
  given.directory === undefined
    ? new MemoryStateDirectory()
    : openStateDirectory(given.directory, "bench");
const cache = cacheBudgets(given["no-cache"] ? 0 : 10 * 1024 * 1024);
const state = new TaskState({
  stores: [...topology.stores.values()],
  backend: directory.open("0_0"),
  changed: (store, { key, value, timestamp }) => {
    take({ topic: `${own}${store}-changelog`, key, value, timestamp, headers: [] });
  },
  cache,
  nowMs: () => performance.now(),
});
const task = new Task(topology, [...topology.nodes.keys()], {
  applicationId: "bench",
  taskId: "0_0",
  collector: { send: take, partitionCount: () => 1 },
  wallTimeMs: () => 0,
  rowsOf: (store) => state.rowsOf(store),
  cache,
  failed: () => "fail",
  dropped: () => {},
  commitWanted: () => {},
});
const queues = new Map<string, ReturnType<Task["addPartition"]>>();
for (const node of topology.nodes.values()) {
  if (node.kind !== "source") continue;
  for (const topic of node.topics) queues.set(topic, task.addPartition(topic, 0));
}

function work(): number {
  let count = 0;
  for (;;) {
    while (task.processNext()) {
      count += 1;
      task.punctuateStreamTime();
    }
    if (waiting.size === 0) return count;
    for (const [topic, records] of waiting) queues.get(topic)!.add(records);
    waiting.clear();
  }
}

function commit(): void {
  task.flush();
  state.flush();
  state.commit(new Map(state.storeNames.map((name) => [name, offset])));
}

const inputs = inputsOf(workload);
const records = Number(given.records);
let processed = 0;
let startedMs = performance.now();
let cpu = process.cpuUsage();
for (let at = 0; at < records; at += BATCH) {
  if (at === Math.floor(records / 4 / BATCH) * BATCH) {
    // The first quarter is warm-up.
    processed = 0;
    startedMs = performance.now();
    cpu = process.cpuUsage();
  }
  const batch = inputs(at, BATCH).map((input, index) => ({
    ...input,
    offset: at + index,
    headers: [],
  }));
  queues.get("input")!.add(batch);
  processed += work();
  if (at % COMMIT_EVERY === 0) commit();
}
commit();
const seconds = (performance.now() - startedMs) / 1000;
const { user, system } = process.cpuUsage(cpu);
const inputCount = records * 0.75;
process.stdout.write(
  `${workload}: ${Math.round(inputCount / seconds)} inputs/s, ` +
    `${Math.round(processed / seconds)} records processed/s, ` +
    `${((user + system) / inputCount).toFixed(2)} us CPU per input, ` +
    `${Math.round(process.memoryUsage.rss() / 2 ** 20)} MiB\n`,
);
const mebibytes = Object.entries(process.memoryUsage()).map(([name, bytes]) => {
  return `${name} ${Math.round(bytes / 2 ** 20)}`;
});
process.stdout.write(`  MiB: ${mebibytes.join(", ")}\n`);
for (const [topic, count] of written) process.stdout.write(`  ${topic}: ${count}\n`);
state.close();
directory.close();
