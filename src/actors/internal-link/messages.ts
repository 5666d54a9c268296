// The internal link's public messages. Each worker that serves clients has one link. It carries the
// REST API's Kafka connections to the front door of any node, without a socket (ADR 0032).

import type { Outcome } from "../../../protocol/src/base/outcome.ts";
import type { ActorRef, Call, Cast, SocketCommand } from "../../runtime/actor.ts";
import { refTo } from "../../runtime/actor.ts";
import type { SocketAddress } from "../../runtime/ports.ts";
import type { KnownBroker } from "../replication/messages.ts";

export const internalLinkKind = "internal-link";

export function internalLinkRef(workerIndex: number): ActorRef<InternalLinkProtocol> {
  return refTo(internalLinkKind, String(workerIndex));
}

export type InternalLinkSettings = { readonly nodeId: number };

/** Size limit for one read or write. */
export const CHUNK_BYTES_MAX = 256 * 1024;

/** The facts that a socket would provide about its client. */
export type Origin = {
  /** The listener whose login rules and advertised addresses apply. */
  readonly listener: string;
  /** The HTTP client's IP address. */
  readonly host: string;
  /** Subject of the HTTP client's verified certificate, or null. */
  readonly certifiedName: string | null;
};

/**
 * An operation on a connection. At most one read and one write may be pending. A read waits for
 * bytes, and a write waits until the front door accepts more.
 */
export type Operation =
  /** `address` is a broker's advertised address, or null for this node. */
  | { readonly do: "open"; readonly origin: Origin; readonly address: SocketAddress | null }
  | { readonly do: "write"; readonly bytes: Uint8Array }
  | { readonly do: "read" | "close" };

/** The bytes of a read, or null for other operations. After a fault, the connection is closed. */
export type OperationResult = Outcome<Uint8Array | null>;

export type InternalLinkProtocol = {
  /** `id` identifies the connection, and must be unique for the node's process. */
  operate: Call<{ readonly id: number; readonly operation: Operation }, OperationResult>;
  /** From this worker's front door, for which the link stands in for the socket. */
  socket: Cast<{ readonly command: SocketCommand }>;
  /** From this worker's broker actor. */
  brokersKnown: Cast<{ readonly brokers: readonly KnownBroker[] }>;
};
