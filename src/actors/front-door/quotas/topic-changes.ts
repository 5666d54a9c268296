// Requests that change topics, for clients that may have a quota for that. The controller counts, and says for how long
// the client has to pause.

import type { ArgsOf, ReplyOf } from "../../../runtime/actor.ts";
import type { Routine } from "../../../runtime/routine.ts";
import type { ControllerProtocol } from "../../controller/messages.ts";
import { answerOfController } from "../ask-controller.ts";
import { askedBy } from "../asked-by.ts";
import type { RequestContext } from "../request-context.ts";
import { throttle } from "./quotas.ts";

type Change = "createTopics" | "createPartitions" | "deleteTopics";

/** From `strictFrom` on clients of the API know that they may be refused. */
export function* changeTopics<K extends Change>(
  context: RequestContext,
  kind: K,
  args: ArgsOf<ControllerProtocol, K>,
  { strictFrom, timeoutMs }: { readonly strictFrom: number; readonly timeoutMs: number },
): Routine<ReplyOf<ControllerProtocol, K>> {
  const { desk, apiVersion } = context;
  const payer = payerOf(context, apiVersion >= strictFrom);
  const own = { ...args, askedBy: askedBy(context) };
  const paid = payer === undefined ? own : { ...own, payer };
  const answer = yield* answerOfController(desk, kind, paid, timeoutMs);
  throttle(context, answer.pauseMs ?? 0);
  return answer;
}

/** Undefined: nobody has such a quota. */
export function payerOf({ image, principal, clientId }: RequestContext, isStrict: boolean) {
  if (!image.quotas.has("controller_mutation_rate")) return undefined;
  return { user: principal.name, clientId: clientId ?? "", isStrict };
}
