// Splits a connection's byte stream into frames, regardless of chunk boundaries. A socket can read
// directly into the buffer that `room` returns, which avoids copying large frames.
//
// Hot path: every consumed byte passes through here.

import { FRAME_LENGTH_BYTES } from "../../../protocol/src/kafka/frame.ts";
import { WireError } from "../../../protocol/src/kafka/wire.ts";

/** Size of the buffer for frame headers and small frames. */
const SHARED_BYTES = 16 * 1024;

export class FrameReader {
  readonly #frameBytesMax: number;
  readonly #head = new DataView(new ArrayBuffer(FRAME_LENGTH_BYTES));
  #headBytes = 0;
  /** The partially received frame, in its own buffer. */
  #frame: Uint8Array | undefined;
  #filled = 0;
  /** Reused for every read. */
  #shared: Uint8Array | undefined;

  constructor(frameBytesMax: number) {
    this.#frameBytesMax = frameBytesMax;
  }

  /** Returns the buffer to read the next bytes into, before passing them to `push`. */
  room(): Uint8Array {
    return this.#frame?.subarray(this.#filled) ?? (this.#shared ??= new Uint8Array(SHARED_BYTES));
  }

  /** Returns the frames that this chunk completes, without their length prefix. */
  push(chunk: Uint8Array): Uint8Array[] {
    const frames: Uint8Array[] = [];
    for (let at = 0; at < chunk.byteLength;) {
      if (this.#frame === undefined) {
        at = this.#readHead(chunk, at);
        if (this.#headBytes < FRAME_LENGTH_BYTES) return frames;
        this.#headBytes = 0;
        const length = this.#frameLength();
        if (length <= chunk.byteLength - at) {
          frames.push(this.#cut(chunk, at, length));
          at += length;
          continue;
        }
        this.#frame = Buffer.allocUnsafeSlow(length);
        this.#filled = 0;
      }
      at = this.#fill(this.#frame, chunk, at);
      if (this.#filled < this.#frame.byteLength) return frames;
      frames.push(this.#frame);
      this.#frame = undefined;
    }
    return frames;
  }

  #readHead(chunk: Uint8Array, at: number): number {
    while (this.#headBytes < FRAME_LENGTH_BYTES && at < chunk.byteLength) {
      this.#head.setUint8(this.#headBytes++, chunk[at++]!);
    }
    return at;
  }

  #frameLength(): number {
    const length = this.#head.getInt32(0);
    if (length >= 0 && length <= this.#frameBytesMax) return length;
    const other = otherProtocol(this.#head);
    throw new WireError(
      other ?? `the response has ${length} bytes, but the limit is ${this.#frameBytesMax}`,
      0,
    );
  }

  /**
   * Extracts a complete frame from the chunk. Copies it only if the chunk is in the reused buffer.
   */
  #cut(chunk: Uint8Array, at: number, length: number): Uint8Array {
    const frame = chunk.subarray(at, at + length);
    return chunk.buffer === this.#shared?.buffer ? Buffer.from(frame) : frame;
  }

  #fill(frame: Uint8Array, chunk: Uint8Array, at: number): number {
    const count = Math.min(frame.byteLength - this.#filled, chunk.byteLength - at);
    // Skip the copy if the socket read directly into the frame.
    if (chunk.buffer !== frame.buffer) frame.set(chunk.subarray(at, at + count), this.#filled);
    this.#filled += count;
    return at + count;
  }
}

const HTTP = 0x48545450;
/** First two bytes of a TLS alert, in every TLS version. */
const TLS_ALERT = 0x1503;

/**
 * Recognizes HTTP and TLS responses by their first bytes, and returns an error message for them.
 */
function otherProtocol(head: DataView): string | undefined {
  if (head.getUint32(0) === HTTP) {
    return "this is an HTTP server, not a broker: use the Kafka listener's port";
  }
  if (head.getUint16(0) === TLS_ALERT) return "the port requires TLS: set ssl";
  return undefined;
}
