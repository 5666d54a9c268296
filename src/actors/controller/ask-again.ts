// Whether to retry a client's request after this reply. Requests are retried while there's no
// leader, and after losing the leader if the operation declares that safe.

import { ErrorCode } from "../../../protocol/src/kafka/error-codes.ts";
import type { Answer, AnswerPart, Coded } from "./operation.ts";
import { lostOverRequest } from "./operation.ts";
import type { OperationName } from "./operation-protocol.ts";
import { operationOf } from "./operation-protocol.ts";

export function isToBeAskedAgain(name: OperationName, reply: unknown): boolean {
  const operation = operationOf(name);
  if (operation.by === "raftNode") return operation.isToBeAskedAgain(reply);
  const { ifLost } = operation;
  return hasPart(reply as Answer, ({ errorCode, errorMessage }) => {
    if (errorCode !== ErrorCode.NOT_CONTROLLER) return false;
    // No message means that no controller has started on the request.
    if (ifLost === "askAgain" || errorMessage === null) return true;
    return ifLost === "askAgainUnlessTopicsChanged" && errorMessage === lostOverRequest;
  });
}

/** Whether the request may have succeeded and must not be applied twice. */
export function mayBeDoneAlready(name: OperationName, reply: unknown): boolean {
  const operation = operationOf(name);
  if (operation.by !== "plan" || operation.ifLost !== "askAgainUnlessTopicsChanged") return false;
  return hasPart(reply as Answer, ({ errorMessage }) => errorMessage === lostOverRequest);
}

function hasPart(answer: Answer | AnswerPart, is: (part: Coded) => boolean): boolean {
  if ("errorCode" in answer) return is(answer);
  const parts = "results" in answer ? answer.results : answer.partitions;
  return parts.some((part) => hasPart(part, is));
}
