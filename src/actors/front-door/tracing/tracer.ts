// Makes a span of a request, if it is one of those that are traced: a producer that traces its records decides for them, and of
// all others it is as many as `gofka.tracing.ratio` says.

import type { TracingSettings } from "../../../config/tracing-config.ts";
import { ErrorCode } from "../../../../protocol/src/kafka/error-codes.ts";
import type { ProduceRequest } from "../../../../protocol/src/kafka/messages/00-produce.ts";
import type { Environment, Outbox, Protocol } from "../../../runtime/actor.ts";
import type { Handler } from "../handlers/handler.ts";
import type { PendingRequest } from "../kafka-channel.ts";
import type { RequestContext } from "../request-context.ts";
import type { Facts } from "./conventions.ts";
import { named } from "./conventions.ts";
import type { TraceParent } from "./traceparent.ts";
import { traceParentsOf } from "./traceparent.ts";

const PRODUCE = 0;
const operationTypes: Readonly<Record<number, string>> = { 0: "send", 1: "receive", 8: "settle" };
const LINKS_MAX = 16;

/** More than there are error codes; the first place is that of -1. */
const CODES = 1024;

/** The first error in the answer. */
export function noteError(traced: Traced, { countErrors }: Handler, response: object): void {
  const counts = new Float64Array(CODES);
  countErrors(response, counts, 1);
  const at = counts.findIndex((count, place) => place !== 1 && count > 0);
  if (at >= 0) traced.errorCode = at - 1;
}

/** A request that is traced, while it is served. */
export type Traced = {
  readonly parents: readonly TraceParent[];
  /** What its handler has found out. */
  facts: Facts;
  errorCode: number;
};

export class Tracer {
  readonly #settings: TracingSettings;
  readonly #nodeId: number;
  readonly #out: Pick<Outbox<Protocol>, "span">;
  readonly #environment: Environment;

  constructor(
    settings: TracingSettings,
    nodeId: number,
    out: Pick<Outbox<Protocol>, "span">,
    environment: Environment,
  ) {
    this.#settings = settings;
    this.#nodeId = nodeId;
    this.#out = out;
    this.#environment = environment;
  }

  /** Undefined: it is not one of those. */
  begin({ apiKey }: Handler, request: unknown): Traced | undefined {
    const isDrawn = this.#environment.uint32() < this.#settings.ratio * 2 ** 32;
    const parents = apiKey === PRODUCE ? traceParentsOf(request as ProduceRequest, isDrawn) : [];
    const isWanted = parents.length > 0 ? parents.some(({ isSampled }) => isSampled) : isDrawn;
    return isWanted ? { parents, facts: {}, errorCode: ErrorCode.NONE } : undefined;
  }

  end(
    { parents, facts, errorCode }: Traced,
    context: RequestContext,
    { name, apiKey }: Handler,
    { arrivedMs }: PendingRequest,
    request: unknown,
  ): void {
    const durationMs = context.nowMs - arrivedMs;
    const [parent, ...others] = parents.filter(({ isSampled }) => isSampled);
    const error = errorCode === ErrorCode.NONE ? undefined : nameOf(errorCode);
    const { groupId } = (request ?? {}) as { readonly groupId?: unknown };
    const { topic } = facts;
    const { queue = 0 } = facts;
    const attributes = named({
      ...{ system: "kafka", operation: name, operationType: operationTypes[apiKey] },
      ...{ client: context.clientId ?? undefined, peer: context.clientAddress, node: this.#nodeId },
      ...(typeof groupId === "string" && { group: groupId }),
      ...facts,
      queue: Number(queue) + context.queueMs,
      ...{ others: context.remoteMs, throttle: context.throttleTimeMs, error },
    });
    this.#out.span({
      traceId: parent?.traceId ?? this.#id(16),
      spanId: this.#id(8),
      parentId: parent?.spanId ?? null,
      name: topic === undefined ? name : `${name} ${topic}`,
      startMs: this.#environment.wallMs() - durationMs,
      ...{ durationMs, attributes, error: error ?? null },
      links: others.slice(0, LINKS_MAX).map(({ traceId, spanId }) => ({ traceId, spanId })),
    });
  }

  #id(bytes: number): string {
    return Buffer.from(this.#environment.bytes(bytes)).toString("hex");
  }
}

const names = new Map(Object.entries(ErrorCode).map(([name, code]) => [Number(code), name]));

function nameOf(code: number): string {
  return names.get(code) ?? String(code);
}
