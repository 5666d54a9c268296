// Sends the heartbeats of a classic group member, one at a time. They run while the member is in a
// generation, and stop during a join, when the coordinator doesn't expect them.

import type { Outcome } from "../../../../protocol/src/base/outcome.ts";
import { ErrorCode } from "../../../../protocol/src/kafka/error-codes.ts";
import {
  HeartbeatRequest,
  HeartbeatResponse,
} from "../../../../protocol/src/kafka/messages/12-heartbeat.ts";
import type { TimerHandle } from "../../../../protocol/src/ports.ts";
import type { Cluster } from "../cluster.ts";
import type { CoordinatorLink } from "./coordinator-link.ts";
import type { Identity } from "./membership.ts";

/** Heartbeat results that confirm membership. */
const ofMembers: ReadonlySet<number> = new Set([ErrorCode.NONE, ErrorCode.REBALANCE_IN_PROGRESS]);
const heartbeatApi = { request: HeartbeatRequest, response: HeartbeatResponse };

type Owner = {
  identity(): Identity;
  refused(errorCode: number): void;
  alive(askedAtMs: number): void;
};

type HeartbeatOptions = {
  readonly groupId: string;
  readonly sessionTimeoutMs: number;
  readonly heartbeatIntervalMs: number;
};

export class ClassicHeartbeat {
  private readonly cluster: Cluster;
  private readonly link: CoordinatorLink;
  private readonly options: HeartbeatOptions;
  private readonly owner: Owner;
  private timer: TimerHandle | undefined;
  /** Incremented on every stop, so that responses to earlier heartbeats are ignored. */
  private life = 0;
  private failures = 0;

  constructor(cluster: Cluster, link: CoordinatorLink, options: HeartbeatOptions, owner: Owner) {
    this.cluster = cluster;
    this.link = link;
    this.options = options;
    this.owner = owner;
  }

  start(): void {
    this.stop();
    this.failures = 0;
    this.wait();
  }

  stop(): void {
    this.life += 1;
    if (this.timer !== undefined) this.cluster.ports.clock.stopTimer(this.timer);
    this.timer = undefined;
  }

  private wait(): void {
    const { heartbeatIntervalMs } = this.options;
    this.timer = this.cluster.ports.clock.startTimer(heartbeatIntervalMs, () => this.beat());
  }

  /** Retries with backoff, capped at the heartbeat interval so that the session doesn't expire. */
  private again(): void {
    const { retryBackoffMs } = this.cluster.options;
    const { heartbeatIntervalMs } = this.options;
    const delayMs = Math.min(retryBackoffMs * 2 ** (this.failures - 1), heartbeatIntervalMs);
    this.timer = this.cluster.ports.clock.startTimer(delayMs, () => this.beat());
  }

  private beat(): void {
    const { life } = this;
    this.ask((outcome, askedAtMs) => {
      if (life !== this.life) return;
      if (!outcome.ok) {
        this.failures += 1;
        return this.again();
      }
      this.failures = 0;
      const { errorCode } = outcome.value;
      if (errorCode === ErrorCode.NONE) this.owner.alive(askedAtMs);
      else this.owner.refused(errorCode);
      if (life === this.life) this.wait();
    });
  }

  /**
   * Sends an extra heartbeat, even during a join. Notifies the owner only if the member is still in
   * the group.
   */
  confirm(): void {
    const identity = this.owner.identity();
    this.ask((outcome, askedAtMs) => {
      const isIn = outcome.ok && ofMembers.has(outcome.value.errorCode);
      if (isIn && this.owner.identity() === identity) this.owner.alive(askedAtMs);
    });
  }

  private ask(onResponse: (outcome: Outcome<HeartbeatResponse>, askedAtMs: number) => void): void {
    const { groupId, sessionTimeoutMs } = this.options;
    const askedAtMs = this.cluster.ports.clock.monotonicMs();
    const body = { groupId, ...this.owner.identity() };
    const { requestTimeoutMs } = this.cluster.options;
    // A response after the session timeout would be useless.
    const timeoutMs = Math.min(requestTimeoutMs, sessionTimeoutMs);
    this.link.call(heartbeatApi, body, (outcome) => onResponse(outcome, askedAtMs), { timeoutMs });
  }
}
