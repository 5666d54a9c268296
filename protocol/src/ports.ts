// The ports that the node and the clients share: time, random numbers and outgoing connections.
// A port never calls a callback before the call that passed it has returned.

import type { Outcome } from "./base/outcome.ts";
import type { TlsDialOptions } from "./base/tls-settings.ts";

// ---------------------------------------------------------------- Clock

export type TimerHandle = { readonly timer: unknown };

export interface Clock {
  /** Milliseconds since 1970; may jump either way. For record timestamps and retention only. */
  wallMs(): number;
  /** Milliseconds since some start, with a fraction; never goes back. For every deadline. */
  monotonicMs(): number;
  /** Calls `fire` once, late by any amount but never early. */
  startTimer(delayMs: number, fire: () => void): TimerHandle;
  stopTimer(handle: TimerHandle): void;
  /** Calls `run` once the events that are already waiting have had their turn. */
  soon(run: () => void): void;
  /** How often nothing has run for so long that others may have taken this node for dead; left out: nobody looks. */
  standstills?(): number;
}

// ---------------------------------------------------------------- Random

export interface Random {
  /** Uniform in [0, 2^32). */
  uint32(): number;
  /** Uniform in [0, 1), for pauses and the like: it may be guessed. */
  float(): number;
  /** Fresh bytes, fit for ids and nonces. */
  bytes(length: number): Uint8Array<ArrayBuffer>;
}

// ---------------------------------------------------------------- Connections

export type SocketAddress = { readonly host: string; readonly port: number };

export interface ConnectionEvents {
  /** The chunk is the receiver's to keep; the adapter will not touch it again. */
  bytes(chunk: Uint8Array): void;
  room?(): Uint8Array; // where whoever dialled wants the next bytes; an adapter that can puts them there
  /** All that was written has left for the system, after `bufferedBytes` had been above zero. */
  drained(): void;
  /** Heard exactly once, last of all. No fault: the other side ended it in good order. */
  closed(fault: Outcome<null>): void;
}

export interface Connection {
  readonly remote: SocketAddress;
  readonly local: SocketAddress;
  readonly certifiedName?: string | null; // in the certificate that whoever dialled has shown
  /** By its certificate the other side is this node. Left out: it has not come, or answered, as a node. */
  readonly certifiedNode?: number | undefined;
  /** Bytes written that have not yet left for the system. */
  bufferedBytes(): number;
  /** The chunks are read until they have left: nobody may change them from now on. */
  write(chunks: readonly Uint8Array[]): void;
  pause(): void;
  resume(): void;
  /** Sends what is buffered, then ends. */
  end(): void;
  /** Ends at once; what is buffered is lost. */
  destroy(): void;
}

/** Opens outgoing connections. */
export interface Dialer {
  /**
   * `opened` or `events.closed` is heard, never both first. Who has not answered after `withinMs` is given
   * up with `timeout`; left out: after as long as the system takes. `opened` with `tls`: the handshake is over.
   */
  connect(
    to: SocketAddress,
    events: ConnectionEvents & { opened(connection: Connection): void },
    withinMs?: number,
    tls?: TlsDialOptions,
  ): void;
}
