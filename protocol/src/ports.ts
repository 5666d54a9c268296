// The ports that the node and the clients share: time, random numbers and outgoing connections.
// A port never calls a callback before the call that passed it has returned.

import type { Outcome } from "./base/outcome.ts";
import type { TlsDialOptions } from "./base/tls-settings.ts";

// ---------------------------------------------------------------- Clock

export type TimerHandle = { readonly timer: unknown };

export interface Clock {
  /**
   * Milliseconds since 1970. Can jump in either direction, so use it only for timestamps and
   * retention.
   */
  wallMs(): number;
  /**
   * Fractional milliseconds since an arbitrary start. Never decreases. Use it for all deadlines.
   */
  monotonicMs(): number;
  /** Calls `fire` once, possibly late but never early. */
  startTimer(delayMs: number, fire: () => void): TimerHandle;
  stopTimer(handle: TimerHandle): void;
  /** Calls `run` after the events that are already queued. */
  soon(run: () => void): void;
  /**
   * Counts the stalls that were long enough for other nodes to consider this one dead, if tracked.
   */
  standstills?(): number;
}

// ---------------------------------------------------------------- Random

export interface Random {
  /** Uniform in [0, 2^32). */
  uint32(): number;
  /** Uniform in [0, 1). Predictable, so use it only for things like jitter. */
  float(): number;
  /** Cryptographically secure bytes, for ids and nonces. */
  bytes(length: number): Uint8Array<ArrayBuffer>;
}

// ---------------------------------------------------------------- Connections

export type SocketAddress = { readonly host: string; readonly port: number };

export interface ConnectionEvents {
  /** The receiver owns the chunk. The adapter won't touch it again. */
  bytes(chunk: Uint8Array): void;
  room?(): Uint8Array; // buffer for the next read of an outgoing connection, if the adapter supports it
  /** Called when `bufferedBytes` drops back to zero. */
  drained(): void;
  /** Called exactly once, as the last event. A success means that the connection closed cleanly. */
  closed(fault: Outcome<null>): void;
}

export interface Connection {
  readonly remote: SocketAddress;
  readonly local: SocketAddress;
  readonly certifiedName?: string | null; // subject of the client's certificate
  /**
   * Node id in the peer's certificate. Undefined if the peer didn't connect or respond as a node.
   */
  readonly certifiedNode?: number | undefined;
  /** Bytes written but not yet handed to the operating system. */
  bufferedBytes(): number;
  /** The chunks aren't copied, so the caller must not modify them afterward. */
  write(chunks: readonly Uint8Array[]): void;
  pause(): void;
  resume(): void;
  /** Sends the buffered bytes, then closes. */
  end(): void;
  /** Closes immediately and discards the buffered bytes. */
  destroy(): void;
}

/** Opens outgoing connections. */
export interface Dialer {
  /**
   * Calls `opened` on success and `closed` on failure. With `tls`, `opened` follows the handshake.
   * The attempt fails with `timeout` after `withinMs`, which defaults to the operating system's
   * timeout.
   */
  connect(
    to: SocketAddress,
    events: ConnectionEvents & { opened(connection: Connection): void },
    withinMs?: number,
    tls?: TlsDialOptions,
  ): void;
  /** Returns a dialer that gets its sockets from `open`. Only the real adapter has it. */
  through?(open: OpenSocket): Dialer;
}

/** Returns a Node.js `Duplex`, and calls `onConnect` once it's connected. */
export type OpenSocket = (to: SocketAddress, onConnect: () => void) => object;
