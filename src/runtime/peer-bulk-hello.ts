// The handshake of the bulk lane. Its streams arrive on the client port, so they start with bytes
// that no Kafka client can send: a frame length of over 1 GB, followed by an API key that doesn't
// exist.
//
// The dialer then sends its own incarnation ID and the one it expects. Nodes know these from the
// metadata and clients don't, which keeps out both strangers and earlier runs of a node.

import { decodePeerMessage, encodePeerMessage } from "./peer-envelope.ts";
import type { PeerHello, PeersOptions } from "./ports.ts";

/** "GofkaBk1". */
export const BULK_BEGINS = Uint8Array.of(0x47, 0x6f, 0x66, 0x6b, 0x61, 0x42, 0x6b, 0x31);
/** Size limit for either side's hello. */
export const HELLO_BYTES_MAX = 1024;

/** Whether the bytes start a bulk stream. Returns undefined if there are too few to decide. */
export function beginsBulk(bytes: Uint8Array): boolean | undefined {
  const count = Math.min(bytes.length, BULK_BEGINS.length);
  for (let at = 0; at < count; at++) {
    if (bytes[at] !== BULK_BEGINS[at]) return false;
  }
  return count === BULK_BEGINS.length ? true : undefined;
}

/**
 * The OS gives a connection to any listening worker, so the dialer may have to retry. It compares
 * the refusal with this text, which therefore must never change.
 */
export const ANOTHER_WORKER = "another worker is wanted";

/** This node's identity on the bulk lane. */
export type BulkSelf = PeersOptions & {
  /** Returns a node's registered incarnation ID. Works for this node too. */
  readonly runOf: (nodeId: number) => string | undefined;
  /**
   * Whether this worker serves the requested index. The dialer may have more workers than we do.
   */
  readonly isWorker: (wanted: number) => boolean;
};

export type BulkWish = {
  /** The expected incarnation ID of the other node. */
  readonly to: string;
  /** The requested worker index, or null for any. */
  readonly wants: number | null;
};

export function bulkHello({ hello, runOf }: BulkSelf, wish: BulkWish): Uint8Array {
  return encodePeerMessage({ ...hello, incarnationId: runOf(hello.nodeId), ...wish });
}

export function bulkRefusal(why: string): Uint8Array {
  return encodePeerMessage({ refused: why });
}

/** Returns the peer's hello, or the reason to refuse it. */
export function readBulkHello(bytes: Uint8Array, self: BulkSelf): PeerHello | string {
  const decoded = decodePeerMessage(bytes);
  const said: unknown = decoded.ok ? decoded.value : undefined;
  if (typeof said !== "object" || said === null) return "it does not say who it is";
  const fields = said as Readonly<Record<string, unknown>>;
  const { clusterId, nodeId, directoryId = null, workerIndex, incarnationId, to } = fields;
  const { refused, wants } = fields;
  if (typeof refused === "string") return refused;
  if (typeof clusterId !== "string" || !isCount(nodeId) || !isCount(workerIndex)) {
    return "it does not say who it is";
  }
  if (directoryId !== null && typeof directoryId !== "string") return "it does not say who it is";
  const { hello: own, runOf } = self;
  if (clusterId !== own.clusterId) return `this node belongs to cluster ${own.clusterId}`;
  if (nodeId === own.nodeId) return `the address leads back to node ${nodeId} itself`;
  if (to === undefined || to !== runOf(own.nodeId)) return "another run of this node is meant";
  if (incarnationId === undefined || incarnationId !== runOf(nodeId)) {
    return `this run of node ${nodeId} is not registered`;
  }
  if (isCount(wants) && !self.isWorker(wants)) return ANOTHER_WORKER;
  return {
    clusterId,
    nodeId,
    directoryId,
    workerIndex,
    incarnationId: incarnationId as string,
    lane: "bulk",
  };
}

function isCount(value: unknown): value is number {
  return Number.isInteger(value) && (value as number) >= 0;
}
