// Restarts an application from its last commit after an error, with backoff, if `onError` says so.
// Also restarts it immediately when its patterns match different topics.

import type { Cluster } from "../../../node/src/cluster.ts";
import type { StoreDefinition } from "../state/store-definition.ts";
import type { Application, ApplicationEvents } from "./application.ts";
import type { Metric } from "./metrics.ts";
import type { ErrorPolicy } from "./settings.ts";

type Clock = Cluster["ports"]["clock"];

const PAUSE_MS = 1_000;
const PAUSE_MS_MAX = 30_000;
/** Running this long without an error resets the backoff. */
const STABLE_MS = 60_000;

export class RestartingApplication {
  readonly #make: (events: ApplicationEvents) => Application;
  readonly #policy: ErrorPolicy;
  readonly #clock: Clock;
  readonly #events: ApplicationEvents;
  #application: Application;
  #isPaused = false;
  #isClosed = false;
  #isRestarting = false;
  #startedMs: number;
  #pauseMs = PAUSE_MS;
  #timer: ReturnType<Clock["startTimer"]> | undefined;

  constructor(
    make: (events: ApplicationEvents) => Application,
    policy: ErrorPolicy,
    clock: Clock,
    events: ApplicationEvents,
  ) {
    this.#make = make;
    this.#policy = policy;
    this.#clock = clock;
    this.#events = events;
    this.#startedMs = clock.monotonicMs();
    this.#application = this.#next();
  }

  #next(): Application {
    const application: Application = this.#make({
      ...this.#events,
      failed: (reason) => {
        if (application === this.#application) this.#failed(reason);
      },
      outdated: () => this.#replace(),
    });
    return application;
  }

  #failed(reason: unknown): void {
    const error = reason instanceof Error ? reason : new Error(String(reason));
    const verdict = typeof this.#policy === "string" ? this.#policy : this.#policy(error);
    // A handler that only logs returns undefined, which means stop.
    if (verdict !== "restart" || this.#isClosed) return this.#events.failed(error);
    if (this.#isRestarting) return;
    this.#isRestarting = true;
    const nowMs = this.#clock.monotonicMs();
    if (nowMs - this.#startedMs > STABLE_MS) this.#pauseMs = PAUSE_MS;
    this.#events.warn(`restarting in ${this.#pauseMs} ms after an error: ${error.message}`);
    this.#events.running(false);
    this.#application.close(() => {
      if (this.#isClosed) return;
      this.#timer = this.#clock.startTimer(this.#pauseMs, () => this.#restart());
      this.#pauseMs = Math.min(this.#pauseMs * 2, PAUSE_MS_MAX);
    });
  }

  #replace(): void {
    if (this.#isRestarting) return;
    this.#isRestarting = true;
    this.#events.running(false);
    this.#application.close(() => this.#restart());
  }

  #restart(): void {
    if (this.#isClosed) return;
    this.#isRestarting = false;
    this.#startedMs = this.#clock.monotonicMs();
    this.#application = this.#next();
    this.#application.pause(this.#isPaused);
    this.#application.start();
  }

  start(): void {
    this.#application.start();
  }

  close(done: () => void): void {
    this.#isClosed = true;
    if (this.#timer !== undefined) this.#clock.stopTimer(this.#timer);
    this.#application.close(done);
  }

  pause(isPaused: boolean): void {
    this.#isPaused = isPaused;
    this.#application.pause(isPaused);
  }

  stores<S>(definition: StoreDefinition<S>): S[] {
    return this.#application.stores(definition);
  }

  metrics(): Metric[] {
    return this.#application.metrics();
  }
}
