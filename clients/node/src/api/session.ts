// The connections of one producer, consumer or admin client. `connect` or the first request opens
// them, and `disconnect` closes them.

import type { Outcome } from "../../../../protocol/src/base/outcome.ts";
import type { SocketAddress } from "../../../../protocol/src/ports.ts";
import { ClientError } from "../client-error.ts";
import { Cluster } from "../cluster.ts";
import type { ClientOptions } from "../cluster.ts";
import type { RequestReport } from "../connection.ts";
import type { ClientSettings } from "./client-settings.ts";
import { isPermanent, connectFailure } from "./connect-failure.ts";

export class Session {
  readonly settings: ClientSettings;
  readonly #options: Partial<ClientOptions>;
  #opening: Promise<Cluster> | undefined;
  #cluster: Cluster | undefined;
  #isClosed = false;
  /** Cancels the connection attempt in progress. */
  #giveUp: (() => void) | undefined;
  /** Called for each request that completes or times out. */
  reported: ((request: RequestReport) => void) | undefined;

  constructor(settings: ClientSettings, options: Partial<ClientOptions> = {}) {
    this.settings = settings;
    this.#options = options;
  }

  /** Undefined before connecting and after closing. */
  get cluster(): Cluster | undefined {
    return this.#isClosed ? undefined : this.#cluster;
  }

  /**
   * Rejects with a `ClientError` that suggests what to check. Can be called again after a failure.
   */
  open(): Promise<Cluster> {
    this.#isClosed = false;
    this.#opening ??= this.#connect().catch((error: unknown) => {
      this.#opening = undefined;
      throw error;
    });
    return this.#opening;
  }

  close(): void {
    this.#isClosed = true;
    this.#opening = undefined;
    this.#cluster?.close();
    this.#cluster = undefined;
    this.#giveUp?.();
  }

  async #connect(): Promise<Cluster> {
    const { settings } = this;
    const { ports, connectWithinMs, clientId, requestTimeoutMs, pauses } = settings;
    const bootstrap = await settings.brokers();
    if (this.#isClosed) throw closed();
    const cluster = new Cluster(ports, {
      ...{ bootstrap, clientId, requestTimeoutMs, ...pauses },
      ...{ tls: settings.tls, login: settings.login },
      reported: (request) => this.reported?.(request),
      warn: (sentence) => settings.logger.warn(sentence),
      ...this.#options,
    });
    this.#cluster = cluster;
    const untilMs = ports.clock.monotonicMs() + connectWithinMs;
    for (let attempt = 1; ; attempt++) {
      if (await this.#reaches(cluster, bootstrap, untilMs)) return cluster;
      if (this.#isClosed) throw closed();
      const fault = cluster.lastFault;
      const isLate = ports.clock.monotonicMs() >= untilMs || attempt >= settings.attemptsMax;
      if (isLate || isPermanent(fault)) {
        cluster.close();
        throw connectFailure(bootstrap, fault, settings);
      }
      await new Promise<void>((resolve) => cluster.backOff(attempt, resolve));
    }
  }

  /** Requests metadata from each bootstrap broker in turn, until one responds. */
  async #reaches(
    cluster: Cluster,
    bootstrap: readonly SocketAddress[],
    untilMs: number,
  ): Promise<boolean> {
    const { clock } = this.settings.ports;
    for (let left = bootstrap.length; left > 0; left--) {
      const asked = await new Promise<Outcome<null>>((resolve) => {
        const giveUp = (): void => resolve({ ok: false, fault: "timeout", detail: "no answer" });
        const tooLate = clock.startTimer(Math.max(0, untilMs - clock.monotonicMs()), giveUp);
        this.#giveUp = () => {
          clock.stopTimer(tooLate);
          giveUp();
        };
        cluster.refresh([], (outcome) => {
          clock.stopTimer(tooLate);
          resolve(outcome);
        });
      });
      if (this.#isClosed) return false;
      if (asked.ok) return true;
      if (isPermanent(cluster.lastFault) || clock.monotonicMs() >= untilMs) return false;
    }
    return false;
  }
}

function closed(): ClientError {
  return new ClientError("refused", "stopped", "the client is closed");
}
