// The actor contract. An actor is a synchronous state machine: it takes one message, changes its
// own state, and writes what must happen next to its outbox. It never awaits, reads a clock or
// opens a file. After the handler returns, the worker executes the outbox in order. The same actor
// code runs on a worker thread, on the main thread and in the simulator.

import type { Outcome } from "../../protocol/src/base/outcome.ts";
import type { Lease } from "../base/lease.ts";
import type {
  ListenOptions,
  LogLevel,
  PeerIdentity,
  PeerLaneName,
  SocketAddress,
  Span,
} from "./ports.ts";
import type { Routine } from "./routine.ts";

/**
 * A `Call` gets exactly one reply, and a `Cast` gets no reply. A protocol lists an actor's
 * messages.
 */
export type Call<Args, Reply> = { readonly args: Args; readonly reply: Reply };
export type Cast<Args> = { readonly args: Args; readonly reply?: never };
// The only place where message types are erased. Every use of a protocol names its own.
// eslint-disable-next-line typescript/no-explicit-any
export type Protocol = Readonly<Record<string, Call<any, any> | Cast<any>>>;

export type Calls<P> = { [K in keyof P]: P[K] extends { reply: unknown } ? K : never }[keyof P] &
  string;
export type Casts<P> = Exclude<keyof P & string, Calls<P>>;
/** The casts of `P` that accept a `T`, and can therefore receive an outcome. */
export type CastsTaking<P extends Protocol, T> = {
  [K in Casts<P>]: [T] extends [P[K]["args"]] ? K : never;
}[Casts<P>];
export type ArgsOf<P extends Protocol, K extends keyof P> = P[K]["args"];
export type ReplyOf<P extends Protocol, K extends keyof P> = P[K]["reply"];

/** An actor's address. Plain data, so it survives msgpack, restarts and a change of worker. */
export type ActorRef<P extends Protocol> = {
  readonly kind: string;
  readonly key: string;
  readonly protocol?: P;
};

/** A handle for replying to one call, now or many messages later. Plain data. */
export type ReplyTo<R> = { readonly worker: number; readonly callId: number; readonly reply?: R };

/** Names an actor kind for `spawn`, so that spawning only requires importing its messages.ts. */
export type Spawnable<Settings> = { readonly kind: string; readonly settings?: Settings };

/**
 * An actor's side effects. They're executed in order after the handler returns.
 *
 * A `Lease` in a message to another actor is handed over to that actor, on whichever worker.
 */
export interface Outbox<Self extends Protocol> {
  readonly self: ActorRef<Self>;
  /** Index of this actor's worker. */
  readonly workerIndex: number;
  readonly workerCount: number;

  tell<P extends Protocol, K extends Casts<P>>(to: ActorRef<P>, kind: K, args: ArgsOf<P, K>): void;
  /**
   * Calls another actor. The outcome arrives as the cast `into`, along with the plain-data
   * `context`.
   */
  ask<P extends Protocol, K extends Calls<P>, C>(
    to: ActorRef<P>,
    kind: K,
    args: ArgsOf<P, K>,
    options: {
      timeoutMs: number;
      context: C;
      into: CastsTaking<Self, { outcome: Outcome<ReplyOf<P, K>>; context: C }>;
    },
  ): void;
  reply<R>(to: ReplyTo<R>, value: R): void;
  /**
   * Forwards a pending call to another actor on this worker, which replies in its place. If that
   * actor doesn't exist, the caller gets `noSuchActor`.
   */
  pass<P extends Protocol, K extends Calls<P>>(
    to: ActorRef<P>,
    kind: K,
    args: ArgsOf<P, K>,
    replyTo: ReplyTo<ReplyOf<P, K>>,
  ): void;

  /**
   * Runs a generator over multiple turns (routine.ts). Each step is a turn of this actor, so other
   * messages can run between steps but not during one. Without `into`, an uncaught fault escapes
   * the actor as an exception.
   */
  run<T, C>(
    routine: Routine<T>,
    options: { context: C; into: CastsTaking<Self, { outcome: Outcome<T>; context: C }> },
  ): void;
  run(routine: Routine<void>): void;

