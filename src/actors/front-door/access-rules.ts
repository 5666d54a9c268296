// What the rules of access.ts do with a request and its response. Here requests and responses are records
// of any fields: the types are where the rules are declared.

import type { ErrorCode } from "../../../protocol/src/kafka/error-codes.ts";
import type {
  Access,
  Each,
  InEach,
  RefusalOf,
  Rule,
  Rules,
  SessionTopics,
  Shown,
  Whole,
} from "./access.ts";
import type { RequestContext } from "./request-context.ts";
import { isUnanswered } from "./unanswered.ts";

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
