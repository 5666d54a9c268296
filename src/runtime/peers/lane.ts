// A worker's streams to other nodes on one lane, both dialed and accepted. Several actors share a
// stream, each on its own channel.
//
// - The control lane has one stream per node. It drops messages for a node that's disconnected or
//   slow, and the actors resend them.
// - The snapshot and bulk lanes have one stream per remote worker. Senders are notified when a
//   stream is full and when it drains, and messages sent in between are queued here. If the queue
//   overflows, the stream is closed, so a loss is always reported.

import { joined, lengthOf } from "../../../protocol/src/base/bytes.ts";
import type { Outcome } from "../../../protocol/src/base/outcome.ts";
import { failure } from "../../../protocol/src/base/outcome.ts";
import type { Lease } from "../../base/lease.ts";
import type { PeerTarget } from "../actor.ts";
import type { Cell } from "../cell.ts";
import type { Worker } from "../worker.ts";
import type { Connect } from "./dialer.ts";
import { ignoreEvents, PeerDialer } from "./dialer.ts";
import { decodePeerMessage, encodePeerMessage, peerMessageParts } from "./message-codec.ts";
import type {
  LaneStats,
  PeerHello,
  PeersOptions,
  PeerStream,
  PeerStreamEvents,
  SocketAddress,
} from "../ports.ts";

/** Maximum number of open streams on the lane. */
const STREAMS_MAX = 1000;
/** Limit for the queue behind a full stream, on top of what the port has buffered. */
const WAITING_BYTES_MAX = 32 * 1024 * 1024;

const ARGUMENTS_MAX = 10_000;

/** The channel that carries the reason for refusing a node. */
const REFUSED = "refused";
const REFUSAL_MAX = 200;

type OutgoingMessage = {
  readonly parts: readonly Uint8Array[];
  readonly leases: readonly Lease[] | undefined;
};

type OpenStream = {
  readonly hello: PeerHello;
  readonly stream: PeerStream;
  readonly dialed: boolean;
  hasRoom: boolean;
  /** Messages queued while the stream is full. Unused on the control lane. */
  readonly waiting: OutgoingMessage[];
  waitingBytes: number;
};

/** The event names of each lane. */
const casts = {
  control: { opened: "peerOpened", message: "peerMessage", closed: "peerClosed" },
  snapshot: { opened: "bulkOpened", message: "bulkMessage", closed: "bulkClosed" },
  bulk: { opened: "bulkOpened", message: "bulkMessage", closed: "bulkClosed" },
} as const;

/** A function call takes a limited number of arguments. */
function asArguments(parts: readonly Uint8Array[]): readonly Uint8Array[] {
  return parts.length <= ARGUMENTS_MAX ? parts : [joined(parts)];
}

function write(open: OpenStream, { parts, leases }: OutgoingMessage): void {
  open.hasRoom = open.stream.send(...asArguments(parts));
  if (leases !== undefined) open.stream.releaseWhenSent?.(leases);
}

export class PeerLane {
  readonly #stats = { streamsOpened: 0, messagesIn: 0, bytesIn: 0, messagesOut: 0, bytesOut: 0 };
  readonly #worker: Worker;
  readonly #lane: PeerHello["lane"];
  /** Returns this node's identity, or undefined before it has joined. */
  readonly #joined: () => PeersOptions | undefined;
  readonly #open = new Map<string, OpenStream>();
  readonly #dialer: PeerDialer;
  readonly #subscribers = new Map<string, Cell>();
  /** The actors that need each dialed stream, by stream key. */
  readonly #needs = new Map<string, Set<Cell>>();
  /** Directory ID of the last refused node, so that its retries aren't logged again. */
  #refused: string | null | undefined;

  constructor(
    worker: Worker,
    lane: PeerHello["lane"],
    joined: () => PeersOptions | undefined,
    connect: Connect,
  ) {
    this.#worker = worker;
    this.#lane = lane;
    this.#joined = joined;
    const dialed = {
      name: lane,
      joined,
      keyOf: (target: PeerTarget) => this.#keyOf(target),
      isOpen: (key: string) => this.#open.has(key),
      opened: (hello: PeerHello, stream: PeerStream) => this.#opened(hello, stream, true),
    };
    this.#dialer = new PeerDialer(worker.ports, dialed, connect);
  }

