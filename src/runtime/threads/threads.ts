// The real Threads port. Each worker is one long-running task in a Piscina pool with one thread per
// worker, controlled through Comlink. The adapter takes the URL of a module (worker-module.ts):
//
//   createThreads({ workerModule: new URL("./worker-main.ts", import.meta.url), workerCount, log })
//
// Each thread imports it and calls `createWorker(ports, settings, events)` with a clock, random
// source, links, jobs and logger. The module adds the disk, sockets and peers, which this folder
// may not import, and returns a `RunningWorker`.
//
// A dead worker's thread exits too (worker-entry.ts). `ended` fires only after that, when all its
// descriptors are closed and its file operations are done, so its successor can safely reopen the
// files. A thread that runs out of memory or crashes in native code is reported as `crashed`.
//
// Runs on: main thread.

import { MessageChannel, type MessagePort } from "node:worker_threads";
import * as comlink from "comlink";
import type { Piscina } from "piscina";
import { assert } from "../../../protocol/src/base/assert.ts";
import type { Outcome } from "../../../protocol/src/base/outcome.ts";
import { failure, success } from "../../../protocol/src/base/outcome.ts";
import { clearTimeout, setImmediate, setTimeout } from "../../../protocol/src/base/timers.ts";
import type { WorkerEnd, WorkerEvents, WorkerStats, WorkerThread, Threads } from "../ports.ts";
import { controlEndpoint } from "../../../protocol/src/adapters/control-endpoint.ts";
import type { WorkerPool } from "./worker-pool.ts";
import { beginWorkerPool } from "./worker-pool.ts";
import type { JobPool } from "./jobs.ts";
import type { LinkPort } from "./links.ts";
import type { LogOptions } from "./log.ts";
import type { WorkerControl, WorkerNotice, WorkerTask } from "./worker-entry.ts";

export type ThreadsOptions = {
  /** URL of the module that builds a worker (worker-module.ts). */
  readonly workerModule: URL;
  readonly workerCount: number;
  /** Whether to add a separate metadata worker after the others. */
  readonly hasMetadataWorker?: boolean;
  /** Threads that were started early. Used if the count matches, and otherwise ended. */
  readonly ahead?: WorkerPool | undefined;
  readonly log: LogOptions;
  /** Runs the workers' jobs. If omitted, jobs are refused. The caller closes the pool. */
  readonly jobs?: JobPool;
  /** If true, workers don't keep the process alive once they're ready. */
  readonly isBackground?: boolean;
};

/** Extra time after `drainMs` before a worker's thread is terminated. */
const STOP_GRACE_MS = 5_000;
/** Time to wait for a dead thread's final message. */
const FINAL_NOTICE_MS = 500;

type StartEvents = { ready(): void } & WorkerEvents;

export function createThreads(options: ThreadsOptions): Threads {
  const { workerCount, hasMetadataWorker = false, ahead, jobs } = options;
  const threadCount = workerCount + (hasMetadataWorker ? 1 : 0);
  const fits = ahead?.threadCount === threadCount;
  if (!fits) void ahead?.end();
  const workerPool = fits ? ahead : beginWorkerPool(threadCount);
  const workers = new Map<number, ThreadWorker>();

  return {
    start(workerIndex, settings, events) {
      assert(!workers.has(workerIndex), `worker ${workerIndex} is running already`);
      const links = [...workers].map(([other, worker]): LinkPort => {
        const { port1, port2 } = new MessageChannel();
        worker.connect(workerIndex, port1);
        return [other, port2];
      });
      const control = new MessageChannel();
      const jobChannel = jobs === undefined ? undefined : new MessageChannel();
      if (jobChannel !== undefined) jobs?.serve(jobChannel.port1);
      const task: WorkerTask = {
        workerIndex,
        workerCount,
        metadataWorkerIndex: hasMetadataWorker ? workerCount : 0,
        workerModule: options.workerModule.href,
        settings,
        log: options.log,
        control: control.port2,
        jobs: jobChannel?.port2,
        links,
      };
      const worker = new ThreadWorker(control.port1, {
        ...events,
        ready: () => {
          if (options.isBackground) {
            for (const each of [control.port1, jobChannel?.port1, workerPool]) each?.unref();
          }
          events.ready();
        },
        ended: (end) => {
          workers.delete(workerIndex);
          jobChannel?.port1.close();
          events.ended(end);
        },
      });
      workers.set(workerIndex, worker);
      worker.run(workerPool.pool, task);
      return worker;
    },
    close: (done) => void closePool(workerPool, done),
  };
}

