// The inside of a worker thread: one Piscina task that never ends by itself. It builds the ports that
// a thread can make, lets the worker module build the worker on them, and answers the control plane.
//
// It ends in one of two ways. A worker that was stopped resolves the task. A worker that died takes its
// thread along: timers, sockets, file handles and half-done work of an actor system whose state is
// not to be trusted must not live on beside its successor, and a thread's end is the one broom that
// forgets nothing. The pool then starts a fresh thread.
//
// Runs on: worker thread.

import { createRequire } from "node:module";
import { fileURLToPath } from "node:url";
import type { MessagePort } from "node:worker_threads";
import * as comlink from "comlink";
import { AssertionFailed } from "../../../protocol/src/base/assert.ts";
import type { Outcome } from "../../../protocol/src/base/outcome.ts";
import type { WorkerEnd, WorkerStats, Logger, RunningWorker } from "../ports.ts";
import { realClock } from "../../../protocol/src/adapters/clock.ts";
import { takeCompileCacheOver } from "./compile-cache.ts";
import { controlEndpoint } from "../../../protocol/src/adapters/control-endpoint.ts";
import type { WorkerModule } from "./worker-module.ts";
import { noJobs, PortJobs } from "./jobs.ts";
import type { LinkPort } from "./links.ts";
import { PortLinks } from "./links.ts";
import { createLog } from "./log.ts";
import type { LogOptions } from "./log.ts";
import { giveMemoryBackAfterStart } from "./memory-after-start.ts";
import { realRandom } from "../../../protocol/src/adapters/random.ts";
import { threadVitals } from "./vitals.ts";

/** What a worker thread is given. Its ports are transferred. */
export type WorkerTask = {
  readonly workerIndex: number;
  readonly workerCount: number;
  readonly asideIndex: number;
  readonly workerModule: string;
  readonly settings: unknown;
  readonly log: LogOptions;
  readonly control: MessagePort;
  readonly jobs: MessagePort | undefined;
  readonly links: readonly LinkPort[];
};

/** The control plane, as Comlink shows it to the main thread. */
export interface WorkerControl {
  /** Resolves when the worker has started. */
  ready(): Promise<void>;
  stop(drainMs: number): void;
  stats(): Promise<WorkerStats>;
  request(name: string, args: unknown): Promise<Outcome<unknown>>;
  connect(workerIndex: number, port: MessagePort): void;
}

/**
 * What a worker says unasked. Posted beside Comlink's own messages, which it leaves alone: posting is
 * synchronous, so the last words are out before the thread ends, while the answer to a call might
 * not be.
 */
export type WorkerNotice = { readonly died: WorkerEnd } | { readonly stopNode: string };

/** As Piscina loads this file: scripts whose compiled code is kept have no `import()`. */
const load = createRequire(import.meta.url);

export default async function runWorker(task: WorkerTask): Promise<WorkerEnd> {
  takeCompileCacheOver();
  const started = Promise.withResolvers<RunningWorker>();
  const stopped = Promise.withResolvers<WorkerEnd>();
  const notify = (notice: WorkerNotice): void => task.control.postMessage(notice);
  started.promise.catch(() => {});
  const links = new PortLinks(task.workerIndex, task, task.links);

  function end(how: WorkerEnd): void {
    links.close();
    if (how.kind === "stopped") return stopped.resolve(how);
    notify({ died: how });
    process.exit(1);
  }

  const control: WorkerControl = {
    ready: () => started.promise.then(() => {}),
    stop: (drainMs) =>
      void started.promise.then((worker) =>
        worker.stop(drainMs, () => end({ kind: "stopped", detail: "stopped" })),
      ),
    stats: async () => (await started.promise).stats(),
    request: async (name, args) => {
      const worker = await started.promise;
      return await new Promise((resolve) =>
        worker.request(name, args, (outcome, moves = []) =>
          resolve(comlink.transfer(outcome, [...moves])),
        ),
      );
    },
    connect: (workerIndex, port) => links.connect(workerIndex, port),
  };
  comlink.expose(control, controlEndpoint(task.control));

  const log = await createLog(task.log, { worker: task.workerIndex });
  catchWhatEscapes(log, end);
  try {
    const { createWorker } = load(fileURLToPath(task.workerModule)) as WorkerModule;
    const jobs = task.jobs === undefined ? noJobs : new PortJobs(task.jobs);
    const ports = {
      clock: realClock,
      random: realRandom,
      links,
      jobs,
      log,
      vitals: threadVitals,
    };
    const worker = createWorker(ports, task.settings, {
      ended: end,
      stopNode: (reason) => notify({ stopNode: reason }),
    });
    worker.start();
    started.resolve(worker);
    giveMemoryBackAfterStart();
  } catch (error) {
    started.reject(error);
    log.write("fatal", "worker thread could not be started", { error: String(error) });
    end(endOf(error));
  }
  const how = await stopped.promise;
  task.jobs?.close();
  return how;
}

/** Exceptions outside every actor's turn: in an adapter's own callback, say. */
function catchWhatEscapes(log: Logger, end: (how: WorkerEnd) => void): void {
  process.on("uncaughtException", (error) => {
    log.write("fatal", "unexpected exception in a worker thread", {
      error: error.stack ?? String(error),
    });
    end(endOf(error));
  });
}

function endOf(error: unknown): WorkerEnd {
  const kind = error instanceof AssertionFailed ? "assertion" : "crashed";
  return { kind, detail: error instanceof Error ? (error.stack ?? error.message) : String(error) };
}
