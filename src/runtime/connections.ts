// Manages a worker's sockets for the actors that own them. Executes their commands, and delivers
// socket events to them as messages.

import { joined } from "../../protocol/src/base/bytes.ts";
import type { Outcome } from "../../protocol/src/base/outcome.ts";
import { success } from "../../protocol/src/base/outcome.ts";
import type { Lease } from "../base/lease.ts";
import { release } from "../base/lease.ts";
import type { SocketCommand } from "./actor.ts";
import type { Cell } from "./cell.ts";
import { hasBulkPrefix, BULK_PREFIX } from "./peers/bulk-stream.ts";
import type { Clock, Connection, ConnectionEvents, Listener, TimerHandle } from "./ports.ts";
import type { Worker } from "./worker.ts";

type Owned<T> = { readonly owner: Cell; readonly value: T };
type OwnedConnection = Owned<Connection> & {
  /** Leases of pending writes. */
  readonly leaving: Lease[];
  readonly sniffer: ConnectionSniffer;
};

/** Maximum rejected connections waiting to be identified. Beyond it, they're closed immediately. */
const REJECTED_MAX = 16;

const nothing = new Uint8Array(0);

export class Connections {
  private readonly worker: Worker;
  private readonly connections = new Map<number, OwnedConnection>();
  private readonly listeners = new Map<string, Owned<Listener>>();
  private nextId = 1;
  private rejected = 0;

  constructor(worker: Worker) {
    this.worker = worker;
  }

  carryOut(owner: Cell, command: SocketCommand): void {
    switch (command.do) {
      case "listen":
        this.listen(owner, command);
        return;
      case "unlisten":
        this.listeners.get(command.listener)?.value.close(() => {});
        this.listeners.delete(command.listener);
        return;
      case "write":
        this.write(owner, command);
        return;
      case "pause":
      case "resume":
      case "end":
        this.connections.get(command.connectionId)?.value[command.do]();
        return;
      case "destroy":
        this.destroy(command.connectionId);
    }
  }

  private destroy(connectionId: number): void {
    const connection = this.connections.get(connectionId);
    if (connection === undefined) return;
    const { value, sniffer } = connection;
    const mayBeNode = sniffer.isUndecided && this.worker.peers.hasNodes;
    if (!mayBeNode || this.rejected >= REJECTED_MAX) return value.destroy();
    this.rejected += 1;
    sniffer.rejectClient(this.worker.ports.clock, () => (this.rejected -= 1));
  }

  /** Closes everything that a stopped actor owned. */
  release(owner: Cell): void {
    for (const [name, listener] of [...this.listeners]) {
      if (listener.owner !== owner) continue;
      listener.value.close(() => {});
      this.listeners.delete(name);
    }
    for (const [id, connection] of [...this.connections]) {
      if (connection.owner !== owner) continue;
      this.connections.delete(id);
      connection.value.destroy();
    }
  }

  private listen(owner: Cell, command: Extract<SocketCommand, { do: "listen" }>): void {
    const { listener } = command;
    const { sockets } = this.worker.ports;
    const options = { ...command.options, nodeTls: sockets.nodeTls };
    const opened = sockets.listen(options, {
      listening: (address) => this.notify(owner, "listenerOpened", { listener, address }),
      failed: (fault) => this.notify(owner, "listenerFailed", { listener, fault }),
      connection: (connection) => this.accept(owner, listener, connection, options.shared),
      refused: (remote, reason) =>
        this.notify(owner, "connectionRefused", { listener, remote, reason }),
      renewed: (outcome) => this.notify(owner, "listenerRenewed", { listener, outcome }),
    });
    this.listeners.set(listener, { owner, value: opened });
  }

  private accept(
    owner: Cell,
    listener: string,
    connection: Connection,
    isShared: boolean,
  ): ConnectionEvents {
    if (connection.certifiedNode !== undefined) {
      return this.worker.peers.acceptBulkConnection(connection, nothing, isShared, () => {});
    }
    const connectionId = this.nextId++;
    const events: ConnectionEvents = {
      bytes: (bytes) => this.notify(owner, "bytesReceived", { connectionId, bytes }),
      drained: () => {
        this.releaseSent(connectionId);
        this.notify(owner, "connectionDrained", { connectionId });
      },
      closed: (fault) => {
        this.connections.delete(connectionId);
        this.notify(owner, "connectionClosed", { connectionId, fault });
      },
    };
    const sniffer = new ConnectionSniffer(connection, events, (rest) =>
      this.acceptNode(connection, rest, isShared, events),
    );
    this.connections.set(connectionId, { owner, value: connection, leaving: [], sniffer });
    const { remote, local, certifiedName = null } = connection;
    const opened = { connectionId, listener, remote, local, certifiedName };
    this.notify(owner, "connectionOpened", opened);
    return sniffer;
  }

