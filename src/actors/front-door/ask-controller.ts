// Forwards admin requests to the controller, on whichever node it runs. During an election,
// requests are retried until their timeout, as in Kafka's `NodeToControllerRequestThread`.
//
// Kafka also retries requests that the previous controller may already have applied. A client can
// then get TOPIC_ALREADY_EXISTS for the topic it just created, or delete a topic that another
// client has recreated. Here, the new controller rejects such a retry if topics have changed since
// the first attempt, and the client decides what to do.

import type { Fault, Outcome } from "../../../protocol/src/base/outcome.ts";
import { ErrorCode } from "../../../protocol/src/kafka/error-codes.ts";
import type { ArgsOf, Environment, ReplyOf } from "../../runtime/actor.ts";
import type { Routine } from "../../runtime/routine.ts";
import { ask, sleep } from "../../runtime/routine.ts";
import type { ControllerProtocol, OperationName, PlannedName } from "../controller/messages.ts";
import { controllerRef, shouldRetry, mayHaveSucceeded, refusalOf } from "../controller/messages.ts";

const PAUSE_LEAST_MS = 10;
const PAUSE_MOST_MS = 100;

export type ControllerCaller = {
  readonly image: { readonly lastOffset: number };
  readonly config: { readonly requestTimeoutMs: number };
  readonly environment: Pick<Environment, "monotonicMs">;
  /** True while the node shuts down. Requests then don't wait for a new controller. */
  readonly isDraining: boolean;
};

/** `timeoutMs` is the client's value, and is clamped here. */
export function* askController<K extends OperationName>(
  caller: ControllerCaller,
  kind: K,
  args: ArgsOf<ControllerProtocol, K>,
  timeoutMs: number,
): Routine<Outcome<ReplyOf<ControllerProtocol, K>>> {
  const { environment } = caller;
  const unlessChangedSince = caller.image.lastOffset;
  const clientTimeoutMs = deadlineOf(timeoutMs);
  // The controller times out after request.timeout.ms unless we pass a longer timeout.
  let asked =
    clientTimeoutMs > caller.config.requestTimeoutMs ? { ...args, clientTimeoutMs } : args;
  const untilMs = environment.monotonicMs() + clientTimeoutMs;
  for (let pauseMs = PAUSE_LEAST_MS; ; pauseMs = Math.min(2 * pauseMs, PAUSE_MOST_MS)) {
    const leftMs = Math.max(untilMs - environment.monotonicMs(), 1);
    const answer = yield* ask(controllerRef(), kind, asked, leftMs);
    // Retry if there's no leader, or if the controller's thread is still starting.
    const mayHelp = answer.ok ? shouldRetry(kind, answer.value) : answer.fault === "noSuchActor";
    if (!mayHelp) return answer;
    if (caller.isDraining || untilMs - environment.monotonicMs() <= pauseMs) return answer;
    if (answer.ok && mayHaveSucceeded(kind, answer.value)) asked = { ...asked, unlessChangedSince };
    yield* sleep(pauseMs);
  }
}

/** Like `askController`, but turns a fault into an error reply for the whole request. */
export function* askControllerOrRefuse<K extends PlannedName>(
  caller: ControllerCaller,
  kind: K,
  args: ArgsOf<ControllerProtocol, K>,
  timeoutMs: number,
): Routine<ReplyOf<ControllerProtocol, K>> {
  const answer = yield* askController(caller, kind, args, timeoutMs);
  return answer.ok ? answer.value : refusalOf(kind, args, errorOfController(answer));
}

/**
 * After a timeout, the change may still be applied. Any other fault means there was no controller.
 */
export function errorOfController({ fault }: Fault): ErrorCode {
  return fault === "timeout" ? ErrorCode.REQUEST_TIMED_OUT : ErrorCode.NOT_CONTROLLER;
}

// ------------------------------------------------------------ client-supplied timeouts

/** A shorter timeout would expire requests that are making normal progress. */
const LEAST_MS = 500;
/** Longest delay that a timer supports. */
const MOST_MS = 0x7fff_ffff;

/** Clamps a client-supplied duration to a range that's safe for arithmetic. */
export function spanOf(ms: number): number {
  return Math.min(Math.max(ms, -1), 2 ** 50);
}

export function deadlineOf(timeoutMs: number): number {
  return Math.min(Math.max(timeoutMs, LEAST_MS), MOST_MS);
}
