// The ports: a node's only interfaces to the outside world. Each has a real adapter and a seeded
// twin in simulator/src/, and a contract suite in test/contract/ runs against both. No other code
// may use a clock, a random number, a file, a socket or a thread.
//
// A port never invokes a callback before the call that passed it has returned.

import type { Outcome } from "../../protocol/src/base/outcome.ts";
import type { TlsDialOptions, TlsSettings } from "../../protocol/src/base/tls-settings.ts";
import type {
  Clock,
  Connection,
  ConnectionEvents,
  Dialer,
  Random,
  SocketAddress,
} from "../../protocol/src/ports.ts";
import type { Lease, LeasePool } from "../base/lease.ts";

export type {
  Clock,
  Connection,
  ConnectionEvents,
  Random,
  SocketAddress,
  TimerHandle,
} from "../../protocol/src/ports.ts";

// ---------------------------------------------------------------- Disk

export type DirectoryEntry = {
  readonly name: string;
  readonly isDirectory: boolean;
  /** 0 for directories. */
  readonly sizeBytes: number;
};

/**
 * Raw file system operations. Files are addressed by path, either absolute or relative to the
 * adapter's root, and the adapter caches descriptors. Nothing is durable until `datasync` (content)
 * and `syncDirectory` (names) have succeeded.
 *
 * EMFILE and EAGAIN mean that the operation had no effect. Writes of records get ENOSPC before the
 * disk is completely full (see disk-reserve.ts).
 */
type DiskOperations = {
  /** Creates an empty file. Fails with EEXIST if it exists. */
  create: { args: { path: string }; result: null };
  /**
   * Writes the chunks at `position` in an existing file. The write may be short, for example on a
   * full disk. The next write then reports the error.
   */
  write: {
    args: { path: string; position: number; chunks: readonly Uint8Array[] };
    result: { bytesWritten: number };
  };
  /** Returns up to `length` bytes in their own ArrayBuffer, fewer only at the end of the file. */
  read: {
    args: { path: string; position: number; length: number };
    result: Lease;
  };
  size: { args: { path: string }; result: number };
  /**
   * Makes the file's content durable. Treat the file as damaged after one EIO: the kernel has
   * marked its pages clean, so a retry would falsely succeed. A full disk is also reported as EIO.
   */
  datasync: { args: { path: string }; result: null };
  truncate: { args: { path: string; size: number }; result: null };
  rename: { args: { from: string; to: string }; result: null };
  unlink: { args: { path: string }; result: null };
  /** Sorted by name in UTF-16 code units, so the order is the same on every system. */
  list: { args: { path: string }; result: readonly DirectoryEntry[] };
  /** Also creates missing parents. Succeeds if the directory exists. */
  makeDirectory: { args: { path: string }; result: null };
  /** Fails with ENOTEMPTY unless the directory is empty. */
  removeDirectory: { args: { path: string }; result: null };
  /** Makes file creations, renames and removals in the directory durable. */
  syncDirectory: { args: { path: string }; result: null };
  /** `ownFreeBytes` includes the space reserved for root, if usable. Default: `freeBytes`. */
  space: {
    args: { path: string };
    result: { totalBytes: number; freeBytes: number; ownFreeBytes?: number };
  };
  /**
   * Identifies the OS boot that caches the path's unsynced writes, or null if unknown. While the ID
   * stays the same, those writes survive a process crash.
   */
  bootId: { args: { path: string }; result: string | null };
};

export type DiskOperation = keyof DiskOperations;
export type DiskArgs<K extends DiskOperation> = DiskOperations[K]["args"];
export type DiskResult<K extends DiskOperation> = DiskOperations[K]["result"];
export type DiskRequest = {
  [K in DiskOperation]: { readonly operation: K; readonly args: DiskArgs<K> };
}[DiskOperation];

export interface Disk {
  /**
   * Starts an operation. Returns the outcome if it completes synchronously. Otherwise returns
   * `undefined` and calls `done` later, exactly once. Operations on a path take effect in
   * submission order, except that a read may overtake writes and see any part of them.
   */
  submit(
    request: DiskRequest,
    done: (outcome: Outcome<unknown>) => void,
  ): Outcome<unknown> | undefined;
  /** If omitted, every read allocates a fresh buffer. */
  readonly buffers?: LeasePool;
}

// ---------------------------------------------------------------- Sockets

export type ListenOptions = SocketAddress & {
  /** Several workers listen on the same address, and the OS distributes the connections. */
  readonly shared: boolean;
  readonly backlog?: number;
  readonly tls?: TlsSettings | undefined;
  /** Also accept other nodes by their own certificates, regardless of `tls`. */
  readonly nodeTls?: TlsSettings | undefined;
};

export interface ListenerEvents {
  listening(address: SocketAddress): void;
  failed(fault: Outcome<never>): void;
  /** Returns the handlers for the connection's events. */
  connection(connection: Connection): ConnectionEvents;
  refused?(remote: SocketAddress, reason: string): void;
  /** A TLS key or certificate file was replaced. After a fault, the old one stays in use. */
  renewed?(outcome: Outcome<null>): void;
}

