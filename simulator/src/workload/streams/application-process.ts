// A process of a streams application, which gets killed, paused and restarted. Its state
// directory survives, except for the commits that a power cut loses.

import type { Application } from "../../../../clients/streams/src/app/application.ts";
import { Application as Running } from "../../../../clients/streams/src/app/application.ts";
import { resolveSettings } from "../../../../clients/streams/src/app/settings.ts";
import { StreamsError } from "../../../../clients/streams/src/streams-error.ts";
import type { Topology } from "../../../../clients/streams/src/topology/topology.ts";
import { Freezer } from "../../core/freezer.ts";
import { SimStateDirectory } from "../../twins/state-directory.ts";
import type { Verdict } from "../../core/verdict.ts";
import type { ClusterClient } from "../cluster-clients.ts";
import type { StreamsDraw } from "./config.ts";

export const APPLICATION = "words";
const SESSION_MS = 1_500;
const AGAIN_MS = 300;

export type ProcessStage = {
  readonly verdict: Verdict;
  newClient(freezer: Freezer): ClusterClient;
  topology(): Topology;
};

export class ApplicationProcess {
  readonly name: string;
  readonly #stage: ProcessStage;
  readonly #draw: StreamsDraw;
  readonly #states = new SimStateDirectory();
  #freezer = new Freezer();
  #client: ClusterClient;
  #application: Application | undefined;
  /** Stops further faults in this process. */
  isQuiet = false;
  isRunning = false;

  constructor(name: string, stage: ProcessStage, draw: StreamsDraw) {
    this.name = name;
    this.#stage = stage;
    this.#draw = draw;
    this.#client = stage.newClient(this.#freezer);
    this.#start();
  }

  get application(): Application | undefined {
    return this.isRunning ? this.#application : undefined;
  }

  #start(): void {
    const { cluster } = this.#client;
    const { isExactlyOnce, isCached, standbys, recoveryLagMax, commitMs, transactionMs } =
      this.#draw;
    const settings = resolveSettings({
      applicationId: APPLICATION,
      guarantee: isExactlyOnce ? "exactly-once" : "at-least-once",
      commitIntervalMs: commitMs,
      transactionTimeoutMs: transactionMs,
      cacheBytesMax: isCached ? 1_000_000 : 0,
      standbys,
      recoveryLagMax,
      sessionTimeoutMs: SESSION_MS,
      heartbeatIntervalMs: SESSION_MS / 5,
      maxPollIntervalMs: SESSION_MS * 4,
    });
    const ports = { cluster, states: this.#states, processId: this.name, thread: 1 };
    const client = this.#client;
    const application = new Running(this.#stage.topology(), settings, ports, {
      running: (isRunning) => {
        if (client === this.#client) this.isRunning = isRunning;
      },
      failed: (reason) => this.#failed(client, reason),
      warn: () => {},
    });
    this.#application = application;
    application.start();
    this.#meetFaults();
  }

  #meetFaults(): void {
    const { killMs, freezeMs, moveMs } = this.#draw;
    this.#sometimes(killMs, () => this.#kill());
    this.#sometimes(moveMs, () => this.#stop());
    this.#sometimes(freezeMs, () => this.#pause());
  }

  #pause(): void {
    const freezer = this.#freezer;
    freezer.freeze();
    const spanMs = SESSION_MS * 3 * this.#client.prng.float();
    this.#client.life.after(Math.max(1, spanMs), "thaw", () => {
      freezer.thaw();
      this.#sometimes(this.#draw.freezeMs, () => this.#pause());
    });
  }

  #sometimes(meanMs: number, run: () => void): void {
    if (meanMs === 0) return;
    const { life, prng } = this.#client;
    life.after(meanMs * (0.1 + 1.8 * prng.float()), "trouble", () => {
      if (!this.isQuiet) run();
    });
  }

  /** A `StreamsError` is acceptable while the cluster has faults. Any other failure is a bug. */
  #failed(client: ClusterClient, reason: unknown): void {
    if (client !== this.#client) return;
    const isOfStreams = reason instanceof StreamsError && !this.isQuiet;
    const detail = reason instanceof Error ? (reason.stack ?? reason.message) : String(reason);
    this.#stage.verdict.hold(isOfStreams, "no application stops unexpectedly", () => detail);
    // Let the current call stack unwind first.
    client.life.after(0.001, "failed", () => {
      if (client === this.#client) this.#kill();
    });
  }

  #kill(): void {
    const { life, prng } = this.#client;
    const isCut = prng.below(1_000) < this.#draw.powerCutPerMille;
    life.end();
    if (isCut) this.#states.powerCut(prng);
    else this.#states.close();
    this.#begin();
  }

  #stop(): void {
    const client = this.#client;
    // A paused process handles the stop after it resumes.
    this.#freezer.pass(() => {
      this.isRunning = false;
      this.#application?.close(() => {
        if (client !== this.#client) return;
        client.life.end();
        this.#states.close();
        this.#begin();
      });
    });
  }

  #begin(): void {
    this.isRunning = false;
    this.#application = undefined;
    this.#freezer = new Freezer();
    this.#client = this.#stage.newClient(this.#freezer);
    const pauseMs = AGAIN_MS * (0.1 + 2 * this.#client.prng.float());
    this.#client.life.after(pauseMs, "start", () => this.#start());
  }
}