  /**
   * The connection remains a client, with a client's limits and timeouts, until its hello is
   * valid.
   */
  private acceptNode(
    connection: Connection,
    rest: Uint8Array,
    isShared: boolean,
    client: ConnectionEvents,
  ): ConnectionEvents {
    let isAccepted = false;
    const node = this.worker.peers.acceptBulkConnection(connection, rest, isShared, () => {
      isAccepted = true;
      client.closed(success(null));
    });
    const closed = (fault: Outcome<null>): void => {
      if (!isAccepted) client.closed(fault);
      node.closed(fault);
    };
    return { bytes: (bytes) => node.bytes(bytes), drained: () => node.drained(), closed };
  }

  private write(owner: Cell, command: Extract<SocketCommand, { do: "write" }>): void {
    const { connectionId, chunks, leases, reportBuffered = false } = command;
    const connection = this.connections.get(connectionId);
    if (connection === undefined) return;
    connection.value.write(chunks);
    if (leases !== undefined) for (const lease of leases) connection.leaving.push(lease);
    const bufferedBytes = connection.value.bufferedBytes();
    if (bufferedBytes === 0) this.releaseSent(connectionId);
    if (bufferedBytes > 0 || reportBuffered) {
      this.notify(owner, "connectionBuffered", { connectionId, bufferedBytes });
    }
  }

  /** Call when all of the connection's writes have been sent. */
  private releaseSent(connectionId: number): void {
    const leaving = this.connections.get(connectionId)?.leaving ?? [];
    for (const lease of leaving.splice(0)) release(lease);
  }

  private notify(owner: Cell, kind: string, args: unknown): void {
    this.worker.enter(() => this.worker.router.deliverCast(owner, kind, args));
  }
}

/** Time that a rejected connection has to identify itself. Both nodes and clients send first. */
const IDENTIFY_WITHIN_MS = 1_000;

/**
 * Finds out from a new connection's first bytes whether it's a client or another node, since both
 * use the same port. If the owner rejects the connection first, for example at its connection limit,
 * the sniffer still waits briefly. Otherwise a flood of clients would make replicas fall behind.
 */
export class ConnectionSniffer implements ConnectionEvents {
  readonly #connection: Connection;
  readonly #acceptNode: (rest: Uint8Array) => ConnectionEvents;
  #target: ConnectionEvents;
  /** The bytes received so far, while there are too few to decide. */
  #first: Uint8Array | undefined = nothing;
  #rejected: { readonly clock: Clock; readonly timer: TimerHandle; done(): void } | undefined;

  constructor(
    connection: Connection,
    client: ConnectionEvents,
    acceptNode: (rest: Uint8Array) => ConnectionEvents,
  ) {
    this.#connection = connection;
    this.#target = client;
    this.#acceptNode = acceptNode;
  }

  /** Whether the connection could still be either a client or a node. */
  get isUndecided(): boolean {
    return this.#first !== undefined;
  }

  /** Closes the connection unless it turns out to be a node. Calls `done` once that's decided. */
  rejectClient(clock: Clock, done: () => void): void {
    const timer = clock.startTimer(IDENTIFY_WITHIN_MS, () => this.#connection.destroy());
    this.#rejected = { clock, timer, done };
  }

  bytes(bytes: Uint8Array): void {
    if (this.#first === undefined) return this.#target.bytes(bytes);
    const all = this.#first.length === 0 ? bytes : joined([this.#first, bytes]);
    const isNode = hasBulkPrefix(all);
    this.#first = isNode === undefined ? all : undefined;
    if (isNode === undefined) return;
    const isRejected = this.#settle();
    if (isNode) this.#target = this.#acceptNode(all.subarray(BULK_PREFIX.length));
    else if (isRejected) this.#connection.destroy();
    else this.#target.bytes(all);
  }

  drained(): void {
    this.#target.drained();
  }

  closed(fault: Outcome<null>): void {
    this.#settle();
    this.#target.closed(fault);
  }

  /** Ends a pending rejection. Returns true if there was one. */
  #settle(): boolean {
    const rejected = this.#rejected;
    if (rejected === undefined) return false;
    this.#rejected = undefined;
    rejected.clock.stopTimer(rejected.timer);
    rejected.done();
    return true;
  }
}
