// The promise-based public API on top of application.ts. index.ts supplies the real ports.

import type { FullPorts } from "../../../node/src/api/client-settings.ts";
import { settingsOf } from "../../../node/src/api/client-settings.ts";
import { aNumberFrom, checkGiven } from "../../../node/src/api/given-options.ts";
import type { ClientLogger, KafkaOptions } from "../../../node/src/api/kafka-options.ts";
import { Session } from "../../../node/src/api/session.ts";
import type { Cluster } from "../../../node/src/cluster.ts";
import type { StoreDefinition } from "../state/store-definition.ts";
import type { StateDirectory } from "../state/backend.ts";
import { StreamsError } from "../streams-error.ts";
import type { Topology } from "../topology/topology.ts";
import { checkTopology } from "../topology/topology.ts";
import { Application } from "./application.ts";
import { RestartingApplication } from "./restarting-application.ts";
import type { Metric } from "./metrics.ts";
import { metricsOf } from "./metrics.ts";
import type { ResolvedSettings, StreamsSettings } from "./settings.ts";
import { checkTransactionTime, resolveSettings } from "./settings.ts";

/** Connection options, as for `new Kafka()`, plus the application's settings. */
export type StreamsOptions = KafkaOptions & StreamsSettings;

export type CloseOptions = {
  /** Time limit for a clean shutdown in milliseconds. Default: 30,000. */
  readonly withinMs?: number;
};

const CLOSE_WITHIN_MS = 30_000;

/**
 * Lifecycle state, as in Kafka Streams. `RUNNING` means that every assigned task has restored its
 * stores and is processing. `NOT_RUNNING` and `ERROR` are final.
 */
export type StreamsState =
  | "CREATED"
  | "REBALANCING"
  | "RUNNING"
  | "PENDING_SHUTDOWN"
  | "NOT_RUNNING"
  | "PENDING_ERROR"
  | "ERROR";

export type StateDirectoryRequest = {
  readonly applicationId: string;
  /** Undefined keeps the state in memory. */
  readonly path: string | undefined;
  /** Used only if the directory has no process id yet. */
  readonly processId: string;
  readonly warn: (message: string) => void;
};

export type StreamsPorts = FullPorts & {
  readonly logger: ClientLogger;
  openStates(request: StateDirectoryRequest): StateDirectory;
  /** Set on the threads of `ThreadedStreams`. */
  readonly identity?: { readonly processId: string; readonly thread: number } | undefined;
};

export class StreamsBase {
  readonly #topology: Topology;
  readonly #settings: ResolvedSettings;
  readonly #session: Session;
  readonly #ports: StreamsPorts;
  #state: StreamsState = "CREATED";
  #application: RestartingApplication | undefined;
  #states: StateDirectory | undefined;
  #error: Error | undefined;
  #isPaused = false;
  readonly #waiting: (() => void)[] = [];

