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

type Place = { thread: WorkerThread | undefined; diedAtMs: number };

export class Supervisor {
  private readonly threads: Threads;
  private readonly clock: Clock;
  private readonly log: Logger;
  private readonly settings: () => unknown;
  private readonly events: SupervisorEvents;
  private readonly places: Place[];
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
    this.places = Array.from({ length: workerCount }, () => ({
      thread: undefined,
      diedAtMs: -Infinity,
    }));
  }

  get workerCount(): number {
    return this.places.length;
  }

  /** Returns one step per worker, which completes when the worker is ready or has died. */
  start(): Step<null>[] {
    return this.places.map((_, index) => (done: (value: null) => void) => {
      let isTold = false;
      const tell = (): void => {
        if (!isTold) done(null);
        isTold = true;
      };
      this.startWorker(index, tell, tell);
    });
  }

  request(workerIndex: number, name: string, args: unknown): Step<Outcome<unknown>> {
    return (done) => {
      const thread = this.places[workerIndex]?.thread;
      if (thread === undefined) done(failure("stopped", `worker ${workerIndex} is down`));
      else thread.request(name, args, done);
    };
  }

  /** Stops every worker and frees the threads. */
  stop(drainMs: number): Step<null> {
    return (done) => {
      this.over = true;
      const running = this.places.flatMap(({ thread }) => (thread === undefined ? [] : [thread]));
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
    const place = this.places[index];
    if (place === undefined) return;
    place.thread = this.threads.start(index, this.settings(), {
      ready,
      ended: (end) => {
        this.workerEnded(index, place, end);
        died();
      },
      stopNode: (reason) => this.fail(reason),
    });
  }

  private workerEnded(index: number, place: Place, end: WorkerEnd): void {
    place.thread = undefined;
    if (this.over || end.kind === "stopped") return;
    const nowMs = this.clock.monotonicMs();
    const { kind, detail } = end;
    if (kind === "assertion") return this.fail(`a bug in worker ${index}: ${detail}`);
    if (kind === "crashed") return this.fail(`worker ${index} crashed: ${detail}`);
    if (nowMs - place.diedAtMs < RESTART_WINDOW_MS) {
      return this.fail(`worker ${index} died twice within a minute: ${detail}`);
    }
    if (!this.events.mayRestart(index)) return this.fail(`worker ${index} died: ${detail}`);
    place.diedAtMs = nowMs;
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
