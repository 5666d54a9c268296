// A TCP listener with optional TLS. It binds all of a host's local addresses, or fails as a whole.

import { createServer } from "node:net";
import type { Server, Socket } from "node:net";
import type { Outcome } from "../../protocol/src/base/outcome.ts";
import { success } from "../../protocol/src/base/outcome.ts";
import { setImmediate, wallMs } from "../../protocol/src/base/timers.ts";
import type { TlsSettings } from "../../protocol/src/base/tls-settings.ts";
import type { Listener, ListenerEvents, ListenOptions, SocketAddress } from "../runtime/ports.ts";
import { socketFault } from "../../protocol/src/adapters/socket-fault.ts";
import { EVERY_ADDRESS, EVERY_IPV4, listenAddresses } from "./addresses.ts";
import type { NodeTlsGate, TlsAcceptor } from "./tls-server.ts";
import { socketOptions } from "../../protocol/src/adapters/tcp.ts";

/** Connections that can wait in the kernel to be accepted. */
const BACKLOG = 511;

/** Errors for an address or address family that this machine lacks, such as disabled IPv6. */
const NOT_HERE: ReadonlySet<string | undefined> = new Set([
  "EADDRNOTAVAIL",
  "EAFNOSUPPORT",
  "EINVAL",
]);
/** A free port on one address may be taken on the next. */
const ANY_PORT_TRIES = 10;

/** `certificate` is the peer's certificate from the handshake. */
export type Accepted = (socket: Socket, certificate: Uint8Array | null) => void;

export type TcpListenerEvents = Omit<ListenerEvents, "connection"> & {
  /**
   * `gate` is set on a plaintext listener, where the first bytes may still start the nodes' TLS.
   */
  accepted(socket: Socket, certificate: Uint8Array | null, gate: NodeTlsGate | undefined): void;
  /** Called for connections that used `nodeTls`. */
  nodeAccepted?: Accepted;
};

export type TcpListenOptions = ListenOptions & {
  /** ALPN protocols. */
  readonly protocols?: readonly string[];
  /** Whether the listener is only for other nodes. */
  readonly isForNodes?: boolean;
  /** If true, the listener and its connections don't keep the process alive. */
  readonly isBackground?: boolean;
};

export class TcpListener implements Listener {
  readonly #options: TcpListenOptions;
  readonly #events: TcpListenerEvents;
  #servers: Server[] = [];
  #guard: TlsAcceptor | undefined;
  #gate: NodeTlsGate | undefined;
  #isClosed = false;

  constructor(options: TcpListenOptions, events: TcpListenerEvents) {
    this.#options = options;
    this.#events = events;
  }

  async open(): Promise<void> {
    const { port } = this.#options;
    const guarded = await this.#readTls();
    if (this.#isClosed) return;
    if (!guarded.ok) return this.#events.failed(guarded);
    for (let triesLeft = port === 0 ? ANY_PORT_TRIES : 1; ; triesLeft--) {
      try {
        const address = await this.#openAll();
        if (!this.#isClosed) this.#events.listening(address);
        return;
      } catch (error) {
        this.#closeAll();
        if (this.#isClosed) return;
        const isTaken = (error as NodeJS.ErrnoException).code === "EADDRINUSE";
        if (isTaken && triesLeft > 1) continue;
        return this.#events.failed(socketFault(error as Error));
      }
    }
  }

  close(done: () => void): void {
    this.#isClosed = true;
    this.#guard?.close();
    this.#gate?.close();
    this.#closeAll();
    setImmediate(done);
  }

  /** Loads the TLS modules only if the listener needs them. */
  async #readTls(): Promise<Outcome<unknown>> {
    const { tls, nodeTls, isForNodes = false } = this.#options;
    if (tls === undefined && nodeTls === undefined) return success(null);
    const [{ readTls }, { NodeTlsGate, TlsAcceptor }] = await Promise.all([
      import("./tls-material.ts"),
      import("./tls-server.ts"),
    ]);
    if (this.#isClosed) return success(null);
    const guardOf = (
      settings: TlsSettings,
      peerKind: "client" | "node",
      events: ConstructorParameters<typeof TlsAcceptor>[2] = this.#events,
    ): Outcome<TlsAcceptor> => {
      const read = readTls(settings, wallMs());
      return read.ok ? success(new TlsAcceptor(settings, read.value, events, peerKind)) : read;
    };
    if (nodeTls !== undefined) {
      // The listener for nodes already reports when these files are replaced.
      const { renewed: _, ...events } = this.#events;
      const guard = guardOf(nodeTls, "node", events);
      if (!guard.ok) return guard;
      const accepted: Accepted = (...args) => this.#events.nodeAccepted?.(...args);
      this.#gate = new NodeTlsGate(guard.value, socketOptions, accepted);
    }
    if (tls === undefined) return success(null);
    const guard = guardOf(tls, isForNodes ? "node" : "client");
    if (guard.ok) this.#guard = guard.value;
    else this.#gate?.close();
    return guard;
  }

  /** Frees the ports immediately. Node's close callback would wait for every connection. */
  #closeAll(): void {
    for (const server of this.#servers.splice(0)) server.close();
  }

  async #openAll(): Promise<SocketAddress> {
    const { host, port } = this.#options;
    let first: SocketAddress | undefined;
    let missing: unknown;
    for (const address of await listenAddresses(host)) {
      try {
        const opened = await this.#openAt(address, first?.port ?? port);
        first ??= opened;
      } catch (error) {
        if (!NOT_HERE.has((error as NodeJS.ErrnoException).code)) throw error;
        missing ??= error;
      }
    }
    if (first === undefined) throw missing;
    return first;
  }

  async #openAt(host: string, port: number): Promise<SocketAddress> {
    try {
      return await this.#openOne(host, port);
    } catch (error) {
      const hasNoIpv6 = NOT_HERE.has((error as NodeJS.ErrnoException).code);
      if (host !== EVERY_ADDRESS || !hasNoIpv6) throw error;
      return await this.#openOne(EVERY_IPV4, port);
    }
  }

  #openOne(host: string, port: number): Promise<SocketAddress> {
    const { backlog = BACKLOG, shared: reusePort } = this.#options;
    const server = this.#createServer();
    if (this.#options.isBackground) server.unref().on("connection", (socket) => socket.unref());
    return new Promise((resolve, reject) => {
      server.once("error", reject);
      server.listen({ host, port, backlog, reusePort }, () => {
        server.removeListener("error", reject);
        // Ignore accept errors, such as running out of descriptors. The next accept may succeed.
        server.on("error", () => {});
        if (this.#isClosed) server.close();
        else this.#servers.push(server);
        resolve(addressOf(server));
      });
    });
  }

  #createServer(): Server {
    const { protocols } = this.#options;
    if (this.#guard === undefined) {
      return createServer(socketOptions, (socket) =>
        this.#events.accepted(socket, null, this.#gate),
      );
    }
    const options = { ...socketOptions, ...(protocols && { ALPNProtocols: [...protocols] }) };
    const guarded = this.#guard.createServer(options, (socket, certificate) =>
      this.#events.accepted(socket, certificate, undefined),
    );
    return this.#gate?.before(guarded, this.#guard) ?? guarded;
  }
}

function addressOf(server: Server): SocketAddress {
  const address = server.address();
  if (address === null || typeof address === "string") return { host: "", port: 0 };
  return { host: address.address, port: address.port };
}
