// Messages of the bulk lane as they stand in a TCP connection: a length of four bytes and that many more. Two
// lengths that no message has say something by themselves: that the sender is still there, and that it ends the
// stream in good order.
//
// A frame that came in has a buffer of its own, which may be given away whole. Large ones are lent.

import { inOne, lengthOf, release, uninitialized } from "../../protocol/src/base/bytes.ts";
import type { ReadBuffers } from "./ports.ts";

const LENGTH_BYTES = 4;
const STILL_HERE = 0;
const GOODBYE = 0xffff_ffff;
/** Parts up to this length leave in one piece with their neighbours: a system call takes only so many. */
const JOINED_BYTES_MAX = 4 * 1024;

export const stillHere = Uint8Array.of(0, 0, 0, 0);
export const goodbye = Uint8Array.of(0xff, 0xff, 0xff, 0xff);

/** What is to be written for one message: large parts as they are. */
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

/** What a chunk has brought to its end. */
export type Framed = Uint8Array<ArrayBuffer> | "goodbye" | "tooLarge";

export class FrameReader {
  /** Of one frame; may change between two of them. */
  bytesMax: number;
  #length = 0;
  #lengthBytes = 0;
  #frame: Uint8Array<ArrayBuffer> | undefined;
  #at = 0;
  readonly #buffers: ReadBuffers | undefined;

  /** `buffers`: where those for large frames come from. */
  constructor(bytesMax: number, buffers?: ReadBuffers) {
    this.bytesMax = bytesMax;
    this.#buffers = buffers;
  }

  /** Everything that ends within the chunk, one after the other; the chunk is used up then. */
  *read(chunk: Uint8Array): Generator<Framed, void, void> {
    for (let at = 0; at < chunk.byteLength;) {
      if (this.#frame === undefined) {
        const word = this.#readLength(chunk[at++]!);
        // Nothing is to be read behind it.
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
    release(chunk);
  }

  #readLength(byte: number): "goodbye" | "tooLarge" | undefined {
    this.#length = this.#length * 256 + byte;
    if (++this.#lengthBytes < LENGTH_BYTES) return undefined;
    const length = this.#length;
    this.#length = 0;
    this.#lengthBytes = 0;
    if (length === STILL_HERE) return undefined;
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
