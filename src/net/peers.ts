// The real Peers port: one bidirectional gRPC stream per peer and lane. Messages are opaque bytes
// without a schema. Each side sends its identity in the stream's metadata, and checks the other's
// cluster ID before any message passes.
//
// @grpc/grpc-js is loaded on first use, so a single node never loads it.

import type { ConnectionInjector, Server, ServerDuplexStream } from "@grpc/grpc-js";
import { assert } from "../../protocol/src/base/assert.ts";
import { bootstrapAddress } from "../../protocol/src/base/bootstrap-address.ts";
import { inOne } from "../../protocol/src/base/bytes.ts";
import { certificateMismatch, nodeIdIn } from "../../protocol/src/base/node-certificate.ts";
import { clearTimeout, setImmediate, setTimeout } from "../../protocol/src/base/timers.ts";
import type { Outcome } from "../../protocol/src/base/outcome.ts";
import { failure, success } from "../../protocol/src/base/outcome.ts";
import type { NodeTls } from "../../protocol/src/base/tls-settings.ts";
import type {
  PeerDialEvents,
  PeerHello,
  PeersOptions,
  Peers,
  PeerStream,
  PeerStreamEvents,
  SocketAddress,
} from "../runtime/ports.ts";
import type { Grpc } from "./grpc.ts";
import {
  channelOptions,
  dialCredentials,
  dialOptions,
  faultOfStatus,
  helloFrom,
  loadGrpc,
  metadataOf,
  methodOf,
  targetOf,
} from "./grpc.ts";
import { probe } from "./probe.ts";
import { plainAddress } from "../../protocol/src/adapters/tcp.ts";
import { TcpListener } from "./tcp-listener.ts";

/** `send` returns false above the high-water mark, and `drained` fires at the low-water mark. */
const HIGH_WATER_BYTES = 4 * 1024 * 1024;
const LOW_WATER_BYTES = 1024 * 1024;

/** The peer passed the probe, but may have been paused or become unreachable since. */
const HELLO_WITHIN_MS = 5_000;

type ServerCall = ServerDuplexStream<Uint8Array, Uint8Array>;
type Call = { write(bytes: Uint8Array, sent: () => void): unknown; end(): unknown };

/**
 * The last message of a graceful close. Without it, the server side can't tell a closed stream from
 * a broken one. No other message is empty.
 */
const goodbye = new Uint8Array(0);

/** The logic shared by both ends of a stream: backpressure and closing once. */
class Stream implements PeerStream {
  events: PeerStreamEvents | undefined;
  private readonly call: Call;
  private readonly cancel: () => void;
  private readonly messageBytesMax: number;
  private waitingBytes = 0;
  private isFull = false;
  private over = false;
  /** Set when this side has closed the stream gracefully. */
  ending = false;
  peerSaidGoodbye = false;

  constructor(call: Call, messageBytesMax: number, cancel: () => void) {
    this.call = call;
    this.messageBytesMax = messageBytesMax;
    this.cancel = cancel;
  }

  send(...parts: readonly Uint8Array[]): boolean {
    if (this.over || this.ending) return true;
    const bytes = inOne(parts);
    const { byteLength } = bytes;
    assert(byteLength > 0, "a message to a peer is never empty");
    if (byteLength > this.messageBytesMax) {
      const detail = `a message of ${byteLength} bytes, at most ${this.messageBytesMax} are allowed`;
      setImmediate(() => this.fail(failure("tooLarge", detail)));
      return true;
    }
    this.waitingBytes += byteLength;
    this.call.write(bytes, () => this.sent(byteLength));
    if (this.waitingBytes > HIGH_WATER_BYTES) this.isFull = true;
    return !this.isFull;
  }

  close(): void {
    if (this.over || this.ending) return;
    this.ending = true;
    this.call.write(goodbye, () => {});
    this.call.end();
  }

  received(bytes: Uint8Array): void {
    if (bytes.byteLength === 0) this.peerSaidGoodbye = true;
    else if (!this.over) this.events?.message(bytes);
  }

