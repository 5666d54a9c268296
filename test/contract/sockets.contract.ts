// The contract for the real and the simulated Sockets port.

import assert from "node:assert/strict";
import { describe, it } from "node:test";
import type { Outcome } from "../../protocol/src/base/outcome.ts";
import { need } from "../../protocol/src/base/outcome.ts";
import type { TlsDialOptions, TlsSettings } from "../../protocol/src/base/tls-settings.ts";
import type {
  Connection,
  ConnectionEvents,
  HeldAddress,
  Listener,
  ListenOptions,
  NodeSockets,
  SocketAddress,
  Sockets,
} from "../../src/runtime/ports.ts";
import type { Progress } from "./support.ts";

/** `host` is an address at which the client can reach the server. */
export type SocketsUnderTest = {
  readonly server: NodeSockets;
  /** Another node on the same machine. */
  readonly neighbour: NodeSockets;
  readonly client: Sockets;
  readonly host: string;
  readonly progress: Progress;
  /** Whether several listeners can share an address here. */
  readonly shares: boolean;
  /** Whether an address can be reserved without listening on it. */
  readonly holds: boolean;
  /** If set, all connections use TLS. */
  readonly tls?: { readonly listens: TlsSettings; readonly dials: TlsDialOptions };
};

/** One end of a connection, with a record of its events. */
class End implements ConnectionEvents {
  connection: Connection | undefined;
  readonly chunks: Uint8Array[] = [];
  receivedBytes = 0;
  drains = 0;
  readonly closings: Outcome<null>[] = [];
  eventsAfterClose = 0;

  opened(connection: Connection): void {
    this.connection = connection;
    this.note();
  }

  bytes(chunk: Uint8Array): void {
    assert.equal(chunk.byteLength, chunk.buffer.byteLength, "a chunk owns its buffer");
    this.chunks.push(chunk);
    this.receivedBytes += chunk.byteLength;
    this.note();
  }

  drained(): void {
    this.drains += 1;
    this.note();
  }

  closed(fault: Outcome<null>): void {
    this.closings.push(fault);
    if (this.closings.length > 1) this.eventsAfterClose += 1;
  }

  get received(): Uint8Array {
    return Buffer.concat(this.chunks);
  }

  private note(): void {
    if (this.closings.length > 0) this.eventsAfterClose += 1;
  }
}

/** An end that offers its own read buffer, which the port may or may not use. */
class RoomyEnd extends End {
  readonly #room = new Uint8Array(1000);
  readonly read: number[] = [];

  room(): Uint8Array {
    return this.#room;
  }

  override bytes(chunk: Uint8Array): void {
    this.read.push(...chunk);
  }
}

class Listening {
  address: SocketAddress | undefined;
  fault: Outcome<never> | undefined;
  readonly ends: End[] = [];
  readonly listener: Listener;

  constructor(sockets: Sockets, options: ListenOptions) {
    this.listener = sockets.listen(options, {
      listening: (address) => (this.address = address),
      failed: (fault) => (this.fault = fault),
      connection: (connection) => {
        const end = new End();
        end.connection = connection;
        this.ends.push(end);
        return end;
      },
    });
    assert.equal(this.address, undefined, "called back before listen() returned");
  }
}

class Bench {
  readonly under: SocketsUnderTest;
  readonly listenings: Listening[] = [];

  constructor(under: SocketsUnderTest) {
    this.under = under;
  }

  until(condition: () => boolean): Promise<void> {
    return this.under.progress.until(condition);
  }

  async listen(options: { port?: number; shared?: boolean } = {}): Promise<Listening> {
    const { port = 0, shared = false } = options;
    const { server, host, tls } = this.under;
    const listening = new Listening(server, { host, port, shared, tls: tls?.listens });
    this.listenings.push(listening);
    await this.until(() => listening.address !== undefined || listening.fault !== undefined);
    return listening;
  }

  async hold(by: NodeSockets, port: number, shared = true): Promise<Outcome<HeldAddress>> {
    let outcome: Outcome<HeldAddress> | undefined;
    by.hold({ host: this.under.host, port, shared }, (held) => (outcome = held));
    assert.equal(outcome, undefined, "called back before hold() returned");
    await this.until(() => outcome !== undefined);
    return outcome!;
  }

  connect(to: SocketAddress, end = new End()): End {
    this.under.client.connect(to, end, undefined, this.under.tls?.dials);
    assert.equal(end.connection, undefined, "called back before connect() returned");
    return end;
  }

  async join(): Promise<{ client: End; server: End; listening: Listening }> {
    const listening = await this.listen();
    const client = this.connect({ host: this.under.host, port: listening.address!.port });
    await this.until(() => client.connection !== undefined && listening.ends.length > 0);
    return { client, server: listening.ends[0]!, listening };
  }

