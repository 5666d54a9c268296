// Byte-level encodings that the stores share.

import type { RecordHeader } from "../processor.ts";
import type { StoredValue } from "./backend.ts";

/**
 * Returns a string with one character per byte, which sorts like the bytes and works as a Map key.
 */
export function textOf(bytes: Uint8Array): string {
  return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength).toString("latin1");
}

export function bytesOf(text: string): Uint8Array {
  return Buffer.from(text, "latin1");
}

// ------------------------------------------------------------ long-lived values

const TEXT_BYTES_MAX = 256;
const ENTRY_BYTES = 120;

/**
 * Short values are kept as strings. A small buffer takes several times its content in memory, or
 * keeps a shared slab alive.
 */
export type CompactValue = { readonly value: string | Uint8Array; readonly timestamp: number };

export function compactValue(value: Uint8Array, timestamp: number): CompactValue {
  const isShort = value.byteLength <= TEXT_BYTES_MAX;
  return { value: isShort ? textOf(value) : new Uint8Array(value), timestamp };
}

export function storedValue({ value, timestamp }: CompactValue): StoredValue {
  return { value: typeof value === "string" ? bytesOf(value) : value, timestamp };
}

/** Approximate memory use, including the key. */
export function compactBytes(key: string, { value }: CompactValue): number {
  return ENTRY_BYTES + key.length + value.length;
}

// ------------------------------------------------------------ timestamps, big-endian so that they sort

export const TIME_BYTES = 8;

const HIGH = 2 ** 32;

/** Writes byte by byte: this runs several times per record, and creating a DataView costs more. */
export function writeTime(to: Uint8Array, at: number, ms: number): void {
  writeUint32(to, at, Math.floor(ms / HIGH));
  writeUint32(to, at + 4, ms % HIGH);
}

export function readTime(from: Uint8Array, at: number): number {
  return readUint32(from, at) * HIGH + readUint32(from, at + 4);
}

export function writeUint32(to: Uint8Array, at: number, value: number): void {
  to[at] = value >>> 24;
  to[at + 1] = value >>> 16;
  to[at + 2] = value >>> 8;
  to[at + 3] = value;
}

export function readUint32(from: Uint8Array, at: number): number {
  return ((from[at]! << 24) | (from[at + 1]! << 16) | (from[at + 2]! << 8) | from[at + 3]!) >>> 0;
}

// ------------------------------------------------------------ length-prefixed fields

type Bytes = Uint8Array | null;

const INT32_BYTES = 4;

/**
 * Writes each field after its int32 length, with -1 for `null`, as Kafka Streams does in some
 * stores.
 */
export class LengthPrefixedWriter {
  readonly #parts: Uint8Array[] = [];

  int32(value: number): this {
    const written = Buffer.allocUnsafe(INT32_BYTES);
    written.writeInt32BE(value);
    return this.raw(written);
  }

  int64(value: number): this {
    const written = Buffer.allocUnsafe(8);
    written.writeBigInt64BE(BigInt(value));
    return this.raw(written);
  }

  raw(bytes: Uint8Array): this {
    this.#parts.push(bytes);
    return this;
  }

  counted(bytes: Bytes): this {
    return bytes === null ? this.int32(-1) : this.int32(bytes.byteLength).raw(bytes);
  }

  headers(headers: readonly RecordHeader[]): this {
    this.int32(headers.length);
    for (const { key, value } of headers) this.counted(Buffer.from(key)).counted(value);
    return this;
  }

  done(): Uint8Array {
    return Buffer.concat(this.#parts);
  }
}

export class LengthPrefixedReader {
  readonly #bytes: Buffer;
  #at = 0;

  constructor(bytes: Uint8Array) {
    this.#bytes = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength);
  }

  get isAtEnd(): boolean {
    return this.#at === this.#bytes.byteLength;
  }

  int32(): number {
    return this.#take(INT32_BYTES).readInt32BE();
  }

  int64(): number {
    return Number(this.#take(8).readBigInt64BE());
  }

  /** Returns the bytes, or a negative length for the caller to interpret. */
  counted(): Uint8Array | number {
    const length = this.int32();
    return length < 0 ? length : this.#take(length);
  }

  bytes(): Bytes {
    const read = this.counted();
    return typeof read === "number" ? null : read;
  }

  headers(): RecordHeader[] {
    const headers: RecordHeader[] = [];
    for (let left = this.int32(); left > 0; left -= 1) {
      headers.push({ key: Buffer.from(this.bytes() ?? []).toString(), value: this.bytes() });
    }
    return headers;
  }

  #take(length: number): Buffer {
    const end = this.#at + length;
    if (end > this.#bytes.byteLength) {
      throw new RangeError(`a row of ${this.#bytes.byteLength} bytes is shorter than its fields`);
    }
    const taken = this.#bytes.subarray(this.#at, end);
    this.#at = end;
    return taken;
  }
}