  get stats(): LaneStats {
    return { streams: this.#open.size, ...this.#stats };
  }

  subscribe(channel: string, subscriber: Cell): void {
    this.#subscribers.set(channel, subscriber);
  }

  unsubscribe(cell: Cell): void {
    for (const [channel, subscriber] of this.#subscribers) {
      if (subscriber === cell) this.#subscribers.delete(channel);
    }
  }

  /** Closes all streams and stops dialing. */
  close(): void {
    this.#dialer.forgetAll();
    this.#needs.clear();
    for (const { stream } of this.#open.values()) stream.close();
    this.#open.clear();
  }

  /** The control lane has one stream per node. The other lanes have one per remote worker. */
  #keyOf({ nodeId, workerIndex }: PeerTarget): string {
    return this.#lane === "control" ? `${nodeId}` : `${nodeId}/${workerIndex ?? "any"}`;
  }

  #notify(kind: string, args: unknown, to: Cell): void {
    this.#worker.enter(() => this.#worker.router.deliverCast(to, kind, args));
  }

  #notifyAll(kind: string, { nodeId, workerIndex, directoryId }: PeerHello, detail?: string): void {
    const args = { nodeId, workerIndex, directoryId, ...(detail === undefined ? {} : { detail }) };
    for (const subscriber of new Set(this.#subscribers.values()))
      this.#notify(kind, args, subscriber);
  }

  // ------------------------------------------------------------ dialing

  dial(owner: Cell, target: PeerTarget, address: SocketAddress): void {
    const key = this.#keyOf(target);
    const owners = this.#needs.get(key);
    if (owners === undefined) this.#needs.set(key, new Set([owner]));
    else owners.add(owner);
    this.#dialer.dial(target, address);
  }

  /** The stream stays open while another actor needs it. */
  forget(owner: Cell, target: PeerTarget): void {
    const key = this.#keyOf(target);
    const owners = this.#needs.get(key);
    owners?.delete(owner);
    if (owners !== undefined && owners.size > 0) return;
    this.#needs.delete(key);
    const found = this.#dialer.forget(target);
    const open = found === undefined ? undefined : this.#open.get(found);
    if (open?.dialed === true) open.stream.close();
  }

  /** Call when the registered runs change. Closes the streams that `mayStay` rejects. */
  rejoined(mayStay: (hello: PeerHello) => boolean): void {
    for (const open of [...this.#open.values()]) {
      if (mayStay(open.hello)) continue;
      open.stream.close();
      this.#closed(
        open,
        failure("refused", "this incarnation of the node is no longer registered"),
      );
    }
    this.#dialer.tryNow();
  }

  // ------------------------------------------------------------ streams

  accepted(hello: PeerHello, stream: PeerStream): PeerStreamEvents {
    return this.#opened(hello, stream, false);
  }

  #opened(hello: PeerHello, stream: PeerStream, dialed: boolean): PeerStreamEvents {
    const { nodeId, directoryId } = hello;
    const own = this.#joined()?.hello.nodeId;
    const open: OpenStream = { hello, stream, dialed, hasRoom: true, waiting: [], waitingBytes: 0 };
    const key = this.#keyOf(hello);
    const there = this.#open.get(key);
    if (own === undefined || nodeId === own || this.#open.size >= STREAMS_MAX) {
      return this.#refuse(hello, stream);
    }
    if (there !== undefined && there.hello.directoryId !== directoryId) {
      return this.#refuse(hello, stream);
    }
    // If both sides dialed, both keep the lower node ID's stream. A repeated dial means a restart.
    const isOurs = (each: OpenStream): boolean => each.dialed === own < nodeId;
    if (there !== undefined && there.dialed !== dialed && isOurs(there)) stream.close();
    else {
      this.#open.set(key, open);
      this.#stats.streamsOpened += 1;
      there?.stream.close();
      this.#notifyAll(casts[this.#lane].opened, hello);
    }
    return {
      message: (bytes) => this.#message(open, bytes),
      drained: () => this.#drained(open),
      closed: (outcome) => this.#closed(open, outcome),
    };
  }