  async close(): Promise<void> {
    for (const { listener, ends } of this.listenings) {
      for (const end of ends) end.connection?.destroy();
      let closed = false;
      listener.close(() => (closed = true));
      await this.until(() => closed);
    }
  }
}

function pattern(length: number, salt = 0): Uint8Array<ArrayBuffer> {
  const bytes = new Uint8Array(length);
  for (let at = 0; at < length; at++) bytes[at] = (at * 31 + (at >> 8) + salt) & 0xff;
  return bytes;
}

function assertQuietEnd(...ends: End[]): void {
  for (const end of ends) {
    assert.equal(end.closings.length, 1, "closed fires exactly once");
    assert.equal(end.eventsAfterClose, 0, "no events after closed");
  }
}

export function socketsContract(name: string, make: () => SocketsUnderTest): void {
  const test = (title: string, body: (bench: Bench) => Promise<void>): void => {
    it(title, async () => {
      const bench = new Bench(make());
      await body(bench);
      await bench.close();
    });
  };

  describe(`Sockets: ${name}`, () => {
    test("carries bytes both ways, whole and in order", async (bench) => {
      const { client, server } = await bench.join();
      assert.equal(server.connection!.remote.port, client.connection!.local.port);
      assert.equal(server.connection!.local.port, client.connection!.remote.port);
      const question = pattern(300_000);
      client.connection!.write([
        question.slice(0, 10),
        question.slice(10, 5000),
        question.slice(5000),
      ]);
      const answer = pattern(200_000, 7);
      server.connection!.write([answer.slice(0, 100_000)]);
      server.connection!.write([answer.slice(100_000)]);
      await bench.until(() => server.receivedBytes >= 300_000 && client.receivedBytes >= 200_000);
      assert.deepEqual(Buffer.compare(server.received, question), 0);
      assert.deepEqual(Buffer.compare(client.received, answer), 0);
      client.connection!.write([]);
    });

    test("delivers all bytes in order to a receiver with its own buffer", async (bench) => {
      const listening = await bench.listen();
      const client = new RoomyEnd();
      bench.connect({ host: bench.under.host, port: listening.address!.port }, client);
      await bench.until(() => client.connection !== undefined && listening.ends.length > 0);
      const [server] = listening.ends;
      server!.connection!.write([pattern(10_000)]);
      await bench.until(() => client.read.length >= 10_000);
      assert.deepEqual(Uint8Array.from(client.read), pattern(10_000));
      server!.connection!.end();
      await bench.until(() => client.closings.length > 0);
      assertQuietEnd(client);
    });

    test("refuses a connection if nothing is listening", async (bench) => {
      const listening = await bench.listen();
      const { port } = listening.address!;
      let closed = false;
      listening.listener.close(() => (closed = true));
      await bench.until(() => closed);
      const end = bench.connect({ host: bench.under.host, port });
      await bench.until(() => end.closings.length > 0);
      assert.equal(end.connection, undefined);
      const [fault] = end.closings;
      assert.equal(fault!.ok === false && fault!.fault, "ECONNREFUSED");
      assertQuietEnd(end);
    });

    test("does not share a port unless asked to", async (bench) => {
      const first = await bench.listen();
      const { port } = first.address!;
      const second = await bench.listen({ port });
      assert.equal(second.fault?.ok === false && second.fault.fault, "EADDRINUSE");
    });

    test("spreads connections over listeners that share a port", async (bench) => {
      if (!bench.under.shares) return;
      const first = await bench.listen({ shared: true });
      const { port } = first.address!;
      const second = await bench.listen({ port, shared: true });
      assert.equal(second.fault, undefined);
      const clients = Array.from({ length: 40 }, () =>
        bench.connect({ host: bench.under.host, port }),
      );
      await bench.until(() => clients.every(({ connection }) => connection !== undefined));
      await bench.until(() => first.ends.length + second.ends.length === 40);
      assert.ok(first.ends.length > 0 && second.ends.length > 0);
    });

    test("reports whether a reserved port can be shared", async (bench) => {
      const { server, shares } = bench.under;
      const { port } = (await bench.listen()).address!;
      const held = need(await bench.hold(server, port));
      assert.equal(held.canShare, shares);
      held.release();
      const alone = need(await bench.hold(server, port, false));
      assert.equal(alone.canShare, false);
      alone.release();
      const { fault } = await bench.listen({ shared: true });
      assert.equal(fault?.ok === false ? fault.fault : "none", shares ? "none" : "EINVAL");
    });

    test("reserves an address for one node's listeners", async (bench) => {
      const { server, neighbour, host, holds } = bench.under;
      if (!holds) return;
      const first = await bench.listen();
      const { port } = first.address!;
      let closed = false;
      first.listener.close(() => (closed = true));
      await bench.until(() => closed);
      const held = need(await bench.hold(server, port));
      const early = bench.connect({ host, port });
      await bench.until(() => early.closings.length > 0);
      assert.equal(early.connection, undefined, "nothing is listening yet");
      const refused = await bench.hold(neighbour, port);
      assert.equal(!refused.ok && refused.fault, "EADDRINUSE");
      assert.equal((await bench.listen({ port })).fault, undefined);
      held.release();
      await bench.until(() => true);
      need(await bench.hold(neighbour, port)).release();
    });

    test("frees the port immediately on close, and keeps connections open", async (bench) => {
      const { client, server, listening } = await bench.join();
      let closed = false;
      listening.listener.close(() => (closed = true));
      await bench.until(() => closed);
      const again = await bench.listen({ port: listening.address!.port });
      assert.equal(again.fault, undefined);
      client.connection!.write([pattern(10)]);
      await bench.until(() => server.receivedBytes === 10);
    });

    test("holds bytes back while paused", async (bench) => {
      const { client, server } = await bench.join();
      server.connection!.pause();
      client.connection!.write([pattern(1000)]);
      await bench.under.progress.pass(30);
      assert.equal(server.receivedBytes, 0);
      server.connection!.resume();
      await bench.until(() => server.receivedBytes === 1000);
      assert.equal(Buffer.compare(server.received, pattern(1000)), 0);
    });

    test("reports buffered bytes, and emits drained once they're sent", async (bench) => {
      const { client, server } = await bench.join();
      client.connection!.write([pattern(100)]);
      await bench.until(() => server.receivedBytes === 100);
      await bench.until(() => client.connection!.bufferedBytes() === 0);
      // With TLS, every write is buffered briefly.
      const before = bench.under.tls === undefined ? 0 : 1;
      assert.equal(client.drains, before, "nothing had to wait");
      server.connection!.pause();
      const size = 16 * 1024 * 1024;
      client.connection!.write([pattern(size / 2)]);
      client.connection!.write([pattern(size / 2)]);
      assert.ok(client.connection!.bufferedBytes() > 0);
      await bench.under.progress.pass(20);
      assert.ok(client.connection!.bufferedBytes() > 0);
      assert.equal(client.drains, before);
      server.connection!.resume();
      await bench.until(() => server.receivedBytes === size + 100);
      await bench.until(() => client.drains === before + 1);
      assert.equal(client.connection!.bufferedBytes(), 0);
    });

    test("ends gracefully after sending everything written before", async (bench) => {
      const { client, server } = await bench.join();
      client.connection!.write([pattern(500_000)]);
      client.connection!.end();
      client.connection!.write([pattern(5)]);
      await bench.until(() => server.closings.length > 0 && client.closings.length > 0);
      assert.equal(Buffer.compare(server.received, pattern(500_000)), 0);
      assert.deepEqual(
        [client.closings, server.closings],
        [[{ ok: true, value: null }], [{ ok: true, value: null }]],
      );
      assertQuietEnd(client, server);
      server.connection!.write([pattern(5)]);
      server.connection!.end();
      server.connection!.destroy();
    });

    test("can reply after the peer has ended its side", async (bench) => {
      const { client, server } = await bench.join();
      server.bytes = (chunk) => {
        End.prototype.bytes.call(server, chunk);
        if (server.receivedBytes === 10) server.connection!.write([pattern(200_000)]);
      };
      client.connection!.write([pattern(10)]);
      client.connection!.end();
      await bench.until(() => server.closings.length > 0 && client.closings.length > 0);
      assert.equal(Buffer.compare(client.received, pattern(200_000)), 0);
      assertQuietEnd(client, server);
    });

    test("emits only closed after destroy", async (bench) => {
      const { client, server } = await bench.join();
      client.connection!.write([pattern(2_000_000)]);
      await bench.until(() => server.receivedBytes > 0);
      const before = server.receivedBytes;
      server.connection!.destroy();
      await bench.until(() => server.closings.length > 0 && client.closings.length > 0);
      assert.equal(server.receivedBytes, before);
      assertQuietEnd(client, server);
      assert.equal(server.closings[0]!.ok, true);
    });

    test("handles both ends being destroyed at once", async (bench) => {
      const { client, server } = await bench.join();
      client.connection!.destroy();
      server.connection!.destroy();
      await bench.until(() => server.closings.length > 0 && client.closings.length > 0);
      assertQuietEnd(client, server);
    });
  });
}
