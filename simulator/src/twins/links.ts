// The simulated Links port. Envelopes are copied and arrive after a random delay, in order for each
// pair of workers. Transferred buffers are poisoned immediately, so a sender that still reads one
// fails a checksum.

import { POISON } from "../../../protocol/src/base/buffer-pool.ts";
import type { Prng } from "../../../src/base/prng.ts";
import type { Envelope, LinkEvents, Links } from "../../../src/runtime/ports.ts";
import type { Life } from "../core/life.ts";

type Received = Pick<Envelope, "head" | "blobs">;

/** An endpoint of a channel between two workers, like a MessagePort. */
export class SimPort {
  private readonly life: Life;
  private readonly prng: Prng;
  private peer: SimPort | undefined;
  private listener: { message(received: Received): void; closed(): void } | undefined;
  /** Messages waiting for delivery. `null` means that the other end has closed. */
  private readonly inbox: (Received | null)[] = [];
  private open = true;

  constructor(life: Life, prng: Prng) {
    this.life = life;
    this.prng = prng;
  }

  static join(one: SimPort, other: SimPort): void {
    one.peer = other;
    other.peer = one;
  }

  post(received: Received): void {
    if (this.open) this.peer?.arrive(received);
  }

  listen(listener: SimPort["listener"]): void {
    this.listener = listener;
    for (let waiting = this.inbox.length; waiting > 0; waiting--) this.scheduleDelivery();
  }

  /** The other end receives all earlier messages before it sees the close. */
  close(): void {
    if (!this.open) return;
    this.open = false;
    this.peer?.arrive(null);
  }

  private arrive(item: Received | null): void {
    if (!this.open) return;
    this.inbox.push(item);
    if (this.listener !== undefined) this.scheduleDelivery();
  }

  /** Schedules delivery of the oldest message, so random delays can't reorder them. */
  private scheduleDelivery(): void {
    const delayMs = crossingMs(this.prng);
    this.life.after(delayMs, "link", () => {
      const item = this.inbox.shift();
      if (!this.open || item === undefined) return;
      if (item !== null) {
        this.life.scheduler.trace.noteBytes(item.head);
        this.listener?.message(item);
      } else {
        this.open = false;
        this.listener?.closed();
      }
    });
  }
}

/** Usually tens of microseconds, but milliseconds when the receiving thread is busy. */
function crossingMs(prng: Prng): number {
  return prng.below(50) === 0 ? prng.float() * 20 : 0.005 + prng.float() * 0.1;
}

export class SimLinks implements Links {
  readonly workerIndex: number;
  readonly workerCount: number;
  readonly metadataWorkerIndex: number;
  private readonly ports: (SimPort | undefined)[] = [];
  private events: LinkEvents | undefined;

  constructor(
    workerIndex: number,
    {
      workerCount,
      hasAside = false,
    }: { readonly workerCount: number; readonly hasAside?: boolean },
    linked: readonly (readonly [workerIndex: number, port: SimPort])[],
  ) {
    this.workerIndex = workerIndex;
    this.workerCount = workerCount;
    this.metadataWorkerIndex = hasAside ? workerCount : 0;
    for (const [other, port] of linked) this.ports[other] = port;
  }

  isUp(workerIndex: number): boolean {
    return workerIndex === this.workerIndex || this.ports[workerIndex] !== undefined;
  }

  post(workerIndex: number, envelope: Envelope): void {
    const received = copyOf(envelope);
    for (const buffer of envelope.transfer) new Uint8Array(buffer).fill(POISON);
    this.ports[workerIndex]?.post(received);
  }

  subscribe(events: LinkEvents): void {
    this.events = events;
    this.ports.forEach((port, workerIndex) => {
      if (port !== undefined) this.listen(workerIndex, port, events);
    });
  }

  connect(workerIndex: number, port: SimPort): void {
    this.disconnect(workerIndex);
    this.ports[workerIndex] = port;
    if (this.events === undefined) return;
    this.listen(workerIndex, port, this.events);
    this.events.up(workerIndex);
  }

  close(): void {
    this.events = undefined;
    for (const port of this.ports) port?.close();
    this.ports.length = 0;
  }

  private listen(workerIndex: number, port: SimPort, events: LinkEvents): void {
    port.listen({
      message: (received) => {
        if (this.ports[workerIndex] === port) events.envelope(workerIndex, received);
      },
      closed: () => {
        if (this.ports[workerIndex] === port) this.disconnect(workerIndex);
      },
    });
  }

  private disconnect(workerIndex: number): void {
    const port = this.ports[workerIndex];
    if (port === undefined) return;
    this.ports[workerIndex] = undefined;
    port.close();
    this.events?.down(workerIndex);
  }
}

/** Blobs that share a buffer still share one after copying, as with a real MessagePort. */
function copyOf({ head, blobs }: Envelope): Received {
  const copies = new Map<ArrayBufferLike, ArrayBuffer>();
  const copied = blobs.map((blob) => {
    let copy = copies.get(blob.buffer);
    if (copy === undefined) {
      copy = new Uint8Array(blob.buffer).slice().buffer;
      copies.set(blob.buffer, copy);
    }
    return new Uint8Array(copy, blob.byteOffset, blob.byteLength);
  });
  return { head: head.slice(), blobs: copied };
}
