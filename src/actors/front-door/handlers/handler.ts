// Declares a Kafka API: its messages, versions, required permissions, and the routine that serves
// it. To add an API, call `handler` in the file for its subject and list the result in index.ts.

import type { InferShape, Message, Shape } from "../../../../protocol/src/kafka/schema.ts";
import type { ErrorCounter } from "../../../../protocol/src/kafka/schema/error-counter.ts";
import { errorCounter } from "../../../../protocol/src/kafka/schema/error-counter.ts";
import type { Reader, Writer } from "../../../../protocol/src/kafka/wire.ts";
import type { Routine } from "../../../runtime/routine.ts";
import type { Access, AnyAccess, AnyRule } from "../access.ts";
import { ruleOf } from "../access.ts";
import type { RequestContext } from "../request-context.ts";
import type { ResponseShape, Unanswered } from "../responses.ts";
import { withOptionalFields } from "../responses.ts";

type Versions = readonly [min: number, max: number];

export type Declaration<Q extends Shape, A extends Shape> = {
  readonly request: Message<Q>;
  readonly response: Message<A>;
  /** Supported versions. A request with any other version closes the connection. */
  readonly versions: Versions;
  /** Versions that ApiVersions reports. Default: `versions`. */
  readonly advertised?: Versions;
  /** Set if responses can be very large. A connection runs one such request at a time. */
  readonly isBulky?: boolean;
  /** Required permissions, and the responses for denials. */
  readonly access: Access<InferShape<Q>, ResponseShape<A>>;
  /** Serves the authorized part of the request. */
  readonly handle: (
    context: RequestContext,
    request: InferShape<Q>,
  ) => Routine<ResponseShape<A> | Unanswered>;
  /** Builds a v0 response for an unsupported version. By default the connection is closed. */
  readonly answerUnsupported?: (context: RequestContext) => ResponseShape<A>;
};

/** A declaration with its request and response types erased. */
export type Handler = {
  readonly apiKey: number;
  readonly name: string;
  readonly versions: Versions;
  readonly advertised: Versions;
  readonly isBulky: boolean;
  /** The rules as declared. Used to generate the table in docs/AUTHORIZATION.md. */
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
