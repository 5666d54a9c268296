// How many connections may be open: `max.connections`, `max.connections.per.ip` and its overrides
// (SocketServer, ConnectionQuotas of Kafka). A connection above a limit is closed at once.
//
// The system spreads connections over the workers that listen, so each of these keeps its share of
// `max.connections`, rounded up. The limit per address is kept per worker in full: a share of a small
// limit would refuse clients that are within it.
//
// Whatever the settings say, descriptors are left for files: a process that has none left writes nothing.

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
  /** What there are file descriptors for, at all doors together. */
  readonly #descriptors: number;
  #settings: Settings;
  /** By the bits of the address: it can be written in many ways. */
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

  /** Counts a connection in; the limit that forbids it, when one does (then it is not counted). */
  open(address: string): Limit | undefined {
    const { maxConnections, maxConnectionsPerIp } = this.#settings;
    if (this.#count >= Math.ceil(maxConnections / this.#doorCount)) return "max.connections";
    if (this.#count >= this.#descriptors / this.#doorCount) return "open files (ulimit -n)";
    const ofAddress = this.#byAddress.get(address) ?? 0;
    const override =
      this.#overrides.size === 0 ? undefined : this.#overrides.get(bitsOfAddress(address));
    const max = override ?? maxConnectionsPerIp;
    if (ofAddress >= max) return "max.connections.per.ip";
    this.#count += 1;
    this.#byAddress.set(address, ofAddress + 1);
    return undefined;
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

// Which connections have been silent for too long.
//   - `connections.max.idle.ms` for one that has nothing going on, as in Kafka;
//   - half a minute for one whose client has begun a frame and does not go on: it holds memory that
//     was set aside for the frame, and no client stops in the middle of a request on purpose; ten
//     seconds when others wait for that memory;
//   - half a minute for one that leaves an answer lying while the memory for answers is full: its client
//     connects again when it goes on reading;
//   - ten seconds for one whose client does not come to the end of its login;
//   - half a minute for one that was told to end and whose client does not let go.

const HALF_FRAME_MS = 30_000;
const HALF_FRAME_UNDER_PRESSURE_MS = 10_000;
const UNTAKEN_MS = 30_000;
const ENDING_MS = 30_000;
const SWEEP_LEAST_MS = 100;
const SWEEP_MOST_MS = 1_000;

type Verdict = "idle" | "notLoggedIn" | "halfFrame" | "takesNothing" | "lingers";

/** What is said of it where the client is to blame. */
export const reasonOf: Readonly<Partial<Record<Verdict, string>>> = {
  halfFrame: "incomplete request: the client stopped sending",
  notLoggedIn: "the login takes too long",
  takesNothing: "the client does not read its responses, and memory for responses is full",
};

type ConnectionActivity = Pick<
  KafkaChannel,
  "state" | "lastActiveMs" | "runningRequests" | "awaitsRestOfFrame" | "untakenBytes"
> & { readonly login?: { readonly isLate: boolean } | undefined };

type MemoryPressure = {
  /** Frames of other connections wait for memory. */
  readonly framesWait: boolean;
  /** Answers fill the memory there is for them. */
  readonly answersPileUp: boolean;
};

export class IdleRules {
  readonly #idleMs: number;

  /** Negative: connections may be idle for ever. */
  constructor(connectionsMaxIdleMs: number) {
    this.#idleMs = connectionsMaxIdleMs < 0 ? Infinity : connectionsMaxIdleMs;
  }

  /** Often enough that nobody stays much longer than allowed. */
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
