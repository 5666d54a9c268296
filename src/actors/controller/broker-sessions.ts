// How the active controller detects that a broker is gone: its heartbeats stop (Kafka's
// `BrokerHeartbeatManager`), or its stream closes and doesn't reopen. Sessions use the leader's own
// clock and restart with each leader, so a broker isn't fenced because its heartbeats went to the
// previous one.

import type { BrokerRegistration, MetadataImage } from "../../metadata/image.ts";
import type { Outbox } from "../../runtime/actor.ts";
import type { ControllerSelf } from "./messages.ts";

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
  readonly #lastHeartbeatMs = new Map<number, number>();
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
    this.#lastHeartbeatMs.clear();
    this.#present.clear();
    for (const brokerId of image.brokers().keys()) this.#lastHeartbeatMs.set(brokerId, nowMs);
  }

  registered(brokerId: number, nowMs: number): void {
    this.#lastHeartbeatMs.set(brokerId, nowMs);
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
    return nowMs - (this.#lastHeartbeatMs.get(brokerId) ?? -Infinity) <= this.#timeoutMs;
  }

  /**
   * Renews the session, and returns the broker if it should be unfenced now. Ignores other
   * incarnations.
   */
  heartbeat(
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
    return new Map(
      [...this.#lastHeartbeatMs].map(([brokerId, lastMs]) => [brokerId, nowMs - lastMs]),
    );
  }

  /** Unfenced brokers whose sessions have expired. Renews the session of `self`. */
  overdue(image: MetadataImage, self: number, nowMs: number): readonly BrokerRegistration[] {
    return [...image.brokers().values()].filter(({ brokerId, fenced }) => {
      const lastMs = this.#lastHeartbeatMs.get(brokerId);
      if (lastMs === undefined || brokerId === self) {
        this.#lastHeartbeatMs.set(brokerId, nowMs);
        return false;
      }
      return !fenced && nowMs - lastMs > this.#timeoutMs;
    });
  }
}

// A stream to another node closes when the process exits or the connection is reset, but not on
// packet loss or a paused thread. Two live nodes reconnect immediately. If they don't, the process
// is gone, and there's no need to wait for its session to expire.

/** Many times longer than two nodes on busy machines need to reconnect. */
export const STREAM_BACK_WITHIN_MS = 400;

export class LostStreams {
  readonly #out: Pick<Outbox<ControllerSelf>, "startTimer" | "stopTimer">;
  readonly #monotonicMs: () => number;
  /** When the stream closed, by node id. */
  readonly #since = new Map<number, number>();

  constructor(
    out: Pick<Outbox<ControllerSelf>, "startTimer" | "stopTimer">,
    monotonicMs: () => number,
  ) {
    this.#out = out;
    this.#monotonicMs = monotonicMs;
  }

  closed(nodeId: number): void {
    this.#since.set(nodeId, this.#monotonicMs());
    this.#startTimer(nodeId);
  }

  opened(nodeId: number): void {
    if (this.#since.delete(nodeId)) this.#out.stopTimer(`stream ${nodeId}`);
  }

  /** Called when this controller becomes the leader, to catch streams that closed earlier. */
  begin(): void {
    for (const nodeId of this.#since.keys()) this.#startTimer(nodeId);
  }

  #startTimer(nodeId: number): void {
    const pastMs = this.#monotonicMs() - this.#since.get(nodeId)!;
    const restMs = Math.max(0, STREAM_BACK_WITHIN_MS - pastMs);
    this.#out.startTimer(`stream ${nodeId}`, restMs, "streamMissed", { nodeId });
  }
}
