// The simulated network between machines: reachability and latency. TCP retransmits, so a cut link
// only delays traffic. Connections break on a reset, a power cut or a process exit.

import type { Prng } from "../../../src/base/prng.ts";
import type { Freezer } from "../core/freezer.ts";
import type { WireOptions } from "./connection.ts";
import type { Scheduler } from "../core/scheduler.ts";

export type NetworkOptions = WireOptions & {
  /** Packets per thousand that take up to 50 times as long. */
  readonly stragglersPerMille: number;
};

/** A packet takes 0.5 to 1.5 times the latency, and a straggler up to 50 times that. */
const STRAGGLER_TIMES_MAX = 50;
const LATENCY_TIMES_MAX = 1.5;

/** Returns the longest delay on a link that isn't cut. */
export function delayMsMax({
  latencyMs,
  stragglersPerMille,
}: Pick<NetworkOptions, "latencyMs" | "stragglersPerMille">): number {
  return latencyMs * LATENCY_TIMES_MAX * (stragglersPerMille > 0 ? STRAGGLER_TIMES_MAX : 1);
}

export const calmNetwork: NetworkOptions = {
  latencyMs: 0.2,
  windowBytes: 256 * 1024,
  segmentBytesMax: 64 * 1024,
  stragglersPerMille: 2,
};

export class SimNetwork {
  readonly scheduler: Scheduler;
  readonly options: NetworkOptions;
  readonly prng: Prng;
  /** Cut links, keyed by `from>to`, with the packets held on each. */
  private readonly cuts = new Map<string, (() => void)[]>();

  private readonly labels = new Map<string, Map<string, string>>();
  /** Machines whose process can be paused. Packets wait until it resumes. */
  readonly freezers = new Map<string, Freezer>();

  constructor(scheduler: Scheduler, options: NetworkOptions) {
    this.scheduler = scheduler;
    this.options = options;
    this.prng = scheduler.stream("network");
  }

  /** Holds all traffic in one direction until `mend` is called. */
  cut(from: string, to: string): void {
    const wire = `${from}>${to}`;
    if (!this.cuts.has(wire)) this.cuts.set(wire, []);
  }

  /** Delivers the held packets after a new delay, in order for each connection. */
  mend(from: string, to: string): void {
    const wire = `${from}>${to}`;
    const held = this.cuts.get(wire) ?? [];
    this.cuts.delete(wire);
    for (const arrive of held) this.travel(from, to, arrive);
  }

  mendAll(): void {
    this.mendWhere(() => true);
  }

  mendWhere(isMeant: (from: string, to: string) => boolean): void {
    for (const wire of [...this.cuts.keys()]) {
      const [from = "", to = ""] = wire.split(">");
      if (isMeant(from, to)) this.mend(from, to);
    }
  }

  /** Calls `arrive` after a random delay. If the link is cut by then, the packet is held. */
  travel(from: string, to: string, arrive: () => void): void {
    this.scheduler.after(this.delayMs(from === to), this.labelOf(from, to), () => {
      const held = this.cuts.size === 0 ? undefined : this.cuts.get(`${from}>${to}`);
      if (held !== undefined) held.push(arrive);
      else this.arrive(to, arrive);
    });
  }

  private labelOf(from: string, to: string): string {
    let labels = this.labels.get(from);
    if (labels === undefined) this.labels.set(from, (labels = new Map()));
    let label = labels.get(to);
    if (label === undefined) labels.set(to, (label = `net ${from}>${to}`));
    return label;
  }

  private arrive(at: string, arrive: () => void): void {
    const freezer = this.freezers.get(at);
    if (freezer === undefined) arrive();
    else freezer.pass(arrive);
  }

  private delayMs(local: boolean): number {
    const { latencyMs, stragglersPerMille } = this.options;
    const mean = local ? latencyMs / 10 : latencyMs;
    const delay = mean * (0.5 + this.prng.float());
    return this.prng.below(1000) < stragglersPerMille
      ? delay * STRAGGLER_TIMES_MAX * this.prng.float()
      : delay;
  }
}
