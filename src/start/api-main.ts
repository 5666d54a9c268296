// Entry point of the API thread, which starts at the first request for the REST API or the console.
// It gets its connections from http/api-relay.ts.
//
// Runs on: API thread.

import { createServer } from "node:http";
import { parentPort, workerData } from "node:worker_threads";
import type { ApiThreadData, RelayedConnection } from "../http/api-relay.ts";
import { RELAY_IDLE_MS } from "../http/api-relay.ts";
import { NodeCluster } from "../http/api/node-cluster.ts";
import { linkToNode } from "../http/node-link.ts";
import { PortStream } from "../http/port-stream.ts";
import { createApi } from "../rest/app.ts";
import { readConsoleFiles } from "./console-files.ts";

/** Gives the stream the properties of the client's real socket. */
function socketOf({ port, addresses, tls }: RelayedConnection): PortStream {
  const raw = tls?.certificate;
  const secured = tls && {
    encrypted: true,
    authorized: raw !== undefined,
    getPeerX509Certificate: () => raw && { raw },
  };
  return Object.assign(new PortStream(port), addresses, secured);
}

async function serve({ settings, node }: ApiThreadData, parent: NonNullable<typeof parentPort>) {
  const api = await createApi({
    clusters: [new NodeCluster(settings, linkToNode(node))],
    consoleFiles: readConsoleFiles,
    onFailure: (error) => parent.postMessage(error instanceof Error ? error.stack : String(error)),
  });
  // The HTTP thread has enforced the limits, and relaying can make the headers a little longer.
  const server = createServer({ requireHostHeader: false, maxHeaderSize: 32_768 }, api.handle);
  // The relay must close an unused connection first, or it could send a request into a closed one.
  server.keepAliveTimeout = 10 * RELAY_IDLE_MS;
  parent.on("message", (relayed: RelayedConnection) =>
    server.emit("connection", socketOf(relayed)),
  );
}

void serve(workerData as ApiThreadData, parentPort!);
