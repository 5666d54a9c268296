// The HTTP server: what it takes is bounded in number, size and time, and what is not meant for this node is
// refused before anything else is looked at.

import type { IncomingMessage, Server, ServerResponse } from "node:http";
import { createServer } from "node:http";
import { lengthOf } from "../../protocol/src/base/bytes.ts";
import type { HttpSettings } from "../config/http-config.ts";
import { isOwnName } from "./host-names.ts";
import type { AskNode } from "./node-link.ts";
import type { HttpAnswer, Route } from "./route.ts";
import { refusal, Routes } from "./route.ts";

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

const busy: HttpAnswer = refusal(503, `${RUNNING_MAX} requests are being answered: try again`);

function misdirected({ headers }: IncomingMessage): HttpAnswer {
  const host = JSON.stringify((headers.host ?? "").slice(0, 255));
  const advice = "ask by address, or add the name to gofka.http.names";
  return refusal(421, `this node does not go by the name ${host}: ${advice}`);
}

async function answer(table: Routes, request: IncomingMessage, node: AskNode): Promise<HttpAnswer> {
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

function send(response: ServerResponse, { status, headers, body }: HttpAnswer): void {
  const parts = typeof body === "string" ? [Buffer.from(body)] : body;
  const length = { "content-length": lengthOf(parts) };
  // What is left of a request that was refused is not read.
  const isOver = response.req.complete ? {} : { connection: "close" };
  response.writeHead(status, { ...common, ...headers, ...length, ...isOver });
  for (const part of parts) response.write(part);
  response.end();
}
