// From a frame to its handler: reads the header, finds the handler, decodes the body, and has the pipeline
// serve the request (request-pipeline.ts).
//
// What cannot be a request ends its own connection with one log line, and nothing else: bytes that do
// not hold what they should, an API or a version that is not served (KafkaApis closes too, there being
// no response that such a client could read). ApiVersions alone answers a version it does not know.

import { readRequestHeader } from "../../../protocol/src/kafka/frame.ts";
import { Reader, WireError } from "../../../protocol/src/kafka/wire.ts";
import { nothingNeeded } from "./access.ts";
import { ruleOf } from "./access-rules.ts";
import type { KafkaChannel, PendingRequest } from "./kafka-channel.ts";
import type { Frame } from "./frame-splitter.ts";
import type { FrontDesk } from "./front-desk.ts";
import type { Handler } from "./handlers/handler.ts";
import { handlerByKey } from "./handlers/index.ts";
import type { Login } from "./login/login.ts";
import { serveBareToken } from "./login/take-token.ts";
import { RequestContext } from "./request-context.ts";
import type { Refuse, Understood } from "./request-pipeline.ts";
import { RequestPipeline } from "./request-pipeline.ts";

export class Router {
  readonly #desk: FrontDesk;
  readonly #pipeline: RequestPipeline;

  constructor(desk: FrontDesk, refuse: Refuse) {
    this.#desk = desk;
    this.#pipeline = new RequestPipeline(desk, refuse);
  }

  isBulky({ bytes }: Frame): boolean {
    return bytes.length >= 2 && (handlerByKey[(bytes[0]! << 8) | bytes[1]!]?.isBulky ?? false);
  }

  dispatch(connection: KafkaChannel, pending: PendingRequest): void {
    const { frame } = pending;
    const { login } = connection;
    if (login?.awaitsBareToken === true) {
      return this.#desk.out.run(serveBareToken(connection, login, pending, this.#desk));
    }
    let understood: Understood | string;
    try {
      understood = this.#understand(frame, connection.counters?.clientId ?? null, login);
    } catch (error) {
      if (!(error instanceof WireError)) throw error;
      understood = error.message;
    }
    if (typeof understood === "string") {
      return this.#pipeline.close(connection, pending, understood);
    }
    const { apiVersion, clientId } = understood.header;
    const context = new RequestContext(this.#desk, connection, apiVersion, clientId, frame);
    this.#desk.out.run(this.#pipeline.serve(context, understood, pending));
  }

  /** The request, or why it cannot be served. */
  #understand({ bytes }: Frame, likelyId: string | null, login?: Login): Understood | string {
    const reader = new Reader(bytes);
    const apiKey = reader.int16();
    const apiVersion = reader.int16();
    const correlationId = reader.int32();
    const handler = handlerByKey[apiKey];
    const refusal = login?.refusalOf(apiKey);
    if (refusal !== undefined) return refusal;
    if (handler === undefined) return `API ${apiKey} is not served`;
    if (apiVersion < handler.versions[0] || apiVersion > handler.versions[1]) {
      if (handler.answerUnsupported === undefined) {
        return `${handler.name} is not served in version ${apiVersion}`;
      }
      // What follows may be anything, the rest of the header included.
      const header = { apiKey, apiVersion: 0, correlationId, clientId: null };
      return { handler: answering(handler), header, request: undefined };
    }
    reader.at = 0;
    const header = readRequestHeader(reader, likelyId);
    return { handler, header, request: handler.decode(reader, apiVersion) };
  }
}

/** The handler as one that answers, whatever the request, that its version is unknown. */
function answering(handler: Handler): Handler {
  return {
    ...handler,
    rule: ruleOf(nothingNeeded),
    *handle(context) {
      return handler.answerUnsupported?.(context);
    },
  };
}