  constructor(topology: Topology, options: StreamsOptions, ports: StreamsPorts) {
    checkTopology(topology);
    const { own, others } = splitOptions(options);
    this.#topology = topology;
    this.#settings = resolveSettings(own);
    checkTransactionTime(this.#settings);
    const clientId = others.clientId ?? this.#settings.applicationId;
    const settings = settingsOf({ ...others, clientId }, ports, ports.logger);
    this.#session = new Session(settings, { allowAutoTopicCreation: false });
    this.#ports = ports;
  }

  /** Current lifecycle state. */
  get state(): StreamsState {
    return this.#state;
  }

  /** The error that stopped the application, if any. */
  get error(): Error | undefined {
    return this.#error;
  }

  /**
   * Connects and joins the group. Resolves once the assigned tasks are restored and running, or
   * when `close()` is called first. Rejects if the application can't start. Can be called only
   * once.
   */
  async start(): Promise<void> {
    if (this.#state !== "CREATED") {
      throw new StreamsError(
        "an application can be started only once; create a new Streams to run it again",
      );
    }
    const warn = (message: string): void => this.#session.settings.logger.warn(message);
    const { applicationId, stateDirectory: path } = this.#settings;
    const fresh = hex(this.#ports.random.bytes(16));
    const states = this.#ports.openStates({ applicationId, path, processId: fresh, warn });
    this.#states = states;
    this.#state = "REBALANCING";
    const cluster = await this.#connect();
    if (cluster === undefined) return;
    const { identity = { processId: states.processId ?? fresh, thread: 1 } } = this.#ports;
    const ports = { cluster, states, ...identity };
    const application = new RestartingApplication(
      (events) => new Application(this.#topology, this.#settings, ports, events),
      this.#settings.onError,
      cluster.ports.clock,
      {
        running: (isRunning) => this.#move(isRunning ? "RUNNING" : "REBALANCING"),
        failed: (reason) => this.#fail(reason),
        warn,
      },
    );
    this.#application = application;
    application.pause(this.#isPaused);
    application.start();
    await this.#until(() => this.#state !== "REBALANCING");
    if (this.#error !== undefined) throw this.#error;
  }

  /** Returns undefined if the application was closed in the meantime. */
  async #connect(): Promise<Cluster | undefined> {
    try {
      const cluster = await this.#session.open();
      return this.#state === "REBALANCING" ? cluster : undefined;
    } catch (reason) {
      if (this.#state !== "REBALANCING") return undefined;
      this.#error = reason instanceof Error ? reason : new StreamsError(String(reason));
      this.#closeStates();
      this.#move("ERROR");
      throw reason;
    }
  }

  #closeStates(): void {
    this.#states?.close();
    this.#states = undefined;
  }

  /** Stops processing until `resume()`. The application stays in its group and keeps its tasks. */
  pause(): void {
    this.#isPaused = true;
    this.#application?.pause(true);
  }

  /** Continues processing after `pause()`. */
  resume(): void {
    this.#isPaused = false;
    this.#application?.pause(false);
  }

  /**
   * Queries a local store, task by task, and returns the first result that isn't undefined:
   * `app.ask(counts, (store) => store.get("a"))`. Rows of other instances aren't visible.
   */
  ask<S, R>(definition: StoreDefinition<S>, question: (store: S) => R | undefined): R | undefined {
    for (const store of this.stores(definition)) {
      const answer = question(store);
      if (answer !== undefined) return answer;
    }
    return undefined;
  }

  /** Returns a read-only view of the store for each local task that has it. */
  stores<S>(definition: StoreDefinition<S>): S[] {
    return this.#application?.stores(definition) ?? [];
  }

  /** Returns the current metrics, under the names that Kafka Streams uses. */
  metrics(): Metric[] {
    const tags = { "client-id": this.#session.settings.clientId };
    const hasFailed = this.#error !== undefined;
    const values = {
      state: this.#state,
      "alive-stream-threads": this.#state === "RUNNING" || this.#state === "REBALANCING" ? 1 : 0,
      "failed-stream-threads": hasFailed ? 1 : 0,
    };
    return [...metricsOf("stream-metrics", tags, values), ...(this.#application?.metrics() ?? [])];
  }

  /** Resolves after `close()`. Rejects if an error stops the application. */
  async finished(): Promise<void> {
    await this.#until(() => this.#state === "NOT_RUNNING" || this.#state === "ERROR");
    if (this.#error !== undefined) throw this.#error;
  }

  /** Commits finished work and leaves the group. After `withinMs`, disconnects without waiting. */
  async close({ withinMs = CLOSE_WITHIN_MS }: CloseOptions = {}): Promise<void> {
    checkGiven("close()", { withinMs }, { withinMs: aNumberFrom(0) });
    if (this.#state === "NOT_RUNNING" || this.#state === "ERROR") return;
    if (this.#state !== "PENDING_ERROR") this.#move("PENDING_SHUTDOWN");
    const application = this.#application;
    const { clock } = this.#ports;
    // Closing the session fails every request that is still waiting for the cluster.
    const late = clock.startTimer(withinMs, () => this.#session.close());
    if (application !== undefined) await new Promise<void>((done) => application.close(done));
    clock.stopTimer(late);
    this.#closeStates();
    this.#session.close();
    this.#move(this.#error === undefined ? "NOT_RUNNING" : "ERROR");
  }

  /** Calls `close()` at the end of an `await using` block. */
  async [Symbol.asyncDispose](): Promise<void> {
    await this.close();
  }

  #fail(reason: unknown): void {
    if (this.#error !== undefined) return;
    this.#error = reason instanceof Error ? reason : new StreamsError(String(reason));
    this.#session.settings.logger.error(
      `${this.#settings.applicationId} is stopping: ${String(reason)}`,
    );
    this.#state = "PENDING_ERROR";
    void this.close();
  }

  #move(state: StreamsState): void {
    const isEnding = this.#state !== "REBALANCING" && this.#state !== "RUNNING";
    if (isEnding && (state === "REBALANCING" || state === "RUNNING")) return;
    this.#state = state;
    for (const wake of this.#waiting.splice(0)) wake();
  }

  async #until(condition: () => boolean): Promise<void> {
    while (!condition()) await new Promise<void>((wake) => this.#waiting.push(wake));
  }
}

const clientOptions: ReadonlySet<string> = new Set<keyof KafkaOptions>([
  "brokers",
  "clientId",
  "ssl",
  "sasl",
  "connectionTimeout",
  "requestTimeout",
  "retry",
  "logger",
]);

function splitOptions(options: StreamsOptions): { own: StreamsSettings; others: KafkaOptions } {
  const of = (isOther: boolean): unknown =>
    Object.fromEntries(
      Object.entries(options).filter(([name]) => clientOptions.has(name) === isOther),
    );
  return { own: of(false) as StreamsSettings, others: of(true) as KafkaOptions };
}

function hex(bytes: Uint8Array): string {
  return Buffer.from(bytes).toString("hex");
}