  /** Emits `closed` at most once. */
  finish(outcome: Outcome<null>): void {
    if (this.over) return;
    this.over = true;
    this.events?.closed(outcome);
  }

  fail(outcome: Outcome<null>): void {
    this.finish(outcome);
    this.cancel();
  }

  private sent(byteLength: number): void {
    this.waitingBytes -= byteLength;
    if (!this.isFull || this.waitingBytes > LOW_WATER_BYTES || this.over) return;
    this.isFull = false;
    this.events?.drained();
  }
}

function certifiedNodeOf(call: ServerCall): number | null {
  const certificate = call.getAuthContext()?.sslPeerCertificate;
  return certificate === undefined ? null : nodeIdIn(certificate.raw);
}

/** Parses `127.0.0.1:9093` or `[::1]:9093`. */
function remoteOf(call: ServerCall): SocketAddress {
  const text = call.getPeer();
  const colon = text.lastIndexOf(":");
  const host = text.slice(0, Math.max(0, colon)).replaceAll(/[[\]]/g, "");
  return { host: plainAddress(host), port: Number(text.slice(colon + 1)) || 0 };
}

type ListenEvents = Parameters<Peers["listen"]>[2];

function accept(
  grpc: Grpc,
  call: ServerCall,
  lane: PeerHello["lane"],
  options: PeersOptions,
  events: ListenEvents,
  isNamed: boolean,
): void {
  const hello = helloFrom(call.metadata, lane);
  const { clusterId } = options.hello;
  const doubt =
    isNamed && hello !== undefined
      ? certificateMismatch(hello.nodeId, certifiedNodeOf(call))
      : null;
  if (doubt !== null) {
    events.refused?.(remoteOf(call), `it ${doubt}`);
    call.on("error", () => {});
    call.emit("error", { code: grpc.status.UNAUTHENTICATED, details: `this node ${doubt}` });
    return;
  }
  if (hello === undefined || hello.clusterId !== clusterId) {
    const theirs = hello?.clusterId ?? "none";
    const details = `the other node belongs to cluster ${theirs}, this one to ${clusterId}`;
    call.on("error", () => {});
    call.emit("error", { code: grpc.status.FAILED_PRECONDITION, details });
    return;
  }
  call.sendMetadata(metadataOf(grpc, options.hello));
  const stream = new Stream(call, options.messageBytesMax, () => {
    call.emit("error", { code: grpc.status.CANCELLED, details: "cancelled by the peer" });
  });
  stream.events = events.accepted(hello, stream);
  call.on("data", (bytes: Uint8Array) => stream.received(bytes));
  call.on("end", () => {
    call.end();
    if (stream.peerSaidGoodbye) stream.finish(success(null));
    else stream.finish(failure("ECONNRESET", "the connection broke"));
  });
  call.on("finish", () => stream.ending && stream.finish(success(null)));
  call.on("error", (error) => stream.finish(faultOfStatus(grpc, error)));
  call.on("cancelled", () =>
    stream.finish(failure("ECONNRESET", "the connection broke, or was cancelled by the peer")),
  );
}

function listen(
  tls: NodeTls | null,
  address: SocketAddress,
  options: PeersOptions,
  events: ListenEvents,
): { close(done: () => void): void } {
  const opening = openServer(tls, options, events);
  const tlsOptions = tls === null ? {} : { tls: tls.listens, protocols: ["h2"], isForNodes: true };
  const listener = new TcpListener(
    { ...address, shared: false, ...tlsOptions },
    {
      ...events,
      accepted: (socket) => void opening.then(({ injector }) => injector.injectConnection(socket)),
    },
  );
  void opening.then(() => listener.open());
  let open = true;
  return {
    close(done) {
      if (!open) return void setImmediate(done);
      open = false;
      // Existing streams stay open, and each connection closes with its last stream.
      listener.close(done);
      void opening.then(({ server }) => server.tryShutdown(() => {}));
    },
  };
}