async function closePool(pool: WorkerPool, done: () => void): Promise<void> {
  await pool.end();
  done();
}

class ThreadWorker implements WorkerThread {
  private readonly port: MessagePort;
  // Kept for the worker's lifetime, because a call hangs if its proxy is garbage collected.
  private readonly control: comlink.Remote<WorkerControl>;
  private readonly events: StartEvents;
  private readonly kill = new AbortController();
  /** Callbacks that settle the pending requests if the worker ends. */
  private readonly unanswered = new Set<() => void>();
  private over = false;

  constructor(port: MessagePort, events: StartEvents) {
    this.port = port;
    this.events = events;
    this.control = comlink.wrap<WorkerControl>(controlEndpoint(port));
  }

  run(pool: Piscina, task: WorkerTask): void {
    const links = task.links.map(([, port]) => port);
    const transferList = [task.control, ...links, ...(task.jobs === undefined ? [] : [task.jobs])];
    const running = pool.run(task, {
      transferList,
      signal: this.kill.signal,
    }) as Promise<WorkerEnd>;
    void this.control.ready().then(() => !this.over && this.events.ready(), ignore);
    void this.watch(running);
  }

  private async watch(running: Promise<WorkerEnd>): Promise<void> {
    let finalNotice: WorkerEnd | undefined;
    this.port.on("message", (notice: WorkerNotice | { id: unknown }) => {
      if ("died" in notice) finalNotice = notice.died;
      if ("stopNode" in notice && !this.over) this.events.stopNode(notice.stopNode);
    });
    const closed = new Promise<void>((resolve) => this.port.once("close", resolve));
    try {
      this.finish(await running);
    } catch (error) {
      // The thread is gone. Its final message, if any, arrives before its port closes.
      await Promise.race([closed, delay(FINAL_NOTICE_MS)]);
      this.finish(finalNotice ?? { kind: "crashed", detail: String(error) });
    }
  }

  connect(workerIndex: number, port: MessagePort): void {
    void this.control.connect(workerIndex, comlink.transfer(port, [port as never])).catch(ignore);
  }

  stop(drainMs: number, done: () => void): void {
    if (this.over) return void setImmediate(done);
    const grace = setTimeout(() => this.kill.abort(), drainMs + STOP_GRACE_MS);
    this.unanswered.add(() => {
      clearTimeout(grace);
      done();
    });
    void this.control.stop(drainMs).catch(ignore);
  }

  stats(done: (stats: Outcome<WorkerStats>) => void): void {
    void this.ask(async () => success(await this.control.stats()), done);
  }

  request(name: string, args: unknown, done: (outcome: Outcome<unknown>) => void): void {
    void this.ask(() => this.control.request(name, args), done);
  }

  /** Calls `done` with the reply, or with `stopped` if the worker ends first. */
  private async ask<T>(
    question: () => Promise<Outcome<T>>,
    done: (outcome: Outcome<T>) => void,
  ): Promise<void> {
    const giveUp = (): void => done(stopped);
    if (this.over) return void setImmediate(giveUp);
    this.unanswered.add(giveUp);
    const outcome = await question().catch((error: unknown) => failure("stopped", String(error)));
    if (this.unanswered.delete(giveUp)) done(outcome);
  }

  private finish(end: WorkerEnd): void {
    if (this.over) return;
    this.over = true;
    this.control[comlink.releaseProxy]();
    this.port.close();
    this.events.ended(end);
    for (const settle of this.unanswered) settle();
    this.unanswered.clear();
  }
}

const stopped = failure("stopped", "the worker has ended");

function ignore(): void {}

function delay(ms: number): Promise<void> {
  return new Promise((resolve) => setTimeout(resolve, ms).unref());
}
