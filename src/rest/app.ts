// The REST API as a request listener. The node's HTTP thread and `gofka console` own the servers.

import type { IncomingMessage, ServerResponse } from "node:http";
import { Readable } from "node:stream";
import type { FastifyInstance, FastifyReply, FastifyRequest } from "fastify";
import Fastify from "fastify";
import type { Cluster } from "./cluster.ts";
import { ApiError, apiErrorOf } from "./errors.ts";
import { Callers } from "./login/callers.ts";
import type { Route } from "./route.ts";
import { statusOf, StreamedResponse } from "./route.ts";
import { routes } from "./routes/index.ts";
import { parameterParser, validate } from "./validation.ts";

export type ApiOptions = {
  readonly clusters: readonly Cluster[];
  /** Called for each error that is a bug in the server. */
  readonly onFailure: (error: unknown) => void;
  /** Validates responses against their schemas. For tests. */
  readonly checksResponses?: boolean;
};

export type Api = {
  readonly handle: (request: IncomingMessage, response: ServerResponse) => void;
  close(): Promise<void>;
};

const BODY_BYTES_MAX = 4 * 1024 * 1024;

export async function createApi(options: ApiOptions): Promise<Api> {
  const callers = new Callers(options.clusters);
  const sendError = (error: unknown, _: FastifyRequest, reply: FastifyReply): void => {
    const known = apiErrorOf(error);
    if (known === undefined) options.onFailure(error);
    const { status, body } = known ?? new ApiError(500, "internal error; see the server's log");
    void reply.status(status).type("application/json").send(body);
  };
  const app = Fastify({
    bodyLimit: BODY_BYTES_MAX,
    routerOptions: { maxParamLength: 16_384, ignoreTrailingSlash: true },
    frameworkErrors: sendError,
  });
  app.setErrorHandler(sendError);
  app.setNotFoundHandler(({ method, url }) => {
    throw new ApiError(404, `no such route: ${method} ${url.split("?")[0]}`);
  });
  for (const route of routes) {
    void app.register(async (scope) => addRoute(scope, route, callers, options));
  }
  await app.ready();
  return {
    handle: (request, response) => app.routing(request, response),
    close: () => callers.close(),
  };
}

/** Converts `/topics/{name}/configs:alter` to Fastify's syntax, in which `::` is a colon. */
function routerPath(path: string): string {
  return path.replaceAll(":", "::").replaceAll(/\{(\w+)\}/g, ":$1");
}

function addRoute(
  scope: FastifyInstance,
  route: Route,
  callers: Callers,
  options: ApiOptions,
): void {
  const parseParams = parameterParser("path", route.params ?? {});
  const parseQuery = parameterParser("query", route.query ?? {});
  if (route.streamedBody !== undefined) {
    scope.removeAllContentTypeParsers();
    scope.addContentTypeParser([...route.streamedBody], (_request, _body, done) => done(null));
  }
  const body = route.streamedBody === undefined ? route.body : undefined;
  scope.route({
    method: route.method,
    url: routerPath(route.path),
    async handler(request, reply) {
      const ended = new AbortController();
      reply.raw.once("close", () => ended.abort());
      const result = await route.handle({
        params: parseParams(request.params),
        query: parseQuery(request.query),
        body: body && validate("body", body, request.body),
        raw: request.raw,
        reply: reply.status(statusOf(route)),
        signal: ended.signal,
        baseUrl: `${request.protocol}://${request.host}`,
        callers,
      });
      if (result instanceof StreamedResponse) {
        return reply
          .headers(result.headers)
          .send(Readable.from(result.chunks, { objectMode: false }));
      }
      if (options.checksResponses === true) checkResponse(route, result);
      return reply.send(result);
    },
  });
}

function checkResponse({ id, response }: Route, result: unknown): void {
  try {
    if (response !== undefined) validate("response", response, result);
  } catch (error) {
    throw new Error(`${id}: ${(error as Error).message}`, { cause: error });
  }
}
