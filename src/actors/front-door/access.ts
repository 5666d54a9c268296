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
import type { Need } from "../../security/authorizer.ts";
import type { RequestContext } from "./request-context.ts";
import type { Unanswered } from "./responses.ts";
import { isUnanswered } from "./responses.ts";

/**
 * With which code a need is refused; undefined: it is met. `isAsked`: the client has named the resource, and is not just
 * shown what it may see.
 */
type RefusalOf = (need: Need, isAsked?: boolean) => ErrorCode | undefined;

/** What a rule leaves: the answer already, or what is to be served, and how its response is completed. */
type RuleResult<Q, A> =
  | { readonly answer: A | Unanswered }
  | { readonly request: Q; readonly complete?: (response: A) => A };

type Rule<Q, A> = (request: Q, context: RequestContext, refusalOf: RefusalOf) => RuleResult<Q, A>;
/** Given the kinds of rules, answers those of one API. */
export type Access<Q, A> = (rules: Rules<Q, A>) => readonly Rule<Q, A>[];

type Lists<T> = Exclude<
  { [K in keyof T]-?: NonNullable<T[K]> extends readonly unknown[] ? K : never }[keyof T],
  "unknownTags"
>;
type Element<T> = NonNullable<T> extends readonly (infer E)[] ? E : never;

type Whole<Q, A> = {
  readonly needs: (request: Q, context: RequestContext) => Need;
  /** `getErrorResponse` of Kafka's request. */
  readonly refused: (errorCode: ErrorCode, request: Q, context: RequestContext) => A | Unanswered;
};
type Each<Q, A, K extends keyof Q, R extends keyof A> = {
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
type Shown<A, R extends keyof A> = {
  readonly in: R;
  readonly needs: (element: Element<A[R]>, context: RequestContext) => Need;
  /** What stands in its place; without this it is left out. */
  readonly refused?: (errorCode: ErrorCode, element: Element<A[R]>) => Element<A[R]>;
};
type InEach<Q, A, K extends keyof Q, R extends keyof A> = {
  readonly of: K;
  /** The response has an element for each of the request, in the same order. */
  readonly into: R;
  readonly access: Access<Element<Q[K]>, Element<A[R]>>;
};
type SessionTopics<Q> = {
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

// What the rules of access.ts do with a request and its response. Here requests and responses are records
// of any fields: the types are where the rules are declared.

/** Of a request or a response. */
export type Fields = Readonly<Record<string, unknown>>;
export type AnyRule = Rule<Fields, Fields>;
export type AnyAccess = Access<Fields, Fields>;

const listIn = (fields: Fields, name: string): readonly unknown[] =>
  (fields[name] ?? []) as readonly unknown[];

function whole({ needs, refused }: Whole<Fields, Fields>): AnyRule {
  return (request, context, refusalOf) => {
    const errorCode = refusalOf(needs(request, context));
    return errorCode === undefined ? { request } : { answer: refused(errorCode, request, context) };
  };
}

function each(rule: Each<Fields, Fields, string, string>): AnyRule {
  const { of, into, needs, refused, ifNoneIsLeft } = rule;
  return (request, context, refusalOf) => {
    const left: unknown[] = [];
    const answers: unknown[] = [];
    const all = rule.all?.(request, context);
    const elements = all ?? listIn(request, of);
    for (const element of elements) {
      const errorCode = refusalOf(needs(element as never, context, request), all === undefined);
      if (errorCode === undefined) left.push(element);
      else if (all === undefined) answers.push(refused(errorCode, element as never, context));
    }
    if (left.length === elements.length) return { request };
    const complete = (response: Fields): Fields => ({
      ...response,
      [into]: [...listIn(response, into), ...answers],
    });
    if (left.length === 0 && ifNoneIsLeft !== undefined) {
      return { answer: complete(ifNoneIsLeft(request, context)) };
    }
    return { request: { ...request, [of]: left }, complete };
  };
}

function shown({ in: name, needs, refused }: Shown<Fields, string>): AnyRule {
  const visible = (element: unknown, context: RequestContext, refusalOf: RefusalOf): unknown[] => {
    const errorCode = refusalOf(needs(element as never, context), false);
    if (errorCode === undefined) return [element];
    return refused === undefined ? [] : [refused(errorCode, element as never)];
  };
  return (request, context, refusalOf) => ({
    request,
    complete(response) {
      const elements = listIn(response, name);
      if (elements.length === 0) return response;
      return {
        ...response,
        [name]: elements.flatMap((element) => visible(element, context, refusalOf)),
      };
    },
  });
}

function inEach(rule: InEach<Fields, Fields, string, string>): AnyRule {
  const { of, into } = rule;
  const inner = ruleOf(rule.access as unknown as AnyAccess);
  return (request, context, refusalOf) => {
    const elements = listIn(request, of) as readonly Fields[];
    if (elements.length === 0) return { request };
    const ruled = elements.map((element) => inner(element, context, refusalOf));
    const left = ruled.flatMap((one) => ("answer" in one ? [] : [one.request]));
    const complete = (response: Fields): Fields => {
      const served = listIn(response, into).values() as ArrayIterator<Fields>;
      const answers = ruled.map((one) => {
        if ("answer" in one) return one.answer;
        const answer = served.next().value!;
        return one.complete?.(answer) ?? answer;
      });
      return { ...response, [into]: answers };
    };
    return { request: { ...request, [of]: left }, complete };
  };
}

function sessionTopics({ needs, errorCode, isShown }: SessionTopics<Fields>): AnyRule {
  return (request, context, refusalOf) => {
    /** By topic: a session may have many partitions of one. */
    const known = new Map<string, ErrorCode | undefined>();
    context.refusalOfTopic = (name) => {
      if (!known.has(name)) {
        const isRefused = refusalOf(needs(name, request), isShown !== true) !== undefined;
        known.set(name, isRefused ? errorCode : undefined);
      }
      return known.get(name);
    };
    return { request };
  };
}

const rules = { whole, each, shown, inEach, sessionTopics } as unknown as Rules<Fields, Fields>;

/** All rules of an API as one. */
export function ruleOf(access: AnyAccess): AnyRule {
  const all = access(rules);
  return (request, context, refusalOf) => {
    let left = request;
    const completions: ((response: Fields) => Fields)[] = [];
    const complete = (response: Fields): Fields =>
      completions.reduceRight((soFar, completion) => completion(soFar), response);
    for (const rule of all) {
      const ruled = rule(left, context, refusalOf);
      if ("answer" in ruled) {
        const { answer } = ruled;
        return { answer: isUnanswered(answer) ? answer : complete(answer) };
      }
      left = ruled.request;
      if (ruled.complete !== undefined) completions.push(ruled.complete);
    }
    return { request: left, complete };
  };
}
