// The ports: everything a node may learn from or do to the outside world. Each has a real adapter
// and a seeded twin in sim/ under the same file name, and one contract suite in test/contract/ runs
// against both. No other code may reach a clock, a random number, a file, a socket or a thread.
//
// Callbacks given to a port are never called before the call that passed them has returned.

import type { Outcome } from "../../protocol/src/base/outcome.ts";
import type { Spans } from "./spans.ts";
import type { DiskRequest } from "./disk-operations.ts";
import type {
  Clock,
  Connection,
  ConnectionEvents,
  Dialer,
  Random,
  SocketAddress,
} from "../../protocol/src/ports.ts";
import type { TlsDialOptions, TlsSettings } from "../../protocol/src/base/tls-settings.ts";
import type { ThreadVitals } from "./vitals.ts";

export type {
  Clock,
  Connection,
  ConnectionEvents,
  Random,
  SocketAddress,
  TimerHandle,
} from "../../protocol/src/ports.ts";

// ---------------------------------------------------------------- Disk

export type {
  DirectoryEntry,
  DiskArgs,
  DiskOperation,
  DiskOperations,
  DiskRequest,
  DiskResult,
} from "./disk-operations.ts";

export interface Disk {
  /**
   * Starts an operation. Operations that an adapter carries out on the spot return their outcome;
   * the others return `undefined` and call `done` later, exactly once. Operations on one path take
   * effect in the order they were submitted; a read alone may pass writes, and sees of them what it sees.
   */
  submit(
    request: DiskRequest,
    done: (outcome: Outcome<unknown>) => void,
  ): Outcome<unknown> | undefined;
  /** Left out: every read has a fresh one. */
  readonly buffers?: ReadBuffers;
}

/** Where reads put their bytes, what another node sends, and what is copied for another worker. Any other buffer is ignored. */
export interface ReadBuffers {
  /** Of buffers with fewer bytes it need not be told. */
  readonly bytesMin: number;
  /** Somebody will not look at this buffer again: when all who hold it have said so, it may serve a later read. */
  recycle(buffer: ArrayBuffer): void;
  /** One more holds it than the one who read: `recycle` will be called once more. */
  retain(buffer: ArrayBuffer): void;
  /** It has moved here from another worker, and is held once: it serves reads of this one when it is recycled. */
  adopt(buffer: ArrayBuffer): void;
  /** `length` bytes of any content, held once. */
  take(length: number): Uint8Array<ArrayBuffer>;
  /** The same bytes, held once. */
  copy(bytes: Uint8Array): Uint8Array<ArrayBuffer>;
}

// ---------------------------------------------------------------- Sockets

export type ListenOptions = SocketAddress & {
  /** Several workers of this node listen on the same address; the system spreads connections. */
  readonly shared: boolean;
  readonly backlog?: number;
  readonly tls?: TlsSettings | undefined;
  /** Other nodes may come in here too, by their own certificates, whatever `tls` says of clients. */
  readonly nodeTls?: TlsSettings | undefined;
};

export interface ListenerEvents {
  listening(address: SocketAddress): void;
  failed(fault: Outcome<never>): void;
  /** Returns whom to tell of the connection's events. */
  connection(connection: Connection): ConnectionEvents;
  refused?(remote: SocketAddress, reason: string): void;
  /** Like `refused` of TLS: a file was replaced. A fault: it cannot be used, and the old one stays. */
  renewed?(outcome: Outcome<null>): void;
}

export interface Listener {
  /** Accepts no more; connections already there stay. */
  close(done: () => void): void;
}

export interface Sockets extends Dialer {
  /** A host that has several addresses, as `localhost` does, is listened to on all that this machine has. */
  listen(options: ListenOptions, events: ListenerEvents): Listener;
  /** So much may wait to leave in a stream of the bulk lane before its sender is told; left out: 4 MiB. */
  readonly bulkHighWaterBytes?: number;
  /** By which streams of the bulk lane are dialled. */
  readonly bulkTls?: TlsDialOptions | undefined;
  /** By which other nodes come in; left out: they take one another at their word. */
  readonly nodeTls?: TlsSettings | undefined;
}

/** An address that no other node of this machine can have until it is released, or the process ends. */
export interface HeldAddress {
  /** Whether several workers may listen there. Elsewhere one does, which the system keeps for itself. */
  readonly canShare: boolean;
  release(): void;
}

/** What others call this machine. */
export type MachineName = {
  readonly name: string;
  /** Why they may not find it by that, if so. */
  readonly doubt: string | null;
};

/** What a node does once, for all of its workers. */
export interface NodeSockets extends Sockets {
  /**
   * Holds an address without listening there: clients are refused as before. EADDRINUSE when another
   * node holds it, or one that it overlaps with.
   */
  hold(options: ListenOptions, done: (held: Outcome<HeldAddress>) => void): void;
  machineName(done: (name: MachineName) => void): void;
}

// ---------------------------------------------------------------- Links between workers of a node

/**
 * What crosses between two workers: a msgpack head that describes the messages of one flush, and the
 * byte blobs these messages point at. `transfer` lists buffers that leave the sender for good.
 */
