// Framing for the bulk lane: a four-byte length, then the message. Two special lengths signal a
// heartbeat and a graceful close.
//
// Each received frame has its own buffer, and a large one is a lease.

import { freeChunk, inOne, lengthOf, uninitialized } from "../../../protocol/src/base/bytes.ts";
import type { LeasePool } from "../../base/lease.ts";

const LENGTH_BYTES = 4;
const HEARTBEAT = 0;
const GOODBYE = 0xffff_ffff;
/** Parts up to this size are joined, because a system call takes a limited number of buffers. */
const JOINED_BYTES_MAX = 4 * 1024;

export const heartbeatFrame = Uint8Array.of(0, 0, 0, 0);
export const goodbye = Uint8Array.of(0xff, 0xff, 0xff, 0xff);

/** Returns the chunks to write for one message. Large parts aren't copied. */
export function frameOf(parts: readonly Uint8Array[]): readonly Uint8Array[] {
  const length = new Uint8Array(LENGTH_BYTES);
  new DataView(length.buffer).setUint32(0, lengthOf(parts));
  const chunks: Uint8Array[] = [];
  let small: Uint8Array[] = [length];
  const flush = (): void => {
    if (small.length > 0) chunks.push(inOne(small));
    small = [];
  };
  for (const part of parts) {
    if (part.byteLength > JOINED_BYTES_MAX) {
      flush();
      chunks.push(part);
    } else small.push(part);
  }
  flush();
  return chunks;
}

/** A complete frame, or the reason that the stream ends. */
export type Framed = Uint8Array<ArrayBuffer> | "goodbye" | "tooLarge";

export class FrameReader {
  /** Frame size limit. Can be changed between frames. */
  bytesMax: number;
  #length = 0;
  #lengthBytes = 0;
  #frame: Uint8Array<ArrayBuffer> | undefined;
  #at = 0;
  readonly #buffers: LeasePool | undefined;

  /** Large frames are read into `buffers`. */
  constructor(bytesMax: number, buffers?: LeasePool) {
    this.bytesMax = bytesMax;
    this.#buffers = buffers;
  }

  /** Yields each frame that ends within the chunk, then frees the chunk. */
  *read(chunk: Uint8Array): Generator<Framed, void, void> {
    for (let at = 0; at < chunk.byteLength;) {
      if (this.#frame === undefined) {
        const word = this.#readLength(chunk[at++]!);
        // Nothing may follow a goodbye or an oversized frame.
        if (word !== undefined) return yield word;
        continue;
      }
      const frame = this.#frame;
      const taken = Math.min(frame.byteLength - this.#at, chunk.byteLength - at);
      frame.set(taken === chunk.byteLength ? chunk : chunk.subarray(at, at + taken), this.#at);
      this.#at += taken;
      at += taken;
      if (this.#at < frame.byteLength) break;
      this.#frame = undefined;
      yield frame;
    }
    freeChunk(chunk);
  }

  #readLength(byte: number): "goodbye" | "tooLarge" | undefined {
    this.#length = this.#length * 256 + byte;
    if (++this.#lengthBytes < LENGTH_BYTES) return undefined;
    const length = this.#length;
    this.#length = 0;
    this.#lengthBytes = 0;
    if (length === HEARTBEAT) return undefined;
    if (length === GOODBYE) return "goodbye";
    if (length > this.bytesMax) return "tooLarge";
    this.#frame = this.#take(length);
    this.#at = 0;
    return undefined;
  }

  #take(length: number): Uint8Array<ArrayBuffer> {
    const buffers = this.#buffers;
    return buffers === undefined || length < buffers.bytesMin
      ? uninitialized(length)
      : buffers.take(length);
  }
}
