// The steps that every request goes through after decoding: authorize, run the handler, charge
// quotas, encode the response, and update counters and traces.

import { FaultRaised } from "../../../protocol/src/base/outcome.ts";
import { ErrorCode } from "../../../protocol/src/kafka/error-codes.ts";
import type { RequestHeader } from "../../../protocol/src/kafka/frame.ts";
import { beginFrame, endFrame, writeResponseHeader } from "../../../protocol/src/kafka/frame.ts";
import { DraftError } from "../../../protocol/src/kafka/wire.ts";
import type { Routine } from "../../runtime/routine.ts";
import type { Need, ResourceType } from "../../security/authorizer.ts";
import { refusedType } from "../../security/authorizer.ts";
import type { Fields } from "./access.ts";
import type { EncodedResponse, KafkaChannel, PendingRequest } from "./connection/kafka-channel.ts";
import type { Handler } from "./handlers/handler.ts";
import type { RequestContext } from "./request-context.ts";
import { closeConnection, isUnanswered, withCommonFields } from "./responses.ts";
import type { FrontDoorServices } from "./services.ts";
import { noteError } from "./tracing.ts";

/** Called when a request or its response closes the connection. */
export type Refuse = (connection: KafkaChannel, reason: string) => void;

export type ParsedRequest = {
  readonly handler: Handler;
  readonly header: RequestHeader;
  readonly request: unknown;
};

const refusals: Readonly<Record<ResourceType, ErrorCode>> = {
  TOPIC: ErrorCode.TOPIC_AUTHORIZATION_FAILED,
  GROUP: ErrorCode.GROUP_AUTHORIZATION_FAILED,
  CLUSTER: ErrorCode.CLUSTER_AUTHORIZATION_FAILED,
  TRANSACTIONAL_ID: ErrorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED,
  DELEGATION_TOKEN: ErrorCode.DELEGATION_TOKEN_AUTHORIZATION_FAILED,
  USER: ErrorCode.DELEGATION_TOKEN_AUTHORIZATION_FAILED,
};

export class RequestPipeline {
  readonly #services: FrontDoorServices;
  readonly #refuse: Refuse;

  constructor(services: FrontDoorServices, refuse: Refuse) {
    this.#services = services;
    this.#refuse = refuse;
  }

  *serve(context: RequestContext, parsed: ParsedRequest, pending: PendingRequest): Routine<void> {
    const { handler, header, request } = parsed;
    const { connection } = context;
    if (pending.hasWaited) context.queueMs = context.nowMs - pending.arrivedMs;
    const { tracer } = this.#services;
    if (tracer !== undefined) context.traced = tracer.begin(handler, request);
    let answer: EncodedResponse;
    try {
      const serving = this.#isServedWhole
        ? handler.handle(context, request)
        : serveAllowed(context, handler, request);
      const { quotas } = this.#services;
      const response = yield* quotas.timesRequests ? quotas.timed(context, serving) : serving;
      if (quotas.isInForce) {
        quotas.charge(context, handler.apiKey, pending.frameBytes, !isUnanswered(response));
      }
      answer = this.#answerOf(context, parsed, response as object);
    } catch (error) {
      if (!(error instanceof FaultRaised)) throw error;
      const reason = `${handler.name} v${header.apiVersion} failed: ${error.message}`;
      answer = this.#closing(connection, reason);
    }
    const { nowMs, throttleTimeMs } = context;
    if (throttleTimeMs > 0) connection.mute(nowMs, throttleTimeMs);
    connection.answer(pending, answer, nowMs, context.leases);
    if (context.traced !== undefined) {
      tracer?.end(context.traced, context, handler, pending, request);
    }
    connection.countersIn(this.#services.counters).served(handler.apiKey, context, pending, nowMs);
  }

  /** Whether authorization can be skipped. */
  get #isServedWhole(): boolean {
    const { authorizer, audit, config } = this.#services;
    return authorizer.allowsEverything && (audit === undefined || !config.auditReads);
  }

  #answerOf(
    context: RequestContext,
    { handler, header, request }: ParsedRequest,
    response: object,
  ): EncodedResponse {
    const { apiKey, apiVersion, correlationId } = header;
    const { connection } = context;
    if (isUnanswered(response)) {
      return response.unanswered === "close"
        ? this.#closing(connection, response.reason)
        : "nothing";
    }
    this.#services.audit?.answered(context, handler, request as Fields, response as Fields);
    if (context.traced !== undefined) noteError(context.traced, handler, response as Fields);
    const writer = beginFrame();
    writeResponseHeader(writer, apiKey, apiVersion, correlationId);
    try {
      handler.encode(writer, apiVersion, withCommonFields(response, context));
    } catch (error) {
      // A response can echo client input that doesn't fit the wire format. That must only affect
      // this connection.
      if (!(error instanceof DraftError)) throw error;
      const reason = `the response of ${handler.name} v${apiVersion} cannot be written: ${error.message}`;
      return this.#closing(connection, reason);
    }
    connection.countersIn(this.#services.counters).answered(apiKey, handler.countErrors, response);
    return endFrame(writer);
  }

  /** Closes the connection for a request that can't be served. */
  close(connection: KafkaChannel, pending: PendingRequest, reason: string): void {
    const answer = this.#closing(connection, reason);
    connection.answer(pending, answer, this.#services.environment.monotonicMs());
  }

  #closing(connection: KafkaChannel, reason: string): EncodedResponse {
    this.#refuse(connection, reason);
    return "close";
  }
}

/** Serves the authorized part of a request, and adds the handler's declared errors for the rest. */
function* serveAllowed(
  context: RequestContext,
  handler: Handler,
  request: unknown,
): Routine<unknown> {
  const { authorizer, audit } = context.services;
  const refusalOf = (need: Need, isAsked = true): ErrorCode | undefined => {
    const type = refusedType(authorizer, context, need);
    if (isAsked) audit?.decided(context, handler, need, type === undefined);
    return type === undefined ? undefined : refusals[type];
  };
  const ruled = handler.rule(request as Fields, context, refusalOf);
  if ("answer" in ruled) return ruled.answer;
  const response = yield* handler.handle(context, ruled.request);
  if (!isUnanswered(response)) return ruled.complete?.(response as Fields) ?? response;
  // If the client expects no response, closing the connection is the only way to report a denial.
  const isFiltered = ruled.request !== request;
  return response.unanswered === "nothing" && isFiltered
    ? closeConnection(
        `${handler.name} without a response failed: the client is not authorized for all topics`,
      )
    : response;
}
