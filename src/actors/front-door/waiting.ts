// Requests that wait for somebody else by their nature: a fetch for records, a member for the rest of its group.

import type { Routine } from "../../runtime/routine.ts";
import type { RequestContext } from "./request-context.ts";

/** Runs the routine, and keeps its time apart from what the request costs the broker. */
export function* waitingForOthers<T>(context: RequestContext, routine: Routine<T>): Routine<T> {
  const sinceMs = context.nowMs;
  const result = yield* routine;
  context.remoteMs += context.nowMs - sinceMs;
  return result;
}
