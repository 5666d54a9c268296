// Manages a worker's sockets for the actors that own them. Executes their commands, and delivers
// socket events to them as messages.

import type { SocketCommand } from "./actor.ts";
import type { Outcome } from "../../protocol/src/base/outcome.ts";
import { success } from "../../protocol/src/base/outcome.ts";
import type { Cell } from "./cell.ts";
import { Newcomer } from "./newcomer.ts";
import type { Worker } from "./worker.ts";
import type { Connection, ConnectionEvents, Listener } from "./ports.ts";

type Owned<T> = { readonly owner: Cell; readonly value: T };
type OwnedConnection = Owned<Connection> & {
  /** Buffers of pending writes. They're recycled once the writes have been sent. */
  readonly leaving: ArrayBuffer[];
  readonly newcomer: Newcomer;
};

/** Maximum rejected connections waiting to be identified. Beyond it, they're closed immediately. */
const TURNED_AWAY_MAX = 16;

const nothing = new Uint8Array(0);

export class Connections {
  private readonly worker: Worker;
  private readonly connections = new Map<number, OwnedConnection>();
  private readonly listeners = new Map<string, Owned<Listener>>();
  private nextId = 1;
  private turnedAway = 0;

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
    const { value, newcomer } = connection;
    const mayBeNode = newcomer.isNew && this.worker.peers.hasNodes;
    if (!mayBeNode || this.turnedAway >= TURNED_AWAY_MAX) return value.destroy();
    this.turnedAway += 1;
    newcomer.turnAway(this.worker.ports.clock, () => (this.turnedAway -= 1));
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
      listening: (address) => this.tell(owner, "listenerOpened", { listener, address }),
      failed: (fault) => this.tell(owner, "listenerFailed", { listener, fault }),
      connection: (connection) => this.accept(owner, listener, connection, options.shared),
      refused: (remote, reason) =>
        this.tell(owner, "connectionRefused", { listener, remote, reason }),
      renewed: (outcome) => this.tell(owner, "listenerRenewed", { listener, outcome }),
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
      return this.worker.peers.bulkCame(connection, nothing, isShared, () => {});
    }
    const connectionId = this.nextId++;
    const events: ConnectionEvents = {
      bytes: (bytes) => this.tell(owner, "bytesReceived", { connectionId, bytes }),
      drained: () => {
        this.recycle(connectionId);
        this.tell(owner, "connectionDrained", { connectionId });
      },
      closed: (fault) => {
        this.connections.delete(connectionId);
        this.tell(owner, "connectionClosed", { connectionId, fault });
      },
    };
    const newcomer = new Newcomer(connection, events, (rest) =>
      this.nodeCame(connection, rest, isShared, events),
    );
    this.connections.set(connectionId, { owner, value: connection, leaving: [], newcomer });
    const { remote, local, certifiedName = null } = connection;
    const opened = { connectionId, listener, remote, local, certifiedName };
    this.tell(owner, "connectionOpened", opened);
    return newcomer;
  }

  /**
   * The connection counts as a client, with a client's limits and timeouts, until its hello is
   * valid.
   */
  private nodeCame(
    connection: Connection,
    rest: Uint8Array,
    isShared: boolean,
    client: ConnectionEvents,
  ): ConnectionEvents {
    let isLetIn = false;
    const node = this.worker.peers.bulkCame(connection, rest, isShared, () => {
      isLetIn = true;
      client.closed(success(null));
    });
    const closed = (fault: Outcome<null>): void => {
      if (!isLetIn) client.closed(fault);
      node.closed(fault);
    };
    return { bytes: (bytes) => node.bytes(bytes), drained: () => node.drained(), closed };
  }

  private write(owner: Cell, command: Extract<SocketCommand, { do: "write" }>): void {
    const { connectionId, chunks, isTold = false } = command;
    const connection = this.connections.get(connectionId);
    if (connection === undefined) return;
    connection.value.write(chunks);
    const bytesMin = this.worker.ports.disk.buffers?.bytesMin ?? Infinity;
    for (const { buffer } of chunks) {
      if (buffer.byteLength < bytesMin || !(buffer instanceof ArrayBuffer)) continue;
      connection.leaving.push(buffer);
    }
    const bufferedBytes = connection.value.bufferedBytes();
    if (bufferedBytes === 0) this.recycle(connectionId);
    if (bufferedBytes > 0 || isTold) {
      this.tell(owner, "connectionBuffered", { connectionId, bufferedBytes });
    }
  }

  /** Recycles the connection's buffers after all its writes have been sent. */
  private recycle(connectionId: number): void {
    const leaving = this.connections.get(connectionId)?.leaving ?? [];
    for (const buffer of leaving.splice(0)) this.worker.ports.disk.buffers?.recycle(buffer);
  }

  private tell(owner: Cell, kind: string, args: unknown): void {
    this.worker.enter(() => this.worker.post.deliverCast(owner, kind, args));
  }
}
