// The internal link actor. It routes each internal connection to this worker's front door, or to
// the link of another node, and serves the connections that other nodes send here.
//
//   REST API -> internal link -> (bulk lane -> internal link) -> front door

import { joined } from "../../../protocol/src/base/bytes.ts";
import { failure, success } from "../../../protocol/src/base/outcome.ts";
import { isLease, release } from "../../base/lease.ts";
import type { ActorKind, Handlers, ReplyTo } from "../../runtime/actor.ts";
import type { Routine } from "../../runtime/routine.ts";
import { ask } from "../../runtime/routine.ts";
import { frontDoorRef } from "../front-door/messages.ts";
import { DoorSockets } from "./door-sockets.ts";
import type { Args, Finish, InternalLinkOutbox, Self } from "./events.ts";
import type { InternalLinkSettings, Operation, OperationResult } from "./messages.ts";
import { internalLinkKind } from "./messages.ts";
import { RemoteConnections } from "./remote-connections.ts";
import type { Peer } from "./streams.ts";
import { keyOf, Streams } from "./streams.ts";
import { readMessage } from "./wire.ts";

class InternalLink implements Handlers<Self> {
  readonly #out: InternalLinkOutbox;
  readonly #nodeId: number;
  readonly #sockets: DoorSockets;
  readonly #streams: Streams;
  readonly #remote: RemoteConnections;

  constructor({ nodeId }: InternalLinkSettings, out: InternalLinkOutbox) {
    this.#out = out;
    this.#nodeId = nodeId;
    this.#sockets = new DoorSockets(out);
    this.#streams = new Streams(out);
    this.#remote = new RemoteConnections(out, this.#streams);
  }

  // ------------------------------------------------------------ this node

  onOperate({ id, operation }: Args<"operate">, replyTo: ReplyTo<OperationResult>): void {
    const finish: Finish = (result) => this.#out.reply(replyTo, result);
    if (operation.do === "open") this.#out.run(this.#open(id, operation, finish));
    else if (this.#remote.has(id)) this.#remote.operate(id, operation, finish);
    else this.#sockets.operate(String(id), operation, finish);
  }

  *#open(id: number, operation: Extract<Operation, { do: "open" }>, finish: Finish): Routine<void> {
    const { origin, address } = operation;
    const wanted = { listener: origin.listener, address };
    const reply = yield* ask(frontDoorRef(this.#out.workerIndex), "findBroker", wanted, Infinity);
    const found = reply.ok ? reply.value : reply;
    if (!found.ok) finish(found);
    else if (found.value === this.#nodeId) this.#sockets.operate(String(id), operation, finish);
    else this.#remote.open(id, found.value, origin, finish);
  }

  onSocket({ command }: Args<"socket">): void {
    this.#sockets.carryOut(command);
  }

  onBrokersKnown({ brokers }: Args<"brokersKnown">): void {
    this.#remote.brokersKnown(brokers);
  }

  onOpenOverdue({ id }: Args<"openOverdue">): void {
    this.#remote.openOverdue(id);
  }

  onSendDue(): void {
    this.#streams.sendDue();
  }

  // ------------------------------------------------------------ other nodes

  /** The stream may replace an earlier one, which may have lost messages. */
  onBulkOpened(peer: Args<"bulkOpened">): void {
    this.#sockets.closeAll(keyOf(peer));
    this.#streams.opened(peer);
    this.#remote.streamLost(peer);
    this.#remote.streamOpened(peer);
  }

  onBulkClosed(peer: Args<"bulkClosed">): void {
    this.#streams.closed(peer);
    this.#sockets.closeAll(keyOf(peer));
    this.#remote.streamLost(peer);
  }

  onBulkFull(peer: Args<"bulkFull">): void {
    this.#streams.setFull(peer, true);
  }

  onBulkDrained(peer: Args<"bulkDrained">): void {
    this.#streams.setFull(peer, false);
  }

  onBulkMessage({ nodeId, workerIndex, message: received }: Args<"bulkMessage">): void {
    const peer = { nodeId, workerIndex };
    const message = readMessage(received);
    switch (message?.[0]) {
      case undefined:
        return this.#out.log("error", "invalid message from node", { peer: nodeId });
      case "open": {
        const [, id, listener, host, certifiedName] = message;
        const origin = { listener, host, certifiedName };
        return this.#serve(peer, id, { do: "open", origin, address: null });
      }
      case "write":
        this.#serve(peer, message[1], { do: "write", bytes: message[2] });
        return releaseBlob(message[2]);
      case "read":
      case "close":
        return this.#serve(peer, message[1], { do: message[0] });
      case "done": {
        const [, id, operation, bytes] = message;
        this.#remote.finished(peer, id, operation, success(bytes && joined([bytes])));
        return releaseBlob(bytes);
      }
      case "failed": {
        const [, id, operation, detail] = message;
        return this.#remote.finished(peer, id, operation, failure("refused", detail));
      }
    }
  }

  #serve(peer: Peer, id: number, operation: Operation): void {
    const kind = operation.do;
    this.#sockets.operate(keyOf(peer) + id, operation, (result) => {
      if (kind === "close") return;
      if (result.ok) this.#streams.send(peer, ["done", id, kind, result.value]);
      else this.#streams.send(peer, ["failed", id, kind, result.detail]);
    });
  }
}

function releaseBlob(bytes: Uint8Array | null): void {
  if (bytes !== null && isLease(bytes)) release(bytes);
}

export const internalLinkActor: ActorKind<Self, InternalLinkSettings> = {
  kind: internalLinkKind,
  create: (settings, out) => new InternalLink(settings, out),
  placeOn: (key) => Number(key),
  // Each connection has at most one read and one write pending.
  mailbox: { messagesMax: 1_000_000, bytesMax: Number.MAX_SAFE_INTEGER },
};
