// Retries a transaction request until it gets a definitive response. These requests are safe to
// resend, because ending a transaction and committing offsets are idempotent.

import type { Outcome } from "../../../../protocol/src/base/outcome.ts";
import { describeError, ErrorCode } from "../../../../protocol/src/kafka/error-codes.ts";
import { ClientError } from "../client-error.ts";
import type { Cluster } from "../cluster.ts";
import type { CoordinatorLink } from "../group/coordinator-link.ts";

/** Matches Kafka's `max.block.ms`. */
const GIVE_UP_AFTER_MS = 60_000;

const moved: ReadonlySet<number> = new Set([
  ErrorCode.NOT_COORDINATOR,
  ErrorCode.COORDINATOR_NOT_AVAILABLE,
  ErrorCode.REQUEST_TIMED_OUT,
]);

/** Receives an attempt's Kafka error code, or undefined if the outcome is unknown. */
export type AttemptCallback = (code: number | undefined) => void;

/** Fails with `refused` after a permanent error, or with `unknown` when the retries run out. */
export function insist(
  cluster: Cluster,
  link: CoordinatorLink,
  about: string,
  ask: (attempted: AttemptCallback) => void,
  done: (failure: ClientError | undefined, code: number | undefined) => void,
): void {
  const untilMs = cluster.ports.clock.monotonicMs() + GIVE_UP_AFTER_MS;
  const attempt = (number: number): void =>
    ask((code) => {
      if (code === ErrorCode.NONE) return done(undefined, code);
      if (code !== undefined && moved.has(code)) link.forget();
      const passes = code === undefined || describeError(code).retriable;
      const isLate = cluster.ports.clock.monotonicMs() >= untilMs || cluster.isClosed;
      if (passes && !isLate) return cluster.backOff(number, () => attempt(number + 1));
      const name = code === undefined ? "REQUEST_TIMED_OUT" : describeError(code).name;
      done(new ClientError(passes ? "unknown" : "refused", name, about), code);
    });
  attempt(1);
}

/**
 * Returns the error code of a response or of a failed request, or undefined if the outcome is
 * unknown.
 */
export function codeOf<T>(outcome: Outcome<T>, of: (answer: T) => number | undefined) {
  if (outcome.ok) return of(outcome.value);
  // A `refused` fault carries the error name from the coordinator lookup, or means an unsupported
  // request.
  if (outcome.fault !== "refused") return undefined;
  const codes: Readonly<Record<string, number>> = ErrorCode;
  return codes[outcome.detail] ?? ErrorCode.UNSUPPORTED_VERSION;
}
