// The simulated Threads port. Control messages take time in both directions. When a worker dies,
// its pending events are dropped. As with a real thread, the supervisor is notified only after its
// disk operations finish.

import { assert } from "../../../protocol/src/base/assert.ts";
import type { Outcome } from "../../../protocol/src/base/outcome.ts";
import { failure, success } from "../../../protocol/src/base/outcome.ts";
import type { Prng } from "../../../src/base/prng.ts";
import type {
  WorkerEnd,
  WorkerEvents,
  WorkerThread,
  RunningWorker,
  Threads,
} from "../../../src/runtime/ports.ts";
import { Life } from "../core/life.ts";
import { SimLinks, SimPort } from "./links.ts";

export type SimThreadsOptions = {
  readonly workerCount: number;
  readonly hasAside?: boolean;
  /** Creates the ports for one incarnation of a worker, and the worker itself. */
  createWorker(
    given: { workerIndex: number; life: Life; links: SimLinks },
    settings: unknown,
    events: WorkerEvents,
  ): RunningWorker;
  /** Calls `done` when the dead worker has no operations in progress. Default: immediately. */
  quiesce?(workerIndex: number, life: Life, done: () => void): void;
};

type StartEvents = { ready(): void } & WorkerEvents;

export class SimThreads implements Threads {
  private readonly process: Life;
  private readonly prng: Prng;
  private readonly options: SimThreadsOptions;
  private readonly workers = new Map<number, SimWorker>();
  private incarnations = 0;

  /** `process` is the main thread's life. When it ends, all workers end without notification. */
  constructor(process: Life, prng: Prng, options: SimThreadsOptions) {
    this.process = process;
    this.prng = prng;
    this.options = options;
    process.onEnd(() => {
      for (const worker of this.workers.values()) worker.vanish();
    });
  }

  start(workerIndex: number, settings: unknown, events: StartEvents): WorkerThread {
    assert(!this.workers.has(workerIndex), `worker ${workerIndex} is already running`);
    const { scheduler } = this.process;
    this.incarnations += 1;
    const name = `${this.process.name}/h${workerIndex}.${this.incarnations}`;
    const life = new Life(scheduler, name, this.process.freezer);
    const linked = [...this.workers].flatMap(([other, worker]) => {
      if (!worker.life.alive) return [];
      const theirs = new SimPort(worker.life, this.prng);
      const ours = new SimPort(life, this.prng);
      SimPort.join(theirs, ours);
      worker.connect(workerIndex, theirs);
      return [[other, ours] as const];
    });
    const links = new SimLinks(workerIndex, this.options, linked);
    const worker: SimWorker = new SimWorker(this.process, life, links, this.prng, {
      ...events,
      ended: (end) => this.workerEnded(workerIndex, worker, end, events),
    });
    this.workers.set(workerIndex, worker);
    const given = { workerIndex, life, links };
    const copied = structuredClone(settings);
    worker.start((workerEvents) => this.options.createWorker(given, copied, workerEvents));
    return worker;
  }

  close(done: () => void): void {
    this.process.after(1, "threads closed", done);
  }

  /** Fault: kills a worker, as if an actor had thrown or its thread had crashed. */
  kill(workerIndex: number, kind: "escaped" | "crashed"): void {
    this.workers.get(workerIndex)?.die({ kind, detail: "killed by the simulator" });
  }

  private workerEnded(
    workerIndex: number,
    worker: SimWorker,
    end: WorkerEnd,
    events: StartEvents,
  ): void {
    const notify = (): void => {
      this.process.after(1 + this.prng.float() * 20, "worker ended", () => {
        this.workers.delete(workerIndex);
        events.ended(end);
        worker.settleUnanswered();
      });
    };
    if (this.options.quiesce === undefined) notify();
    else this.options.quiesce(workerIndex, worker.life, notify);
  }
}

class SimWorker implements WorkerThread {
  readonly life: Life;
  private readonly process: Life;
  private readonly links: SimLinks;
  private readonly prng: Prng;
  private readonly events: StartEvents;
  private running: RunningWorker | undefined;
  private readonly unanswered = new Set<() => void>();
  private readonly controls: (() => void)[] = [];
  private over = false;

  constructor(process: Life, life: Life, links: SimLinks, prng: Prng, events: StartEvents) {
    this.process = process;
    this.life = life;
    this.links = links;
    this.prng = prng;
    this.events = events;
  }

  start(create: (events: WorkerEvents) => RunningWorker): void {
    this.life.after(1 + this.prng.float() * 30, "worker starts", () => {
      try {
        this.running = create({
          ended: (end) => this.die(end),
          stopNode: (reason) => this.toMain(() => this.events.stopNode(reason)),
        });
        this.running.start();
      } catch (error) {
        return this.die({ kind: "crashed", detail: String(error) });
      }
      if (!this.over) this.toMain(() => !this.over && this.events.ready());
    });
  }

  connect(workerIndex: number, port: SimPort): void {
    this.toWorker(() => this.links.connect(workerIndex, port));
  }

  stop(drainMs: number, done: () => void): void {
    if (this.over) return this.toMain(done);
    this.unanswered.add(done);
    this.toWorker(() => {
      const end = (): void => this.die({ kind: "stopped", detail: "stopped" });
      if (this.running === undefined) end();
      else this.running.stop(drainMs, end);
    });
  }

  stats: WorkerThread["stats"] = (done) => {
    this.ask(done, (worker, answer) => answer(success(worker.stats())));
  };

  request: WorkerThread["request"] = (name, args, done) => {
    const copied = structuredClone(args);
    this.ask(done, (worker, answer) =>
      worker.request(name, copied, (outcome) => answer(structuredClone(outcome))),
    );
  };

  /** Ends the worker immediately. The main thread is notified shortly after. */
  die(end: WorkerEnd): void {
    if (this.over) return;
    this.vanish();
    this.links.close();
    this.events.ended(end);
  }

  settleUnanswered(): void {
    for (const settle of this.unanswered) settle();
    this.unanswered.clear();
  }

  /** Ends the worker without notification, because the whole process is gone. */
  vanish(): void {
    this.over = true;
    this.life.end();
  }

  private ask<T>(
    done: (outcome: Outcome<T>) => void,
    question: (worker: RunningWorker, answer: (outcome: Outcome<T>) => void) => void,
  ): void {
    const giveUp = (): void => done(stopped);
    if (this.over) return this.toMain(giveUp);
    this.unanswered.add(giveUp);
    this.toWorker(() => {
      const worker = this.running;
      if (worker === undefined) return;
      question(worker, (outcome) =>
        this.toMain(() => {
          if (this.unanswered.delete(giveUp)) done(outcome);
        }),
      );
    });
  }

  /** Delivers control messages in order, once the worker has started. */
  private toWorker(run: () => void): void {
    this.controls.push(run);
    const later = (): void => {
      if (this.running === undefined) this.life.after(1, "control waits", later);
      else this.controls.shift()?.();
    };
    this.life.after(0.02 + this.prng.float() * 0.2, "control", later);
  }

  private toMain(run: () => void): void {
    this.process.after(0.02 + this.prng.float() * 0.2, "control answer", run);
  }
}

const stopped = failure("stopped", "the worker has ended");
