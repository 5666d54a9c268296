// The bulk lane's streams: framed messages over a TCP connection from the Sockets port. Large parts
// of a message are sent without copying, and their buffers are recycled afterward.
//
// Both sides send a heartbeat every second. That detects a dead connection in about three seconds,
// whereas TCP would keep backing off.

import { lengthOf } from "../../protocol/src/base/bytes.ts";
import { certificateDoubt } from "../../protocol/src/base/node-certificate.ts";
import type { Fault, Outcome } from "../../protocol/src/base/outcome.ts";
import { failure, success } from "../../protocol/src/base/outcome.ts";
import type { BulkSelf, BulkWish } from "./peer-bulk-hello.ts";
import {
  ANOTHER_WORKER,
  BULK_BEGINS,
  bulkHello,
  bulkRefusal,
  HELLO_BYTES_MAX,
  readBulkHello,
} from "./peer-bulk-hello.ts";
import { deaf } from "./peer-dialling.ts";
import type { Framed } from "./peer-frames.ts";
import { frameOf, FrameReader, goodbye, stillHere } from "./peer-frames.ts";
import type {
  Connection,
  ConnectionEvents,
  PeerDialEvents,
  PeerHello,
  PeerStream,
  PeerStreamEvents,
  SocketAddress,
  TimerHandle,
  WorkerPorts,
} from "./ports.ts";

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

const NOT_TAKEN =
  "the other node closed the connection during the handshake: it may be starting, running an earlier release, or not trust this node's certificate";

export type BulkPorts = Pick<WorkerPorts, "clock" | "disk" | "sockets">;

/**
 * Called with the peer's hello or the reason to refuse it. Returns the handlers for later events.
 */
type Greet = (hello: PeerHello | string, stream: BulkStream) => PeerStreamEvents;

class BulkStream implements PeerStream, ConnectionEvents {
  readonly #ports: BulkPorts;
  readonly #connection: Connection;
  readonly #self: BulkSelf;
  readonly #greet: Greet;
  readonly #frames: FrameReader;
  #events: PeerStreamEvents;
  #isGreeted = false;
  #isOver = false;
  #isEnding = false;
  #saidGoodbye = false;
  #isFull = false;
  /** Whether anything was sent since the last tick. */
  #hasSent = true;
  #silentTicks = 0;
  #ticks = 0;
  #timer: TimerHandle;
  #sentBytes = 0;
  /** Lent buffers in flight, with the stream position at which each group ends. */
  readonly #leaving: { readonly endsAt: number; readonly buffers: ReadonlySet<ArrayBuffer> }[] = [];

