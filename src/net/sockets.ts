// The real Sockets port: TCP by node:net.
//
// What the rest of the node relies on here. A chunk that was received stands in an ArrayBuffer of its
// own, so it can be cut and moved to another worker. All chunks of one `write` leave in one system call
// where the kernel takes them. A peer that ends its side ends the connection, after what was already
// written to it has left: nothing of Kafka's protocol survives half a connection.
//
// Lives on: worker thread.

import { connect as connectSocket } from "node:net";
import type { Socket, SocketConstructorOpts } from "node:net";
import { bootstrapAddress } from "../base/bootstrap-address.ts";
import { subjectOf } from "../base/distinguished-name.ts";
import { nodeIdIn } from "../base/node-certificate.ts";
import type { Fault, Outcome } from "../base/outcome.ts";
import { failure, success } from "../base/outcome.ts";
import { clearTimeout, setTimeout } from "../base/timers.ts";
import type {
  Connection,
  ConnectionEvents,
  Listener,
  ListenerEvents,
  NodeSockets,
  SocketAddress,
  Sockets,
} from "../runtime/ports.ts";
import { socketFault } from "./fault-codes.ts";
import { holdAddress } from "./held-address.ts";
import { plainAddress } from "./listen-addresses.ts";
import { machineName } from "./machine-name.ts";
import type { NodeDoor } from "./node-door.ts";
import type { TcpListenOptions } from "./tcp-listener.ts";
import { socketOptions, TcpListener } from "./tcp-listener.ts";

/** How long a peer that has ended its side may take to read what was written to it. */
const LINGER_MS = 5_000;
const NAMES_NO_NODE = "the node's certificate does not name a node";

const nothing = new Uint8Array(0);
const nobody: ConnectionEvents = { bytes: () => {}, drained: () => {}, closed: () => {} };

/** By the certificate of whoever is there. */
type Certified = Pick<Connection, "certifiedName" | "certifiedNode">;

class TcpConnection implements Connection {
  readonly remote: SocketAddress;
  readonly local: SocketAddress;
  readonly certifiedName: string | null;
  readonly certifiedNode?: number;
  /** It may turn out to be for this one. */
  private readonly door: NodeDoor | undefined;
  private readonly socket: Socket;
  private events: ConnectionEvents = nobody;
  private ended = false;
  private destroyed = false;
  private waitsToDrain = false;
  private fault: Outcome<null> = success(null);

  constructor(socket: Socket, { certifiedName, certifiedNode }: Certified = {}, door?: NodeDoor) {
    this.socket = socket;
    this.certifiedName = certifiedName ?? null;
    if (certifiedNode !== undefined) this.certifiedNode = certifiedNode;
    this.door = door;
    this.remote = { host: plainAddress(socket.remoteAddress ?? ""), port: socket.remotePort ?? 0 };
    this.local = { host: plainAddress(socket.localAddress ?? ""), port: socket.localPort ?? 0 };
    socket.on("error", (error) => (this.fault = socketFault(error)));
    socket.on("end", () => this.peerEnded());
    socket.on("close", () => this.closed());
  }

  tell(events: ConnectionEvents): void {
    this.events = events;
    const hear = (chunk: Buffer): void => {
      if (!this.destroyed) events.bytes(ownBytes(chunk));
    };
    const { socket, door } = this;
    if (door === undefined) return void socket.on("data", hear);
    socket.once("data", (first: Buffer) => {
      if (door.takes(socket, first)) return this.closed();
      socket.on("data", hear);
      hear(first);
    });
  }

  bufferedBytes(): number {
    return this.socket.writableLength;
  }

  write(chunks: readonly Uint8Array[]): void {
    const { socket } = this;
    const last = chunks.length - 1;
    if (last < 0 || this.ended || this.destroyed || !socket.writable) return;
    if (last > 0) socket.cork();
    for (const chunk of chunks) socket.write(chunk);
    if (last > 0) socket.uncork();
    if (socket.writableLength === 0) return;
    // Only what could not leave at once is worth a callback, which costs a tick of its own.
    this.waitsToDrain = true;
    socket.write(nothing, this.afterWrite);
  }

  pause(): void {
    this.socket.pause();
  }

  resume(): void {
    this.socket.resume();
  }

  end(): void {
    if (this.ended || this.destroyed) return;
    this.ended = true;
    this.socket.end();
  }

