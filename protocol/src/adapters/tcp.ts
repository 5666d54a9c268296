// TCP connections over node:net, and the real Dialer port.
//
// - Each received chunk has its own ArrayBuffer, so it can be transferred to another worker.
// - All chunks of one `write` go out in one system call if the kernel accepts them.
// - If the peer ends its side, the connection closes after pending writes. Kafka's protocol has no
//   use for a half-open connection.

import { connect as connectSocket } from "node:net";
import type { Socket, SocketConstructorOpts } from "node:net";
import { bootstrapAddress } from "../base/bootstrap-address.ts";
import type { Fault, Outcome } from "../base/outcome.ts";
import { failure, success } from "../base/outcome.ts";
import { clearTimeout, setImmediate, setTimeout } from "../base/timers.ts";
import type { Connection, ConnectionEvents, Dialer, OpenSocket, SocketAddress } from "../ports.ts";
import { socketFault } from "./socket-fault.ts";

/** How long a peer that has ended its side may take to read the pending writes. */
const LINGER_MS = 5_000;

const nothing = new Uint8Array(0);
const noEvents: ConnectionEvents = { bytes: () => {}, drained: () => {}, closed: () => {} };

/** The peer's identity, according to its certificate. */
type Certified = Pick<Connection, "certifiedName" | "certifiedNode">;

export const socketOptions = { noDelay: true, keepAlive: true, keepAliveInitialDelay: 60_000 };

const MAPPED_IPV4 = /^::ffff:(?=\d+\.\d+\.\d+\.\d+$)/i;

/** Returns the IPv4 form of an IPv4-mapped address, as a dual-stack socket reports it. */
export function plainAddress(address: string): string {
  return address.replace(MAPPED_IPV4, "");
}

/** Inspects a connection's first bytes, and returns true if it has taken the socket over. */
type Interceptor = { takes(socket: Socket, first: Uint8Array): boolean };

export class TcpConnection implements Connection {
  readonly remote: SocketAddress;
  readonly local: SocketAddress;
  readonly certifiedName: string | null;
  readonly certifiedNode?: number;
  private readonly interceptor: Interceptor | undefined;
  private readonly socket: Socket;
  private events: ConnectionEvents = noEvents;
  private ended = false;
  private destroyed = false;
  private waitsToDrain = false;
  private fault: Outcome<null> = success(null);

  constructor(
    socket: Socket,
    { certifiedName, certifiedNode }: Certified = {},
    interceptor?: Interceptor,
  ) {
    this.socket = socket;
    this.certifiedName = certifiedName ?? null;
    if (certifiedNode !== undefined) this.certifiedNode = certifiedNode;
    this.interceptor = interceptor;
    this.remote = { host: plainAddress(socket.remoteAddress ?? ""), port: socket.remotePort ?? 0 };
    this.local = { host: plainAddress(socket.localAddress ?? ""), port: socket.localPort ?? 0 };
    socket.on("error", (error) => (this.fault = socketFault(error)));
    socket.on("end", () => this.peerEnded());
    socket.on("close", () => this.closed());
  }

  attach(events: ConnectionEvents): void {
    this.events = events;
    const onData = (chunk: Buffer): void => {
      if (!this.destroyed) events.bytes(ownBytes(chunk));
    };
    const { socket, interceptor } = this;
    if (interceptor === undefined) return void socket.on("data", onData);
    socket.once("data", (first: Buffer) => {
      if (interceptor.takes(socket, first)) return this.closed();
      socket.on("data", onData);
      onData(first);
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
    // A callback costs an extra tick, so only register one if the write was buffered.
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

  /** With `allowHalfOpen` off, Node ends our side too, but waits for the pending writes. */
  private peerEnded(): void {
    this.ended = true;
    if (this.socket.writableLength === 0) return;
    const linger = setTimeout(() => this.socket.destroy(), LINGER_MS);
    this.socket.once("close", () => clearTimeout(linger));
  }

  private closed(): void {
    this.destroyed = true;
    const { events } = this;
    this.events = noEvents;
    events.closed(this.fault);
  }
}

/** Node gives each chunk its own buffer today. This copies the chunk if that ever changes. */
function ownBytes(chunk: Buffer): Uint8Array {
  const whole = chunk.byteLength === chunk.buffer.byteLength;
  return whole ? new Uint8Array(chunk.buffer) : new Uint8Array(chunk);
}

/** Node supports reading into a caller's buffer on plain sockets only. */
function readingTo(events: ConnectionEvents): Pick<SocketConstructorOpts, "onread"> {
  if (events.room === undefined) return {};
  const buffer = (): Uint8Array => events.room!();
  const callback = (count: number, memory: Uint8Array): boolean => {
    events.bytes(memory.subarray(0, count));
    return true;
  };
  return { onread: { buffer, callback } };
}

function connect(...[to, events, withinMs = Infinity, tls]: Parameters<Dialer["connect"]>): void {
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
    connection.attach(events);
  };
  listen();
  if (tls === undefined) return void socket.once("connect", () => opened());
  socket.once("connect", () => {
    void import("./tls-dial.ts").then(({ secure, peerNode }) => {
      if (socket.destroyed) return;
      leave();
      const secured = secure(socket, to.host, tls);
      if (!secured.ok) {
        fault = secured;
        listen();
        return void socket.destroy();
      }
      const tlsSocket = secured.value;
      current = tlsSocket;
      listen();
      current.once("secureConnect", () => opened(peerNode(tlsSocket, tls)));
    });
  });
}

/** The caller's own timeout applies, and `open` is responsible for TLS. */
function through(open: OpenSocket): Dialer {
  return {
    connect(to, events) {
      let socket: Socket | undefined;
      let fault = failure("ECONNREFUSED", `the socket to ${bootstrapAddress(to)} closed`);
      const refused = (error: Error): void => void (fault = socketFault(error));
      const notOpened = (): void => events.closed(fault);
      const opened = (): void => {
        if (socket?.destroyed !== false) return;
        socket.off("error", refused).off("close", notOpened);
        const connection = new TcpConnection(socket);
        events.opened(connection);
        connection.attach(events);
      };
      try {
        socket = open(to, () => void setImmediate(opened)) as Socket;
        socket.on("error", refused).once("close", notOpened);
      } catch (error) {
        fault = failure("refused", `the socket factory failed: ${String(error)}`);
        setImmediate(notOpened);
      }
    },
  };
}

export const tcpDialer: Dialer = { connect, through };
