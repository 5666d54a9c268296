// This node's internal connections to other nodes. A connection stays on the stream that it was
// opened on, and fails with it, so bytes are never lost or reordered unnoticed.

import type { Fault } from "../../../protocol/src/base/outcome.ts";
import { failure } from "../../../protocol/src/base/outcome.ts";
import type { KnownBroker } from "../replication/messages.ts";
import type { Finish, InternalLinkOutbox } from "./events.ts";
import { connectionClosed } from "./events.ts";
import type { Operation, OperationResult, Origin } from "./messages.ts";
import type { Peer, Streams } from "./streams.ts";
import { keyOf } from "./streams.ts";
import type { OperationKind } from "./wire.ts";

const OPEN_WITHIN_MS = 3_000;

type Connection = {
  readonly id: number;
  readonly nodeId: number;
  readonly origin: Origin;
  /** Undefined until there's a stream to the node. */
  peer: Peer | undefined;
  readonly pending: Map<OperationKind, Finish>;
};

export class RemoteConnections {
  readonly #out: InternalLinkOutbox;
  readonly #streams: Streams;
  readonly #connections = new Map<number, Connection>();
  readonly #dialed = new Set<number>();
  #brokers: readonly KnownBroker[] = [];

  constructor(out: InternalLinkOutbox, streams: Streams) {
    this.#out = out;
    this.#streams = streams;
  }

  has(id: number): boolean {
    return this.#connections.has(id);
  }

  open(id: number, nodeId: number, origin: Origin, finish: Finish): void {
    const pending = new Map<OperationKind, Finish>([["open", finish]]);
    const connection: Connection = { id, nodeId, origin, peer: undefined, pending };
    this.#connections.set(id, connection);
    this.#out.startTimer(`open ${id}`, OPEN_WITHIN_MS, "openOverdue", { id });
    const peer = this.#streams.peerOf(nodeId);
    // Dialing despite an open stream could replace it, which would interrupt replication.
    if (peer === undefined) this.#dial(nodeId);
    else this.#openOn(peer, connection);
  }

  operate(id: number, operation: Operation, finish: Finish): void {
    const connection = this.#connections.get(id)!;
    const { peer, pending } = connection;
    const isTransfer = operation.do === "read" || operation.do === "write";
    if (!isTransfer || peer === undefined || pending.has(operation.do)) {
      this.#close(connection, connectionClosed);
      return finish(connectionClosed);
    }
    pending.set(operation.do, finish);
    this.#streams.send(peer, "bytes" in operation ? ["write", id, operation.bytes] : ["read", id]);
  }

  /** Handles the other node's result of an operation. */
  finished(from: Peer, id: number, operation: OperationKind, result: OperationResult): void {
    const connection = this.#connections.get(id);
    if (connection?.peer === undefined || keyOf(connection.peer) !== keyOf(from)) return;
    if (operation === "open") this.#out.stopTimer(`open ${id}`);
    if (!result.ok) return this.#close(connection, result);
    connection.pending.get(operation)?.(result);
    connection.pending.delete(operation);
  }

  openOverdue(id: number): void {
    const connection = this.#connections.get(id);
    if (connection === undefined) return;
    this.#close(connection, failure("timeout", `node ${connection.nodeId} can't be reached`));
  }

  streamOpened(peer: Peer): void {
    for (const connection of this.#connections.values()) {
      const isWaiting = connection.peer === undefined && connection.nodeId === peer.nodeId;
      if (isWaiting) this.#openOn(peer, connection);
    }
  }

  streamLost(peer: Peer): void {
    const lost = failure("ECONNRESET", `the connection to node ${peer.nodeId} broke`);
    for (const connection of this.#connections.values()) {
      if (connection.peer && keyOf(connection.peer) === keyOf(peer)) this.#close(connection, lost);
    }
  }

  brokersKnown(brokers: readonly KnownBroker[]): void {
    this.#brokers = brokers;
    for (const nodeId of this.#dialed) this.#dial(nodeId);
  }

  /** Dials the node's current address, or stops dialing if the node is no longer registered. */
  #dial(nodeId: number): void {
    const broker = this.#brokers.find((each) => each.nodeId === nodeId);
    if (broker !== undefined) {
      const address = { host: broker.host, port: broker.port };
      this.#dialed.add(nodeId);
      this.#out.peer({ do: "dial", lane: "bulk", nodeId, address });
    } else if (this.#dialed.delete(nodeId)) this.#out.peer({ do: "forget", lane: "bulk", nodeId });
  }

  #openOn(peer: Peer, connection: Connection): void {
    const { listener, host, certifiedName } = connection.origin;
    connection.peer = peer;
    this.#streams.send(peer, ["open", connection.id, listener, host, certifiedName]);
  }

  #close({ id, peer, pending }: Connection, fault: Fault): void {
    this.#connections.delete(id);
    this.#out.stopTimer(`open ${id}`);
    if (peer !== undefined) this.#streams.send(peer, ["close", id]);
    for (const finish of pending.values()) finish(fault);
  }
}
