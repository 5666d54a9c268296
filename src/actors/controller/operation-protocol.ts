// Everything derived from the list of operations: the controller's message types and handlers, the
// validation of forwarded requests, and the retry rules.

import { ErrorCode } from "../../../protocol/src/kafka/error-codes.ts";
import type { ArgsOf, Call, Handlers, ReplyOf, ReplyTo } from "../../runtime/actor.ts";
import type { ControllerProtocol } from "./messages.ts";
import type { Payer } from "./mutation-quotas.ts";
import type { Coded, OperationReply, Planned, Relayed, ReplyPart } from "./operation.ts";
import { outcomeUnknown } from "./operation.ts";
import { operations } from "./operations/index.ts";
import { refusal } from "./plan.ts";
import { fits } from "./shape.ts";

type Operations = typeof operations;
export type OperationName = keyof Operations;

/**
 * Set when a request is retried after its controller was lost: the metadata offset at the first
 * attempt. If topics have changed since, the first attempt may have succeeded, so the retry is
 * rejected.
 */
type Retried = { readonly unlessChangedSince?: number };

/** The client to charge, if a mutation quota applies. */
type Charged = { readonly payer?: Payer | undefined };
/** A description of the requester, for the history. */
type Attributed = { readonly askedBy?: string };
type Throttled = { readonly pauseMs?: number };

/** One controller message per operation. */
export type OperationProtocol = {
  [Name in OperationName]: Operations[Name] extends Planned<infer Args, infer Reply>
    ? Call<Args & Retried & Charged & Attributed, Reply & Throttled>
    : Operations[Name] extends Relayed<infer Args, infer Reply>
      ? Call<Args, Reply>
      : never;
};

export type PlannedName = {
  [Name in OperationName]: Operations[Name] extends { readonly by: "plan" } ? Name : never;
}[OperationName];

/** Builds the reply that fails a whole request with `errorCode`. */
export function refusalOf<Name extends PlannedName>(
  name: Name,
  args: ArgsOf<ControllerProtocol, Name>,
  errorCode: ErrorCode,
): ReplyOf<ControllerProtocol, Name> {
  const { refuse } = operations[name] as Planned<never, unknown>;
  return refuse(args as never, refusal(errorCode, null)) as ReplyOf<ControllerProtocol, Name>;
}

/** Looks up an operation with its types erased. `OperationProtocol` enforces them. */
export function operationOf(
  name: OperationName,
): Planned<unknown, unknown> | Relayed<unknown, unknown> {
  return operations[name] as Planned<never, unknown> | Relayed<never, never> as never;
}

export function isOperation(name: unknown): name is OperationName {
  return typeof name === "string" && Object.hasOwn(operations, name);
}

/** Whether a forwarded request is well formed, and the sending node is allowed to make it. */
export function isValidRequestFrom(nodeId: number, name: OperationName, args: unknown): boolean {
  const { message, askedBy } = operationOf(name);
  return fits(args, message) && (askedBy === "anyNode" || askedBy(args) === nodeId);
}

/** Builds the actor's handler methods, one per operation. */
export function operationHandlers(
  execute: (name: OperationName, args: unknown, to: ReplyTo<unknown>) => void,
): Handlers<OperationProtocol> {
  const names = Object.keys(operations) as OperationName[];
  const handlers = names.map((name) => {
    const handle = (args: unknown, to: ReplyTo<unknown>): void => execute(name, args, to);
    return [`on${name[0]!.toUpperCase()}${name.slice(1)}`, handle];
  });
  return Object.fromEntries(handlers) as Handlers<OperationProtocol>;
}

// Whether to retry a client's request after this reply. Requests are retried while there's no
// leader, and after losing the leader if the operation declares that safe.

export function shouldRetry(name: OperationName, reply: unknown): boolean {
  const operation = operationOf(name);
  if (operation.by === "raftNode") return operation.shouldRetry(reply);
  const { ifLost } = operation;
  return hasPart(reply as OperationReply, ({ errorCode, errorMessage }) => {
    if (errorCode !== ErrorCode.NOT_CONTROLLER) return false;
    // No message means that no controller has started on the request.
    if (ifLost === "retry" || errorMessage === null) return true;
    return ifLost === "retryUnlessTopicsChanged" && errorMessage === outcomeUnknown;
  });
}

/** Whether the request may have succeeded and must not be applied twice. */
export function mayHaveSucceeded(name: OperationName, reply: unknown): boolean {
  const operation = operationOf(name);
  if (operation.by !== "plan" || operation.ifLost !== "retryUnlessTopicsChanged") return false;
  return hasPart(reply as OperationReply, ({ errorMessage }) => errorMessage === outcomeUnknown);
}

function hasPart(answer: OperationReply | ReplyPart, is: (part: Coded) => boolean): boolean {
  if ("errorCode" in answer) return is(answer);
  const parts = "results" in answer ? answer.results : answer.partitions;
  return parts.some((part) => hasPart(part, is));
}
