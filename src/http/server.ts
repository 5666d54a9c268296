// The HTTP server, which runs on its own thread. It limits the number, size and duration of
// requests, and checks the `Host` header before anything else.

import type { IncomingMessage, Server, ServerResponse } from "node:http";
import { createServer } from "node:http";
import type { AddressInfo, Server as TcpServer } from "node:net";
import { isIP } from "node:net";
import { hostname } from "node:os";
import type { MessagePort } from "node:worker_threads";
import { MessageChannel } from "node:worker_threads";
import { errorText } from "../../protocol/src/base/error-text.ts";
import { clearTimeout, setTimeout } from "../../protocol/src/base/timers.ts";
import type { TlsSettings } from "../../protocol/src/base/tls-settings.ts";
import { isLoopback } from "../base/loopback.ts";
import type { HttpSettings } from "../config/http-config.ts";
import { apiPaths, ApiRelay } from "./api-relay.ts";
import { onClientError } from "./client-errors.ts";
import type { AskNode } from "./node-link.ts";
import { linkToNode } from "./node-link.ts";
import type { HttpResponse, Route } from "./route.ts";
import { refusal, Routes, send } from "./route.ts";

export type HttpThreadData = {
  readonly settings: HttpSettings;
  readonly node: MessagePort;
  readonly news: MessagePort;
};

/** Status messages to the main thread. */
export type HttpStatus =
  | { readonly news: "listening"; readonly port: number }
  | { readonly news: "cannotListen"; readonly reason: string }
  /** `link` carries the API thread's queries, and closes when that thread ends. */
  | { readonly news: "apiStarted"; readonly link: MessagePort }
  | { readonly news: "failed"; readonly error: string };

export type HttpParts = {
  readonly routes: readonly Route[];
  /** URL of api-main.ts. */
  readonly apiModule: string;
  /** Returns a TLS server that hands its connections to `http`. */
  readonly secure: (http: Server, tls: TlsSettings) => Promise<TcpServer>;
};

export async function serveHttp(data: HttpThreadData, parts: HttpParts): Promise<void> {
  const { settings, node, news } = data;
  const notify = (what: HttpStatus): void => news.postMessage(what);
  const failed = (error: unknown): void => {
    const text = error instanceof Error ? (error.stack ?? error.message) : String(error);
    notify({ news: "failed", error: text });
  };
  const newLink = (): MessagePort => {
    const { port1, port2 } = new MessageChannel();
    news.postMessage({ news: "apiStarted", link: port1 } satisfies HttpStatus, [port1]);
    return port2;
  };
  const api =
    settings.api === null
      ? undefined
      : new ApiRelay({ module: parts.apiModule, settings: settings.api, newLink, failed });
  const http = httpServer(settings, parts.routes, linkToNode(node), failed, SILENT_MS, api);
  const server = settings.tls === null ? http : await parts.secure(http, settings.tls);
  // The API's connections have a limit of their own, so open consoles can't lock out health checks.
  Object.defineProperty(server, "maxConnections", {
    get: () => CONNECTIONS_MAX + (api?.connections ?? 0),
  });
  server.on("error", (error) => notify({ news: "cannotListen", reason: errorText(error) }));
  // Without a host, Node listens on all addresses, including IPv6 if it's available.
  const host = settings.host === "::" ? undefined : settings.host;
  server.listen(settings.port, host, () => {
    const { port } = server.address() as AddressInfo;
    notify({ news: "listening", port });
  });
}

// ------------------------------------------------------------ handling requests

const CONNECTIONS_MAX = 256;
/** Maximum concurrent requests, not counting those for the API. */
const RUNNING_MAX = 64;
const BODY_WITHIN_MS = 30_000;
const limits = {
  maxHeaderSize: 16_384,
  headersTimeout: 10_000,
  // An upload to the API may take hours. `answer` has a deadline of its own.
  requestTimeout: 0,
  keepAliveTimeout: 65_000,
  connectionsCheckingInterval: 5_000,
};

/** Idle timeout for sockets. A client that stops reading would keep its response in memory. */
const SILENT_MS = 60_000;

