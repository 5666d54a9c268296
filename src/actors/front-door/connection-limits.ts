// How many connections may be open: `max.connections`, `max.connections.per.ip` and its overrides
// (SocketServer, ConnectionQuotas of Kafka). A connection above a limit is closed at once.
//
// The system spreads connections over the workers that listen, so each of these keeps its share of
// `max.connections`, rounded up. The limit per address is kept per worker in full: a share of a small
// limit would refuse clients that are within it.
//
// Whatever the settings say, descriptors are left for files: a process that has none left writes nothing.

import type { BrokerSettings } from "../../config/broker-config.ts";
import { bitsOfAddress } from "../../security/host-bits.ts";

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
