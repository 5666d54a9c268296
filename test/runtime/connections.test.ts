import assert from "node:assert/strict";
import { describe, it } from "node:test";
import type { Lease } from "../../src/base/lease.ts";
import { firstLease } from "../../src/base/lease.ts";
import type { ActorKind, Cast, Handlers, Outbox, SocketCasts } from "../../src/runtime/actor.ts";
import { refTo } from "../../src/runtime/actor.ts";
import { Worker } from "../../src/runtime/worker.ts";
import type { Connection, ConnectionEvents, ListenerEvents } from "../../src/runtime/ports.ts";
import { FakeClock, FakeLinks, fakePorts, RecordingPool } from "../support/fake-ports.ts";

type Write = { chunks: readonly Uint8Array[]; leases: readonly Lease[] };
type WriterProtocol = SocketCasts & { write: Cast<Write> };

class Writer implements Handlers<WriterProtocol> {
  private readonly out: Outbox<WriterProtocol>;
  private connectionId = 0;
  constructor(out: Outbox<WriterProtocol>) {
    this.out = out;
    const options = { host: "127.0.0.1", port: 1, shared: false };
    out.socket({ do: "listen", listener: "clients", options });
  }
  onListenerOpened(): void {}
  onListenerFailed(): void {}
  onListenerRenewed(): void {}
  onConnectionRefused(): void {}
  onConnectionOpened({ connectionId }: { connectionId: number }): void {
    this.connectionId = connectionId;
  }
  onBytesReceived(): void {}
  onConnectionBuffered(): void {}
  onConnectionDrained(): void {}
  onConnectionClosed(): void {}
  onWrite({ chunks, leases }: Write): void {
    this.out.socket({ do: "write", connectionId: this.connectionId, chunks, leases });
  }
}

const writerKind: ActorKind<WriterProtocol, null> = {
  kind: "writer",
  create: (_, out) => new Writer(out),
  placeOn: () => 0,
  mailbox: { messagesMax: 10, bytesMax: 1e9 },
};

function newWriter() {
  let listener: ListenerEvents | undefined;
  let bufferedBytes = 0;
  const address = { host: "127.0.0.1", port: 1 };
  const connection: Connection = {
    remote: address,
    local: address,
    bufferedBytes: () => bufferedBytes,
    write: (chunks) => {
      for (const chunk of chunks) bufferedBytes += chunk.byteLength;
    },
    pause: () => {},
    resume: () => {},
    end: () => {},
    destroy: () => {},
  };
  const ports = fakePorts(new FakeLinks(1).ends[0]!, new FakeClock(), {
    ports: {
      sockets: {
        listen: (_options, events) => {
          listener = events;
          return { close: () => {} };
        },
        connect: () => {},
      },
    },
  });
  const worker = new Worker(ports, [writerKind as never], { ended: () => {}, stopNode: () => {} });
  worker.spawn(writerKind, "0", null);
  const events = listener?.connection(connection) as ConnectionEvents;
  const write = (chunk: Uint8Array, ...leases: Lease[]): void =>
    worker.enter(() =>
      worker.router.tell(refTo<WriterProtocol>("writer", "0"), "write", {
        chunks: [chunk],
        leases,
      }),
    );
  const drain = (): void => {
    bufferedBytes = 0;
    events.drained();
  };
  return { write, drain, events };
}

describe("the leases of a write", () => {
  it("are released only after everything has been sent", () => {
    const { write, drain } = newWriter();
    const pool = new RecordingPool();
    const first = firstLease(new Uint8Array(100_000), pool);
    const second = firstLease(new Uint8Array(100_000), pool);
    write(first.subarray(10), first);
    write(second, second);
    assert.equal(pool.returned.length, 0);
    drain();
    assert.deepEqual(pool.returned, [first.buffer, second.buffer]);
    drain();
    assert.equal(pool.returned.length, 2, "each once");
  });

  it("aren't released if the write only borrows them or the connection closes first", () => {
    const { write, drain, events } = newWriter();
    const pool = new RecordingPool();
    const lease = firstLease(new Uint8Array(100_000), pool);
    write(lease);
    drain();
    write(lease, lease);
    events.closed({ ok: true, value: null });
    assert.deepEqual(pool.returned, []);
  });
});
