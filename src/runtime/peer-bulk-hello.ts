// How a stream of the bulk lane begins. It comes to the port where a worker has its clients, so its first bytes
// are none that a Kafka client can send: as a frame's length they would be more than a gigabyte, and the API
// that follows does not exist.
//
// Then who dials says who it is and which run of the other node it means, by ids that nodes know from the
// metadata and no client does. So nobody else is let in, and nothing of an earlier run either.

import { decodePeerMessage, encodePeerMessage } from "./peer-envelope.ts";
import type { PeerHello, PeersOptions } from "./ports.ts";

/** "GofkaBk1". */
export const BULK_BEGINS = Uint8Array.of(0x47, 0x6f, 0x66, 0x6b, 0x61, 0x42, 0x6b, 0x31);
/** Of either side's hello. */
export const HELLO_BYTES_MAX = 1024;

/** Undefined: too little has come to tell. */
export function beginsBulk(bytes: Uint8Array): boolean | undefined {
  const count = Math.min(bytes.length, BULK_BEGINS.length);
  for (let at = 0; at < count; at++) {
    if (bytes[at] !== BULK_BEGINS[at]) return false;
  }
  return count === BULK_BEGINS.length ? true : undefined;
}

/** The system gives a connection to any of the workers that listen. One who may want another tries again. */
export const ANOTHER_WORKER = "another worker is wanted";

/** Who this node is on the bulk lane. */
export type BulkSelf = PeersOptions & {
  /** The run of a node that is registered, this one's too. */
  readonly runOf: (nodeId: number) => string | undefined;
  /** Whether this is the worker for one who wants that of an index, of which there may be fewer. */
  readonly isWorker: (wanted: number) => boolean;
};

export type BulkWish = {
  /** The run of the other node. */
  readonly to: string;
  /** The index of its worker; null: any will do. */
  readonly wants: number | null;
};

export function bulkHello({ hello, runOf }: BulkSelf, wish: BulkWish): Uint8Array {
  return encodePeerMessage({ ...hello, incarnationId: runOf(hello.nodeId), ...wish });
}

export function bulkRefusal(why: string): Uint8Array {
  return encodePeerMessage({ refused: why });
}

/** The other side as it may be spoken with, or why not. */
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
