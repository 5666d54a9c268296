// Listens, and tells the main thread where, or why not.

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

/** What the thread tells by itself. */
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
  // Without a host Node takes all addresses, those of IPv6 too where there are any.
  const host = settings.host === "::" ? undefined : settings.host;
  server.listen(settings.port, host, () => {
    const { port } = server.address() as AddressInfo;
    notify({ news: "listening", port });
  });
}

// The HTTP server: what it takes is bounded in number, size and time, and what is not meant for this node is
// refused before anything else is looked at.

const CONNECTIONS_MAX = 256;
/** Requests that are being answered at once. */
const RUNNING_MAX = 64;
const limits = {
  maxHeaderSize: 16_384,
  headersTimeout: 10_000,
  requestTimeout: 30_000,
  keepAliveTimeout: 65_000,
  connectionsCheckingInterval: 5_000,
};

/** Who takes nothing of an answer for so long has gone, or stands still; it would keep the answer in memory. */
const SILENT_MS = 60_000;

/** No browser is to keep an answer, or to take it for something else than it says. */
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
    // Whoever asks may leave at any time.
    response.on("error", () => {});
    request.on("error", () => {});
    if (!isOwnName(request.headers.host, settings)) return send(response, misdirected(request));
    if (running >= RUNNING_MAX) return send(response, busy);
    running += 1;
    void answer(table, request, node)
      .catch((error: unknown) => {
        failed(error);
        return refusal(500, "an error in Gofka, which its log tells more of");
      })
      .then((ready) => send(response, ready))
      .finally(() => (running -= 1));
  });
  server.maxConnections = CONNECTIONS_MAX;
  server.setTimeout(silentMs);
  return server;
}

const busy: HttpResponse = refusal(503, `${RUNNING_MAX} requests are being answered: try again`);

function misdirected({ headers }: IncomingMessage): HttpResponse {
  const host = JSON.stringify((headers.host ?? "").slice(0, 255));
  const advice = "ask by address, or add the name to gofka.http.names";
  return refusal(421, `this node does not go by the name ${host}: ${advice}`);
}

async function answer(
  table: Routes,
  request: IncomingMessage,
  node: AskNode,
): Promise<HttpResponse> {
  const url = URL.parse(request.url ?? "", "http://node");
  if (url === null) return refusal(400, "the path cannot be read");
  const found = table.find(request.method ?? "", url.pathname);
  if ("methods" in found) {
    if (found.methods.length === 0) return refusal(404, `there is nothing at ${url.pathname}`);
    const allow = found.methods.join(", ");
    const refused = refusal(405, `${url.pathname} is asked by ${allow}`);
    return { ...refused, headers: { ...refused.headers, allow } };
  }
  const { route, parts } = found;
  const bytesMax = route.bodyBytesMax ?? 0;
  const body = await bodyOf(request, bytesMax);
  if (body === undefined) return refusal(413, `a request may have ${bytesMax} bytes here`);
  return await route.answer(
    { parts, query: url.searchParams, headers: request.headers, body },
    node,
  );
}

/** undefined: it is longer than that. */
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
  // What is left of a request that was refused is not read.
  const isOver = response.req.complete ? {} : { connection: "close" };
  response.writeHead(status, { ...common, ...headers, ...length, ...isOver });
  for (const part of parts) response.write(part);
  response.end();
}

// Whether a request is meant for this node, by its header `Host`. A page of a foreign site may have its name
// resolved to this machine's address, and then ask as if the answers were its own; the name gives it away.

function isLoopback(host: string): boolean {
  return /^(localhost|127(\.\d+){3}|::1)$/i.test(host);
}

/**
 * No site has an address for its name, so those are believed wherever others may reach the node at all. Who names nobody is no
 * browser: load balancers ask so, by HTTP/1.0.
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

/** Without port and brackets. The port may be another one, where somebody forwards it. */
function hostOf(header: string): string | undefined {
  const found = /^(?:\[([\da-f:.]+)\]|([^:[\]]+))(?::\d{1,5})?$/i.exec(header);
  return found?.[1] ?? found?.[2];
}

function sameName(one: string, other: string): boolean {
  return one.replace(/\.$/, "").toLowerCase() === other.toLowerCase();
}
