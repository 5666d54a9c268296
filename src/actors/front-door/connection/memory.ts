// Memory limits for one worker's requests and responses. A node allows `queued.max.request.bytes`
// for requests and 64 MiB for responses, or less in a small container. Tight limits only make
// clients wait, whereas running out of memory kills the node.

import type { BrokerSettings } from "../../../config/broker-config.ts";

const MEBIBYTE = 1024 * 1024;
/** Response memory for the whole node. */
const ANSWER_BYTES_MAX = 64 * MEBIBYTE;
/** Baseline use of an idle node: code, two thread heaps, and pooled buffers. */
const NODE_ITSELF_BYTES = 150 * MEBIBYTE;
/** A buffer can be up to twice the size of the request or response in it. */
const BYTES_FOR_EACH_COUNTED = 2;
/** Fraction of client memory that goes to requests. */
const REQUESTS_SHARE = 2 / 3;
/** With less, the node could barely serve two clients at once. */
const CLIENT_BYTES_LEAST = 24 * MEBIBYTE;

export type MemoryBounds = {
  /** Limit for request frames, from admission until the response. */
  readonly requestBytesMax: number;
  /** Limit for responses that clients haven't read. */
  readonly answerBytesMax: number;
};

type Settings = Pick<BrokerSettings, "queuedMaxRequestBytes" | "staticProperties">;

/** `processBytesMax` is the memory limit of the container or machine. */
export function memoryBounds(
  { queuedMaxRequestBytes, staticProperties }: Settings,
  processBytesMax: number,
  workerCount: number,
): MemoryBounds {
  const room = (processBytesMax - NODE_ITSELF_BYTES) / BYTES_FOR_EACH_COUNTED;
  const forClients = Math.max(CLIENT_BYTES_LEAST, room);
  const isChosen = "queued.max.request.bytes" in staticProperties;
  const forRequests = isChosen ? Infinity : forClients * REQUESTS_SHARE;
  const forAnswers = forClients * (1 - REQUESTS_SHARE);
  const ofThread = (nodeBytes: number): number => Math.ceil(nodeBytes / workerCount);
  return {
    requestBytesMax: ofThread(Math.min(queuedMaxRequestBytes, forRequests)),
    answerBytesMax: ofThread(Math.min(ANSWER_BYTES_MAX, forAnswers)),
  };
}

// ------------------------------------------------------------ response memory

/**
 * Tracks the memory that one worker's responses use until clients have read them. Kafka doesn't
 * need this, because it sends straight from files. We limit it in three steps:
 *
 * 1. As it fills up, fetches read less (fetch/reader.ts).
 * 2. When it's full, each connection gets one response at a time, and pipelined fetches wait
 * (kafka-channel.ts).
 * 3. A client that then reads nothing for a while is disconnected (limits.ts).
 */
export class ResponseMemory {
  readonly bytesMax: number;
  #unsentBytes = 0;
  /** Callbacks to run when there's room again, by connection id in arrival order. */
  readonly #waiting = new Map<number, () => void>();

  constructor(bytesMax: number) {
    this.bytesMax = bytesMax;
  }

  /** Response bytes that clients haven't read, across all connections of the worker. */
  get unsentBytes(): number {
    return this.#unsentBytes;
  }

  get isFull(): boolean {
    return this.#unsentBytes > this.bytesMax;
  }

  /** Above this level, connections ask their sockets to confirm large writes. */
  get isFilling(): boolean {
    return this.#unsentBytes > this.bytesMax / 2;
  }

  get waiting(): number {
    return this.#waiting.size;
  }

  /** Adds one connection's change in unsent bytes, which can be negative. */
  count(bytes: number): void {
    this.#unsentBytes += bytes;
    for (const [connectionId, resume] of this.#waiting) {
      if (this.isFull) return;
      this.#waiting.delete(connectionId);
      resume();
    }
  }

  wait(connectionId: number, resume: () => void): void {
    this.#waiting.set(connectionId, resume);
  }

  stopWaiting(connectionId: number): void {
    this.#waiting.delete(connectionId);
  }
}
