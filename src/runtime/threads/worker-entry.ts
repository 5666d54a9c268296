// The Piscina task that runs inside a worker thread. It creates the thread's ports, has the worker
// module build the worker, and serves control requests.
//
// A stopped worker resolves the task. A dead worker exits the thread instead, which is the only
// sure way to clean up all its timers, sockets, file handles and unfinished work. The pool then
// starts a fresh thread.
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
import { inheritCompileCache } from "./compile-cache.ts";
import { controlEndpoint } from "../../../protocol/src/adapters/control-endpoint.ts";
import type { WorkerModule } from "./worker-module.ts";
import { noJobs, PortJobs } from "./jobs.ts";
import type { LinkPort } from "./links.ts";
import { PortLinks } from "./links.ts";
import { createLog } from "./log.ts";
import type { LogOptions } from "./log.ts";
import { shrinkHeapAfterStart } from "./memory-after-start.ts";
import { realRandom } from "../../../protocol/src/adapters/random.ts";
import { threadVitals } from "./vitals.ts";

/** The task's input. Its ports are transferred. */
export type WorkerTask = {
  readonly workerIndex: number;
  readonly workerCount: number;
  readonly metadataWorkerIndex: number;
  readonly workerModule: string;
  readonly settings: unknown;
  readonly log: LogOptions;
  readonly control: MessagePort;
  readonly jobs: MessagePort | undefined;
  readonly links: readonly LinkPort[];
};

/** The control interface that Comlink exposes to the main thread. */
export interface WorkerControl {
  /** Resolves when the worker has started. */
  ready(): Promise<void>;
  stop(drainMs: number): void;
  stats(): Promise<WorkerStats>;
  request(name: string, args: unknown): Promise<Outcome<unknown>>;
  connect(workerIndex: number, port: MessagePort): void;
}

/**
 * An unsolicited message from a worker. It's posted directly, and Comlink ignores it. Posting is
 * synchronous, so the message is sent before the thread exits, unlike a reply to a call.
 */
export type WorkerNotice = { readonly died: WorkerEnd } | { readonly stopNode: string };

/** Uses `require`, because scripts loaded from the code cache can't use `import()`. */
const load = createRequire(import.meta.url);

export default async function runWorker(task: WorkerTask): Promise<WorkerEnd> {
  inheritCompileCache();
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
  catchUncaught(log, end);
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
    shrinkHeapAfterStart();
  } catch (error) {
    started.reject(error);
    log.write("fatal", "worker thread could not be started", { error: String(error) });
    end(endOf(error));
  }
  const how = await stopped.promise;
  task.jobs?.close();
  return how;
}

/** Handles exceptions outside any actor's turn, for example in an adapter's callback. */
function catchUncaught(log: Logger, end: (how: WorkerEnd) => void): void {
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
