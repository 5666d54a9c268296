// Decodes a frame's header and body, finds its handler, and passes it to request-pipeline.ts.
//
// A malformed request, or an unsupported API or version, closes the connection with one log line.
// Kafka does the same, since there's no response that such a client could read. Only ApiVersions
// responds to an unsupported version.

import { readRequestHeader } from "../../../protocol/src/kafka/frame.ts";
import { Reader, WireError } from "../../../protocol/src/kafka/wire.ts";
import { nothingNeeded, ruleOf } from "./access.ts";
import type { Frame } from "./connection/frame-splitter.ts";
import type { KafkaChannel, PendingRequest } from "./connection/kafka-channel.ts";
import type { Handler } from "./handlers/handler.ts";
import { handlerByKey } from "./handlers/index.ts";
import type { Login } from "./login/login.ts";
import { serveBareToken } from "./login/login.ts";
import { RequestContext } from "./request-context.ts";
import type { Refuse, ParsedRequest } from "./request-pipeline.ts";
import { RequestPipeline } from "./request-pipeline.ts";
import type { FrontDoorServices } from "./services.ts";

export class Router {
  readonly #services: FrontDoorServices;
  readonly #pipeline: RequestPipeline;

  constructor(services: FrontDoorServices, refuse: Refuse) {
    this.#services = services;
    this.#pipeline = new RequestPipeline(services, refuse);
  }

  isBulky({ bytes }: Frame): boolean {
    return bytes.length >= 2 && (handlerByKey[(bytes[0]! << 8) | bytes[1]!]?.isBulky ?? false);
  }

  dispatch(connection: KafkaChannel, pending: PendingRequest): void {
    const { frame } = pending;
    const { login } = connection;
    if (login?.awaitsBareToken === true) {
      return this.#services.out.run(serveBareToken(connection, login, pending, this.#services));
    }
    let parsed: ParsedRequest | string;
    try {
      parsed = this.#parse(frame, connection.counters?.clientId ?? null, login);
    } catch (error) {
      if (!(error instanceof WireError)) throw error;
      parsed = error.message;
    }
    if (typeof parsed === "string") {
      return this.#pipeline.close(connection, pending, parsed);
    }
    const { apiVersion, clientId } = parsed.header;
    const context = new RequestContext(this.#services, connection, apiVersion, clientId, frame);
    this.#services.out.run(this.#pipeline.serve(context, parsed, pending));
  }

  /** Returns the request, or the reason why it can't be served. */
  #parse({ bytes }: Frame, likelyId: string | null, login?: Login): ParsedRequest | string {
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
      // In an unknown version, even the rest of the header may have a different layout.
      const header = { apiKey, apiVersion: 0, correlationId, clientId: null };
      return { handler: answering(handler), header, request: undefined };
    }
    reader.at = 0;
    const header = readRequestHeader(reader, likelyId);
    return { handler, header, request: handler.decode(reader, apiVersion) };
  }
}

/** Wraps a handler so that it always returns its unsupported-version response. */
function answering(handler: Handler): Handler {
  return {
    ...handler,
    rule: ruleOf(nothingNeeded),
    *handle(context) {
      return handler.answerUnsupported?.(context);
    },
  };
}
