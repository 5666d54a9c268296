// Admin requests go on to the controller, wherever in the cluster it lives. While there is none, because it
// has just ended and another is being elected, they wait within their own time, as in Kafka, where the
// broker sends again what a controller could not take (`NodeToControllerRequestThread`).
//
// Kafka also sends again what the last controller may have carried out, and then a client can hear that its
// new topic exists already, or delete what somebody else has made meanwhile. Here the next controller refuses
// such a request when topics have changed since it was sent first; its client decides then.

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
  /** The node stops: nobody is to wait for another controller. */
  readonly isDraining: boolean;
};

/** `timeoutMs` as the client gave it. */
export function* askController<K extends OperationName>(
  caller: ControllerCaller,
  kind: K,
  args: ArgsOf<ControllerProtocol, K>,
  timeoutMs: number,
): Routine<Outcome<ReplyOf<ControllerProtocol, K>>> {
  const { environment } = caller;
  const unlessChangedSince = caller.image.lastOffset;
  const clientTimeoutMs = deadlineOf(timeoutMs);
  // The controller gives up after request.timeout.ms unless it knows better.
  let asked =
    clientTimeoutMs > caller.config.requestTimeoutMs ? { ...args, clientTimeoutMs } : args;
  const untilMs = environment.monotonicMs() + clientTimeoutMs;
  for (let pauseMs = PAUSE_LEAST_MS; ; pauseMs = Math.min(2 * pauseMs, PAUSE_MOST_MS)) {
    const leftMs = Math.max(untilMs - environment.monotonicMs(), 1);
    const answer = yield* ask(controllerRef(), kind, asked, leftMs);
    // Nobody leads, or the controller's thread is just being started.
    const mayHelp = answer.ok ? shouldRetry(kind, answer.value) : answer.fault === "noSuchActor";
    if (!mayHelp) return answer;
    if (caller.isDraining || untilMs - environment.monotonicMs() <= pauseMs) return answer;
    if (answer.ok && mayHaveSucceeded(kind, answer.value)) asked = { ...asked, unlessChangedSince };
    yield* sleep(pauseMs);
  }
}

/** The same, with a refusal of the whole request where the controller gives no answer. */
export function* askControllerOrRefuse<K extends PlannedName>(
  caller: ControllerCaller,
  kind: K,
  args: ArgsOf<ControllerProtocol, K>,
  timeoutMs: number,
): Routine<ReplyOf<ControllerProtocol, K>> {
  const answer = yield* askController(caller, kind, args, timeoutMs);
  return answer.ok ? answer.value : refusalOf(kind, args, errorOfController(answer));
}

/** The change may still come about after a timeout; otherwise there was nobody to make it. */
export function errorOfController({ fault }: Fault): ErrorCode {
  return fault === "timeout" ? ErrorCode.REQUEST_TIMED_OUT : ErrorCode.NOT_CONTROLLER;
}

// How long a request may take, from what its client says.

/** Less would say "timed out" of what is only on its way. */
const LEAST_MS = 500;
/** What a timer can hold. */
const MOST_MS = 0x7fff_ffff;

/** A span of time that a client may give as it likes: what is too long to count with is long enough. */
export function spanOf(ms: number): number {
  return Math.min(Math.max(ms, -1), 2 ** 50);
}

export function deadlineOf(timeoutMs: number): number {
  return Math.min(Math.max(timeoutMs, LEAST_MS), MOST_MS);
}
