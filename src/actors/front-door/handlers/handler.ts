// How an API is served, declared as data: its messages, the versions served and advertised, what a client
// needs to be allowed, and a routine that reads from the request to the response. handlers/index.ts lists
// them all; that listing is what ApiVersions tells.

import type { InferShape, Message, Shape } from "../../../../protocol/src/kafka/schema.ts";
import type { ErrorCounter } from "../../../../protocol/src/kafka/schema/error-counter.ts";
import { errorCounter } from "../../../../protocol/src/kafka/schema/error-counter.ts";
import type { Reader, Writer } from "../../../../protocol/src/kafka/wire.ts";
import type { Routine } from "../../../runtime/routine.ts";
import type { Access, AnyAccess, AnyRule } from "../access.ts";
import { ruleOf } from "../access.ts";
import type { ResponseShape, Unanswered } from "../responses.ts";
import { withOptionalFields } from "../responses.ts";
import type { RequestContext } from "../request-context.ts";

type Versions = readonly [min: number, max: number];

export type Declaration<Q extends Shape, A extends Shape> = {
  readonly request: Message<Q>;
  readonly response: Message<A>;
  /** Served; a request of another version ends its connection. */
  readonly versions: Versions;
  /** Told by ApiVersions where that is not the same. */
  readonly advertised?: Versions;
  /** The response may be so large that a connection gets one of its kind at a time. */
  readonly isBulky?: boolean;
  /** What a client needs to be allowed, and what is answered for what it is refused. */
  readonly access: Access<InferShape<Q>, ResponseShape<A>>;
  /** Serves what is left of the request when that has been taken out. */
  readonly handle: (
    context: RequestContext,
    request: InferShape<Q>,
  ) => Routine<ResponseShape<A> | Unanswered>;
  /** What an unsupported version is answered, in version 0. Without it the connection ends. */
  readonly answerUnsupported?: (context: RequestContext) => ResponseShape<A>;
};

/** A declaration whose types of request and response only it knows. */
export type Handler = {
  readonly apiKey: number;
  readonly name: string;
  readonly versions: Versions;
  readonly advertised: Versions;
  readonly isBulky: boolean;
  /** As declared, for the table in the docs. */
  readonly access: AnyAccess;
  readonly rule: AnyRule;
  readonly decode: (reader: Reader, version: number) => unknown;
  readonly handle: (context: RequestContext, request: unknown) => Routine<unknown>;
  readonly encode: (writer: Writer, version: number, response: unknown) => void;
  readonly countErrors: ErrorCounter;
  readonly answerUnsupported: ((context: RequestContext) => unknown) | undefined;
};

export function handler<Q extends Shape, A extends Shape>(declaration: Declaration<Q, A>): Handler {
  const { request, versions, advertised = versions, isBulky = false } = declaration;
  const response = withOptionalFields(declaration.response);
  const access = declaration.access as unknown as AnyAccess;
  return {
    apiKey: request.apiKey,
    name: request.name.replace(/Request$/, ""),
    versions,
    advertised,
    isBulky,
    access,
    rule: ruleOf(access),
    decode: (reader, version) => request.at(version).decode(reader),
    handle: declaration.handle as Handler["handle"],
    encode: (writer, version, value) => response.at(version).encode(writer, value as never),
    countErrors: errorCounter(response.shape),
    answerUnsupported: declaration.answerUnsupported,
  };
}
