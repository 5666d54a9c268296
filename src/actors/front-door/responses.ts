// Fields that every response has and no handler writes: the pipeline fills them in, here.

import type { DraftShape, Message, Shape } from "../../../protocol/src/kafka/schema.ts";
import { message } from "../../../protocol/src/kafka/schema.ts";
import type { RequestContext } from "./request-context.ts";

const names = ["throttleTimeMs"] as const;
type Name = (typeof names)[number];

/** What a handler answers. */
export type ResponseShape<A extends Shape> = Omit<DraftShape<A>, Name> & {
  readonly [name in Name]?: never;
};
export type ResponseOf<M> = M extends Message<infer A> ? ResponseShape<A> : never;

/** The same message, whose drafts may leave these fields out. */
export function withOptionalFields<A extends Shape>(response: Message<A>): Message<A> {
  const optional = names
    .filter((name) => name in response.shape)
    .map((name) => [name, response.shape[name]!.orElse(0)]);
  const shape: A = { ...response.shape, ...Object.fromEntries(optional) };
  return message(response, shape);
}

/** `response` itself where there is nothing to be said but what stands for nothing. */
export function withCommonFields(response: object, { throttleTimeMs }: RequestContext): object {
  return throttleTimeMs === 0 ? response : { ...response, throttleTimeMs };
}

// What a handler answers instead of a response, where its client gets no bytes back.

/** The request asked for none, or its connection ends. */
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

/** Clients keep asking the node that answers, however old its metadata is. They turn to another when the connection closes. */
export const askAnotherNode = closeConnection("a disk keeps this node from following the metadata");

// Words for clients beside an error code.

/**
 * A string on the wire has 32,767 bytes at most, and a message may quote what a client sent, which
 * may be as long as that by itself.
 */
const CHARACTERS_MAX = 2000;

export function errorText(text: string): string;
export function errorText(text: string | null): string | null;
export function errorText(text: string | null): string | null {
  if (text === null || text.length <= CHARACTERS_MAX) return text;
  return `${text.slice(0, CHARACTERS_MAX)}...`;
}
