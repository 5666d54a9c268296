// A producer's batch: its encoded records and their delivery callbacks. Once it's sealed, every
// attempt sends the same bytes.

import {
  baseSequenceOf,
  BatchBuilder,
  recordsOf,
} from "../../../protocol/src/kafka/record-batch.ts";
import type { CodecName, Content } from "../../../protocol/src/kafka/record-batch.ts";

export type OutgoingRecord = {
  readonly key?: Uint8Array | null;
  readonly value: Uint8Array | null;
  readonly headers?: readonly { readonly key: string; readonly value: Uint8Array | null }[];
  readonly timestampMs: number;
};

/** `unknown` means the record may have been written (at most once, with idempotence). */
export type DeliveryReport =
  | { readonly kind: "ok"; readonly offset: number }
  | { readonly kind: "refused"; readonly code: string }
  | { readonly kind: "unknown"; readonly code: string };

export type ProducerIdentity = { readonly producerId: number; readonly producerEpoch: number };

/** Receives the result for `count` consecutive records. `offset` is that of the first one. */
export type DeliveryCallback = (delivery: DeliveryReport, count: number) => void;

/** Estimates a record's size in a batch. */
export function sizeOfRecord(
  key: Content,
  value: Content,
  headers: OutgoingRecord["headers"],
): number {
  let size = 20 + sizeOfContent(key) + sizeOfContent(value);
  if (headers === undefined) return size;
  for (const header of headers) size += 10 + header.key.length * 3 + sizeOfContent(header.value);
  return size;
}

function sizeOfContent(content: Content): number {
  if (content === null) return 0;
  return typeof content === "string" ? content.length : content.byteLength;
}

export class ClientBatch {
  readonly #builder: BatchBuilder;
  /** Delivery callbacks in record order. `#counts` holds the number of records for each. */
  readonly #callbacks: DeliveryCallback[] = [];
  readonly #counts: number[] = [];
  readonly sinceMs: number;
  sealed: Uint8Array | undefined;
  /** Producer identity that the batch was sealed with. */
  identity: ProducerIdentity | undefined;
  attempts = 0;
  /** Epoch of the leader that the last attempt went to, or -1 if unknown. */
  leaderEpoch = -1;
  failed = false;
  /** True if an earlier attempt may have reached the log. */
  maybeTaken = false;

  /** `memory` should be about the expected size of the batch. */
  constructor(memory: Buffer, sinceMs: number) {
    this.sinceMs = sinceMs;
    this.#builder = new BatchBuilder({}, memory);
  }

  get memory(): Buffer {
    return this.#builder.memory;
  }

  get recordCount(): number {
    return this.#builder.recordCount;
  }

  /** Uncompressed size. */
  get bytes(): number {
    return this.#builder.sizeBytes;
  }

  write(
    key: Content,
    value: Content,
    headers: OutgoingRecord["headers"],
    timestampMs: number,
    onDelivery: DeliveryCallback,
  ): void {
    this.#builder.write(key, value, headers, timestampMs);
    const last = this.#callbacks.length - 1;
    if (last >= 0 && this.#callbacks[last] === onDelivery) this.#counts[last]! += 1;
    else {
      this.#callbacks.push(onDelivery);
      this.#counts.push(1);
    }
  }

  /** Encodes the batch with its producer id and sequence number. */
  seal(
    compression: CodecName,
    identity: ProducerIdentity | undefined,
    { baseSequence, transactional }: { baseSequence: number; transactional: boolean },
  ): void {
    this.identity = identity;
    this.sealed = this.#builder.seal({
      compression,
      transactional,
      ...(identity === undefined ? {} : { ...identity, baseSequence }),
    });
  }

  /**
   * Splits the batch into pieces of at most `bytesMax` uncompressed bytes. A larger record gets its
   * own piece. The records keep their sequence numbers.
   */
  split(bytesMax: number, compression: CodecName, transactional: boolean): ClientBatch[] {
    const { sealed, identity } = this;
    let baseSequence = sealed === undefined ? -1 : baseSequenceOf(sealed);
    const pieces: ClientBatch[] = [];
    const onDelivery = this.#callbackOfEach();
    for (const { key, value, headers, timestamp } of recordsOf(this.#builder.seal({}))) {
      let piece = pieces.at(-1);
      if (piece === undefined || piece.bytes + sizeOfRecord(key, value, headers) > bytesMax) {
        piece = new ClientBatch(Buffer.allocUnsafe(Math.min(bytesMax, this.bytes)), this.sinceMs);
        piece.maybeTaken = this.maybeTaken;
        pieces.push(piece);
      }
      piece.write(key, value, headers, timestamp, onDelivery.next().value!);
    }
    if (sealed === undefined) return pieces;
    for (const piece of pieces) {
      piece.seal(compression, identity, { baseSequence, transactional });
      baseSequence = (baseSequence + piece.recordCount) % 2 ** 31;
    }
    return pieces;
  }

  *#callbackOfEach(): Generator<DeliveryCallback, undefined> {
    for (const [at, onDelivery] of this.#callbacks.entries()) {
      for (let left = this.#counts[at]!; left > 0; left--) yield onDelivery;
    }
  }

  /** Calls the delivery callbacks. The `offset` in `delivery` is the batch's base offset. */
  deliver(delivery: DeliveryReport): void {
    let before = 0;
    this.#callbacks.forEach((onDelivery, at) => {
      const count = this.#counts[at]!;
      const isPlaced = delivery.kind === "ok" && delivery.offset >= 0;
      onDelivery(isPlaced ? { kind: "ok", offset: delivery.offset + before } : delivery, count);
      before += count;
    });
  }
}
