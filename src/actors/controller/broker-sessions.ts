// How the active controller detects that a broker is gone: its heartbeats stop (Kafka's
// `BrokerHeartbeatManager`), or its stream closes and doesn't reopen. Sessions use the leader's own
// clock and restart with each leader, so a broker isn't fenced because its heartbeats went to the
// previous one.

import type { BrokerRegistration, MetadataImage } from "../../metadata/image.ts";

export type Heartbeat = {
  readonly brokerId: number;
  readonly incarnationId: string;
  /** True once the broker's workers have applied its own registration, so it can serve clients. */
  readonly isReady: boolean;
  /** Ids of its data directories whose disks are full or hanging (directory-health.ts). */
  readonly blocked: readonly string[];
};

export class BrokerSessions {
  readonly #timeoutMs: number;
  readonly #heardMs = new Map<number, number>();
  /** Brokers that have sent a heartbeat or registration over their current stream. */
  readonly #present = new Set<number>();

  constructor(timeoutMs: number) {
    this.#timeoutMs = timeoutMs;
  }

  /**
   * Starts a fresh session for every registered broker. Called when this controller becomes the
   * leader.
   */
  begin(image: MetadataImage, nowMs: number): void {
    this.#heardMs.clear();
    this.#present.clear();
    for (const brokerId of image.brokers().keys()) this.#heardMs.set(brokerId, nowMs);
  }

  registered(brokerId: number, nowMs: number): void {
    this.#heardMs.set(brokerId, nowMs);
    this.#present.add(brokerId);
  }

  /**
   * Called when a stream opens or closes. A different process may be behind the node id from now
   * on.
   */
  streamChanged(brokerId: number): void {
    this.#present.delete(brokerId);
  }

  /** Whether another live incarnation holds this broker id (DUPLICATE_BROKER_REGISTRATION). */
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

  /**
   * Renews the session, and returns the broker if it should be unfenced now. Ignores other
   * incarnations.
   */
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

  /** Time since each broker's last heartbeat. */
  silentMs(nowMs: number): ReadonlyMap<number, number> {
    return new Map([...this.#heardMs].map(([brokerId, heardMs]) => [brokerId, nowMs - heardMs]));
  }

  /** Unfenced brokers whose sessions have expired. Renews the session of `self`. */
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
