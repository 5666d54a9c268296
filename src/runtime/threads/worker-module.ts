// The contract between the thread adapters and the modules that they load by URL. An adapter
// provides the ports that it can create. The module adds the disk, sockets and peers, and builds
// the worker.
//
// Runs on: anywhere (types only).

import type { WorkerEvents, WorkerPorts, RunningWorker } from "../ports.ts";
import type { RunJob } from "../jobs.ts";

/** The ports that the Threads adapter provides. */
export type ThreadPorts = Pick<
  WorkerPorts,
  "clock" | "random" | "links" | "jobs" | "log" | "vitals"
>;

/**
 * `settings` is the plain data passed to `Threads.start`. The adapter starts the returned worker.
 */
export type CreateWorker = (
  ports: ThreadPorts,
  settings: unknown,
  events: WorkerEvents,
) => RunningWorker;

/** The exports of `workerModule`. */
export type WorkerModule = { readonly createWorker: CreateWorker };

/** The exports of `jobModule`: one function for all jobs (runtime/jobs.ts). */
export type JobModule = { readonly runJob: RunJob };
