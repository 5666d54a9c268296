// The HTTP or HTTPS server of `gofka console`. Checks the `Host` header before anything else.

import { once } from "node:events";
import type { RequestListener, Server } from "node:http";
import { createServer } from "node:http";
import { createServer as createSecureServer } from "node:https";
import { errorText } from "../../../protocol/src/base/error-text.ts";
import { StartRefused } from "../../base/start-refused.ts";
import { onClientError } from "../../http/client-errors.ts";
import { isOwnName } from "../../http/server.ts";
import { ApiError } from "../../rest/errors.ts";

export type ServerPlan = {
  readonly host: string;
  /** Undefined picks the first free port from 8080. */
  readonly port: number | undefined;
  /** Host names to accept besides this machine's own. */
  readonly names: readonly string[];
  readonly tls: { readonly cert: string; readonly key: string } | undefined;
};

const FIRST_PORT = 8080;
const LAST_PORT = 8179;
const CONNECTIONS_MAX = 2_048;
const limits = {
  // Access tokens with many groups exceed the default.
  maxHeaderSize: 32_768,
  headersTimeout: 10_000,
  // A stream of records stays open for hours. The API ends uploads that stall.
  requestTimeout: 0,
  keepAliveTimeout: 65_000,
  connectionsCheckingInterval: 5_000,
};

export async function listen(plan: ServerPlan, handle: RequestListener): Promise<Server> {
  const guarded: RequestListener = (request, response) => {
    if (isOwnName(request.headers.host, plan)) return handle(request, response);
    const host = JSON.stringify(request.headers.host!.slice(0, 255));
    const { status, body } = new ApiError(
      421,
      `unknown Host header ${host}; start gofka console with --allow-host NAME`,
    );
    response.writeHead(status, { "content-type": "application/json", connection: "close" });
    response.end(JSON.stringify(body));
  };
  const server = plan.tls
    ? createSecureServer({ ...limits, ...plan.tls, handshakeTimeout: 10_000 }, guarded)
    : createServer(limits, guarded);
  server.on("clientError", onClientError);
  server.maxConnections = CONNECTIONS_MAX;
  // Without a host, Node listens on all addresses, including IPv6 if it's available.
  const host = plan.host === "::" ? undefined : plan.host;
  for (let port = plan.port ?? FIRST_PORT; ; port++) {
    try {
      await once(server.listen(port, host), "listening");
      return server;
    } catch (error) {
      const isTaken = (error as NodeJS.ErrnoException).code === "EADDRINUSE";
      if (isTaken && plan.port === undefined && port < LAST_PORT) continue;
      const reason = isTaken ? "it's in use; pick another with --port" : errorText(error);
      throw new StartRefused(`cannot listen on port ${port} of ${plan.host}: ${reason}`);
    }
  }
}
