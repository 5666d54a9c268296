// Fields that every response has and no handler writes: the pipeline fills them in, here.

import type { DraftShape, Message, Shape } from "../../../protocol/src/kafka/schema.ts";
import { message } from "../../../protocol/src/kafka/schema.ts";
import type { RequestContext } from "./request-context.ts";

const names = ["throttleTimeMs"] as const;
type Name = (typeof names)[number];

/** What a handler answers. */
export type AnswerShape<A extends Shape> = Omit<DraftShape<A>, Name> & {
  readonly [name in Name]?: never;
};
export type Answer<M> = M extends Message<infer A> ? AnswerShape<A> : never;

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
