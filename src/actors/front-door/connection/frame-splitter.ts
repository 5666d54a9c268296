// Splits a connection's byte stream into request frames: an int32 length followed by that many
// bytes. Chunks can break anywhere. The length is validated before anything is allocated, and the
// caller decides when to read the body ("admit"), so a length alone costs no memory.
//
// A frame that fits in one chunk is a view of that chunk. A frame that spans chunks is copied into
// a pooled buffer. That buffer, or a chunk that holds exactly one frame, can be transferred to
// another worker without copying. A large frame starts in a small buffer, which grows as the bytes
// actually arrive.

import type { BufferPool } from "../../../../protocol/src/base/buffer-pool.ts";
import { freeChunk } from "../../../../protocol/src/base/bytes.ts";
import type { Lease } from "../../../base/lease.ts";
import { firstLease, noBytes, release, unpooled } from "../../../base/lease.ts";

/** Reasons why a connection's bytes aren't valid Kafka frames. */
export type FrameProblem = "negativeLength" | "tooLong" | "http" | "tls";

export type Frame = {
  /** Excludes the length prefix. */
  readonly bytes: Lease;
  /** True once the frame's memory has been released. */
  isDone: boolean;
};

/**
 * - `needBytes`: all pushed bytes have been consumed.
 * - `admit`: a frame of `frameLength` bytes has started. Call `admit()` to read its body.
 * - `frame`: a frame is ready for `takeFrame()`.
 * - `bad`: the stream is invalid (see `problem`), and nothing more can be read.
 */
export type SplitterState = "needBytes" | "admit" | "frame" | "bad";

const LENGTH_BYTES = 4;

/**
 * Frames up to this length get a full buffer right away, as do longer ones if the pool already has
 * one. Otherwise the buffer starts small and grows by `GROWTH_FACTOR`. A client that announces 100
 * MiB and sends nothing must not trigger that allocation, because the C library keeps up to 32 MiB
 * of freed memory per arena. At worst, 64 KiB or 1/256 of the frame is copied twice.
 */
const TRUSTED_BYTES = 2 ** 20;
const FIRST_ROOM_BYTES = 64 * 1024;
const GROWTH_FACTOR = 256;

export class FrameSplitter {
  /** Raised after a successful login. */
  #frameBytesMax: number;
  readonly #pool: BufferPool;
  /** Unconsumed chunks in order. `#at` is the position in the first one. */
  #chunks: Uint8Array[] = [];
  #at = 0;
  /** True if a frame is a view of the first chunk. */
  #isFirstViewed = false;
  #length = 0;
  #lengthBytes = 0;
  #admitted = false;
  /** Buffer for a frame that spans chunks. */
  #gathered: Lease | undefined;
  #gatheredBytes = 0;
  #frame: Frame | undefined;
  #isFirstFrame = true;
  #problem: FrameProblem | undefined;

  constructor(frameBytesMax: number, pool: BufferPool) {
    this.#frameBytesMax = frameBytesMax;
    this.#pool = pool;
  }

  raiseLimit(frameBytesMax: number): void {
    this.#frameBytesMax = frameBytesMax;
  }

