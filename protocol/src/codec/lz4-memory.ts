// The per-thread WebAssembly memory in which LZ4 frames are decoded and checksummed
// (tools/wasm/lz4.wat). The input comes first. The output follows, and grows as data is decoded.
// The memory is reused for the next frame to avoid allocations, unless it has grown large.
//
// Hot path.

import { lz4Wasm } from "./wasm-bytes.ts";
import type { WasmMemory } from "./wasm.ts";
import { wasmInstances } from "./wasm.ts";

/** Returned by `decodeBlock` for an invalid block. */
export const lz4Corrupt = -1;
/** Returned by `decodeBlock` if the output doesn't fit. */
export const lz4Full = -2;

const PAGE_BYTES = 64 * 1024;
/** The decoder copies whole words, and can write this many bytes past the end of the output. */
const SLACK_BYTES = 32;
/** Keeps addresses positive, and stays within what all systems can allocate. */
const MEMORY_BYTES_MAX = 2 ** 31 - PAGE_BYTES;
/** A memory that grows beyond this size isn't reused. */
const KEPT_BYTES_MAX = 4 * 1024 * 1024;

type Exports = {
  readonly memory: WasmMemory;
  decode(at: number, end: number, outAt: number, outEnd: number, windowStart: number): number;
  xxhash32(at: number, end: number): number;
};

const instantiate = wasmInstances<Exports>(lz4Wasm);
let kept: Lz4Memory | undefined;

export class Lz4Memory {
  readonly #code: Exports;
  /** A view of the whole memory. It's replaced when the memory grows. */
  #bytes: Uint8Array<ArrayBuffer>;
  /** Offset of the output. */
  outStart = 0;

  private constructor() {
    this.#code = instantiate();
    this.#bytes = this.#view();
  }

  /** Copies `input` to the start of the thread's memory. Returns undefined if it doesn't fit. */
  static with(input: Uint8Array): Lz4Memory | undefined {
    const isKept = kept !== undefined && kept.#bytes.byteLength <= KEPT_BYTES_MAX;
    const memory = isKept ? kept! : (kept = new Lz4Memory());
    memory.outStart = input.byteLength;
    if (!memory.grow(0)) return undefined;
    memory.#bytes.set(input);
    return memory;
  }

  /** Bytes available for output. */
  get room(): number {
    return this.#bytes.byteLength - this.outStart - SLACK_BYTES;
  }

  /** Makes room for `outBytes` of output. Returns false if the memory can't grow. */
  grow(outBytes: number): boolean {
    const missing = this.outStart + outBytes + SLACK_BYTES - this.#bytes.byteLength;
    if (missing <= 0) return true;
    if (this.#bytes.byteLength + missing > MEMORY_BYTES_MAX) return false;
    try {
      this.#code.memory.grow(Math.ceil(missing / PAGE_BYTES));
    } catch {
      return false;
    }
    this.#bytes = this.#view();
    return true;
  }

  /**
   * Decodes the input block `[at, end)` into the output range `[outAt, outEnd)`. Matches may reach
   * back to `windowStart`. Returns the next output position, `lz4Corrupt` or `lz4Full`.
   */
  decodeBlock(at: number, end: number, outAt: number, outEnd: number, windowStart: number): number {
    const start = this.outStart;
    const next = this.#code.decode(at, end, start + outAt, start + outEnd, start + windowStart);
    return next < 0 ? next : next - start;
  }

  /** Copies an uncompressed block. */
  copyBlock(at: number, end: number, outAt: number, outEnd: number): number {
    if (end - at > outEnd - outAt) return lz4Full;
    this.#bytes.copyWithin(this.outStart + outAt, at, end);
    return outAt + end - at;
  }

  hashOfInput(at: number, end: number): number {
    return this.#code.xxhash32(at, end) >>> 0;
  }

  hashOfOutput(length: number): number {
    return this.#code.xxhash32(this.outStart, this.outStart + length) >>> 0;
  }

  /** Returns the first `length` bytes of the output without copying them. */
  output(length: number): Uint8Array {
    return this.#bytes.subarray(this.outStart, this.outStart + length);
  }

  #view(): Uint8Array<ArrayBuffer> {
    return new Uint8Array(this.#code.memory.buffer);
  }
}
