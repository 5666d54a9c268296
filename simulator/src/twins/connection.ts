// A simulated TCP connection: a pair of pipes over the simulated network, each end with its owner. It is cut into
// pieces anywhere, reset, torn, left half-open by a machine that lost its power, and read as slowly as its owner
// likes.

import type { Outcome } from "../../../protocol/src/base/outcome.ts";
import { failure, success } from "../../../protocol/src/base/outcome.ts";
import type { Prng } from "../../../src/base/prng.ts";
import type { Connection, ConnectionEvents, SocketAddress } from "../../../src/runtime/ports.ts";
import type { Life } from "../core/life.ts";
import type { SimMachine } from "./sockets.ts";

const LINGER_MS = 5_000;

export class SimConnection implements Connection {
  readonly remote: SocketAddress;
  readonly local: SocketAddress;
  certifiedName: string | null = null;
  certifiedNode: number | undefined;
  peer: SimConnection | undefined;
  /** From here to the peer. The peer's is where our bytes come from. */
  readonly out: Pipe;
  private readonly machine: SimMachine;
  private readonly peerMachine: SimMachine;
  private readonly life: Life;
  private events: ConnectionEvents | undefined;
  private ending: "open" | "closed" | "vanished" = "open";
  private fault: Outcome<null> = success(null);
  private paused = false;
  private peerEnded = false;
  private weEnded = false;

  constructor(
    life: Life,
    machine: SimMachine,
    peerMachine: SimMachine,
    addresses: { local: SocketAddress; remote: SocketAddress },
  ) {
    this.life = life;
    this.machine = machine;
    this.peerMachine = peerMachine;
    this.local = addresses.local;
    this.remote = addresses.remote;
    const { network } = machine;
    this.out = new Pipe(network.prng, network.options, {
      travel: (arrive) => network.travel(machine.name, peerMachine.name, arrive),
      bytes: (chunk) => this.peer?.hearBytes(chunk),
      ended: () => this.peer?.hearEnd(),
      drained: () => this.hearDrained(),
    });
    machine.add(this);
    // The kernel closes what a process leaves behind.
    life.onEnd(() => this.destroy());
  }

  /** Of the machine at the other end. */
  get peerName(): string {
    return this.peerMachine.name;
  }

  get isOpen(): boolean {
    return this.ending === "open";
  }

  /** From now on the owner hears what happens; until then nothing may arrive. */
  tell(events: ConnectionEvents): void {
    this.events = events;
    if (!this.isOpen) this.tellClosed();
    else if (!this.paused) this.peer?.out.resume();
  }

  bufferedBytes(): number {
    return this.out.unsentBytes;
  }

  write(chunks: readonly Uint8Array[]): void {
    if (this.isOpen && !this.weEnded && !this.peerEnded) this.out.write(chunks);
  }

  pause(): void {
    this.paused = true;
    this.peer?.out.pause();
  }

  resume(): void {
    this.paused = false;
    if (this.isOpen && this.events !== undefined) this.peer?.out.resume();
  }

  end(): void {
    if (!this.isOpen || this.weEnded) return;
    this.weEnded = true;
    this.out.end();
    if (this.peerEnded) this.closeWhenFlushed();
  }

  /** Closes as the kernel does: with a reset when something is left unread, or by the dice. */
  destroy(): void {
    if (!this.isOpen) return;
    const unread = (this.peer?.out.unreadBytes ?? 0) > 0;
    if (unread || this.machine.network.prng.below(4) === 0) this.sendReset("reset");
    else this.out.abandon();
    this.close(success(null));
  }

  /** A fault: the connection breaks in the middle, for both sides. */
  reset(): void {
    if (!this.isOpen) return;
    this.sendReset("reset by the network");
    this.close(failure("ECONNRESET", "reset by the network"));
  }

  /**
   * A fault: this end knows at once, and its owner may open another connection; the other end still hears what
   * was on its way, beside what comes on the new one, and of the break only later.
   */
  tear(laterMs: number): void {
    if (!this.isOpen) return;
    const { peer } = this;
    this.out.forgetUnsent();
    this.close(failure("ECONNRESET", "torn by the network"));
    peer?.life.after(laterMs, "torn", () => peer.hearReset("torn by the network"));
  }

