// The bulk lane's streams: framed messages over a TCP connection from the Sockets port. Large parts
// of a message are sent without copying, and their leases are released afterward.
//
// Both sides send a heartbeat every second. That detects a dead connection in about three seconds,
// whereas TCP would keep backing off.

import { lengthOf } from "../../../protocol/src/base/bytes.ts";
import { certificateMismatch } from "../../../protocol/src/base/node-certificate.ts";
import type { Fault, Outcome } from "../../../protocol/src/base/outcome.ts";
import { failure, success } from "../../../protocol/src/base/outcome.ts";
import type { Lease } from "../../base/lease.ts";
import { release } from "../../base/lease.ts";
import { ignoreEvents } from "./dialer.ts";
import { decodePeerMessage, encodePeerMessage } from "./message-codec.ts";
import type { Framed } from "./frames.ts";
import { frameOf, FrameReader, goodbye, heartbeatFrame } from "./frames.ts";
import type {
  Connection,
  ConnectionEvents,
  PeerDialEvents,
  PeerHello,
  PeersOptions,
  PeerStream,
  PeerStreamEvents,
  SocketAddress,
  TimerHandle,
  WorkerPorts,
} from "../ports.ts";

const HIGH_WATER_BYTES = 4 * 1024 * 1024;
const CONNECT_WITHIN_MS = 1_000;
/**
 * This many tries miss the wanted worker 1 time in 10,000 with four workers, or 1 in 70 with eight.
 */
const WORKER_TRIES = 32;
const TICK_MS = 1_000;
/** Ticks without any bytes from the peer before the stream fails. */
const SILENT_TICKS_MAX = 3;
/** Ticks allowed for the peer's hello, even if bytes keep trickling in. */
const HELLO_TICKS_MAX = 5;

const CLOSED_IN_HANDSHAKE =
  "the other node closed the connection during the handshake: it may be starting, running an earlier release, or not trust this node's certificate";

export type BulkPorts = Pick<WorkerPorts, "clock" | "disk" | "sockets">;

/**
 * Called with the peer's hello or the reason to refuse it. Returns the handlers for later events.
 */
type OnHello = (hello: PeerHello | string, stream: BulkStream) => PeerStreamEvents;

class BulkStream implements PeerStream, ConnectionEvents {
  readonly #ports: BulkPorts;
  readonly #connection: Connection;
  readonly #self: BulkSelf;
  readonly #onHello: OnHello;
  readonly #frames: FrameReader;
  #events: PeerStreamEvents;
  #hasHello = false;
  #isOver = false;
  #isEnding = false;
  #gotGoodbye = false;
  #isFull = false;
  /** Whether anything was sent since the last tick. */
  #hasSent = true;
  #silentTicks = 0;
  #ticks = 0;
  #timer: TimerHandle;
  #sentBytes = 0;
  /** Leases in flight, with the stream position at which each group ends. */
  readonly #leaving: { readonly endsAt: number; readonly leases: readonly Lease[] }[] = [];

  /** `events` receives the events until the handshake is done. */
  constructor(
    ports: BulkPorts,
    connection: Connection,
    self: BulkSelf,
    events: PeerStreamEvents,
    onHello: OnHello,
  ) {
    this.#ports = ports;
    this.#connection = connection;
    this.#self = self;
    this.#events = events;
    this.#onHello = onHello;
    this.#frames = new FrameReader(HELLO_BYTES_MAX, ports.disk.buffers);
    this.#timer = this.#startTick();
  }

  // ------------------------------------------------------------ sending

