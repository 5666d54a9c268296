// Classifies the errors that a group coordinator returns.

import type { Fault } from "../../../../protocol/src/base/outcome.ts";
import { ErrorCode } from "../../../../protocol/src/kafka/error-codes.ts";

/** The coordinator has moved or is about to. */
export const coordinatorMoved: ReadonlySet<number> = new Set([
  ErrorCode.COORDINATOR_NOT_AVAILABLE,
  ErrorCode.NOT_COORDINATOR,
]);

/** A later retry may succeed. */
export const coordinatorBusy: ReadonlySet<number> = new Set([
  ...coordinatorMoved,
  ErrorCode.COORDINATOR_LOAD_IN_PROGRESS,
  ErrorCode.REQUEST_TIMED_OUT,
  ErrorCode.UNKNOWN_SERVER_ERROR,
]);

/** The member was removed from the group. Other members may already own its partitions. */
export const memberExpelled: ReadonlySet<number> = new Set([
  ErrorCode.UNKNOWN_MEMBER_ID,
  ErrorCode.ILLEGAL_GENERATION,
  ErrorCode.FENCED_MEMBER_EPOCH,
  ErrorCode.GROUP_ID_NOT_FOUND,
]);

const forbidden: ReadonlySet<string> = new Set([
  "GROUP_AUTHORIZATION_FAILED",
  "INVALID_GROUP_ID",
] satisfies (keyof typeof ErrorCode)[]);

/** True if a coordinator or offset lookup failed in a way that would only repeat. */
export function isForbidden({ fault, detail }: Fault): boolean {
  return fault === "refused" && forbidden.has(detail);
}

/** True if the broker doesn't support the request or its values, so retrying can't help. */
export function isUnsupported({ fault, detail }: Fault): boolean {
  return fault === "refused" && !(detail in ErrorCode);
}