  /**
   * Refuses a node with this node's ID, or with the ID of a connected node that has a different
   * directory. One of the two is misconfigured, and the first to connect wins.
   */
  #refuse({ nodeId, directoryId }: PeerHello, stream: PeerStream): PeerStreamEvents {
    const own = this.#joined()?.hello;
    const isItself =
      nodeId === own?.nodeId && directoryId === own.directoryId && directoryId !== null;
    // Reaching itself is fine: a node's bootstrap list may include its own address.
    if (!isItself) {
      const why = `node.id ${nodeId} is in use by a node with another directory id`;
      stream.send(encodePeerMessage([REFUSED, why]));
      const fields = { peer: nodeId, directoryId };
      if (this.#refused !== directoryId) {
        this.#worker.ports.log.write("error", "refused node: its id is in use", fields);
      }
      this.#refused = directoryId;
    }
    stream.close();
    return ignoreEvents;
  }

  #message(open: OpenStream, bytes: Uint8Array): void {
    const { hello, stream } = open;
    const { nodeId, workerIndex, directoryId } = hello;
    this.#stats.messagesIn += 1;
    this.#stats.bytesIn += bytes.length;
    // Another stream has replaced this one, and the subscribers have been notified.
    if (this.#lane !== "control" && this.#open.get(this.#keyOf(hello)) !== open) return;
    const decoded = decodePeerMessage(bytes);
    const received = decoded.ok ? decoded.value : undefined;
    if (Array.isArray(received) && received[0] === REFUSED) {
      const why = typeof received[1] === "string" ? received[1].slice(0, REFUSAL_MAX) : "";
      return this.#dialer.refused(this.#keyOf(hello), nodeId, why);
    }
    this.#dialer.resetBackoff(this.#keyOf(hello));
    if (Array.isArray(received) && typeof received[0] === "string" && received.length === 2) {
      const subscriber = this.#subscribers.get(received[0]);
      const message: unknown = received[1];
      const args = { nodeId, workerIndex, directoryId, message };
      // The subscriber may not have started yet, or the channel belongs to a later release.
      if (subscriber !== undefined) this.#notify(casts[this.#lane].message, args, subscriber);
      return;
    }
    const detail = decoded.ok ? "the message has no channel" : decoded.detail;
    this.#worker.ports.log.write("error", "invalid message from node", {
      peer: nodeId,
      detail,
    });
    stream.close();
  }

  #closed(open: OpenStream, outcome: Outcome<null>): void {
    const key = this.#keyOf(open.hello);
    if (this.#open.get(key) !== open) return;
    this.#open.delete(key);
    const detail = outcome.ok ? "closed" : outcome.detail;
    this.#notifyAll(casts[this.#lane].closed, open.hello, detail);
    this.#dialer.closed(key);
  }

  // ------------------------------------------------------------ sending

  send(sender: Cell, target: PeerTarget, message: unknown, leases?: readonly Lease[]): void {
    const open = this.#find(target);
    if (this.#lane === "control") {
      if (open?.hasRoom !== true) return;
      const bytes = encodePeerMessage(message);
      this.#countOut(bytes.length);
      open.hasRoom = open.stream.send(bytes);
      return;
    }
    if (open === undefined) {
      const { nodeId, workerIndex = -1 } = target;
      const args = {
        nodeId,
        workerIndex,
        directoryId: null,
        detail: "there is no connection to the node",
      };
      return this.#notify(casts.bulk.closed, args, sender);
    }
    const parts = peerMessageParts(message);
    this.#countOut(lengthOf(parts));
    if (open.hasRoom) this.#sendNow(open, { parts, leases });
    else this.#keep(open, { parts, leases });
  }

  #countOut(bytes: number): void {
    this.#stats.messagesOut += 1;
    this.#stats.bytesOut += bytes;
  }

  /** If any worker of the node will do, returns the first open stream. */
  #find(target: PeerTarget): OpenStream | undefined {
    if (this.#lane === "control" || target.workerIndex !== undefined) {
      return this.#open.get(this.#keyOf(target));
    }
    for (const open of this.#open.values()) {
      if (open.hello.nodeId === target.nodeId) return open;
    }
    return undefined;
  }

  #sendNow(open: OpenStream, message: OutgoingMessage): void {
    write(open, message);
    if (!open.hasRoom) this.#notifyAll("bulkFull", open.hello);
  }

  #keep(open: OpenStream, message: OutgoingMessage): void {
    open.waiting.push(message);
    open.waitingBytes += lengthOf(message.parts);
    if (open.waitingBytes <= WAITING_BYTES_MAX) return;
    open.waiting.length = 0;
    open.stream.close();
    this.#closed(open, failure("tooLarge", `more than ${WAITING_BYTES_MAX} bytes are queued`));
  }

  #drained(open: OpenStream): void {
    open.hasRoom = true;
    if (this.#lane === "control" || this.#open.get(this.#keyOf(open.hello)) !== open) return;
    while (open.hasRoom && open.waiting.length > 0) {
      const message = open.waiting.shift()!;
      open.waitingBytes -= lengthOf(message.parts);
      write(open, message);
    }
    if (open.hasRoom) this.#notifyAll("bulkDrained", open.hello);
  }
}
