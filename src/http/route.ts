// HTTP routes, their responses, and path matching. Each feature defines its routes in routes/, and
// start/http-main.ts combines them.

import type { IncomingHttpHeaders, ServerResponse } from "node:http";
import { lengthOf } from "../../protocol/src/base/bytes.ts";
import type { AskNode } from "./node-link.ts";

export type HttpRequest = {
  /** Decoded values of the `:name` parameters in the route's path. */
  readonly parts: Readonly<Record<string, string>>;
  readonly query: URLSearchParams;
  readonly headers: IncomingHttpHeaders;
  /** The whole body. Empty if the route doesn't accept one. */
  readonly body: Uint8Array;
};

export type HttpResponse = {
  readonly status: number;
  /** Added to the headers that every response has. */
  readonly headers: Readonly<Record<string, string>>;
  /** An array is sent as one body, in order. */
  readonly body: string | readonly Uint8Array[];
};

export type Route = {
  readonly method: "GET" | "POST" | "PUT" | "PATCH" | "DELETE";
  /** For example `/topics/:topic`. A segment that starts with a colon matches any one segment. */
  readonly path: string;
  /** If omitted, the route accepts no body. */
  readonly bodyBytesMax?: number;
  readonly answer: (request: HttpRequest, node: AskNode) => HttpResponse | Promise<HttpResponse>;
};

export function json(status: number, value: unknown): HttpResponse {
  const headers = { "content-type": "application/json; charset=utf-8" };
  return { status, headers, body: `${JSON.stringify(value)}\n` };
}

/** Builds an error response. All errors have this shape. */
export function refusal(status: number, error: string): HttpResponse {
  return json(status, { error });
}

/** Stop browsers from caching responses, sniffing their type or framing them. */
const common = {
  "cache-control": "no-store",
  "x-content-type-options": "nosniff",
  "x-frame-options": "DENY",
};

export function send(response: ServerResponse, { status, headers, body }: HttpResponse): void {
  const parts = typeof body === "string" ? [Buffer.from(body)] : body;
  const length = { "content-length": lengthOf(parts) };
  // Close the connection instead of reading the rest of a rejected request.
  const isOver = response.req.complete ? {} : { connection: "close" };
  response.writeHead(status, { ...common, ...headers, ...length, ...isOver });
  for (const part of parts) response.write(part);
  response.end();
}

export type RouteMatch =
  | { readonly route: Route; readonly parts: Readonly<Record<string, string>> }
  /** No match. Lists the methods that the path supports, if any. */
  | { readonly methods: readonly string[] };

type Pattern = { readonly route: Route; readonly segments: readonly string[] };

export class Routes {
  readonly #patterns: readonly Pattern[];

  constructor(routes: readonly Route[]) {
    this.#patterns = routes.map((route) => ({ route, segments: route.path.split("/") }));
  }

  /** HEAD matches GET routes. */
  find(method: string, path: string): RouteMatch {
    const segments = path.split("/");
    const methods: string[] = [];
    for (const { route, segments: wanted } of this.#patterns) {
      const parts = match(wanted, segments);
      if (parts === undefined) continue;
      if (route.method === (method === "HEAD" ? "GET" : method)) return { route, parts };
      methods.push(route.method);
    }
    return { methods };
  }
}

function match(
  wanted: readonly string[],
  segments: readonly string[],
): Record<string, string> | undefined {
  if (wanted.length !== segments.length) return undefined;
  const parts: Record<string, string> = {};
  for (const [at, segment] of segments.entries()) {
    const want = wanted[at]!;
    if (!want.startsWith(":")) {
      if (want !== segment) return undefined;
      continue;
    }
    const text = decoded(segment);
    if (text === undefined || text === "") return undefined;
    parts[want.slice(1)] = text;
  }
  return parts;
}

function decoded(segment: string): string | undefined {
  try {
    return decodeURIComponent(segment);
  } catch {
    return undefined;
  }
}