export interface Listener {
  /** Stops accepting connections. Existing ones stay open. */
  close(done: () => void): void;
}

export interface Sockets extends Dialer {
  /** For a host with several addresses, such as `localhost`, listens on all the local ones. */
  listen(options: ListenOptions, events: ListenerEvents): Listener;
  /** Bytes that a bulk stream may buffer before it reports being full. Default: 4 MiB. */
  readonly bulkHighWaterBytes?: number;
  /** TLS settings for dialing bulk streams. */
  readonly bulkTls?: TlsDialOptions | undefined;
  /** TLS settings for accepting other nodes. If omitted, their identities aren't verified. */
  readonly nodeTls?: TlsSettings | undefined;
}

/**
 * An address that's reserved against other local nodes until it's released or the process exits.
 */
export interface HeldAddress {
  /** Whether several workers may listen on it. If not, one does, and the OS keeps it exclusive. */
  readonly canShare: boolean;
  release(): void;
}

/** The name by which other machines know this one. */
export type MachineName = {
  readonly name: string;
  /** Why the name may not work for them, or null. */
  readonly doubt: string | null;
};

/** Socket operations that a node performs once for all its workers. */
export interface NodeSockets extends Sockets {
  /**
   * Reserves an address without listening on it. Fails with EADDRINUSE if another node holds the
   * same or an overlapping address.
   */
  hold(options: ListenOptions, done: (held: Outcome<HeldAddress>) => void): void;
  machineName(done: (name: MachineName) => void): void;
}

// ---------------------------------------------------------------- Links between workers of a node

/**
 * A batch of messages between two workers: a msgpack head and the blobs that it refers to. The
 * sender loses the buffers in `transfer`.
 */
export type Envelope = {
  readonly head: Uint8Array;
  readonly blobs: readonly Uint8Array[];
  readonly transfer: readonly ArrayBuffer[];
};

/**
 * A worker's connections to the other workers of its node. Delivery is FIFO per pair of workers.
 */
export interface Links {
  readonly workerIndex: number;
  /** Number of workers that actors are placed on by key. Fixed for the node's lifetime. */
  readonly workerCount: number;
  /** Index of the metadata worker: `workerCount` if it's a separate worker, otherwise 0. */
  readonly metadataWorkerIndex: number;
  /** Whether the other worker is running. If it isn't, `post` does nothing. */
  isUp(workerIndex: number): boolean;
  post(workerIndex: number, envelope: Envelope): void;
  /** Called once by the worker, before anything can arrive. */
  subscribe(events: LinkEvents): void;
}

export interface LinkEvents {
  envelope(fromWorker: number, envelope: Pick<Envelope, "head" | "blobs">): void;
  /** The other worker has ended, so pending calls to it won't be answered. */
  down(workerIndex: number): void;
  up(workerIndex: number): void;
}

// ---------------------------------------------------------------- Threads

/** Why a worker ended. `escaped` means an actor threw. `assertion` is a bug and stops the node. */
export type WorkerEnd = {
  readonly kind: "stopped" | "escaped" | "assertion" | "crashed";
  readonly detail: string;
};

export type WorkerStats = {
  readonly actors: number;
  readonly mailboxMessages: number;
  readonly mailboxBytes: number;
  readonly pendingCalls: number;
  readonly messagesHandled: number;
};

/**
 * The supervisor's handle on a running worker. Uses callbacks instead of promises, so that the
 * simulator alone controls the order of events. The real adapter uses Comlink.
 */
export interface WorkerThread {
  /** Gives the actors `drainMs` to finish, then stops the worker. Also triggers `ended`. */
  stop(drainMs: number, done: () => void): void;
  stats(done: (stats: Outcome<WorkerStats>) => void): void;
  /** Sends a request to the worker (see node-worker.ts). Arguments and reply are plain data. */
  request(name: string, args: unknown, done: (outcome: Outcome<unknown>) => void): void;
}

/** `moves` lists buffers in the reply that can be transferred instead of copied. */
export type WorkerReply = (outcome: Outcome<unknown>, moves?: readonly ArrayBuffer[]) => void;

/** The worker's side of `WorkerThread`, which a worker module gives to the Threads adapter. */
export interface RunningWorker {
  start(): void;
  stop(drainMs: number, done: () => void): void;
  stats(): WorkerStats;
  request(name: string, args: unknown, done: WorkerReply): void;
}

/** The worker calls `ended` at most once, when it's stopped or an actor throws. */
export type WorkerEvents = { ended(end: WorkerEnd): void; stopNode(reason: string): void };

/**
 * Runs workers on a thread pool, inline on the main thread, or in the simulator. The adapter builds
 * each worker from plain-data `settings`, and connects its `Links` to the other workers.
 */
export interface Threads {
  start(
    workerIndex: number,
    settings: unknown,
    events: { ready(): void } & WorkerEvents,
  ): WorkerThread;
  /** Frees the adapter's resources. Call it after all workers have ended. */
  close(done: () => void): void;
}

// ---------------------------------------------------------------- Jobs

/** A pure function of bytes that runs on another thread. See jobs.ts for how names are resolved. */
export type Job = {
  readonly name: string;
  readonly input: Uint8Array;
  readonly options: Readonly<Record<string, number | string | boolean>>;
};