export type Envelope = {
  readonly head: Uint8Array;
  readonly blobs: readonly Uint8Array[];
  readonly transfer: readonly ArrayBuffer[];
};

/** A worker's door to the other workers of its node. First in, first out per pair of workers. */
export interface Links {
  readonly workerIndex: number;
  /** How many workers place actors by their keys; fixed for the node's life. */
  readonly workerCount: number;
  /** Where actors live that must not wait for the others: a worker of their own behind those, or the first. */
  readonly asideIndex: number;
  /** Whether the other worker is up. To a worker that is down `post` does nothing. */
  isUp(workerIndex: number): boolean;
  post(workerIndex: number, envelope: Envelope): void;
  /** Called once by the worker before anything can arrive. */
  subscribe(events: LinkEvents): void;
}

export interface LinkEvents {
  envelope(fromWorker: number, envelope: Pick<Envelope, "head" | "blobs">): void;
  /** The other worker ended: what was asked of it and not answered never will be. */
  down(workerIndex: number): void;
  up(workerIndex: number): void;
}

// ---------------------------------------------------------------- Threads

/** Why a worker is no more. `escaped`: an exception left an actor. `assertion`: a bug, stop the node. */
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
 * The control plane of one running worker, as the supervisor sees it. Callbacks and not promises, so
 * that the simulator's heap alone decides what happens next; the real adapter has Comlink inside.
 */
export interface WorkerThread {
  /** Lets the worker's actors finish within `drainMs`, then stops it; `ended` is heard as well. */
  stop(drainMs: number, done: () => void): void;
  stats(done: (stats: Outcome<WorkerStats>) => void): void;
  /** A question to the composition inside the worker (node.ts): plain data both ways. */
  request(name: string, args: unknown, done: (outcome: Outcome<unknown>) => void): void;
}

/** `moves`: buffers in the answer that nobody needs here any more, so that they need not be copied. */
export type AnswerOfWorker = (outcome: Outcome<unknown>, moves?: readonly ArrayBuffer[]) => void;

/** What a worker module hands to the Threads adapter: the same control plane, seen from inside. */
export interface RunningWorker {
  start(): void;
  stop(drainMs: number, done: () => void): void;
  stats(): WorkerStats;
  request(name: string, args: unknown, done: AnswerOfWorker): void;
}

/** `ended`: called by the worker at most once, when an exception left an actor or it was stopped. */
export type WorkerEvents = { ended(end: WorkerEnd): void; stopNode(reason: string): void };

/**
 * Runs workers. A worker-thread pool, the main thread itself (inline), or the simulator. The adapter
 * knows how to build a worker from its `settings` (plain data) and wires its `Links` to the others'.
 */
export interface Threads {
  start(
    workerIndex: number,
    settings: unknown,
    events: { ready(): void } & WorkerEvents,
  ): WorkerThread;
  /** Frees whatever was kept for starting workers. After every worker has ended. */
  close(done: () => void): void;
}

// ---------------------------------------------------------------- Jobs

/** A pure function of bytes, run elsewhere. What its name stands for: runtime/jobs.ts. */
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
  /** May send again after `send` had returned false. */
  drained(): void;
  closed(fault: Outcome<null>): void;
}

export interface PeerStream {
  /**
   * One message, of all the parts. Nobody may change them any more. False: above the high-water mark; it
   * was taken, but wait for `drained`.
   */
  send(...parts: readonly Uint8Array[]): boolean;
  close(): void;
}

/** Who a node is. */
export type PeerIdentity = {
  readonly clusterId: string;
  readonly nodeId: number;
  /** The disk it has; null when it does not say. */
  readonly directoryId: string | null;
};

/** `bulk` is made of Sockets (peer-bulk.ts); the others come by the Peers port. */
export type PeerLaneName = "control" | "snapshot" | "bulk";

/** What each side tells of itself before anything else. A wrong cluster is refused. */
export type PeerHello = PeersOptions["hello"] & {
  readonly lane: PeerLaneName;
  /** Which run of the node it is; known on the bulk lane. */
  readonly incarnationId?: string;
};

export interface PeersOptions {
  /** Who the node is, and which of its workers this is. */
  readonly hello: PeerIdentity & { readonly workerIndex: number };
  readonly messageBytesMax: number;
}

/** Where the quorum listens. */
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
  /** `opened` or `events.closed` is heard, never both first. */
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
/** One structured event. In production pino writes it; in the simulator it is a line of the trace. */
export interface Logger {
  write(level: LogLevel, event: string, fields: Readonly<Record<string, unknown>>): void;
}

/** What one worker is given. */
export type WorkerPorts = {
  readonly clock: Clock;
  readonly random: Random;
  readonly disk: Disk;
  readonly sockets: Sockets;
  readonly links: Links;
  readonly jobs: Jobs;
  readonly peers: Peers;
  readonly log: Logger;
  /** Left out: nobody wants any. */
  readonly spans?: Spans | undefined;
  /** Left out: there is no thread. Nothing is measured before the first question. */
  readonly vitals?: () => ThreadVitals;
};