  /** Replaces any running timer with the same name. A timer may fire late, but never early. */
  startTimer<K extends Casts<Self>>(
    name: string,
    delayMs: number,
    kind: K,
    args: ArgsOf<Self, K>,
  ): void;
  stopTimer(name: string): void;

  /** Creates an actor, which must be placed on this worker. Does nothing if it already exists. */
  spawn<Settings>(kind: Spawnable<Settings>, key: string, settings: NoInfer<Settings>): void;
  /** Stops an actor on this worker. Its routines end, and its pending calls fail with `stopped`. */
  stopActor(ref: ActorRef<Protocol>): void;

  /** For the actor that owns a listener (the front door). Events arrive as `SocketCasts`. */
  socket(command: SocketCommand): void;

  /** For actors that talk to other nodes. Events arrive as `PeerCasts` or `BulkCasts`. */
  peer(command: PeerCommand): void;

  log(level: LogLevel, event: string, fields: Readonly<Record<string, unknown>>): void;
  /** Records a tracing span. Ignored if tracing is off. */
  span(span: Span): void;
  /** Stops the node for an error that a worker restart can't fix. The reason is logged as fatal. */
  stopNode(reason: string): void;
}

/** Commands for an actor that owns sockets. Connection IDs are unique for the worker's lifetime. */
export type SocketCommand =
  | { readonly do: "listen"; readonly listener: string; readonly options: ListenOptions }
  | { readonly do: "unlisten"; readonly listener: string }
  | {
      readonly do: "write";
      readonly connectionId: number;
      readonly chunks: readonly Uint8Array[];
      /** The leases that `chunks` borrow from. They're released once the chunks have been sent. */
      readonly leases?: readonly Lease[] | undefined;
      /** Send `connectionBuffered` even if the write completes immediately. */
      readonly reportBuffered?: boolean;
    }
  | { readonly do: "pause" | "resume" | "end" | "destroy"; readonly connectionId: number };

/** Socket events. Mix these into the owning actor's protocol. */
export type SocketCasts = {
  listenerOpened: Cast<{ listener: string; address: SocketAddress }>;
  listenerFailed: Cast<{ listener: string; fault: Outcome<never> }>;
  connectionOpened: Cast<{
    connectionId: number;
    listener: string;
    remote: SocketAddress;
    local: SocketAddress;
    /** Subject of the client's certificate, or null. */
    certifiedName: string | null;
  }>;
  /** A TLS handshake failed. */
  connectionRefused: Cast<{ listener: string; remote: SocketAddress; reason: string }>;
  /** A key or certificate file was replaced. After a fault, the old one stays in use. */
  listenerRenewed: Cast<{ listener: string; outcome: Outcome<null> }>;
  bytesReceived: Cast<{ connectionId: number; bytes: Uint8Array }>;
  /**
   * Reports the bytes still buffered after a write that didn't complete immediately, or that
   * requested this event.
   */
  connectionBuffered: Cast<{ connectionId: number; bufferedBytes: number }>;
  /** All buffered bytes have been sent. */
  connectionDrained: Cast<{ connectionId: number }>;
  connectionClosed: Cast<{ connectionId: number; fault: Outcome<null> }>;
};

/**
 * The destination of a stream. On the bulk lane, each worker has its own streams. Without
 * `workerIndex`, any worker of the node will do.
 */
export type PeerTarget = { readonly nodeId: number; readonly workerIndex?: number };
type OnLane = { readonly lane: PeerLaneName };
/** A node and the ID that distinguishes its current process from earlier ones. */
export type NodeRun = { readonly nodeId: number; readonly incarnationId: string };

/**
 * Commands for actors that talk to other nodes. There are three lanes:
 *
 * - `control` is for small messages that can be resent. It drops a message if there's no stream or
 *   the stream is backed up.
 * - `snapshot` is for metadata snapshots, and shares the quorum's port with `control`.
 * - `bulk` is for records. It ends at every worker that serves clients, on the client port.
 *
 * The last two report any loss, and apply backpressure (`BulkCasts`).
 *
 * The bulk lane doesn't copy blobs, so don't modify them after `send`. Each blob of a message that
 * it receives is a lease.
 */