  /** Takes ownership of the chunk. */
  push(chunk: Uint8Array): void {
    if (chunk.length > 0 && this.#problem === undefined) this.#chunks.push(chunk);
  }

  /** Length of the current frame. */
  get frameLength(): number {
    return this.#length;
  }

  get problem(): FrameProblem | undefined {
    return this.#problem;
  }

  /** Whether any part of a frame has arrived, even just its length. */
  get isInsideFrame(): boolean {
    return this.#lengthBytes > 0;
  }

  /** Consumes as much input as possible. */
  next(): SplitterState {
    if (this.#problem !== undefined) return "bad";
    if (this.#frame !== undefined) return "frame";
    if (this.#lengthBytes < LENGTH_BYTES) {
      if (!this.#readLength()) return "needBytes";
      this.#problem = this.#checkLength();
      if (this.#problem !== undefined) {
        this.#chunks = [];
        return "bad";
      }
    }
    if (!this.#admitted) return "admit";
    this.#frame = this.#readBody();
    return this.#frame === undefined ? "needBytes" : "frame";
  }

  /** Allows the current frame's body to be read. */
  admit(): void {
    this.#admitted = true;
  }

  takeFrame(): Frame {
    const frame = this.#frame!;
    this.#frame = undefined;
    this.#lengthBytes = 0;
    this.#length = 0;
    this.#admitted = false;
    this.#isFirstFrame = false;
    return frame;
  }

  /**
   * Stops reading and frees the buffered input immediately. If this were left to the garbage
   * collector, connections that drop in mid-frame would tie up tens of megabytes.
   */
  stop(): void {
    if (this.#gathered !== undefined) release(this.#gathered);
    this.#gathered = undefined;
    for (const chunk of this.#chunks.slice(this.#isFirstViewed ? 1 : 0)) freeChunk(chunk);
    this.#chunks = [];
    this.#at = 0;
    this.#isFirstViewed = false;
  }

  #readLength(): boolean {
    while (this.#lengthBytes < LENGTH_BYTES) {
      const chunk = this.#chunks[0];
      if (chunk === undefined) return false;
      this.#length = (this.#length << 8) | chunk[this.#at]!;
      this.#lengthBytes += 1;
      this.#advance(1);
    }
    return true;
  }

  #checkLength(): FrameProblem | undefined {
    if (this.#isFirstFrame && isTlsRecord(this.#length)) return "tls";
    if (this.#isFirstFrame && httpMethods.has(this.#length)) return "http";
    if (this.#length < 0) return "negativeLength";
    if (this.#length > this.#frameBytesMax) return "tooLong";
    return undefined;
  }

  #readBody(): Frame | undefined {
    const length = this.#length;
    if (this.#gathered === undefined) {
      const chunk = this.#chunks[0];
      const at = this.#at;
      if (length === 0) return frameOf(noBytes);
      if (chunk === undefined) return undefined;
      if (chunk.length - at >= length) {
        const bytes = chunk.subarray(at, at + length);
        const isAlone = isAllOf(chunk, at - LENGTH_BYTES, at + length);
        this.#isFirstViewed = true;
        this.#advance(length);
        return frameOf(isAlone ? firstLease(bytes) : unpooled(bytes));
      }
      this.#gatheredBytes = 0;
      const isTrusted = length <= TRUSTED_BYTES || this.#pool.hasRoomFor(length);
      this.#gathered = this.#take(isTrusted ? length : FIRST_ROOM_BYTES);
    }
    while (this.#gatheredBytes < length) {
      const chunk = this.#chunks[0];
      if (chunk === undefined) return undefined;
      if (this.#gatheredBytes === this.#gathered.length) this.#gathered = this.#moreRoom();
      const missing = this.#gathered.length - this.#gatheredBytes;
      const bytes = Math.min(chunk.length - this.#at, missing);
      this.#gathered.set(chunk.subarray(this.#at, this.#at + bytes), this.#gatheredBytes);
      this.#gatheredBytes += bytes;
      this.#advance(bytes);
    }
    const frame = frameOf(this.#gathered);
    this.#gathered = undefined;
    return frame;
  }

  #take(length: number): Lease {
    return firstLease(this.#pool.take(length), this.#pool);
  }

  #moreRoom(): Lease {
    const before = this.#gathered!;
    const room = this.#take(Math.min(this.#length, before.length * GROWTH_FACTOR));
    room.set(before);
    release(before);
    return room;
  }

  #advance(bytes: number): void {
    this.#at += bytes;
    if (this.#at < this.#chunks[0]!.length) return;
    const chunk = this.#chunks.shift()!;
    if (!this.#isFirstViewed) freeChunk(chunk);
    this.#isFirstViewed = false;
    this.#at = 0;
  }
}

function frameOf(bytes: Lease): Frame {
  return { bytes, isDone: false };
}

/** Whether [from, to) covers the whole chunk and its underlying buffer. */
function isAllOf(chunk: Uint8Array, from: number, to: number): boolean {
  return from === 0 && to === chunk.length && chunk.buffer.byteLength === chunk.length;
}

// The first four bytes identify clients that speak another protocol on this port.

/** A handshake record of SSL 3.0 to TLS 1.3: 0x16 0x03 0x00-0x04, then the length's high byte. */
function isTlsRecord(firstBytes: number): boolean {
  return firstBytes >>> 16 === 0x1603 && ((firstBytes >>> 8) & 0xff) <= 4;
}

const httpMethods: ReadonlySet<number> = new Set(
  ["GET ", "HEAD", "POST", "PUT ", "DELE", "OPTI", "PATC", "CONN", "TRAC", "PRI "].map(
    (letters) =>
      (letters.charCodeAt(0) << 24) |
      (letters.charCodeAt(1) << 16) |
      (letters.charCodeAt(2) << 8) |
      letters.charCodeAt(3),
  ),
);
