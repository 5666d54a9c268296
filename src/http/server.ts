// The HTTP server, which runs on its own thread. It limits the number, size and duration of
// requests, and checks the `Host` header before anything else.

import type { IncomingMessage, Server, ServerResponse } from "node:http";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { isIP } from "node:net";
import { hostname } from "node:os";
import type { MessagePort } from "node:worker_threads";
import { lengthOf } from "../../protocol/src/base/bytes.ts";
import { errorText } from "../../protocol/src/base/error-text.ts";
import type { HttpSettings } from "../config/monitoring-config.ts";
import type { AskNode } from "./node-link.ts";
import { linkToNode } from "./node-link.ts";
import type { HttpResponse, Route } from "./route.ts";
import { refusal, Routes } from "./route.ts";

export type HttpThreadData = {
  readonly settings: HttpSettings;
  readonly node: MessagePort;
  readonly news: MessagePort;
};

/** Status messages to the main thread. */
export type HttpStatus =
  | { readonly news: "listening"; readonly port: number }
  | { readonly news: "cannotListen"; readonly reason: string }
  | { readonly news: "failed"; readonly error: string };

export function serveHttp(data: HttpThreadData, routes: readonly Route[]): void {
  const { settings, node, news } = data;
  const notify = (what: HttpStatus): void => news.postMessage(what);
  const server = httpServer(settings, routes, linkToNode(node), (error) => {
    const text = error instanceof Error ? (error.stack ?? error.message) : String(error);
    notify({ news: "failed", error: text });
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
/** Maximum concurrent requests. */
const RUNNING_MAX = 64;
const limits = {
  maxHeaderSize: 16_384,
  headersTimeout: 10_000,
  requestTimeout: 30_000,
  keepAliveTimeout: 65_000,
  connectionsCheckingInterval: 5_000,
};

/** Idle timeout for sockets. A client that stops reading would keep its response in memory. */
const SILENT_MS = 60_000;

/** Stop browsers from caching responses, sniffing their type or framing them. */
const common = {
  "cache-control": "no-store",
  "x-content-type-options": "nosniff",
  "x-frame-options": "DENY",
};

export function httpServer(
  settings: HttpSettings,
  routes: readonly Route[],
  node: AskNode,
  failed: (error: unknown) => void,
  silentMs = SILENT_MS,
): Server {
  const table = new Routes(routes);
  let running = 0;
  const server = createServer(limits, (request, response) => {
    // The client may disconnect at any time.
    response.on("error", () => {});
    request.on("error", () => {});
    if (!isOwnName(request.headers.host, settings)) return send(response, misdirected(request));
    if (running >= RUNNING_MAX) return send(response, busy);
    running += 1;
    void answer(table, request, node)
      .catch((error: unknown) => {
        failed(error);
        return refusal(500, "internal error; see the node's log for details");
      })
      .then((ready) => send(response, ready))
      .finally(() => (running -= 1));
  });
  server.maxConnections = CONNECTIONS_MAX;
  server.setTimeout(silentMs);
  return server;
}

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
  request: IncomingMessage,
  node: AskNode,
): Promise<HttpResponse> {
  const url = URL.parse(request.url ?? "", "http://node");
  if (url === null) return refusal(400, "invalid request path");
  const found = table.find(request.method ?? "", url.pathname);
  if ("methods" in found) {
    if (found.methods.length === 0) return refusal(404, `no such endpoint: ${url.pathname}`);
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

function send(response: ServerResponse, { status, headers, body }: HttpResponse): void {
  const parts = typeof body === "string" ? [Buffer.from(body)] : body;
  const length = { "content-length": lengthOf(parts) };
  // Close the connection instead of reading the rest of a rejected request.
  const isOver = response.req.complete ? {} : { connection: "close" };
  response.writeHead(status, { ...common, ...headers, ...length, ...isOver });
  for (const part of parts) response.write(part);
  response.end();
}

// ------------------------------------------------------------ the Host header
//
// Protects against DNS rebinding: a malicious site can point its own name at this machine's address
// and read the responses, but its name shows up in `Host`.

function isLoopback(host: string): boolean {
  return /^(localhost|127(\.\d+){3}|::1)$/i.test(host);
}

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
