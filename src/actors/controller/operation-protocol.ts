// What follows from the list of operations: the controller's messages and their handlers, and what a
// controller may be asked by another.

import type { ErrorCode } from "../../../protocol/src/kafka/error-codes.ts";
import type { ArgsOf, Call, Handlers, ReplyOf, ReplyTo } from "../../runtime/actor.ts";
import type { ControllerProtocol } from "./messages.ts";
import type { Payer } from "./mutation-quotas.ts";
import type { Planned, Relayed } from "./operation.ts";
import { operations } from "./operations/index.ts";
import { refusal } from "./plan.ts";
import { fits } from "./shape.ts";

type Operations = typeof operations;
export type OperationName = keyof Operations;

/**
 * Of a request that is sent again after its controller was lost: how far the metadata was when it was sent
 * first. Where topics have changed since, it may have been that request, and is not carried out again.
 */
type SentAgain = { readonly unlessChangedSince?: number };

/** Who pays for it, where there are quotas for changes of topics; and for how long that client is to pause. */
type Paid = { readonly payer?: Payer | undefined };
/** Who asked for it, in words for the history. */
type Asked = { readonly askedBy?: string };
type Throttled = { readonly pauseMs?: number };

/** The controller's messages that follow. */
export type OperationProtocol = {
  [Name in OperationName]: Operations[Name] extends Planned<infer Args, infer Reply>
    ? Call<Args & SentAgain & Paid & Asked, Reply & Throttled>
    : Operations[Name] extends Relayed<infer Args, infer Reply>
      ? Call<Args, Reply>
      : never;
};

export type PlannedName = {
  [Name in OperationName]: Operations[Name] extends { readonly by: "plan" } ? Name : never;
}[OperationName];

/** The answer to a request of which nothing has come. */
export function refusalOf<Name extends PlannedName>(
  name: Name,
  args: ArgsOf<ControllerProtocol, Name>,
  errorCode: ErrorCode,
): ReplyOf<ControllerProtocol, Name> {
  const { refuse } = operations[name] as Planned<never, unknown>;
  return refuse(args as never, refusal(errorCode, null)) as ReplyOf<ControllerProtocol, Name>;
}

/** With its types forgotten: they are those of `OperationProtocol`. */
export function operationOf(
  name: OperationName,
): Planned<unknown, unknown> | Relayed<unknown, unknown> {
  return operations[name] as Planned<never, unknown> | Relayed<never, never> as never;
}

export function isOperation(name: unknown): name is OperationName {
  return typeof name === "string" && Object.hasOwn(operations, name);
}

/** Whether the request looks as it has to, and the node that sends it speaks for itself. */
export function mayBeAskedBy(nodeId: number, name: OperationName, args: unknown): boolean {
  const { message, askedBy } = operationOf(name);
  return fits(args, message) && (askedBy === "anyNode" || askedBy(args) === nodeId);
}

/** What an actor needs to hear them all. */
export function operationHandlers(
  carryOut: (name: OperationName, args: unknown, to: ReplyTo<unknown>) => void,
): Handlers<OperationProtocol> {
  const names = Object.keys(operations) as OperationName[];
  const handlers = names.map((name) => {
    const handle = (args: unknown, to: ReplyTo<unknown>): void => carryOut(name, args, to);
    return [`on${name[0]!.toUpperCase()}${name.slice(1)}`, handle];
  });
  return Object.fromEntries(handlers) as Handlers<OperationProtocol>;
}
