// How a handler declares what its requests need to be allowed, and what is answered for what is refused:
//
//   nothingNeeded    for everybody: ApiVersions
//   whole            one refusal refuses the request: Heartbeat, ElectLeaders
//   each             a refused element is answered by itself, the rest is served: Produce, DeleteTopics
//   shown            a refused element of the response is left out, or replaced: ListGroups
//   inEach           rules for what is inside of elements: the topics of OffsetFetch's groups
//   sessionTopics    topics that are not all in the request: Fetch
//
// The pipeline applies the rules in their order, each to what the one before has left. A handler never asks:
// it gets the rest of the request, and answers as if that were all. A refused name is not looked up, so its
// answer is the same whether it exists or not.

import type { ErrorCode } from "../../../protocol/src/kafka/error-codes.ts";
import type { Need } from "../../security/need.ts";
import type { RequestContext } from "./request-context.ts";
import type { Unanswered } from "./unanswered.ts";

/**
 * With which code a need is refused; undefined: it is met. `isAsked`: the client has named the resource, and is not just
 * shown what it may see.
 */
export type RefusalOf = (need: Need, isAsked?: boolean) => ErrorCode | undefined;

/** What a rule leaves: the answer already, or what is to be served, and how its response is completed. */
export type Ruled<Q, A> =
  | { readonly answer: A | Unanswered }
  | { readonly request: Q; readonly complete?: (response: A) => A };

export type Rule<Q, A> = (request: Q, context: RequestContext, refusalOf: RefusalOf) => Ruled<Q, A>;
/** Given the kinds of rules, answers those of one API. */
export type Access<Q, A> = (rules: Rules<Q, A>) => readonly Rule<Q, A>[];

type Lists<T> = Exclude<
  { [K in keyof T]-?: NonNullable<T[K]> extends readonly unknown[] ? K : never }[keyof T],
  "unknownTags"
>;
type Element<T> = NonNullable<T> extends readonly (infer E)[] ? E : never;

export type Whole<Q, A> = {
  readonly needs: (request: Q, context: RequestContext) => Need;
  /** `getErrorResponse` of Kafka's request. */
  readonly refused: (errorCode: ErrorCode, request: Q, context: RequestContext) => A | Unanswered;
};
export type Each<Q, A, K extends keyof Q, R extends keyof A> = {
  /** The list in the request, and the one in the response that has its answers. */
  readonly of: K;
  readonly into: R;
  readonly needs: (element: Element<Q[K]>, context: RequestContext, request: Q) => Need;
  readonly refused: (
    errorCode: ErrorCode,
    element: Element<Q[K]>,
    context: RequestContext,
  ) => Element<A[R]>;
  /** All there is, for a request that means all; undefined: it does not. What is refused is left out. */
  readonly all?: (request: Q, context: RequestContext) => readonly Element<Q[K]>[] | undefined;
  /** Where a list without elements means all: what is answered when none is left. */
  readonly ifNoneIsLeft?: (request: Q, context: RequestContext) => A;
};
export type Shown<A, R extends keyof A> = {
  readonly in: R;
  readonly needs: (element: Element<A[R]>, context: RequestContext) => Need;
  /** What stands in its place; without this it is left out. */
  readonly refused?: (errorCode: ErrorCode, element: Element<A[R]>) => Element<A[R]>;
};
export type InEach<Q, A, K extends keyof Q, R extends keyof A> = {
  readonly of: K;
  /** The response has an element for each of the request, in the same order. */
  readonly into: R;
  readonly access: Access<Element<Q[K]>, Element<A[R]>>;
};
export type SessionTopics<Q> = {
  readonly needs: (topicName: string, request: Q) => Need;
  readonly errorCode: ErrorCode;
  /** The client has not named them: what it may not see is left out. */
  readonly isShown?: true;
};

export type Rules<Q, A> = {
  readonly whole: (rule: Whole<Q, A>) => Rule<Q, A>;
  readonly each: <K extends Lists<Q>, R extends Lists<A>>(rule: Each<Q, A, K, R>) => Rule<Q, A>;
  readonly shown: <R extends Lists<A>>(rule: Shown<A, R>) => Rule<Q, A>;
  readonly inEach: <K extends Lists<Q>, R extends Lists<A>>(rule: InEach<Q, A, K, R>) => Rule<Q, A>;
  /** The handler is told by `RequestContext.refusalOfTopic` of every topic that it comes to. */
  readonly sessionTopics: (rule: SessionTopics<Q>) => Rule<Q, A>;
};

/** Everybody may ask. */
export const nothingNeeded = (): readonly [] => [];
