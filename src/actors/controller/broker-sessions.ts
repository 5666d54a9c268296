// Which brokers are heard of (`BrokerHeartbeatManager`). Time is the leader's own, and begins anew with
// each leader: nobody is fenced for what a former leader may have heard.

import type { BrokerRegistration, MetadataImage } from "../../metadata/image.ts";

/** What a broker says of itself again and again. */
export type Heartbeat = {
  readonly brokerId: number;
  readonly incarnationId: string;
  /** Its workers have followed the metadata up to its own registration: it can serve. */
  readonly isReady: boolean;
  /** Ids of its data directories whose disks are full or hang (own-directories.ts). */
  readonly blocked: readonly string[];
};

export class BrokerSessions {
  readonly #timeoutMs: number;
  readonly #heardMs = new Map<number, number>();
  /** Those that were heard over the stream that there is to their node. */
  readonly #present = new Set<number>();

  constructor(timeoutMs: number) {
    this.#timeoutMs = timeoutMs;
  }

  /** A new leader: everyone there is has just been heard of. */
  begin(image: MetadataImage, nowMs: number): void {
    this.#heardMs.clear();
    this.#present.clear();
    for (const brokerId of image.brokers().keys()) this.#heardMs.set(brokerId, nowMs);
  }

  registered(brokerId: number, nowMs: number): void {
    this.#heardMs.set(brokerId, nowMs);
    this.#present.add(brokerId);
  }

  /** A stream has come or gone: another process may speak for the node from now on. */
  streamChanged(brokerId: number): void {
    this.#present.delete(brokerId);
  }

  /** Whether the broker is registered by another run of it, which is there (DUPLICATE_BROKER_REGISTRATION). */
  isTaken(
    image: MetadataImage,
    { brokerId, incarnationId }: BrokerRegistration,
    nowMs: number,
  ): boolean {
    const held = image.brokers().get(brokerId);
    if (held === undefined || held.incarnationId === incarnationId) return false;
    if (held.inControlledShutdown || !this.#present.has(brokerId)) return false;
    return nowMs - (this.#heardMs.get(brokerId) ?? -Infinity) <= this.#timeoutMs;
  }

  /** The broker, where it is to be unfenced now that it can serve. Nothing is believed of another run of it. */
  heard(
    image: MetadataImage,
    { brokerId, incarnationId, isReady }: Omit<Heartbeat, "blocked">,
    nowMs: number,
  ): BrokerRegistration | undefined {
    const broker = image.brokers().get(brokerId);
    if (broker?.incarnationId !== incarnationId) return undefined;
    this.registered(brokerId, nowMs);
    const { fenced, inControlledShutdown } = broker;
    return fenced && isReady && !inControlledShutdown ? broker : undefined;
  }

  /** Since each broker was last heard of. */
  silentMs(nowMs: number): ReadonlyMap<number, number> {
    return new Map([...this.#heardMs].map(([brokerId, heardMs]) => [brokerId, nowMs - heardMs]));
  }

  /** Those who were silent for too long; `self` is heard whenever this runs. */
  overdue(image: MetadataImage, self: number, nowMs: number): readonly BrokerRegistration[] {
    return [...image.brokers().values()].filter(({ brokerId, fenced }) => {
      const heardMs = this.#heardMs.get(brokerId);
      if (heardMs === undefined || brokerId === self) {
        this.#heardMs.set(brokerId, nowMs);
        return false;
      }
      return !fenced && nowMs - heardMs > this.#timeoutMs;
    });
  }
}
