// The gofka/streams side of the benchmark, run as a child process. Prints `running`, `first` and
// `done` as it progresses, and `closed` once everything is committed. Then it waits to be killed.
//
//   node application.ts WORKLOAD BOOTSTRAP APPLICATION STATE-DIRECTORY RECORDS

import { Streams } from "../../clients/streams/src/index.ts";
import { topologyOf } from "./workloads.ts";
import type { Workload } from "./workloads.ts";

const [workload, brokers, applicationId, stateDirectory, records] = process.argv.slice(2);
const expected = Number(records);
const say = (word: string): void => void process.stdout.write(`${word}\n`);

let count = 0;
const { promise: done, resolve } = Promise.withResolvers<void>();
const topology = topologyOf(workload as Workload, () => {
  count += 1;
  if (count === 1) say("first");
  if (count === expected) resolve();
});
const app = new Streams(topology, {
  brokers: brokers!,
  applicationId: applicationId!,
  stateDirectory: stateDirectory!,
  ...(workload === "table" && { commitIntervalMs: 1_000 }),
});
await app.start();
say("running");
if (expected > 0) await done;
say("done");
await app.close();
say("closed");
// Node.js only writes a CPU profile on a normal exit.
process.on("SIGTERM", () => process.exit());
setInterval(() => {}, 60_000);