  /** The machine is gone without a word. */
  vanish(): void {
    if (!this.isOpen) return;
    this.ending = "vanished";
    this.machine.remove(this);
    this.out.close();
    this.machine.addVanished(this);
    // Keep-alive: it may take a minute.
    const { prng, scheduler } = this.machine.network;
    const delayMs = prng.float() * (prng.below(2) === 0 ? 2_000 : 60_000);
    scheduler.after(delayMs, "keep-alive", () => this.denyEverything());
  }

  /** The machine, once it is back, knows nothing of the connection and says so. */
  denyEverything(): void {
    const { peer } = this;
    if (peer === undefined || !peer.isOpen) return;
    if (this.machine.powered) return peer.hearReset("the other side knows nothing of it");
    const { network } = this.machine;
    network.scheduler.after(100, "retransmission", () => this.denyEverything());
  }

  hearBytes(chunk: Uint8Array): void {
    // Bytes for someone who is no longer there are answered with a reset.
    if (this.ending === "closed") return this.sendReset("the other side is closed");
    if (this.ending === "vanished") return this.denyEverything();
    if (!this.isOpen || !this.life.alive) return;
    this.life.scheduler.trace.noteBytes(chunk);
    this.events?.bytes(chunk);
  }

  hearEnd(): void {
    if (!this.isOpen || !this.life.alive || this.peerEnded) return;
    this.peerEnded = true;
    this.closeWhenFlushed();
  }

  hearReset(detail: string): void {
    if (!this.isOpen || !this.life.alive) return;
    this.out.close();
    this.close(failure("ECONNRESET", detail));
  }

  private hearDrained(): void {
    this.life.after(0.001, "drained", () => {
      if (!this.isOpen || this.out.unsentBytes > 0) return;
      if (this.peerEnded) this.closeWhenFlushed();
      else this.events?.drained();
    });
  }

  private closeWhenFlushed(): void {
    const flushed = this.out.unsentBytes === 0;
    this.life.after(flushed ? 0.001 : LINGER_MS, "peer ended", () => {
      if (!this.isOpen) return;
      this.out.abandon();
      this.close(success(null));
    });
  }

  private sendReset(detail: string): void {
    const { peer, machine, peerMachine } = this;
    this.out.close();
    machine.network.travel(machine.name, peerMachine.name, () => peer?.hearReset(detail));
  }

  private close(fault: Outcome<null>): void {
    this.ending = "closed";
    this.fault = fault;
    this.machine.remove(this);
    if (this.events !== undefined) this.tellClosed();
  }

  private tellClosed(): void {
    this.life.after(0.001, "closed", () => {
      const { events } = this;
      this.events = undefined;
      events?.closed(this.fault);
    });
  }
}

// One direction of a simulated TCP connection: bytes leave in the order written, cut anywhere, arrive
// later, and wait for a receiver who may be slow. What does not fit the window waits with the sender.

/** How a wire behaves; drawn per world. */
export type WireOptions = {
  readonly latencyMs: number;
  /** Bytes on their way and unread at most: the kernel's buffers on both sides. */
  readonly windowBytes: number;
  /** The largest piece that arrives at once; one in eight is only a few bytes. */
  readonly segmentBytesMax: number;
};

/** So many of the segments that waited through a pause are on their way to being heard at a time. */
const HEARINGS_MAX = 16;

type PipeEvents = {
  /** Schedules an arrival; the pipe keeps their order, whatever the delays. */
  travel(arrive: () => void): void;
  bytes(chunk: Uint8Array): void;
  /** The sender has ended, and every byte before it has been heard. */
  ended(): void;
  /** Nothing waits with the sender any more. */
  drained(): void;
};

/** What travels: bytes, or the end of the stream. */
type Segment = Uint8Array | "end";

