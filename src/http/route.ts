// What may be asked over HTTP: each thing is a route. Features bring theirs along (routes/), and http-main.ts
// puts them together.

import type { IncomingHttpHeaders } from "node:http";
import type { AskNode } from "./node-link.ts";

export type HttpRequest = {
  /** What stands for `:name` in the route's path, decoded. */
  readonly parts: Readonly<Record<string, string>>;
  readonly query: URLSearchParams;
  readonly headers: IncomingHttpHeaders;
  /** Whole; empty where the route takes none. */
  readonly body: Uint8Array;
};

export type HttpResponse = {
  readonly status: number;
  /** Beside those that every answer has. */
  readonly headers: Readonly<Record<string, string>>;
  /** Several: one behind the other. */
  readonly body: string | readonly Uint8Array[];
};

export type Route = {
  readonly method: "GET" | "POST" | "PUT" | "PATCH" | "DELETE";
  /** `/topics/:topic`: a part with a colon stands for any text without a slash. */
  readonly path: string;
  /** Left out: it takes no body. */
  readonly bodyBytesMax?: number;
  readonly answer: (request: HttpRequest, node: AskNode) => HttpResponse | Promise<HttpResponse>;
};

export function json(status: number, value: unknown): HttpResponse {
  const headers = { "content-type": "application/json; charset=utf-8" };
  return { status, headers, body: `${JSON.stringify(value)}\n` };
}

/** Every refusal looks alike. */
export function refusal(status: number, error: string): HttpResponse {
  return json(status, { error });
}

export type RouteMatch =
  | { readonly route: Route; readonly parts: Readonly<Record<string, string>> }
  /** By which methods there is something under this path; none: there is nothing. */
  | { readonly methods: readonly string[] };

type Pattern = { readonly route: Route; readonly segments: readonly string[] };

export class Routes {
  readonly #patterns: readonly Pattern[];

  constructor(routes: readonly Route[]) {
    this.#patterns = routes.map((route) => ({ route, segments: route.path.split("/") }));
  }

  /** HEAD is asked as GET is. */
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