  /** `events` receives the events until the handshake is done. */
  constructor(
    ports: BulkPorts,
    connection: Connection,
    self: BulkSelf,
    events: PeerStreamEvents,
    greet: Greet,
  ) {
    this.#ports = ports;
    this.#connection = connection;
    this.#self = self;
    this.#events = events;
    this.#greet = greet;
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
    this.#noteLent(parts);
    const { bulkHighWaterBytes = HIGH_WATER_BYTES } = this.#ports.sockets;
    if (this.#connection.bufferedBytes() > bulkHighWaterBytes) this.#isFull = true;
    return !this.#isFull;
  }

  close(): void {
    if (this.#isOver || this.#isEnding) return;
    this.#isEnding = true;
    this.#write([goodbye]);
    this.#connection.end();
  }

  sayHello(wish: BulkWish, before: readonly Uint8Array[] = []): void {
    this.#write([...before, ...frameOf([bulkHello(this.#self, wish)])]);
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

  #noteLent(parts: readonly Uint8Array[]): void {
    const { buffers } = this.#ports.disk;
    if (buffers === undefined) return;
    const lent = new Set<ArrayBuffer>();
    for (const { buffer } of parts) {
      if (buffer instanceof ArrayBuffer && buffer.byteLength >= buffers.bytesMin) lent.add(buffer);
    }
    if (lent.size > 0) this.#leaving.push({ endsAt: this.#sentBytes, buffers: lent });
    this.#giveBack();
  }

  #giveBack(): void {
    if (this.#leaving.length === 0) return;
    const leftBytes = this.#sentBytes - this.#connection.bufferedBytes();
    while (this.#leaving.length > 0 && this.#leaving[0]!.endsAt <= leftBytes) {
      for (const buffer of this.#leaving.shift()!.buffers) {
        this.#ports.disk.buffers?.recycle(buffer);
      }
    }
  }

  // ------------------------------------------------------------ receiving

  bytes(chunk: Uint8Array): void {
    this.#silentTicks = 0;
    for (const framed of this.#frames.read(chunk)) {
      if (this.#isOver) return;
      this.#heard(framed);
    }
  }

  #heard(framed: Framed): void {
    if (framed === "goodbye") {
      this.#saidGoodbye = true;
    } else if (framed === "tooLarge") {
      this.fail(failure("tooLarge", `a message of more than ${this.#frames.bytesMax} bytes`));
    } else if (this.#isGreeted) {
      this.#events.message(framed);
    } else {
      this.#isGreeted = true;
      this.#frames.bytesMax = this.#self.messageBytesMax;
      this.#events = this.#greet(readBulkHello(framed, this.#self), this);
    }
  }

  drained(): void {
    this.#giveBack();
    if (!this.#isFull || this.#isOver) return;
    this.#isFull = false;
    this.#events.drained();
  }

  closed(fault: Outcome<null>): void {
    const isGood = this.#saidGoodbye || (this.#isEnding && fault.ok);
    if (isGood) this.#finish(success(null));
    else if (!this.#isGreeted) this.#finish(failure("ECONNRESET", NOT_TAKEN));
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
    const isLate = !this.#isGreeted && this.#ticks >= HELLO_TICKS_MAX;
    if (this.#silentTicks > SILENT_TICKS_MAX || isLate) {
      return this.fail(failure("timeout", "the other node does not answer"));
    }
    if (!this.#hasSent && this.#isGreeted && !this.#isEnding) this.#write([stillHere]);
    this.#hasSent = false;
  }
}

/** Returns why the peer's certificate doesn't match its hello, or null if it does or TLS is off. */
function doubtOf({ nodeId }: PeerHello, connection: Connection, ports: BulkPorts): string | null {
  if (ports.sockets.nodeTls === undefined) return null;
  return certificateDoubt(nodeId, connection.certifiedNode ?? null);
}

/**
 * Accepts a connection that started with the bulk prefix. `rest` holds the bytes after the prefix.
 * Calls `doubted` with the reason if the peer's certificate is rejected.
 */
export function acceptBulk(
  ports: BulkPorts,
  connection: Connection,
  rest: Uint8Array,
  self: BulkSelf,
  accepted: (hello: PeerHello, stream: PeerStream) => PeerStreamEvents,
  doubted: (why: string) => void = () => {},
): ConnectionEvents {
  const stream = new BulkStream(ports, connection, self, deaf, (said, its) => {
    const doubt = typeof said === "string" ? null : doubtOf(said, connection, ports);
    if (doubt !== null) doubted(`it ${doubt}`);
    const hello = doubt === null ? said : `this node ${doubt}`;
    if (typeof hello === "string") {
      its.refuse(hello);
      return deaf;
    }
    its.sayHello({ to: hello.incarnationId!, wants: null });
    return accepted(hello, its);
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
    stream = new BulkStream(ports, connection, self, events, (said, its) => {
      const doubt = typeof said === "string" ? null : doubtOf(said, connection, ports);
      const hello = doubt === null ? said : `the other node ${doubt}`;
      if (hello === ANOTHER_WORKER) {
        its.close();
        dialBulk(ports, { nodeId, workerIndex }, address, self, events, triesLeft - 1);
        return deaf;
      }
      if (typeof hello === "string") its.fail(failure("refused", hello));
      else events.opened(hello, its);
      return events;
    });
    const wish = { to: run, wants: triesLeft > 0 ? workerIndex : null };
    // The prefix distinguishes nodes from clients, and is unnecessary inside the nodes' own TLS.
    stream.sayHello(wish, bulkTls?.isNode === true ? [] : [BULK_BEGINS]);
  };
  const dialled = {
    opened,
    bytes: (chunk: Uint8Array) => stream?.bytes(chunk),
    drained: () => stream?.drained(),
    closed: (fault: Outcome<null>) => (stream ?? events).closed(fault),
  };
  ports.sockets.connect(address, dialled, CONNECT_WITHIN_MS, bulkTls);
}
