// Passes requests for the REST API and the console to a thread of their own, which starts at the
// first such request. A long scan or an exhausted heap there can't delay health checks and metrics.
//
// Runs on: HTTP thread.

import type { IncomingHttpHeaders, IncomingMessage, ServerResponse } from "node:http";
import { request as sendRequest } from "node:http";
import type { Socket } from "node:net";
import { pipeline } from "node:stream";
import type { TLSSocket } from "node:tls";
import type { MessagePort } from "node:worker_threads";
import { MessageChannel, Worker } from "node:worker_threads";
import { clearTimeout, setTimeout } from "../../protocol/src/base/timers.ts";
import type { ApiSettings } from "../config/http-config.ts";
import { PortStream } from "./port-stream.ts";
import { json, send } from "./route.ts";

/** The paths that belong to the REST API and the console. */
export const apiPaths = /^\/(?:$|(?:console|v3|kafka\/v3|topics|consumers)(?:\/|$))/;

export type ApiThreadData = { readonly settings: ApiSettings; readonly node: MessagePort };

/** One request for the API thread, and the facts about the socket that it arrived on. */
export type RelayedRequest = {
  readonly port: MessagePort;
  readonly addresses: Pick<Socket, "remoteAddress" | "localAddress" | "localPort">;
  /** Undefined for plain HTTP. `certificate` is the client's, if it has been verified. */
  readonly tls: { readonly certificate: Uint8Array | undefined } | undefined;
};

export type ApiRelayOptions = {
  /** URL of api-main.ts. */
  readonly module: string;
  readonly settings: ApiSettings;
  /** Returns a new port for the thread's queries to the node. */
  readonly newLink: () => MessagePort;
  readonly failed: (error: unknown) => void;
};

/** Heap limit. Exceeding it kills only the API thread, and the next request starts another. */
const MEMORY_MIB = 1_024;
/** Limit for the API's connections, and for its concurrent requests. */
const USERS_MAX = 512;
/** Time for which the rest of a rejected upload is discarded. */
const DISCARD_MS = 5_000;

export class ApiRelay {
  readonly #options: ApiRelayOptions;
  /** The connections that have been used for the API, with their running requests. */
  readonly #connections = new Map<Socket, Set<PortStream>>();
  #running = 0;
  #worker: Worker | undefined;

  constructor(options: ApiRelayOptions) {
    this.#options = options;
  }

  get connections(): number {
    return this.#connections.size;
  }

  handle(request: IncomingMessage, response: ServerResponse): void {
    const { socket } = request;
    const { remoteAddress, localAddress = "", localPort = 0 } = socket;
    // A connection that has been reset has no address, so an ACL that denies its host would miss it.
    if (remoteAddress === undefined) return void socket.destroy();
    const tls = tlsOf(socket);
    if (this.#options.settings.needsCertificate && tls?.certificate === undefined) {
      return refuse(response, 403, "this node requires a client certificate as well as a login");
    }
    const streams = this.#streamsOf(socket);
    if (streams === undefined || this.#running >= USERS_MAX) {
      return refuse(response, 503, `the API already serves ${USERS_MAX} clients; try again later`);
    }
    const { port1, port2: port } = new MessageChannel();
    const relayed = { port, addresses: { remoteAddress, localAddress, localPort }, tls };
    (this.#worker ??= this.#start()).postMessage(relayed satisfies RelayedRequest, [port]);
    const stream = new PortStream(port1);
    this.#running += 1;
    streams.add(stream);
    stream.once("close", () => {
      this.#running -= 1;
      streams.delete(stream);
    });
    response.once("close", () => stream.destroy());
    try {
      forward(request, response, stream);
    } catch (error) {
      // Node's client refuses some requests that its server accepts. That must not end this thread.
      refuse(response, 400, `invalid request: ${(error as Error).message}`);
    }
  }

  /** Returns undefined for a new connection beyond the limit. */
  #streamsOf(socket: Socket): Set<PortStream> | undefined {
    const known = this.#connections.get(socket);
    if (known !== undefined || this.#connections.size >= USERS_MAX) return known;
    const streams = new Set<PortStream>();
    this.#connections.set(socket, streams);
    socket.once("close", () => {
      this.#connections.delete(socket);
      // A pipelined request's response has no `close` event until it's that request's turn.
      for (const stream of streams) stream.destroy();
    });
    return streams;
  }

  #start(): Worker {
    const { module, settings, newLink, failed } = this.#options;
    const node = newLink();
    const worker = new Worker(new URL(module), {
      name: "gofka-api",
      workerData: { settings, node } satisfies ApiThreadData,
      transferList: [node],
      resourceLimits: { maxOldGenerationSizeMb: MEMORY_MIB },
    });
    const ended = (): void => {
      if (this.#worker === worker) this.#worker = undefined;
    };
    return worker.on("message", failed).on("error", failed).on("error", ended).on("exit", ended);
  }
}

function tlsOf(socket: Socket | TLSSocket): RelayedRequest["tls"] {
  if (!("encrypted" in socket)) return undefined;
  return { certificate: socket.authorized ? socket.getPeerCertificate().raw : undefined };
}

function refuse(response: ServerResponse, status: number, message: string): void {
  response.shouldKeepAlive = false;
  send(response, json(status, { error_code: status, message }));
}

/** Removes the headers that apply to one connection only. */
function endToEnd(headers: IncomingHttpHeaders): IncomingHttpHeaders {
  const names = ["connection", "keep-alive", "upgrade", "expect"];
  return Object.fromEntries(Object.entries(headers).filter(([name]) => !names.includes(name)));
}

function forward(request: IncomingMessage, response: ServerResponse, stream: PortStream): void {
  const { method, url: path, headers } = request;
  const relayed = sendRequest({
    ...{ method, path, headers: endToEnd(headers), setHost: false },
    createConnection: () => stream,
  });
  relayed.on("error", () => {
    if (!response.headersSent) refuse(response, 503, "the request was cut off; try again");
  });
  relayed.once("response", (answer) => {
    const { "transfer-encoding": chunked, ...own } = endToEnd(answer.headers);
    response.writeHead(answer.statusCode!, own);
    if (chunked !== undefined) response.flushHeaders();
    pipeline(answer, response, () => discardRest(request));
  });
  // The API times out stalled uploads itself, and a quiet event stream must stay open.
  response.on("timeout", () => response.writableLength > 0 && response.destroy());
  const hasBody = "transfer-encoding" in headers || "content-length" in headers;
  if (!hasBody) return void relayed.end();
  relayed.flushHeaders();
  request.pipe(relayed);
}

/** Closing at once would reset the connection, and the client might never see the response. */
function discardRest(request: IncomingMessage): void {
  request.unpipe().resume();
  if (request.complete || request.destroyed) return;
  const deadline = setTimeout(() => request.socket.destroy(), DISCARD_MS);
  request.once("end", () => clearTimeout(deadline));
}
