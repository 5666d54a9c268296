// A Threads adapter that runs workers on the calling thread. It starts fastest and uses the least
// memory, which suits a node embedded in a test. Workers are connected by the same ports as on real
// threads, so actors can't tell the difference.
//
// A dead worker is replaced as usual. Failures outside its actors, such as running out of memory,
// are up to the embedding program.
//
// Runs on: main thread.

import { MessageChannel } from "node:worker_threads";
import { assert } from "../../../protocol/src/base/assert.ts";
import { failure, success } from "../../../protocol/src/base/outcome.ts";
import { setImmediate } from "../../../protocol/src/base/timers.ts";
import type {
  Clock,
  WorkerEnd,
  WorkerEvents,
  WorkerThread,
  Jobs,
  Logger,
  RunningWorker,
  Threads,
} from "../ports.ts";
import { realClock } from "../../../protocol/src/adapters/clock.ts";
import type { CreateWorker } from "./worker-module.ts";
import { noJobs } from "./jobs.ts";
import type { LinkPort } from "./links.ts";
import { PortLinks } from "./links.ts";
import { realRandom } from "../../../protocol/src/adapters/random.ts";
import { threadVitals } from "./vitals.ts";

export type InlineThreadsOptions = {
  readonly createWorker: CreateWorker;
  readonly workerCount: number;
  readonly log: Logger;
  readonly jobs?: Jobs;
  /** Default: the real clock. */
  readonly clock?: Clock;
};

type StartEvents = { ready(): void } & WorkerEvents;

export function createInlineThreads(options: InlineThreadsOptions): Threads {
  const workers = new Map<number, InlineWorker>();
  return {
    start(workerIndex, settings, events) {
      assert(!workers.has(workerIndex), `worker ${workerIndex} is running already`);
      const linked = [...workers].map(([other, worker]): LinkPort => {
        const { port1, port2 } = new MessageChannel();
        worker.links.connect(workerIndex, port1);
        return [other, port2];
      });
      const links = new PortLinks(
        workerIndex,
        { workerCount: options.workerCount, metadataWorkerIndex: 0 },
        linked,
      );
      const worker = new InlineWorker(links, {
        ...events,
        ended: (end) => {
          workers.delete(workerIndex);
          events.ended(end);
        },
      });
      workers.set(workerIndex, worker);
      // Clone the settings, so that anything a real thread would reject fails here too.
      worker.start(options, structuredClone(settings));
      return worker;
    },
    close: (done) => void setImmediate(done),
  };
}

class InlineWorker implements WorkerThread {
  readonly links: PortLinks;
  private readonly events: StartEvents;
  private running: RunningWorker | undefined;
  private readonly unanswered = new Set<() => void>();
  private over = false;

  constructor(links: PortLinks, events: StartEvents) {
    this.links = links;
    this.events = events;
  }

  start(options: InlineThreadsOptions, settings: unknown): void {
    const { createWorker, log, jobs = noJobs, clock = realClock } = options;
    const ports = {
      clock,
      random: realRandom,
      links: this.links,
      jobs,
      log,
      vitals: threadVitals,
    };
    setImmediate(() => {
      try {
        this.running = createWorker(ports, settings, {
          ended: (end) => this.finish(end),
          stopNode: (reason) => void setImmediate(() => this.events.stopNode(reason)),
        });
        this.running.start();
      } catch (error) {
        const detail = error instanceof Error ? (error.stack ?? error.message) : String(error);
        return this.finish({ kind: "crashed", detail });
      }
      if (!this.over) this.events.ready();
    });
  }

  stop(drainMs: number, done: () => void): void {
    if (this.over) return void setImmediate(done);
    this.unanswered.add(done);
    // The worker may not have been created yet.
    setImmediate(() => {
      const end = (): void => this.finish({ kind: "stopped", detail: "stopped" });
      if (this.running === undefined) end();
      else this.running.stop(drainMs, end);
    });
  }

  stats: WorkerThread["stats"] = (done) => {
    setImmediate(() => {
      const worker = this.over ? undefined : this.running;
      done(worker === undefined ? stopped : success(worker.stats()));
    });
  };

  request: WorkerThread["request"] = (name, args, done) => {
    const giveUp = (): void => done(stopped);
    this.unanswered.add(giveUp);
    setImmediate(() => {
      const worker = this.over ? undefined : this.running;
      if (worker === undefined) return void (this.unanswered.delete(giveUp) && giveUp());
      worker.request(name, structuredClone(args), (outcome) => {
        if (this.unanswered.delete(giveUp)) done(outcome);
      });
    });
  };

  private finish(end: WorkerEnd): void {
    if (this.over) return;
    this.over = true;
    this.links.close();
    // Defer until the dying worker's turn is over.
    setImmediate(() => {
      this.events.ended(end);
      for (const settle of this.unanswered) settle();
      this.unanswered.clear();
    });
  }
}

const stopped = failure("stopped", "the worker has ended");
