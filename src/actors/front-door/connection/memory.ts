// How much memory requests and answers may take on one worker thread: `queued.max.request.bytes` and 64 MiB
// of answers for a whole node, and less where a container allows the process little. A node that is killed
// for its memory serves nobody; one with small bounds makes clients wait for each other.

import type { BrokerSettings } from "../../../config/broker-config.ts";

const MEBIBYTE = 1024 * 1024;
/** Answers of a whole node that may be in memory before it counts as full. */
const ANSWER_BYTES_MAX = 64 * MEBIBYTE;
/** What a node takes before the first client comes: code, heaps of two threads, buffers kept for later. */
const NODE_ITSELF_BYTES = 150 * MEBIBYTE;
/** A buffer may be up to twice as large as the request or answer in it. */
const BYTES_FOR_EACH_COUNTED = 2;
/** Of what is left for clients. */
const REQUESTS_SHARE = 2 / 3;
/** With less, hardly two clients would be served at a time. */
const CLIENT_BYTES_LEAST = 24 * MEBIBYTE;

export type MemoryBounds = {
  /** Of request frames, from the admission of their bodies to their answers. */
  readonly requestBytesMax: number;
  /** Of answers that clients have not taken. */
  readonly answerBytesMax: number;
};

type Settings = Pick<BrokerSettings, "queuedMaxRequestBytes" | "staticProperties">;

/** `processBytesMax`: what the container, or the machine, has for the process. */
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

// What the answers of one worker take in memory, from their reading until their clients have taken them.
// Kafka hands files to the kernel and has no such memory; here it is bounded in three steps: fetches read
// less when it fills (fetch-budget.ts); when it is full a connection gets one answer at a time, and a
// request that was sent before the last answer could be read waits until it is not (connection.ts); and
// who then takes nothing for a while is let go (idle-rules.ts).

export class ResponseMemory {
  readonly bytesMax: number;
  #unsentBytes = 0;
  /** Connection id -> what goes on when there is room, in the order of arrival. */
  readonly #waiting = new Map<number, () => void>();

  /** From more than `bytesMax` on it counts as full. */
  constructor(bytesMax: number) {
    this.bytesMax = bytesMax;
  }

  /** Of answers that clients have not taken, over all connections of the worker. */
  get unsentBytes(): number {
    return this.#unsentBytes;
  }

  get isFull(): boolean {
    return this.#unsentBytes > this.bytesMax;
  }

  /** From here on it is worth a message to know how much of an answer has left. */
  get isFilling(): boolean {
    return this.#unsentBytes > this.bytesMax / 2;
  }

  get waiting(): number {
    return this.#waiting.size;
  }

  /** Of one connection so many more, or less, are unsent now. */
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
