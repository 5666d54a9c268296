// Entry point of the HTTP thread, which only runs if `gofka.http.port` is set.
//
// Runs on: HTTP thread.

import type { Server } from "node:http";
import { workerData } from "node:worker_threads";
import { siblingUrl } from "../../protocol/src/adapters/sibling-url.ts";
import { need } from "../../protocol/src/base/outcome.ts";
import { wallMs } from "../../protocol/src/base/timers.ts";
import type { TlsSettings } from "../../protocol/src/base/tls-settings.ts";
import type { HttpThreadData } from "../http/server.ts";
import { serveHttp } from "../http/server.ts";
import { healthRoutes } from "../http/routes/health.ts";
import { historyRoutes } from "../http/routes/history.ts";
import { routesOfMetrics } from "../http/routes/metrics.ts";
import { shrinkHeap } from "../runtime/threads/memory-after-start.ts";

/** Returns a TLS server in front of `http`. Like a listener, it reloads replaced certificates. */
async function secure(http: Server, tls: TlsSettings) {
  const { readTls } = await import("../net/tls-material.ts");
  const { TlsAcceptor } = await import("../net/tls-server.ts");
  const acceptor = new TlsAcceptor(tls, need(readTls(tls, wallMs())), {}, "client");
  const server = acceptor.createServer({ noDelay: true }, (socket) => {
    http.emit("connection", socket);
  });
  // This event starts the HTTP server's timeouts.
  return server.once("listening", () => http.emit("listening"));
}

const data = workerData as HttpThreadData;
const routes = [...healthRoutes, ...historyRoutes, ...routesOfMetrics(data.settings, shrinkHeap)];
void serveHttp(data, { routes, secure, apiModule: siblingUrl(import.meta.url, "api-main") });
