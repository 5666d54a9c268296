// Decides which connections may stay open: limits on their number, and idle timeouts.
//
// A connection over `max.connections` or `max.connections.per.ip` is closed immediately, as in
// Kafka's `ConnectionQuotas`. The OS spreads connections across workers, so each worker enforces
// its share of `max.connections`, rounded up. Each worker allows the full per-address limit,
// because a share of a small limit would reject clients that are within it.
//
// Regardless of the settings, some file descriptors are reserved so the node can still open files.

import type { BrokerSettings } from "../../../config/broker-config.ts";
import { bitsOfAddress } from "../../../security/host-bits.ts";
import type { KafkaChannel } from "./kafka-channel.ts";

export type Limit = "max.connections" | "max.connections.per.ip" | "open files (ulimit -n)";

type Settings = Pick<
  BrokerSettings,
  "maxConnections" | "maxConnectionsPerIp" | "maxConnectionsPerIpOverrides"
>;

export class ConnectionLimits {
  readonly #doorCount: number;
  /** File descriptors available for connections, across all front doors. */
  readonly #descriptors: number;
  #settings: Settings;
  /** Keyed by address bits, because an address has many spellings. */
  #overrides: ReadonlyMap<string, number>;
  #count = 0;
  readonly #byAddress = new Map<string, number>();

  constructor(settings: Settings, doorCount: number, descriptors = Infinity) {
    this.#settings = settings;
    this.#overrides = overridesIn(settings);
    this.#doorCount = doorCount;
    this.#descriptors = descriptors;
  }

  configure(settings: Settings): void {
    if (settings === this.#settings) return;
    this.#settings = settings;
    this.#overrides = overridesIn(settings);
  }

  get count(): number {
    return this.#count;
  }

  /** Counts a new connection. If it exceeds a limit, returns that limit and doesn't count it. */
  open(address: string): Limit | undefined {
    const { maxConnections } = this.#settings;
    if (this.#count >= Math.ceil(maxConnections / this.#doorCount)) return "max.connections";
    if (this.#count >= this.#descriptors / this.#doorCount) return "open files (ulimit -n)";
    const ofAddress = this.#byAddress.get(address) ?? 0;
    if (ofAddress >= this.maxOf(address)) return "max.connections.per.ip";
    this.#count += 1;
    this.#byAddress.set(address, ofAddress + 1);
    return undefined;
  }

  /** The address's connection limit. 0 shuts the address out. */
  maxOf(address: string): number {
    const override =
      this.#overrides.size === 0 ? undefined : this.#overrides.get(bitsOfAddress(address));
    return override ?? this.#settings.maxConnectionsPerIp;
  }

  close(address: string): void {
    const ofAddress = this.#byAddress.get(address);
    if (ofAddress === undefined) return;
    this.#count -= 1;
    if (ofAddress === 1) this.#byAddress.delete(address);
    else this.#byAddress.set(address, ofAddress - 1);
  }
}

function overridesIn({ maxConnectionsPerIpOverrides }: Settings): ReadonlyMap<string, number> {
  return new Map(
    Object.entries(maxConnectionsPerIpOverrides).map(([address, max]) => [
      bitsOfAddress(address),
      max,
    ]),
  );
}

// ------------------------------------------------------------ idle timeouts
//
//   idle          `connections.max.idle.ms` without any activity, as in Kafka.
//   halfFrame     30 s of silence in mid-frame, or 10 s if other frames are waiting for memory. The
//                 frame holds a reservation, and no healthy client stops in mid-request.
//   takesNothing  30 s without reading a response while response memory is full.
//   notLoggedIn   10 s without completing the login.
//   lingers       30 s after we started closing, if the client hasn't closed its side.

const HALF_FRAME_MS = 30_000;
const HALF_FRAME_UNDER_PRESSURE_MS = 10_000;
const UNTAKEN_MS = 30_000;
const ENDING_MS = 30_000;
const SWEEP_LEAST_MS = 100;
const SWEEP_MOST_MS = 1_000;

type Verdict = "idle" | "notLoggedIn" | "halfFrame" | "takesNothing" | "lingers";

/** Log messages for the verdicts that are the client's fault. */
export const reasonOf: Readonly<Partial<Record<Verdict, string>>> = {
  halfFrame: "incomplete request: the client stopped sending",
  notLoggedIn: "the login timed out",
  takesNothing: "the client does not read its responses, and memory for responses is full",
};

type ConnectionActivity = Pick<
  KafkaChannel,
  "state" | "lastActiveMs" | "runningRequests" | "awaitsRestOfFrame" | "untakenBytes"
> & { readonly login?: { readonly isLate: boolean } | undefined };

type MemoryPressure = {
  /** Other connections' frames are waiting for memory. */
  readonly framesWait: boolean;
  /** Response memory is full. */
  readonly answersPileUp: boolean;
};

export class IdleRules {
  readonly #idleMs: number;

  /** A negative value disables the idle timeout. */
  constructor(connectionsMaxIdleMs: number) {
    this.#idleMs = connectionsMaxIdleMs < 0 ? Infinity : connectionsMaxIdleMs;
  }

  /** Short enough that connections don't outlive their timeout by much. */
  get sweepIntervalMs(): number {
    return Math.min(SWEEP_MOST_MS, Math.max(SWEEP_LEAST_MS, this.#idleMs / 4));
  }

  judge(
    connection: ConnectionActivity,
    nowMs: number,
    pressure: MemoryPressure,
  ): Verdict | undefined {
    const silentMs = nowMs - connection.lastActiveMs;
    if (connection.state === "ending") return silentMs > ENDING_MS ? "lingers" : undefined;
    if (connection.login?.isLate === true) return "notLoggedIn";
    const timeoutMs = pressure.framesWait ? HALF_FRAME_UNDER_PRESSURE_MS : HALF_FRAME_MS;
    const halfFrameMs = Math.min(timeoutMs, this.#idleMs);
    if (connection.awaitsRestOfFrame && silentMs > halfFrameMs) return "halfFrame";
    const isUntaken = pressure.answersPileUp && connection.untakenBytes > 0;
    if (isUntaken && silentMs > Math.min(UNTAKEN_MS, this.#idleMs)) return "takesNothing";
    if (connection.runningRequests > 0) return undefined;
    return silentMs > this.#idleMs ? "idle" : undefined;
  }
}
