// Asks until there is an answer that would be the same the next time. Requests of a transaction may be sent
// again: each end of one, and each commit of offsets, is carried out once.

import type { Outcome } from "../../../../protocol/src/base/outcome.ts";
import { describeError, ErrorCode } from "../../../../protocol/src/kafka/error-codes.ts";
import { ClientError } from "../client-error.ts";
import type { Cluster } from "../cluster.ts";
import type { CoordinatorLink } from "../group/coordinator-link.ts";

/** As Kafka's `max.block.ms`. */
const GIVE_UP_AFTER_MS = 60_000;

const moved: ReadonlySet<number> = new Set([
  ErrorCode.NOT_COORDINATOR,
  ErrorCode.COORDINATOR_NOT_AVAILABLE,
  ErrorCode.REQUEST_TIMED_OUT,
]);

/** Kafka's code of what came of an attempt; undefined: nobody knows. */
export type Heard = (code: number | undefined) => void;

/** `refused`: it did not happen. `unknown`: the last attempts had no answer. */
export function insist(
  cluster: Cluster,
  link: CoordinatorLink,
  about: string,
  ask: (heard: Heard) => void,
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

/** Of an answer with one code, or of what kept it from coming. */
export function codeOf<T>(outcome: Outcome<T>, of: (answer: T) => number | undefined) {
  if (outcome.ok) return of(outcome.value);
  // Whoever was asked for the coordinator has said why there is none.
  if (outcome.fault !== "refused") return undefined;
  const codes: Readonly<Record<string, number>> = ErrorCode;
  return codes[outcome.detail] ?? ErrorCode.UNSUPPORTED_VERSION;
}
