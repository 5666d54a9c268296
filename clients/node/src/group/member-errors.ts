// What the errors of a coordinator come to for a member.

import type { Fault } from "../../../../protocol/src/base/outcome.ts";
import { ErrorCode } from "../../../../protocol/src/kafka/error-codes.ts";

/** The coordinator is another one by now, or will be. */
export const coordinatorMoved: ReadonlySet<number> = new Set([
  ErrorCode.COORDINATOR_NOT_AVAILABLE,
  ErrorCode.NOT_COORDINATOR,
]);

/** Asking again later may help. */
export const coordinatorBusy: ReadonlySet<number> = new Set([
  ...coordinatorMoved,
  ErrorCode.COORDINATOR_LOAD_IN_PROGRESS,
  ErrorCode.REQUEST_TIMED_OUT,
  ErrorCode.UNKNOWN_SERVER_ERROR,
]);

/** The group has gone on without this member: what it owned may be others' already. */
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

/** Whoever asked for the coordinator, or for offsets, will be refused the next time, too. */
export function isForbidden({ fault, detail }: Fault): boolean {
  return fault === "refused" && forbidden.has(detail);
}

/** The broker doesn't serve the request, or not with these values. It would refuse it again. */
export function isUnsupported({ fault, detail }: Fault): boolean {
  return fault === "refused" && !(detail in ErrorCode);
}
