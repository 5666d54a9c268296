// Passes requests for the REST API and the console to a thread of their own, which starts at the
// first such request. A long scan or an exhausted heap there can't delay health checks and metrics.
//
// Runs on: HTTP thread.

import type {
  ClientRequest,
  IncomingHttpHeaders,
  IncomingMessage,
  ServerResponse,
} from "node:http";
import { Agent, request as sendRequest } from "node:http";
import type { Socket } from "node:net";
import type { TLSSocket } from "node:tls";
import type { MessagePort } from "node:worker_threads";
import { MessageChannel, Worker } from "node:worker_threads";
import { clearTimeout, setImmediate, setTimeout } from "../../protocol/src/base/timers.ts";
import type { ApiSettings } from "../config/http-config.ts";
import { PortStream } from "./port-stream.ts";
import { json, send } from "./route.ts";

/** The paths that belong to the REST API and the console. */
export const apiPaths = /^\/(?:$|(?:console|v3|kafka\/v3|topics|consumers)(?:\/|$))/;

export type ApiThreadData = { readonly settings: ApiSettings; readonly node: MessagePort };

/** A connection to the API thread, and the facts about the client's socket that it stands for. */
export type RelayedConnection = {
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
/** Time after which the relay closes an unused connection to the API thread. */
export const RELAY_IDLE_MS = 10_000;

export class ApiRelay {
  readonly #options: ApiRelayOptions;
  /**
   * The connections that have been used for the API. Each has its own agent, so a relayed connection
   * never serves two clients.
   */
  readonly #connections = new Map<Socket, Agent>();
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
    const agent = this.#agentOf(socket, { remoteAddress, localAddress, localPort }, tls);
    if (agent === undefined || this.#running >= USERS_MAX) {
      return refuse(response, 503, `the API already serves ${USERS_MAX} clients; try again later`);
    }
    try {
      const { method, url: path, headers } = request;
      const relayed = sendRequest({
        method,
        path,
        headers: endToEnd(headers),
        setHost: false,
        agent,
      });
      this.#running += 1;
      relayed.once("close", () => (this.#running -= 1));
      forward(request, response, relayed);
    } catch (error) {
      // Node's client refuses some requests that its server accepts. That must not end this thread.
      refuse(response, 400, `invalid request: ${(error as Error).message}`);
    }
  }

  /** Returns undefined for a new connection beyond the limit. */
  #agentOf(
    socket: Socket,
    addresses: RelayedConnection["addresses"],
    tls: RelayedConnection["tls"],
  ): Agent | undefined {
    const known = this.#connections.get(socket);
    if (known !== undefined || this.#connections.size >= USERS_MAX) return known;
    const agent = new Agent({ keepAlive: true, maxFreeSockets: 1, timeout: RELAY_IDLE_MS });
    agent.createConnection = () => {
      const { port1, port2: port } = new MessageChannel();
      const relayed: RelayedConnection = { port, addresses, tls };
      (this.#worker ??= this.#start()).postMessage(relayed, [port]);
      return new PortStream(port1);
    };
    this.#connections.set(socket, agent);
    socket.once("close", () => {
      this.#connections.delete(socket);
      // A pipelined request's response has no `close` event until it's that request's turn.
      agent.destroy();
    });
    return agent;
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

function tlsOf(socket: Socket | TLSSocket): RelayedConnection["tls"] {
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

function forward(request: IncomingMessage, response: ServerResponse, relayed: ClientRequest): void {
  // This has no effect on a complete exchange, whose connection is back in the agent.
  response.once("close", () => relayed.destroy());
  relayed.on("error", () => {
    if (!response.headersSent) refuse(response, 503, "the request was cut off; try again");
  });
  relayed.once("response", (answer) => {
    const { "transfer-encoding": chunked, ...own } = endToEnd(answer.headers);
    response.writeHead(answer.statusCode!, own);
    if (chunked !== undefined) flushSoon(response);
    answer.on("error", () => response.destroy());
    answer.pipe(response).once("finish", () => discardRest(request));
  });
  // The API times out stalled uploads itself, and a quiet event stream must stay open.
  response.on("timeout", () => response.writableLength > 0 && response.destroy());
  const { headers } = request;
  const hasBody = "transfer-encoding" in headers || "content-length" in headers;
  if (!hasBody) return void relayed.end();
  relayed.flushHeaders();
  request.pipe(relayed);
}

/** Sends the headers in one packet with the part of the body that has already arrived. */
function flushSoon(response: ServerResponse): void {
  const { socket } = response;
  socket?.cork();
  response.flushHeaders();
  setImmediate(() => socket?.uncork());
}

/** Closing at once would reset the connection, and the client might never see the response. */
function discardRest(request: IncomingMessage): void {
  request.unpipe().resume();
  if (request.complete || request.destroyed) return;
  const deadline = setTimeout(() => request.socket.destroy(), DISCARD_MS);
  request.once("end", () => clearTimeout(deadline));
}
