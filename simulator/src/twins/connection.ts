// A simulated TCP connection: two pipes, one in each direction. Bytes arrive in arbitrary chunks,
// and readers can be slow. The connection can be reset, torn, or left half-open by a power cut.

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
  /** Outgoing pipe. Incoming bytes use the peer's. */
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
      bytes: (chunk) => this.peer?.receiveBytes(chunk),
      ended: () => this.peer?.receiveEnd(),
      drained: () => this.onDrained(),
    });
    machine.add(this);
    // The kernel closes a dead process's sockets.
    life.onEnd(() => this.destroy());
  }

  /** Name of the machine at the other end. */
  get peerName(): string {
    return this.peerMachine.name;
  }

  get isOpen(): boolean {
    return this.ending === "open";
  }

  /** Starts delivering events to the owner. Incoming bytes wait until then. */
  attach(events: ConnectionEvents): void {
    this.events = events;
    if (!this.isOpen) this.emitClosed();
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

  /**
   * Closes like the kernel does: with a reset if there are unread bytes, and sometimes at random.
   */
  destroy(): void {
    if (!this.isOpen) return;
    const unread = (this.peer?.out.unreadBytes ?? 0) > 0;
    if (unread || this.machine.network.prng.below(4) === 0) this.sendReset("reset");
    else this.out.abandon();
    this.close(success(null));
  }

  /** Fault: resets the connection at both ends. */
  reset(): void {
    if (!this.isOpen) return;
    this.sendReset("reset by the network");
    this.close(failure("ECONNRESET", "reset by the network"));
  }

  /**
   * Fault: this end closes immediately, so its owner may reconnect. The other end still receives
   * the bytes in flight, mixed with traffic on the new connection, and sees the reset later.
   */
  tear(laterMs: number): void {
    if (!this.isOpen) return;
    const { peer } = this;
    this.out.forgetUnsent();
    this.close(failure("ECONNRESET", "torn by the network"));
    peer?.life.after(laterMs, "torn", () => peer.receiveReset("torn by the network"));
  }

  /** Fault: the machine loses power without notifying the peer. */
  vanish(): void {
    if (!this.isOpen) return;
    this.ending = "vanished";
    this.machine.remove(this);
    this.out.close();
    this.machine.addVanished(this);
    // The peer finds out by keep-alive, which can take a minute.
    const { prng, scheduler } = this.machine.network;
    const delayMs = prng.float() * (prng.below(2) === 0 ? 2_000 : 60_000);
    scheduler.after(delayMs, "keep-alive", () => this.resetPeer());
  }

  /** Resets the peer once the machine is back, because it no longer knows the connection. */
  resetPeer(): void {
    const { peer } = this;
    if (peer === undefined || !peer.isOpen) return;
    if (this.machine.powered) return peer.receiveReset("the peer doesn't know this connection");
    const { network } = this.machine;
    network.scheduler.after(100, "retransmission", () => this.resetPeer());
  }

  receiveBytes(chunk: Uint8Array): void {
    // A closed socket responds to data with a reset.
    if (this.ending === "closed") return this.sendReset("the other side is closed");
    if (this.ending === "vanished") return this.resetPeer();
    if (!this.isOpen || !this.life.alive) return;
    this.life.scheduler.trace.noteBytes(chunk);
    this.events?.bytes(chunk);
  }

  receiveEnd(): void {
    if (!this.isOpen || !this.life.alive || this.peerEnded) return;
    this.peerEnded = true;
    this.closeWhenFlushed();
  }

  receiveReset(detail: string): void {
    if (!this.isOpen || !this.life.alive) return;
    this.out.close();
    this.close(failure("ECONNRESET", detail));
  }

  private onDrained(): void {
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
    machine.network.travel(machine.name, peerMachine.name, () => peer?.receiveReset(detail));
  }

  private close(fault: Outcome<null>): void {
    this.ending = "closed";
    this.fault = fault;
    this.machine.remove(this);
    if (this.events !== undefined) this.emitClosed();
  }

  private emitClosed(): void {
    this.life.after(0.001, "closed", () => {
      const { events } = this;
      this.events = undefined;
      events?.closed(this.fault);
    });
  }
}

// A pipe is one direction of a connection. Bytes are split at random and arrive in order. Bytes that don't
// fit the window wait at the sender.

/** Network behavior, drawn for each world. */
export type WireOptions = {
  readonly latencyMs: number;
  /** Maximum bytes in flight or unread: the kernel buffers on both sides. */
  readonly windowBytes: number;
  /** Maximum segment size. One segment in eight is only a few bytes. */
  readonly segmentBytesMax: number;
};

/** Maximum number of deliveries scheduled at once for segments that queued up during a pause. */
const DELIVERIES_MAX = 16;

type PipeEvents = {
  /** Schedules an arrival. The pipe preserves order regardless of the delays. */
  travel(arrive: () => void): void;
  bytes(chunk: Uint8Array): void;
  /** Called after the sender has ended and all its bytes are delivered. */
  ended(): void;
  /** Called when the send queue becomes empty. */
  drained(): void;
};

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
  /** Bytes sent but not yet delivered. */
  private windowUsed = 0;
  private paused = false;
  private deliveries = 0;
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
      // Keep a reference like a real socket does, so that changing a queued chunk changes the bytes
      // sent.
      this.unsent.push(chunk);
      this.unsentBytes += chunk.byteLength;
    }
    this.pump();
  }

  end(): void {
    this.endQueued = true;
    this.pump();
  }

  /** Drops unsent bytes and ends the stream. */
  abandon(): void {
    this.forgetUnsent();
    this.end();
  }

  /** Drops unsent bytes without ending the stream. Bytes in flight still arrive. */
  forgetUnsent(): void {
    this.unsent = [];
    this.unsentBytes = 0;
  }

  /** Stops all sending and delivery. */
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
    this.scheduleDeliveries();
  }

  private pump(): void {
    // Like a real receiver, open the window only when half of it is free.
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
      if (!this.paused) this.deliver();
    });
  }

  /**
   * Schedules one event per queued segment, so that another pause holds back the rest. Only a few
   * are scheduled ahead, because a pause wastes them.
   */
  private scheduleDeliveries(): void {
    while (this.deliveries < Math.min(this.arrived.length, DELIVERIES_MAX)) {
      this.deliveries += 1;
      this.events.travel(() => {
        this.deliveries -= 1;
        if (this.paused || this.closed) return;
        this.deliver();
        if (!this.paused) this.scheduleDeliveries();
      });
    }
  }

  private deliver(): void {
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