export function httpServer(
  settings: Pick<HttpSettings, "host" | "names">,
  routes: readonly Route[],
  node: AskNode,
  failed: (error: unknown) => void,
  silentMs = SILENT_MS,
  api?: ApiRelay,
): Server {
  const table = new Routes(routes);
  let running = 0;
  const server = createServer(limits, (request, response) => {
    // The client may disconnect at any time.
    response.on("error", () => {});
    request.on("error", () => {});
    if (!isOwnName(request.headers.host, settings)) return send(response, misdirected(request));
    const url = URL.parse(request.url ?? "", "http://node");
    if (api !== undefined && apiPaths.test(url?.pathname ?? ""))
      return api.handle(request, response);
    if (running >= RUNNING_MAX) return send(response, busy);
    running += 1;
    const deadline = setTimeout(() => request.complete || cutOff(response), BODY_WITHIN_MS);
    void answer(table, url, request, node)
      .catch((error: unknown) => {
        failed(error);
        return refusal(500, "internal error; see the node's log for details");
      })
      .then((ready) => send(response, ready))
      .finally(() => {
        clearTimeout(deadline);
        running -= 1;
      });
  });
  server.setTimeout(silentMs);
  if (api !== undefined) server.on("clientError", onClientError);
  return server;
}

/** Responds as Node does for its own `requestTimeout`. */
function cutOff({ req: { socket } }: ServerResponse): void {
  socket.write("HTTP/1.1 408 Request Timeout\r\nConnection: close\r\n\r\n");
  socket.destroy();
}

const API_IS_OFF = "the REST API and the console are off; set gofka.http.api=true to serve them";

const busy: HttpResponse = refusal(
  503,
  `${RUNNING_MAX} requests are already in progress; try again later`,
);

function misdirected({ headers }: IncomingMessage): HttpResponse {
  const host = JSON.stringify((headers.host ?? "").slice(0, 255));
  const advice = "use an IP address, or add the name to gofka.http.names";
  return refusal(421, `unknown Host header ${host}; ${advice}`);
}

async function answer(
  table: Routes,
  url: URL | null,
  request: IncomingMessage,
  node: AskNode,
): Promise<HttpResponse> {
  if (url === null) return refusal(400, "invalid request path");
  const found = table.find(request.method ?? "", url.pathname);
  if ("methods" in found) {
    const advice = apiPaths.test(url.pathname) ? `; ${API_IS_OFF}` : "";
    const unknown = `no such endpoint: ${url.pathname}${advice}`;
    if (found.methods.length === 0) return refusal(404, unknown);
    const allow = found.methods.join(", ");
    const refused = refusal(405, `${url.pathname} only supports ${allow}`);
    return { ...refused, headers: { ...refused.headers, allow } };
  }
  const { route, parts } = found;
  const bytesMax = route.bodyBytesMax ?? 0;
  const body = await bodyOf(request, bytesMax);
  if (body === undefined)
    return refusal(413, `the request body is larger than the limit of ${bytesMax} bytes`);
  return await route.answer(
    { parts, query: url.searchParams, headers: request.headers, body },
    node,
  );
}

/** Returns undefined if the body is longer than `bytesMax`. */
async function bodyOf(request: IncomingMessage, bytesMax: number): Promise<Buffer | undefined> {
  if (Number(request.headers["content-length"] ?? 0) > bytesMax) return undefined;
  const chunks: Buffer[] = [];
  let length = 0;
  for await (const chunk of request as AsyncIterable<Buffer>) {
    length += chunk.length;
    if (length > bytesMax) return undefined;
    chunks.push(chunk);
  }
  return Buffer.concat(chunks);
}

// ------------------------------------------------------------ the Host header
//
// Protects against DNS rebinding: a malicious site can point its own name at this machine's address
// and read the responses, but its name shows up in `Host`.

/**
 * IP addresses can't be rebound, so they are accepted unless the server is bound to loopback.
 * Requests without `Host` come from HTTP/1.0 load balancers, never from browsers.
 */
export function isOwnName(
  header: string | undefined,
  { host: bound, names }: Pick<HttpSettings, "host" | "names">,
): boolean {
  if (header === undefined) return true;
  const host = hostOf(header);
  if (host === undefined) return false;
  if (isLoopback(host) || sameName(host, bound)) return true;
  if (isIP(host) !== 0) return !isLoopback(bound);
  return [hostname(), ...names].some((name) => sameName(host, name));
}

/** Strips the port and brackets. The port isn't checked, because it may be forwarded. */
function hostOf(header: string): string | undefined {
  const found = /^(?:\[([\da-f:.]+)\]|([^:[\]]+))(?::\d{1,5})?$/i.exec(header);
  return found?.[1] ?? found?.[2];
}

function sameName(one: string, other: string): boolean {
  return one.replace(/\.$/, "").toLowerCase() === other.toLowerCase();
}
