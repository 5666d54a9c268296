// The face of an application for people: promises over application.ts.
//
//   const app = new Streams(topology, { applicationId: "counts", brokers: ["localhost:9092"] });
//   await app.start();
//   ...
//   await app.close();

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

export type StreamsOptions = KafkaOptions & StreamsSettings;

export type CloseOptions = {
  /** 30 seconds when left out. */
  readonly withinMs?: number;
};

const CLOSE_WITHIN_MS = 30_000;

/** As Kafka Streams has them. */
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
  /** Undefined: in memory. */
  readonly path: string | undefined;
  /** For a directory that has none yet. */
  readonly processId: string;
  readonly warn: (message: string) => void;
};

export type StreamsPorts = FullPorts & {
  readonly logger: ClientLogger;
  openStates(request: StateDirectoryRequest): StateDirectory;
  /** Left out: the only thread of a process. */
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

  get state(): StreamsState {
    return this.#state;
  }

  /** Why it stopped by itself. */
  get error(): Error | undefined {
    return this.#error;
  }

  /**
   * Resolves when it runs: what it was given is restored and being worked on. Rejects when it cannot. One that is closed
   * before has ended, and that is no error.
   */
  async start(): Promise<void> {
    if (this.#state !== "CREATED") {
      throw new StreamsError("an application is started once: make a new Streams to run it again");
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

  /** Undefined: it has been closed meanwhile. */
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

  /** Records wait until `resume`; the application stays in its group and keeps its tasks. */
  pause(): void {
    this.#isPaused = true;
    this.#application?.pause(true);
  }

  resume(): void {
    this.#isPaused = false;
    this.#application?.pause(false);
  }

  /**
   * Asks a store of this process, task by task, until there is an answer: `app.ask(counts, (store) => store.get("a"))`.
   * Other instances have the rest of its rows.
   */
  ask<S, R>(definition: StoreDefinition<S>, question: (store: S) => R | undefined): R | undefined {
    for (const store of this.stores(definition)) {
      const answer = question(store);
      if (answer !== undefined) return answer;
    }
    return undefined;
  }

  /** One for each task of this process that has it, to be read. */
  stores<S>(definition: StoreDefinition<S>): S[] {
    return this.#application?.stores(definition) ?? [];
  }

  /** By the names of Kafka Streams. */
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

  /** Resolves when it has ended, by `close`; rejects when an error has ended it. */
  async finished(): Promise<void> {
    await this.#until(() => this.#state === "NOT_RUNNING" || this.#state === "ERROR");
    if (this.#error !== undefined) throw this.#error;
  }

  /** Commits what is done and leaves its group; gives that up when it takes longer. */
  async close({ withinMs = CLOSE_WITHIN_MS }: CloseOptions = {}): Promise<void> {
    checkGiven("close()", { withinMs }, { withinMs: aNumberFrom(0) });
    if (this.#state === "NOT_RUNNING" || this.#state === "ERROR") return;
    if (this.#state !== "PENDING_ERROR") this.#move("PENDING_SHUTDOWN");
    const application = this.#application;
    const { clock } = this.#ports;
    // Whatever waits for the cluster is told that nobody will answer.
    const late = clock.startTimer(withinMs, () => this.#session.close());
    if (application !== undefined) await new Promise<void>((done) => application.close(done));
    clock.stopTimer(late);
    this.#closeStates();
    this.#session.close();
    this.#move(this.#error === undefined ? "NOT_RUNNING" : "ERROR");
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.close();
  }

  #fail(reason: unknown): void {
    if (this.#error !== undefined) return;
    this.#error = reason instanceof Error ? reason : new StreamsError(String(reason));
    this.#session.settings.logger.error(`${this.#settings.applicationId} stops: ${String(reason)}`);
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
