// Helpers for a handler's result: fields that the pipeline fills in, results without a response,
// and error messages.

import type { DraftShape, Message, Shape } from "../../../protocol/src/kafka/schema.ts";
import { message } from "../../../protocol/src/kafka/schema.ts";
import type { RequestContext } from "./request-context.ts";

const names = ["throttleTimeMs"] as const;
type Name = (typeof names)[number];

/** A response without the fields that the pipeline fills in. */
export type ResponseShape<A extends Shape> = Omit<DraftShape<A>, Name> & {
  readonly [name in Name]?: never;
};
export type ResponseOf<M> = M extends Message<infer A> ? ResponseShape<A> : never;

/** Returns the same message with those fields made optional. */
export function withOptionalFields<A extends Shape>(response: Message<A>): Message<A> {
  const optional = names
    .filter((name) => name in response.shape)
    .map((name) => [name, response.shape[name]!.orElse(0)]);
  const shape: A = { ...response.shape, ...Object.fromEntries(optional) };
  return message(response, shape);
}

/** Avoids a copy when the fields have their default values. */
export function withCommonFields(response: object, { throttleTimeMs }: RequestContext): object {
  return throttleTimeMs === 0 ? response : { ...response, throttleTimeMs };
}

// ------------------------------------------------------------ no response

/** The client expects no response, or the connection must close. */
export type Unanswered =
  | { readonly unanswered: "nothing" }
  | { readonly unanswered: "close"; readonly reason: string };

export const nothing: Unanswered = { unanswered: "nothing" };

export function closeConnection(reason: string): Unanswered {
  return { unanswered: "close", reason };
}

export function isUnanswered(response: unknown): response is Unanswered {
  return typeof response === "object" && response !== null && "unanswered" in response;
}

/**
 * Clients stick with a node that responds, however stale its metadata is. Closing the connection
 * makes them try another.
 */
export const askAnotherNode = closeConnection("a disk keeps this node from following the metadata");

// ------------------------------------------------------------ error messages

/**
 * Wire strings are limited to 32,767 bytes, and a message can quote client input that's already
 * that long.
 */
const CHARACTERS_MAX = 2000;

export function errorText(text: string): string;
export function errorText(text: string | null): string | null;
export function errorText(text: string | null): string | null {
  if (text === null || text.length <= CHARACTERS_MAX) return text;
  return `${text.slice(0, CHARACTERS_MAX)}...`;
}