  destroy(): void {
    if (this.destroyed) return;
    this.destroyed = true;
    this.socket.destroy();
  }

  private readonly afterWrite = (): void => {
    if (!this.waitsToDrain || this.socket.writableLength > 0 || this.destroyed) return;
    this.waitsToDrain = false;
    this.events.drained();
  };

  /** Node ends our side too (allowHalfOpen is off), which waits for what is still to be written. */
  private peerEnded(): void {
    this.ended = true;
    if (this.socket.writableLength === 0) return;
    const linger = setTimeout(() => this.socket.destroy(), LINGER_MS);
    this.socket.once("close", () => clearTimeout(linger));
  }

  private closed(): void {
    this.destroyed = true;
    const { events } = this;
    this.events = nobody;
    events.closed(this.fault);
  }
}

/** Node reads into buffers of their own; should that ever change, the promise stays. */
function ownBytes(chunk: Buffer): Uint8Array {
  const whole = chunk.byteLength === chunk.buffer.byteLength;
  return whole ? new Uint8Array(chunk.buffer) : new Uint8Array(chunk);
}

function listen(options: TcpListenOptions, events: ListenerEvents): Listener {
  const present = (connection: TcpConnection): void =>
    connection.tell(events.connection(connection));
  const listener = new TcpListener(options, {
    ...events,
    accepted(socket, certificate, door) {
      const certifiedName = certificate === null ? null : subjectOf(certificate);
      present(new TcpConnection(socket, { certifiedName }, door));
    },
    nodeAccepted(socket, certificate) {
      const certifiedNode = certificate === null ? null : nodeIdIn(certificate);
      if (certifiedNode !== null) return present(new TcpConnection(socket, { certifiedNode }));
      const { remoteAddress = "", remotePort = 0 } = socket;
      events.refused?.({ host: plainAddress(remoteAddress), port: remotePort }, NAMES_NO_NODE);
      socket.destroy();
    },
  });
  void listener.open();
  return listener;
}

/** Node reads to where it is told to on plain sockets only. */
function readingTo(events: ConnectionEvents): Pick<SocketConstructorOpts, "onread"> {
  if (events.room === undefined) return {};
  const buffer = (): Uint8Array => events.room!();
  const callback = (count: number, memory: Uint8Array): boolean => {
    events.bytes(memory.subarray(0, count));
    return true;
  };
  return { onread: { buffer, callback } };
}

function connect(...[to, events, withinMs = Infinity, tls]: Parameters<Sockets["connect"]>): void {
  const reading = tls === undefined ? readingTo(events) : {};
  const socket = connectSocket({ host: to.host, port: to.port, ...socketOptions, ...reading });
  let current: Socket = socket;
  let fault: Fault = failure("timeout", `${bootstrapAddress(to)} does not answer`);
  const notOpened = (): void => {
    clearTimeout(tooLate);
    events.closed(fault);
  };
  const refused = (error: Error): void => void (fault = socketFault(error));
  const tooLate = withinMs === Infinity ? undefined : setTimeout(() => current.destroy(), withinMs);
  const listen = (): void => {
    current.once("close", notOpened);
    current.once("error", refused);
  };
  const leave = (): void => {
    current.removeListener("close", notOpened);
    current.removeListener("error", refused);
  };
  const opened = (certified?: Certified): void => {
    clearTimeout(tooLate);
    leave();
    const connection = new TcpConnection(current, certified);
    events.opened(connection);
    connection.tell(events);
  };
  listen();
  if (tls === undefined) return void socket.once("connect", () => opened());
  socket.once("connect", () => {
    void import("./tls-dial.ts").then(({ secure, nodeThere }) => {
      if (socket.destroyed) return;
      leave();
      const secured = secure(socket, to.host, tls);
      if (!secured.ok) {
        fault = secured;
        listen();
        return void socket.destroy();
      }
      const answers = secured.value;
      current = answers;
      listen();
      current.once("secureConnect", () => opened(nodeThere(answers, tls)));
    });
  });
}

export const tcpSockets: NodeSockets = { listen, connect, hold: holdAddress, machineName };

/** Its listeners and their connections don't keep the process alive. */
export const backgroundSockets: NodeSockets = {
  ...tcpSockets,
  listen: (options, events) => listen({ ...options, isBackground: true }, events),
};
