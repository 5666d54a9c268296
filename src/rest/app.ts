// The REST API as a request listener. The node's HTTP thread and `gofka console` own the servers,
// and check the `Host` header.

import type { IncomingMessage, ServerResponse } from "node:http";
import type { FastifyInstance, FastifyReply, FastifyRequest } from "fastify";
import Fastify from "fastify";
import type { Cluster } from "./cluster.ts";
import { ApiError, apiErrorOf, noSuchRoute } from "./errors.ts";
import type { Limits } from "./limits.ts";
import { defaultLimits } from "./limits.ts";
import { Callers } from "./login/callers.ts";
import { challengeFor } from "./login/credentials.ts";
import { serveSignInLinks } from "./login/sign-in-links.ts";
import type { Route } from "./route.ts";
import { routes } from "./routes/index.ts";
import type { ConsoleFiles } from "./serving/console-files.ts";
import { serveConsole } from "./serving/console-files.ts";
import { checkSameOrigin } from "./serving/origin.ts";
import { RouteRunner } from "./serving/route-runner.ts";
import { closeOnStall } from "./serving/stalls.ts";

export type ApiOptions = {
  readonly clusters: readonly Cluster[];
  /** Called for each error that is a bug in the server. */
  readonly onFailure: (error: unknown) => void;
  /** Called on the first request for the console. Default: no console. */
  readonly consoleFiles?: ConsoleFiles;
  /** Path under which a proxy serves the API, such as `/kafka`. The proxy may strip it. */
  readonly basePath?: string;
  /** Validates responses against their schemas. For tests. */
  readonly checksResponses?: boolean;
  /** For tests. */
  readonly limits?: Partial<Limits>;
  /** Replaces the API's routes. For tests. */
  readonly routes?: readonly Route[];
};

export type Api = {
  readonly handle: (request: IncomingMessage, response: ServerResponse) => void;
  close(): Promise<void>;
};

/** Stop browsers from caching, running, framing or embedding responses. A route can override them. */
const securityHeaders = new Map([
  ["cache-control", "no-store"],
  ["content-security-policy", "default-src 'none'; frame-ancestors 'none'"],
  ["cross-origin-resource-policy", "same-origin"],
  ["referrer-policy", "same-origin"],
  ["x-content-type-options", "nosniff"],
  ["x-frame-options", "DENY"],
]);

export async function createApi(options: ApiOptions): Promise<Api> {
  const { clusters, consoleFiles, basePath = "", checksResponses = false } = options;
  const limits = { ...defaultLimits, ...options.limits };
  const callers = new Callers(clusters, limits, basePath);
  const explain = (error: unknown): ApiError => {
    const known = apiErrorOf(error);
    if (known === undefined) options.onFailure(error);
    return known ?? new ApiError(500, "internal error; see the server's log");
  };
  const app = createRouter((error, { raw }, reply) => {
    const { status, body } = explain(error);
    if (status === 401) void reply.header("www-authenticate", challengeFor(raw));
    void reply.status(status).type("application/json").send(body);
  });
  const runner = new RouteRunner({ callers, limits, basePath, checksResponses, explain });
  for (const route of options.routes ?? routes) {
    const handler = runner.handlerOf(route);
    app.route({ method: route.method, url: routerPath(route.path), handler });
  }
  if (consoleFiles !== undefined) serveConsole(app, consoleFiles, basePath);
  serveSignInLinks(app, callers, basePath);
  await app.ready();
  return {
    handle(request, response) {
      request.url = pathBelow(basePath, request.url ?? "/");
      closeOnStall(request, response.setHeaders(securityHeaders), limits.stallMs);
      app.routing(request, response);
    },
    close: () => callers.close(),
  };
}

function createRouter(
  sendError: (error: unknown, request: FastifyRequest, reply: FastifyReply) => void,
): FastifyInstance {
  const app = Fastify({
    routerOptions: { maxParamLength: 16_384, ignoreTrailingSlash: true },
    frameworkErrors: sendError,
  });
  // Routes read their own bodies, so Fastify must leave them alone.
  const methods = ["GET", "POST", "PUT", "PATCH", "DELETE"] as const;
  for (const method of [...methods.slice(1), "OPTIONS"]) {
    app.addHttpMethod(method, { hasBody: false, overrideExisting: true });
  }
  app.addHook("onRequest", async ({ raw }) => checkSameOrigin(raw));
  app.setErrorHandler(sendError);
  app.setNotFoundHandler((request, reply) => {
    const url = request.url.split("?")[0]!;
    const allow = methods.filter((method) => app.findRoute({ method, url }) !== null).join(", ");
    if (allow === "") throw noSuchRoute(request.method, url);
    void reply.header("allow", allow);
    throw new ApiError(405, `${url} only supports ${allow}`);
  });
  return app;
}

/** Strips the base path, and the scheme and host that a request for a proxy has. */
function pathBelow(basePath: string, target: string): string {
  const path = target.replace(/^https?:\/\/[^/?]*/i, "");
  const isBelow = path.startsWith(basePath) && /^(?:[/?]|$)/.test(path.slice(basePath.length));
  const rest = isBelow ? path.slice(basePath.length) : path;
  // Confluent Server and Confluent Cloud serve v3 below /kafka.
  return (rest.startsWith("/") ? rest : `/${rest}`).replace(/^\/kafka(?=\/v3\/)/, "");
}

/** Converts `/topics/{name}/configs:alter` to Fastify's syntax, in which `::` is a colon. */
function routerPath(path: string): string {
  return path.replaceAll(":", "::").replaceAll(/\{(\w+)\}/g, ":$1");
}