export type PeerCommand =
  /**
   * Sets this node's identity and listens on the control and snapshot lanes. If `listen` is null,
   * the node only dials. Once per worker.
   */
  | { readonly do: "join"; readonly hello: PeerIdentity; readonly listen: SocketAddress | null }
  /**
   * Sets this node's identity on the bulk lane, and the registered run of each node. Repeat it when
   * those change. Only registered runs can connect, and only while this node's own run is
   * registered.
   */
  | { readonly do: "joinBulk"; readonly hello: PeerIdentity; readonly runs: readonly NodeRun[] }
  /** Subscribes this actor to a channel's messages and to the lane's stream events. */
  | (OnLane & { readonly do: "subscribe"; readonly channel: string })
  /**
   * Keeps a stream to the node open, and reconnects until every actor that dialed has sent
   * `forget`. A negative node ID matches any node at the address.
   */
  | (OnLane & PeerTarget & { readonly do: "dial"; readonly address: SocketAddress })
  | (OnLane & PeerTarget & { readonly do: "forget" })
  | (OnLane &
      PeerTarget & {
        readonly do: "send";
        readonly channel: string;
        readonly message: unknown;
        /** The leases that the message's blobs borrow from. The bulk lane releases them. */
        readonly leases?: readonly Lease[] | undefined;
      });

/** Control lane events. Mix these into the actor's protocol. Messages are unvalidated. */
export type PeerCasts = {
  peersListening: Cast<{ address: SocketAddress }>;
  peersFailed: Cast<{ fault: Outcome<never> }>;
  peerOpened: Cast<{ nodeId: number; directoryId: string | null }>;
  peerMessage: Cast<{ nodeId: number; directoryId: string | null; message: unknown }>;
  peerClosed: Cast<{ nodeId: number; detail: string }>;
};

type BulkPeer = { nodeId: number; workerIndex: number; directoryId: string | null };

/**
 * Bulk and snapshot lane events. Within a stream, messages arrive once and in order. A second
 * `bulkOpened` for the same worker means that the earlier stream is gone.
 */
export type BulkCasts = {
  bulkOpened: Cast<BulkPeer>;
  bulkMessage: Cast<BulkPeer & { message: unknown }>;
  /**
   * Stop sending until `bulkDrained`. Further messages queue on this worker, and the stream is
   * closed if the queue grows too large.
   */
  bulkFull: Cast<BulkPeer>;
  bulkDrained: Cast<BulkPeer>;
  /**
   * Unanswered messages may have been lost. Also sent to an actor that sends without a stream, with
   * worker -1 if it didn't name one.
   */
  bulkClosed: Cast<BulkPeer & { detail: string }>;
};

/** One method per message, so a missing handler is a compile error: `produce` needs `onProduce`. */
export type Handlers<P extends Protocol> = {
  [K in keyof P & string as `on${Capitalize<K>}`]: P[K] extends { reply: infer R }
    ? (args: P[K]["args"], replyTo: ReplyTo<R>) => void
    : (args: P[K]["args"]) => void;
};

/** An actor's only source of time and randomness. The simulator controls both. */
export type Environment = {
  /** Wall-clock time, for record timestamps and retention. */
  wallMs(): number;
  /** Monotonic time, for durations. */
  monotonicMs(): number;
  /**
   * Counts this worker's pauses that were long enough for other nodes to consider its node dead.
   */
  standstills(): number;
  uint32(): number;
  bytes(length: number): Uint8Array<ArrayBuffer>;
};

/** How the runtime creates, places and bounds one kind of actor. */
export type ActorKind<P extends Protocol, Settings> = {
  readonly kind: string;
  readonly create: (settings: Settings, out: Outbox<P>, environment: Environment) => Handlers<P>;
  /**
   * Maps a key to a worker, with the same result on every worker. `metadataWorkerIndex` is the metadata
   * worker, which is kept free of busy or blocking actors, or 0 if there's no separate one.
   */
  readonly placeOn: (key: string, workerCount: number, metadataWorkerIndex: number) => number;
  /** A call to a full mailbox fails with `mailboxFull`. A cast to a full mailbox is a bug. */
  readonly mailbox: { readonly messagesMax: number; readonly bytesMax: number };
};

export function refTo<P extends Protocol>(kind: string, key: string): ActorRef<P> {
  return { kind, key };
}
