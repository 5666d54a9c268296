// Other nodes come in where clients do, by a TLS of their own: with certificates of the authority for nodes, which no
// client has. Eight bytes before the handshake tell that one is meant.
//
// Loaded by the first listener that nodes come to in this way.

import { createServer } from "node:net";
import type { Server, ServerOpts, Socket } from "node:net";
import { NODE_TLS_BEGINS } from "../../protocol/src/base/node-certificate.ts";
import type { Accepted } from "./tcp-listener.ts";
import type { TlsGuard } from "./tls-server.ts";

export class NodeDoor {
  readonly #guard: TlsGuard;
  readonly #options: ServerOpts;
  /** Never listens: connections are handed to it. */
  readonly #server: Server;

  constructor(guard: TlsGuard, options: ServerOpts, accepted: Accepted) {
    this.#guard = guard;
    this.#options = options;
    this.#server = guard.createServer(options, accepted);
  }

  close(): void {
    this.#guard.close();
  }

  /** True: by the first that came it is a node's connection, and the caller's no more. */
  takes(socket: Socket, first: Uint8Array): boolean {
    const { length } = NODE_TLS_BEGINS;
    if (Buffer.compare(first.subarray(0, length), NODE_TLS_BEGINS) !== 0) return false;
    hand(socket, first.subarray(length), this.#server);
    return true;
  }

  /** A server that looks at what comes first, and has `server` do the rest for clients. */
  before(server: Server, guard: TlsGuard): Server {
    return createServer(this.#options, (socket) => {
      const silent = guard.begins(socket);
      socket.on("error", () => {});
      socket.once("data", (first: Buffer) => {
        silent.spoke();
        if (!this.takes(socket, first)) hand(socket, first, server);
      });
    });
  }
}

/** TLS begins with what has been read already. */
function hand(socket: Socket, read: Uint8Array, to: Server): void {
  socket.pause();
  if (read.length > 0) socket.unshift(read);
  to.emit("connection", socket);
}
