// Defines routes. A route's schemas validate its requests, type its handler, and become part of the
// OpenAPI document. A schema with a `title` becomes a named component there.

import type { IncomingMessage } from "node:http";
import type { FastifyReply } from "fastify";
import Type from "typebox";
import type { Static, TObject, TProperties, TSchema } from "typebox";
import type { Caller } from "./caller.ts";
import type { Callers } from "./login/callers.ts";

type Contract<Params, Query, Body, Response> = {
  /** The OpenAPI `operationId`. The console calls routes by this name. */
  readonly id: string;
  readonly method: "GET" | "POST" | "PUT" | "PATCH" | "DELETE";
  /** Path with `{name}` parameters. */
  readonly path: string;
  /** Heading in the OpenAPI document. */
  readonly tag: string;
  readonly summary: string;
  /** Details below the summary. */
  readonly description?: string;
  readonly params?: Params;
  readonly query?: Query;
  readonly body?: Body;
  /** Content types of a body that the handler reads from `raw` and validates itself. */
  readonly streamedBody?: readonly string[];
  readonly response?: Response;
  /** Content types of a `StreamedResponse`. `response` then describes one of its items. */
  readonly streamedResponse?: readonly string[];
  /** Status on success. Default: 200, or 204 without a `response`. */
  readonly status?: number;
  /** A second status on success, with the same response. The handler sets it. */
  readonly otherStatus?: number;
  /** A read-only cluster rejects routes that write. Default: true unless the method is GET. */
  readonly writes?: boolean;
};

export type ApiRequest<Params = unknown, Query = unknown, Body = unknown> = {
  readonly params: Params;
  readonly query: Query;
  readonly body: Body;
  readonly raw: IncomingMessage;
  /** For setting headers. */
  readonly reply: FastifyReply;
  /** Aborts when the response has ended, the client has disconnected, or its login has ended. */
  readonly signal: AbortSignal;
  /** The absolute URL under which the client reaches the API, without a final slash. */
  readonly baseUrl: string;
  readonly callers: Callers;
};

export type ClusterRequest<Params = unknown, Query = unknown, Body = unknown> = ApiRequest<
  Params,
  Query,
  Body
> & {
  readonly caller: Caller;
  /** Returns the absolute URL of a path below the cluster. Encodes each segment. */
  readonly link: (...segments: readonly (string | number)[]) => string;
};

/** A response that is written piece by piece, as fast as the client reads it. */
export class StreamedResponse {
  readonly headers: Readonly<Record<string, string>>;
  readonly chunks: AsyncIterable<string | Uint8Array>;

  constructor(headers: StreamedResponse["headers"], chunks: StreamedResponse["chunks"]) {
    this.headers = headers;
    this.chunks = chunks;
  }
}

/** Lets handlers return the client's read-only arrays without copying them. */
type Frozen<T> = T extends object ? { readonly [K in keyof T]: Frozen<T[K]> } : T;
type Result<Response extends TSchema> = Frozen<Static<Response>> | StreamedResponse;
type Fields<Properties extends TProperties> = Static<TObject<Properties>>;
type NoFields = Record<never, never>;

export type Route = Contract<TProperties, TProperties, TSchema, TSchema> & {
  readonly handle: (request: ApiRequest) => unknown;
};

export function route<
  Params extends TProperties = NoFields,
  Query extends TProperties = NoFields,
  Body extends TSchema = Type.TUndefined,
  Response extends TSchema = Type.TVoid,
>(
  contract: Contract<Params, Query, Body, Response>,
  handle: (
    request: ApiRequest<Fields<Params>, Fields<Query>, Static<Body>>,
  ) => NoInfer<Result<Response> | Promise<Result<Response>>>,
): Route {
  return { ...contract, handle: handle as Route["handle"] };
}

const cluster_id = Type.String({ minLength: 1, description: "The cluster's id or name." });

/** Defines a route below `/v3/clusters/{cluster_id}` that acts for its caller. */
export function clusterRoute<
  Params extends TProperties = NoFields,
  Query extends TProperties = NoFields,
  Body extends TSchema = Type.TUndefined,
  Response extends TSchema = Type.TVoid,
>(
  contract: Contract<Params, Query, Body, Response>,
  handle: (
    request: ClusterRequest<Fields<Params>, Fields<Query>, Static<Body>>,
  ) => NoInfer<Result<Response> | Promise<Result<Response>>>,
): Route {
  return {
    ...contract,
    path: `/v3/clusters/{cluster_id}${contract.path}`,
    params: { cluster_id, ...contract.params },
    async handle(request) {
      const { cluster_id: name } = request.params as { cluster_id: string };
      const caller = await request.callers.of(request.raw, name);
      if (contract.writes ?? contract.method !== "GET") caller.checkWritable();
      const link = linksOf(request.baseUrl, caller.clusterId);
      return handle({ ...request, caller, link } as Parameters<typeof handle>[0]);
    },
  };
}

export function linksOf(baseUrl: string, clusterId: string): ClusterRequest["link"] {
  const clusterUrl = `${baseUrl}/v3/clusters/${encodeURIComponent(clusterId)}`;
  // Joining returns a flat string, which makes a list of 10,000 resources faster to serialize.
  return (...segments) => [clusterUrl, ...segments.map(encodeURIComponent)].join("/");
}

export function statusOf({ status, response, streamedResponse }: Route): number {
  return status ?? (response === undefined && streamedResponse === undefined ? 204 : 200);
}

/** Sends each item as a server-sent event with JSON data. */
export function eventStream(events: AsyncIterable<unknown>): StreamedResponse {
  async function* chunks(): AsyncGenerator<string> {
    for await (const event of events) yield `data: ${JSON.stringify(event)}\n\n`;
  }
  // Without the second header, nginx holds events back.
  const headers = { "content-type": "text/event-stream", "x-accel-buffering": "no" };
  return new StreamedResponse(headers, chunks());
}