type OpenServer = { readonly server: Server; readonly injector: ConnectionInjector };

/** The TCP listener handles TLS, so gRPC only sees connections that passed it. */
async function openServer(
  tls: NodeTls | null,
  options: PeersOptions,
  events: ListenEvents,
): Promise<OpenServer> {
  const grpc = await loadGrpc();
  const server = new grpc.Server(channelOptions(options));
  for (const lane of ["control", "snapshot"] as const) {
    server.register(
      methodOf(lane),
      (call: ServerCall) => accept(grpc, call, lane, options, events, tls?.isNamed === true),
      (bytes: Uint8Array) => Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength),
      (bytes: Buffer) => bytes,
      "bidi",
    );
  }
  const injector = server.createConnectionInjector(grpc.ServerCredentials.createInsecure());
  return { server, injector };
}

function connect(
  tls: NodeTls | null,
  to: SocketAddress,
  lane: Parameters<Peers["connect"]>[1],
  options: PeersOptions,
  events: PeerDialEvents,
): void {
  void open(tls, to, lane, options, events);
}

async function open(
  tls: NodeTls | null,
  to: SocketAddress,
  lane: Parameters<Peers["connect"]>[1],
  options: PeersOptions,
  events: PeerDialEvents,
): Promise<void> {
  const [grpc, found] = await Promise.all([loadGrpc(), reachedBy(to)]);
  if (!found.ok) return events.closed(found);
  const address = targetOf(to);
  let certified: number | null = null;
  let dialed: Awaited<ReturnType<typeof dialCredentials>>;
  try {
    dialed = await dialCredentials(grpc, tls, to.host, (nodeId) => (certified = nodeId));
  } catch (error) {
    return events.closed(failure("refused", (error as Error).message));
  }
  const client = new grpc.Client(address, dialed.credentials, {
    ...dialOptions(lane, options),
    ...dialed.options,
  });
  const call = client.makeBidiStreamRequest(
    methodOf(lane),
    (bytes: Uint8Array) => Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength),
    (bytes: Buffer) => bytes,
    metadataOf(grpc, options.hello),
  );
  const stream = new Stream(call, options.messageBytesMax, () => call.cancel());
  stream.events = events;
  let opened = false;
  const tooLate = setTimeout(() => {
    stream.fail(
      failure(
        "timeout",
        `${bootstrapAddress(to)} did not answer with its node.id: it may not be a Gofka node`,
      ),
    );
  }, HELLO_WITHIN_MS);
  call.on("metadata", (metadata) => {
    clearTimeout(tooLate);
    const hello = helloFrom(metadata, lane);
    if (hello === undefined) return;
    if (hello.clusterId !== options.hello.clusterId) {
      const detail = `${bootstrapAddress(to)} belongs to cluster ${hello.clusterId}`;
      return stream.fail(failure("refused", detail));
    }
    const doubt = tls?.isNamed === true ? certificateMismatch(hello.nodeId, certified) : null;
    if (doubt !== null) {
      return stream.fail(failure("refused", `the node at ${bootstrapAddress(to)} ${doubt}`));
    }
    opened = true;
    events.opened(hello, stream);
  });
  call.on("data", (bytes: Uint8Array) => opened && stream.received(bytes));
  call.on("end", () => call.end());
  call.on("error", () => {});
  call.on("status", (status) => {
    clearTimeout(tooLate);
    const good = status.code === grpc.status.OK;
    stream.finish(good ? success(null) : faultOfStatus(grpc, status, opened));
    client.close();
  });
}

function reachedBy(to: SocketAddress): Promise<Outcome<null>> {
  return new Promise((resolve) => probe(to, resolve));
}

/** If `tls` is null, connections are plaintext and peers aren't authenticated. */
export function grpcPeers(tls: NodeTls | null): Peers {
  return {
    listen: (address, options, events) => listen(tls, address, options, events),
    connect: (to, lane, options, events) => connect(tls, to, lane, options, events),
  };
}
