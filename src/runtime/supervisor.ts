// Starts a node's workers, and restarts a worker that died from an exception. Stops the node when a
// restart won't help: a failed assertion would recur, a runtime crash leaves nothing to trust, and
// a second death within a minute suggests a persistent problem.

import type { Outcome } from "../../protocol/src/base/outcome.ts";
import { failure } from "../../protocol/src/base/outcome.ts";
import type { Step } from "../base/steps.ts";
import type { Clock, WorkerEnd, WorkerThread, Logger, Threads } from "./ports.ts";

/** If a worker dies twice within this time, the node stops. */
const RESTART_WINDOW_MS = 60_000;

export type SupervisorEvents = {
  /** Whether a dead worker should be restarted. */
  mayRestart(workerIndex: number): boolean;
  /** A restarted worker is ready for requests. Its actors still have to be created. */
  restarted(workerIndex: number): void;
  /** The node must stop, because a worker failed or an actor requested it. Called at most once. */
  failed(reason: string): void;
};

type WorkerSlot = { thread: WorkerThread | undefined; diedAtMs: number };

export class Supervisor {
  private readonly threads: Threads;
  private readonly clock: Clock;
  private readonly log: Logger;
  private readonly settings: () => unknown;
  private readonly events: SupervisorEvents;
  private readonly slots: WorkerSlot[];
  /** Set once the node is stopping. Later worker exits are ignored. */
  private over = false;

  constructor(
    ports: { threads: Threads; clock: Clock; log: Logger },
    workerCount: number,
    settings: () => unknown,
    events: SupervisorEvents,
  ) {
    this.threads = ports.threads;
    this.clock = ports.clock;
    this.log = ports.log;
    this.settings = settings;
    this.events = events;
    this.slots = Array.from({ length: workerCount }, () => ({
      thread: undefined,
      diedAtMs: -Infinity,
    }));
  }

  get workerCount(): number {
    return this.slots.length;
  }

  /** Returns one step per worker, which completes when the worker is ready or has died. */
  start(): Step<null>[] {
    return this.slots.map((_, index) => (done: (value: null) => void) => {
      let isDone = false;
      const finish = (): void => {
        if (!isDone) done(null);
        isDone = true;
      };
      this.startWorker(index, finish, finish);
    });
  }

  request(workerIndex: number, name: string, args: unknown): Step<Outcome<unknown>> {
    return (done) => {
      const thread = this.slots[workerIndex]?.thread;
      if (thread === undefined) done(failure("stopped", `worker ${workerIndex} is down`));
      else thread.request(name, args, done);
    };
  }

  /** Stops every worker and frees the threads. */
  stop(drainMs: number): Step<null> {
    return (done) => {
      this.over = true;
      const running = this.slots.flatMap(({ thread }) => (thread === undefined ? [] : [thread]));
      let missing = running.length;
      const oneLess = (): void => {
        missing -= 1;
        if (missing <= 0) this.threads.close(() => done(null));
      };
      if (missing === 0) return this.threads.close(() => done(null));
      for (const thread of running) thread.stop(drainMs, oneLess);
    };
  }

  private startWorker(index: number, ready: () => void, died: () => void = () => {}): void {
    const slot = this.slots[index];
    if (slot === undefined) return;
    slot.thread = this.threads.start(index, this.settings(), {
      ready,
      ended: (end) => {
        this.workerEnded(index, slot, end);
        died();
      },
      stopNode: (reason) => this.fail(reason),
    });
  }

  private workerEnded(index: number, slot: WorkerSlot, end: WorkerEnd): void {
    slot.thread = undefined;
    if (this.over || end.kind === "stopped") return;
    const nowMs = this.clock.monotonicMs();
    const { kind, detail } = end;
    if (kind === "assertion") return this.fail(`a bug in worker ${index}: ${detail}`);
    if (kind === "crashed") return this.fail(`worker ${index} crashed: ${detail}`);
    if (nowMs - slot.diedAtMs < RESTART_WINDOW_MS) {
      return this.fail(`worker ${index} died twice within a minute: ${detail}`);
    }
    if (!this.events.mayRestart(index)) return this.fail(`worker ${index} died: ${detail}`);
    slot.diedAtMs = nowMs;
    this.log.write("error", "worker thread died and is restarted", { workerIndex: index, detail });
    this.startWorker(index, () => this.events.restarted(index));
  }

  private fail(reason: string): void {
    if (this.over) return;
    this.over = true;
    this.log.write("fatal", "node stops after a fatal error", { reason });
    this.events.failed(reason);
  }
}
