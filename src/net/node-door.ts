// Lets other nodes connect on a client port with their own TLS, using certificates from the node
// CA. An eight-byte prefix before the handshake identifies those connections.

import { createServer } from "node:net";
import type { Server, ServerOpts, Socket } from "node:net";
import { NODE_TLS_BEGINS } from "../../protocol/src/base/node-certificate.ts";
import type { Accepted } from "./tcp-listener.ts";
import type { TlsGuard } from "./tls-server.ts";

export class NodeDoor {
  readonly #guard: TlsGuard;
  readonly #options: ServerOpts;
  /** Never listens. Connections are handed to it. */
  readonly #server: Server;

  constructor(guard: TlsGuard, options: ServerOpts, accepted: Accepted) {
    this.#guard = guard;
    this.#options = options;
    this.#server = guard.createServer(options, accepted);
  }

  close(): void {
    this.#guard.close();
  }

  /** Takes over the socket and returns true if its first bytes are the node prefix. */
  takes(socket: Socket, first: Uint8Array): boolean {
    const { length } = NODE_TLS_BEGINS;
    if (Buffer.compare(first.subarray(0, length), NODE_TLS_BEGINS) !== 0) return false;
    hand(socket, first.subarray(length), this.#server);
    return true;
  }

  /**
   * Returns a server that checks each connection's first bytes, and passes clients on to `server`.
   */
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

/** Hands a socket to a TLS server, along with the bytes already read. */
function hand(socket: Socket, read: Uint8Array, to: Server): void {
  socket.pause();
  if (read.length > 0) socket.unshift(read);
  to.emit("connection", socket);
}
