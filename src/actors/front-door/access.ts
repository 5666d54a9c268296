// Authorization rules. Each handler declares which permissions its requests need and how to respond
// when they're denied:
//
//   nothingNeeded    open to every client: ApiVersions
//   whole            one denial rejects the whole request: Heartbeat, ElectLeaders
//   each             denied elements get an error and the rest are served: Produce, DeleteTopics
//   shown            denied elements of the response are omitted or replaced: ListGroups
//   inEach           rules for nested lists: the topics of each group in OffsetFetch
//   sessionTopics    topics that the request doesn't always list: Fetch
//
// The pipeline applies the rules in order, each to the output of the previous one. The handler only
// sees the authorized part of the request. Denied names are never looked up, so the response
// doesn't reveal whether they exist.

import type { ErrorCode } from "../../../protocol/src/kafka/error-codes.ts";
import type { Need } from "../../security/authorizer.ts";
import type { RequestContext } from "./request-context.ts";
import type { Unanswered } from "./responses.ts";
import { isUnanswered } from "./responses.ts";

/**
 * Returns the error code for a denied need, or undefined if it's allowed. `isAsked` is true if the
 * client named the resource, and false if we're only filtering a listing.
 */
type RefusalOf = (need: Need, isAsked?: boolean) => ErrorCode | undefined;

/**
 * Either a final response, or the authorized request plus a function that completes its response.
 */
type RuleResult<Q, A> =
  | { readonly answer: A | Unanswered }
  | { readonly request: Q; readonly complete?: (response: A) => A };

type Rule<Q, A> = (request: Q, context: RequestContext, refusalOf: RefusalOf) => RuleResult<Q, A>;
/** Builds one API's rules from the available kinds. */
export type Access<Q, A> = (rules: Rules<Q, A>) => readonly Rule<Q, A>[];

type Lists<T> = Exclude<
  { [K in keyof T]-?: NonNullable<T[K]> extends readonly unknown[] ? K : never }[keyof T],
  "unknownTags"
>;
type Element<T> = NonNullable<T> extends readonly (infer E)[] ? E : never;

type Whole<Q, A> = {
  readonly needs: (request: Q, context: RequestContext) => Need;
  /** Equivalent to `getErrorResponse` in Kafka's request classes. */
  readonly refused: (errorCode: ErrorCode, request: Q, context: RequestContext) => A | Unanswered;
};
type Each<Q, A, K extends keyof Q, R extends keyof A> = {
  /** `of` is the list in the request, and `into` is the matching list in the response. */
  readonly of: K;
  readonly into: R;
  readonly needs: (element: Element<Q[K]>, context: RequestContext, request: Q) => Need;
  readonly refused: (
    errorCode: ErrorCode,
    element: Element<Q[K]>,
    context: RequestContext,
  ) => Element<A[R]>;
  /**
   * Expands a request for "everything" into its elements. Denied elements are omitted silently.
   * Returns undefined for other requests.
   */
  readonly all?: (request: Q, context: RequestContext) => readonly Element<Q[K]>[] | undefined;
  /**
   * Response to use when every element is denied, for APIs where an empty list means "everything".
   */
  readonly ifNoneIsLeft?: (request: Q, context: RequestContext) => A;
};
type Shown<A, R extends keyof A> = {
  readonly in: R;
  readonly needs: (element: Element<A[R]>, context: RequestContext) => Need;
  /** Replaces a denied element. By default the element is omitted. */
  readonly refused?: (errorCode: ErrorCode, element: Element<A[R]>) => Element<A[R]>;
};
type InEach<Q, A, K extends keyof Q, R extends keyof A> = {
  readonly of: K;
  /** This response list must have one element per request element, in the same order. */
  readonly into: R;
  readonly access: Access<Element<Q[K]>, Element<A[R]>>;
};
type SessionTopics<Q> = {
  readonly needs: (topicName: string, request: Q) => Need;
  readonly errorCode: ErrorCode;
  /** Set if the client didn't name the topics. Denials are then left out of the audit log. */
  readonly isShown?: true;
};

export type Rules<Q, A> = {
  readonly whole: (rule: Whole<Q, A>) => Rule<Q, A>;
  readonly each: <K extends Lists<Q>, R extends Lists<A>>(rule: Each<Q, A, K, R>) => Rule<Q, A>;
  readonly shown: <R extends Lists<A>>(rule: Shown<A, R>) => Rule<Q, A>;
  readonly inEach: <K extends Lists<Q>, R extends Lists<A>>(rule: InEach<Q, A, K, R>) => Rule<Q, A>;
  /** The handler must check each topic with `RequestContext.refusalOfTopic`. */
  readonly sessionTopics: (rule: SessionTopics<Q>) => Rule<Q, A>;
};

export const nothingNeeded = (): readonly [] => [];

// ------------------------------------------------------------ applying the rules

/** An untyped request or response. Types are checked where the rules are declared. */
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
    /** Cached per topic, because a session can have many partitions of the same topic. */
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

/** Combines an API's rules into one. */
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
