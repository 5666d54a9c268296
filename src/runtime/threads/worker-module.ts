// How a worker gets into a thread without the thread knowing what it is: the adapter is given the URL
// of a module, every thread imports it and calls its `createWorker`. The machinery here brings what it
// can make by itself; the module adds the rest (disk, sockets, peers) and builds the worker.
//
// Runs on: anywhere (types only).

import type { WorkerEvents, WorkerPorts, RunningWorker } from "../ports.ts";
import type { RunJob } from "../jobs.ts";

/** The ports that the Threads adapter brings. */
export type ThreadPorts = Pick<
  WorkerPorts,
  "clock" | "random" | "links" | "jobs" | "log" | "vitals"
>;

/** `settings` is what `Threads.start` was given: plain data. The worker is started afterwards. */
export type CreateWorker = (
  ports: ThreadPorts,
  settings: unknown,
  events: WorkerEvents,
) => RunningWorker;

/** What the module named by `workerModule` exports. */
export type WorkerModule = { readonly createWorker: CreateWorker };

/** What the module named by `jobModule` exports: all jobs behind one function (runtime/jobs.ts). */
export type JobModule = { readonly runJob: RunJob };
