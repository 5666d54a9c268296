// Requests a producer id and epoch for an idempotent producer. Retries until it succeeds, hits a
// permanent error, or runs out of attempts or time.

import { ErrorCode } from "../../../protocol/src/kafka/error-codes.ts";
import {
  InitProducerIdRequest,
  InitProducerIdResponse,
} from "../../../protocol/src/kafka/messages/22-init-producer-id.ts";
import type { Cluster } from "./cluster.ts";
import type { ProducerIdentity } from "./producer-batch.ts";

export type IdentityEvents = {
  given(identity: ProducerIdentity): void;
  /** The backoff has elapsed. Call `ask` again if an identity is still needed. */
  again(): void;
  refused(code: string): void;
};

const api = { request: InitProducerIdRequest, response: InitProducerIdResponse };
/** Permanent errors. */
const permanentErrors: ReadonlySet<number> = new Set([
  ErrorCode.CLUSTER_AUTHORIZATION_FAILED,
  ErrorCode.UNSUPPORTED_VERSION,
]);
const body = { transactionalId: null, transactionTimeoutMs: 60_000 };

type Patience = { readonly attemptsMax: number; readonly retryWithinMs: number };

export class IdentityRequest {
  private readonly cluster: Cluster;
  private readonly options: Patience;
  private readonly events: IdentityEvents;
  private isAsked = false;
  private failures = 0;
  private failingSinceMs = 0;

  constructor(cluster: Cluster, options: Patience, events: IdentityEvents) {
    this.cluster = cluster;
    this.options = options;
    this.events = events;
  }

  /** Does nothing while a request is in flight. */
  ask(): void {
    if (this.isAsked) return;
    this.isAsked = true;
    this.cluster.callAny(api, body, (outcome) => {
      this.isAsked = false;
      if (outcome.ok && outcome.value.errorCode === ErrorCode.NONE) {
        const { producerId, producerEpoch } = outcome.value;
        this.failures = 0;
        return this.events.given({ producerId, producerEpoch });
      }
      const isFinal = outcome.ok
        ? permanentErrors.has(outcome.value.errorCode)
        : outcome.fault === "refused";
      if (!isFinal && this.isPatient() && !this.cluster.isClosed) {
        return this.cluster.backOff(3, () => this.events.again());
      }
      this.failures = 0;
      if (outcome.ok) this.events.refused(String(outcome.value.errorCode));
      else this.events.refused(outcome.fault === "refused" ? outcome.detail : outcome.fault);
    });
  }

  private isPatient(): boolean {
    const nowMs = this.cluster.ports.clock.monotonicMs();
    if (this.failures === 0) this.failingSinceMs = nowMs;
    this.failures += 1;
    const { attemptsMax, retryWithinMs } = this.options;
    return this.failures < attemptsMax && nowMs - this.failingSinceMs < retryWithinMs;
  }
}