export interface Jobs {
  run(job: Job, done: (outcome: Outcome<Uint8Array>) => void): void;
}

// ---------------------------------------------------------------- Peers: other nodes

export interface PeerStreamEvents {
  message(bytes: Uint8Array): void;
  /** Sending may resume after `send` returned false. */
  drained(): void;
  closed(fault: Outcome<null>): void;
}

export interface PeerStream {
  /**
   * Sends the parts as one message. Don't modify them afterward. Returns false above the high-water
   * mark: the message was accepted, but wait for `drained` before sending more.
   */
  send(...parts: readonly Uint8Array[]): boolean;
  /** Releases the leases once all messages so far have been sent. Only the bulk lane has it. */
  releaseWhenSent?(leases: readonly Lease[]): void;
  close(): void;
}

export type PeerIdentity = {
  readonly clusterId: string;
  readonly nodeId: number;
  /** The node's directory ID, or null if it didn't send one. */
  readonly directoryId: string | null;
};

/** `bulk` is built on Sockets (peers/bulk-stream.ts). The other lanes use the Peers port. */
export type PeerLaneName = "control" | "snapshot" | "bulk";

/** The first thing that each side sends. A peer from another cluster is refused. */
export type PeerHello = PeersOptions["hello"] & {
  readonly lane: PeerLaneName;
  /** Identifies the node's current process. Only set on the bulk lane. */
  readonly incarnationId?: string;
};

export interface PeersOptions {
  /** The node's identity and this worker's index. */
  readonly hello: PeerIdentity & { readonly workerIndex: number };
  readonly messageBytesMax: number;
}

/** Streams on the quorum's port. */
export interface Peers {
  listen(
    address: SocketAddress,
    options: PeersOptions,
    events: {
      listening(address: SocketAddress): void;
      failed(fault: Outcome<never>): void;
      accepted(hello: PeerHello, stream: PeerStream): PeerStreamEvents;
    } & Pick<ListenerEvents, "refused" | "renewed">,
  ): { close(done: () => void): void };
  /** The first event is either `opened` or `closed`. */
  connect(
    to: SocketAddress,
    lane: Exclude<PeerLaneName, "bulk">,
    options: PeersOptions,
    events: PeerDialEvents,
  ): void;
}

export type PeerDialEvents = PeerStreamEvents & {
  opened(hello: PeerHello, stream: PeerStream): void;
};

// ---------------------------------------------------------------- Log

export type LogLevel = "trace" | "debug" | "info" | "warn" | "error" | "fatal";
/** Structured logging. Uses pino in production, and the trace in the simulator. */
export interface Logger {
  write(level: LogLevel, event: string, fields: Readonly<Record<string, unknown>>): void;
}

// ---------------------------------------------------------------- Tracing

export type SpanContext = {
  /** 32 hexadecimal digits. The span ID has 16. */
  readonly traceId: string;
  readonly spanId: string;
};

export type Span = SpanContext & {
  /** The parent span's ID, or null for the root of a trace. */
  readonly parentId: string | null;
  readonly name: string;
  /** Fractional milliseconds since the Unix epoch. */
  readonly startMs: number;
  readonly durationMs: number;
  readonly attributes: Readonly<Record<string, string | number | boolean>>;
  /** Related spans other than the parent. */
  readonly links: readonly SpanContext[];
  /** The error, or null on success. */
  readonly error: string | null;
};

/** Never blocks or fails. Drops the spans that it can't handle. */
export interface Spans {
  take(span: Span): void;
}

// ---------------------------------------------------------------- Statistics

/** A worker's traffic since it started. */
export type WorkerTraffic = {
  /** Envelopes sent to other workers of the node. */
  readonly envelopesSent: number;
  readonly envelopeBytesSent: number;
  /** Traffic with other nodes. */
  readonly lanes: Readonly<Record<PeerLaneName, LaneStats>>;
};

export type LaneStats = {
  /** Streams that are open now. */
  readonly streams: number;
  readonly streamsOpened: number;
  readonly messagesIn: number;
  readonly bytesIn: number;
  readonly messagesOut: number;
  readonly bytesOut: number;
};

export type ThreadVitals = {
  /** Event loop time since the thread started. */
  readonly idleMs: number;
  readonly activeMs: number;
  /** Event loop delay over the last minute or two. */
  readonly delayMs: { readonly median: number; readonly p99: number; readonly max: number };
  readonly heapBytes: number;
  /** Memory outside the heap, mostly buffers. */
  readonly externalBytes: number;
};

// ---------------------------------------------------------------- All ports of a worker

export type WorkerPorts = {
  readonly clock: Clock;
  readonly random: Random;
  readonly disk: Disk;
  readonly sockets: Sockets;
  readonly links: Links;
  readonly jobs: Jobs;
  readonly peers: Peers;
  readonly log: Logger;
  /** Omitted if tracing is off. */
  readonly spans?: Spans | undefined;
  /** Omitted without a real thread. Measuring starts at the first call. */
  readonly vitals?: () => ThreadVitals;
};