class Pipe {
  unsentBytes = 0;
  private readonly prng: Prng;
  private readonly wire: WireOptions;
  private readonly events: PipeEvents;
  private unsent: Uint8Array[] = [];
  private endQueued = false;
  private endSent = false;
  private travelling: Segment[] = [];
  private arrived: Segment[] = [];
  /** Bytes travelling or arrived and not yet heard. */
  private windowUsed = 0;
  private paused = false;
  private hearings = 0;
  private closed = false;

  constructor(prng: Prng, wire: WireOptions, events: PipeEvents) {
    this.prng = prng;
    this.wire = wire;
    this.events = events;
  }

  get unreadBytes(): number {
    return this.windowUsed;
  }

  write(chunks: readonly Uint8Array[]): void {
    if (this.closed || this.endQueued) return;
    for (const chunk of chunks) {
      // By reference, as a real socket has it: who changes a chunk before it has left sends that.
      this.unsent.push(chunk);
      this.unsentBytes += chunk.byteLength;
    }
    this.pump();
  }

  end(): void {
    this.endQueued = true;
    this.pump();
  }

  /** Ends with what has left; what still waits with the sender is lost. */
  abandon(): void {
    this.forgetUnsent();
    this.end();
  }

  /** What has left arrives; what waits with the sender is lost, and nobody hears of an end. */
  forgetUnsent(): void {
    this.unsent = [];
    this.unsentBytes = 0;
  }

  /** Nothing more is sent, arrives or is heard. */
  close(): void {
    this.closed = true;
    this.forgetUnsent();
    this.travelling = [];
    this.arrived = [];
  }

  pause(): void {
    this.paused = true;
  }

  resume(): void {
    if (!this.paused) return;
    this.paused = false;
    this.hearMoreLater();
  }

  private pump(): void {
    // Not for every byte of room: a receiver opens its window when half of it is free.
    if (this.windowUsed * 2 > this.wire.windowBytes) return;
    while (!this.closed && this.unsentBytes > 0 && this.windowUsed < this.wire.windowBytes) {
      const segment = this.cut(this.wire.windowBytes - this.windowUsed);
      this.windowUsed += segment.byteLength;
      this.send(segment);
    }
    if (this.endQueued && !this.endSent && this.unsentBytes === 0) {
      this.endSent = true;
      this.send("end");
    }
  }

  private cut(room: number): Uint8Array {
    const few = this.prng.below(8) === 0;
    const wanted = 1 + this.prng.below(few ? 12 : this.wire.segmentBytesMax);
    const size = Math.min(wanted, room, this.unsentBytes);
    this.unsentBytes -= size;
    if (this.unsent[0]!.byteLength === size) return new Uint8Array(this.unsent.shift()!);
    const segment = new Uint8Array(size);
    for (let at = 0; at < size;) {
      const chunk = this.unsent[0]!;
      const part = chunk.subarray(0, size - at);
      segment.set(part, at);
      at += part.byteLength;
      if (part.byteLength === chunk.byteLength) this.unsent.shift();
      else this.unsent[0] = chunk.subarray(part.byteLength);
    }
    return segment;
  }

  private send(segment: Segment): void {
    this.travelling.push(segment);
    this.events.travel(() => {
      const first = this.travelling.shift();
      if (this.closed || first === undefined) return;
      this.arrived.push(first);
      if (!this.paused) this.hear();
    });
  }

  /**
   * One event per waiting segment, so that a pause in the middle holds back the rest; and only a few
   * ahead, because whoever pauses again at once makes them all come for nothing.
   */
  private hearMoreLater(): void {
    while (this.hearings < Math.min(this.arrived.length, HEARINGS_MAX)) {
      this.hearings += 1;
      this.events.travel(() => {
        this.hearings -= 1;
        if (this.paused || this.closed) return;
        this.hear();
        if (!this.paused) this.hearMoreLater();
      });
    }
  }

  private hear(): void {
    const segment = this.arrived.shift();
    if (segment === undefined) return;
    if (segment === "end") return this.events.ended();
    this.windowUsed -= segment.byteLength;
    this.events.bytes(segment);
    const waited = this.unsentBytes > 0;
    this.pump();
    if (waited && this.unsentBytes === 0 && !this.closed) this.events.drained();
  }
}