  send(...parts: readonly Uint8Array[]): boolean {
    if (this.#isOver || this.#isEnding) return true;
    const length = lengthOf(parts);
    const { messageBytesMax } = this.#self;
    if (length > messageBytesMax) {
      const detail = `a message of ${length} bytes, at most ${messageBytesMax} are allowed`;
      this.#ports.clock.soon(() => this.fail(failure("tooLarge", detail)));
      return true;
    }
    this.#write(frameOf(parts));
    this.#releaseSent();
    const { bulkHighWaterBytes = HIGH_WATER_BYTES } = this.#ports.sockets;
    if (this.#connection.bufferedBytes() > bulkHighWaterBytes) this.#isFull = true;
    return !this.#isFull;
  }

  releaseWhenSent(leases: readonly Lease[]): void {
    // A closed socket reports no buffered bytes, although a write may still be reading them.
    if (this.#isOver || this.#isEnding) return;
    this.#leaving.push({ endsAt: this.#sentBytes, leases });
    this.#releaseSent();
  }

  close(): void {
    if (this.#isOver || this.#isEnding) return;
    this.#isEnding = true;
    this.#write([goodbye]);
    this.#connection.end();
  }

  sendHello(wanted: BulkTarget, before: readonly Uint8Array[] = []): void {
    this.#write([...before, ...frameOf([bulkHello(this.#self, wanted)])]);
  }

  refuse(why: string): void {
    this.#write(frameOf([bulkRefusal(why)]));
    this.#isEnding = true;
    this.#connection.end();
  }

  #write(chunks: readonly Uint8Array[]): void {
    this.#hasSent = true;
    this.#sentBytes += lengthOf(chunks);
    this.#connection.write(chunks);
  }

  #releaseSent(): void {
    if (this.#leaving.length === 0) return;
    const leftBytes = this.#sentBytes - this.#connection.bufferedBytes();
    while (this.#leaving.length > 0 && this.#leaving[0]!.endsAt <= leftBytes) {
      for (const lease of this.#leaving.shift()!.leases) release(lease);
    }
  }

  // ------------------------------------------------------------ receiving

  bytes(chunk: Uint8Array): void {
    this.#silentTicks = 0;
    for (const framed of this.#frames.read(chunk)) {
      if (this.#isOver) return;
      this.#onFrame(framed);
    }
  }

  #onFrame(framed: Framed): void {
    if (framed === "goodbye") {
      this.#gotGoodbye = true;
    } else if (framed === "tooLarge") {
      this.fail(failure("tooLarge", `a message of more than ${this.#frames.bytesMax} bytes`));
    } else if (this.#hasHello) {
      this.#events.message(framed);
    } else {
      this.#hasHello = true;
      this.#frames.bytesMax = this.#self.messageBytesMax;
      this.#events = this.#onHello(readBulkHello(framed, this.#self), this);
    }
  }

  drained(): void {
    this.#releaseSent();
    if (!this.#isFull || this.#isOver) return;
    this.#isFull = false;
    this.#events.drained();
  }

  closed(fault: Outcome<null>): void {
    const isGood = this.#gotGoodbye || (this.#isEnding && fault.ok);
    if (isGood) this.#finish(success(null));
    else if (!this.#hasHello) this.#finish(failure("ECONNRESET", CLOSED_IN_HANDSHAKE));
    else this.#finish(fault.ok ? failure("ECONNRESET", "the connection broke") : fault);
  }

  // ------------------------------------------------------------ closing and heartbeats

  fail(fault: Fault): void {
    if (this.#isOver) return;
    this.#finish(fault);
    this.#connection.destroy();
  }

  #finish(outcome: Outcome<null>): void {
    if (this.#isOver) return;
    this.#isOver = true;
    this.#ports.clock.stopTimer(this.#timer);
    this.#events.closed(outcome);
  }

  #startTick(): TimerHandle {
    return this.#ports.clock.startTimer(TICK_MS, () => this.#tick());
  }

  #tick(): void {
    this.#timer = this.#startTick();
    this.#ticks += 1;
    this.#silentTicks += 1;
    const isLate = !this.#hasHello && this.#ticks >= HELLO_TICKS_MAX;
    if (this.#silentTicks > SILENT_TICKS_MAX || isLate) {
      return this.fail(failure("timeout", "the other node does not answer"));
    }
    if (!this.#hasSent && this.#hasHello && !this.#isEnding) this.#write([heartbeatFrame]);
    this.#hasSent = false;
  }
}

/** Returns why the peer's certificate doesn't match its hello, or null if it does or TLS is off. */
function certificateProblem(
  { nodeId }: PeerHello,
  connection: Connection,
  ports: BulkPorts,
): string | null {
  if (ports.sockets.nodeTls === undefined) return null;
  return certificateMismatch(nodeId, connection.certifiedNode ?? null);
}

/**
 * Accepts a connection that started with the bulk prefix. `rest` holds the bytes after the prefix.
 * Calls `onRejected` with the reason if the peer's certificate is rejected.
 */
export function acceptBulk(
  ports: BulkPorts,
  connection: Connection,
  rest: Uint8Array,
  self: BulkSelf,
  accepted: (hello: PeerHello, stream: PeerStream) => PeerStreamEvents,
  onRejected: (why: string) => void = () => {},
): ConnectionEvents {
  const stream = new BulkStream(ports, connection, self, ignoreEvents, (received, opening) => {
    const problem =
      typeof received === "string" ? null : certificateProblem(received, connection, ports);
    if (problem !== null) onRejected(`it ${problem}`);
    const hello = problem === null ? received : `this node ${problem}`;
    if (typeof hello === "string") {
      opening.refuse(hello);
      return ignoreEvents;
    }
    opening.sendHello({ to: hello.incarnationId!, wants: null });
    return accepted(hello, opening);
  });
  if (rest.length > 0) stream.bytes(rest);
  return stream;
}

/**
 * Dials a node, preferring its worker `workerIndex`. Partitions are placed by name, so with equal
 * worker counts, the same index saves every message a hop between threads.
 */
export function dialBulk(
  ports: BulkPorts,
  { nodeId, workerIndex }: { readonly nodeId: number; readonly workerIndex: number },
  address: SocketAddress,
  self: BulkSelf,
  events: PeerDialEvents,
  triesLeft = WORKER_TRIES,
): void {
  const run = self.runOf(nodeId);
  if (run === undefined || self.runOf(self.hello.nodeId) === undefined) {
    const detail =
      run === undefined ? `node ${nodeId} is not registered` : "this node is not registered";
    return ports.clock.soon(() => events.closed(failure("refused", detail)));
  }
  const { bulkTls } = ports.sockets;
  let stream: BulkStream | undefined;
  const opened = (connection: Connection): void => {
    stream = new BulkStream(ports, connection, self, events, (received, opening) => {
      const problem =
        typeof received === "string" ? null : certificateProblem(received, connection, ports);
      const hello = problem === null ? received : `the other node ${problem}`;
      if (hello === ANOTHER_WORKER) {
        opening.close();
        dialBulk(ports, { nodeId, workerIndex }, address, self, events, triesLeft - 1);
        return ignoreEvents;
      }
      if (typeof hello === "string") opening.fail(failure("refused", hello));
      else events.opened(hello, opening);
      return events;
    });
    const wanted = { to: run, wants: triesLeft > 0 ? workerIndex : null };
    // The prefix distinguishes nodes from clients, and is unnecessary inside the nodes' own TLS.
    stream.sendHello(wanted, bulkTls?.isNode === true ? [] : [BULK_PREFIX]);
  };
  const dialed = {
    opened,
    bytes: (chunk: Uint8Array) => stream?.bytes(chunk),
    drained: () => stream?.drained(),
    closed: (fault: Outcome<null>) => (stream ?? events).closed(fault),
  };
  ports.sockets.connect(address, dialed, CONNECT_WITHIN_MS, bulkTls);
}

// ------------------------------------------------------------ handshake
//
// The handshake of the bulk lane. Its streams arrive on the client port, so they start with bytes
// that no Kafka client can send: a frame length of over 1 GB, followed by an API key that doesn't
// exist.
//
// The dialer then sends its own incarnation ID and the one it expects. Nodes know these from the
// metadata and clients don't, which keeps out both strangers and earlier runs of a node.

/** "GofkaBk1". */
export const BULK_PREFIX = Uint8Array.of(0x47, 0x6f, 0x66, 0x6b, 0x61, 0x42, 0x6b, 0x31);
/** Size limit for either side's hello. */
const HELLO_BYTES_MAX = 1024;

/** Whether the bytes start a bulk stream. Returns undefined if there are too few to decide. */
export function hasBulkPrefix(bytes: Uint8Array): boolean | undefined {
  const count = Math.min(bytes.length, BULK_PREFIX.length);
  for (let at = 0; at < count; at++) {
    if (bytes[at] !== BULK_PREFIX[at]) return false;
  }
  return count === BULK_PREFIX.length ? true : undefined;
}

/**
 * The OS gives a connection to any listening worker, so the dialer may have to retry. It compares
 * the refusal with this text, which therefore must never change.
 */
const ANOTHER_WORKER = "another worker is wanted";

/** This node's identity on the bulk lane. */
export type BulkSelf = PeersOptions & {
  /** Returns a node's registered incarnation ID. Works for this node too. */
  readonly runOf: (nodeId: number) => string | undefined;
  /**
   * Whether this worker serves the requested index. The dialer may have more workers than we do.
   */
  readonly isWorker: (wanted: number) => boolean;
};

type BulkTarget = {
  /** The expected incarnation ID of the other node. */
  readonly to: string;
  /** The requested worker index, or null for any. */
  readonly wants: number | null;
};

function bulkHello({ hello, runOf }: BulkSelf, wanted: BulkTarget): Uint8Array {
  return encodePeerMessage({ ...hello, incarnationId: runOf(hello.nodeId), ...wanted });
}

function bulkRefusal(why: string): Uint8Array {
  return encodePeerMessage({ refused: why });
}

/** Returns the peer's hello, or the reason to refuse it. */
function readBulkHello(bytes: Uint8Array, self: BulkSelf): PeerHello | string {
  const decoded = decodePeerMessage(bytes);
  const received: unknown = decoded.ok ? decoded.value : undefined;
  if (typeof received !== "object" || received === null) return "it sent an invalid hello";
  const fields = received as Readonly<Record<string, unknown>>;
  const { clusterId, nodeId, directoryId = null, workerIndex, incarnationId, to } = fields;
  const { refused, wants } = fields;
  if (typeof refused === "string") return refused;
  if (typeof clusterId !== "string" || !isCount(nodeId) || !isCount(workerIndex)) {
    return "it sent an invalid hello";
  }
  if (directoryId !== null && typeof directoryId !== "string") return "it sent an invalid hello";
  const { hello: own, runOf } = self;
  if (clusterId !== own.clusterId) return `this node belongs to cluster ${own.clusterId}`;
  if (nodeId === own.nodeId) return `the address leads back to node ${nodeId} itself`;
  if (to === undefined || to !== runOf(own.nodeId))
    return "it expects a different incarnation of this node";
  if (incarnationId === undefined || incarnationId !== runOf(nodeId)) {
    return `this run of node ${nodeId} is not registered`;
  }
  if (isCount(wants) && !self.isWorker(wants)) return ANOTHER_WORKER;
  return {
    clusterId,
    nodeId,
    directoryId,
    workerIndex,
    incarnationId: incarnationId as string,
    lane: "bulk",
  };
}

function isCount(value: unknown): value is number {
  return Number.isInteger(value) && (value as number) >= 0;
}
