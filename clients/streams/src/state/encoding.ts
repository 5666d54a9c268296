// Bytes as texts of one character a byte: they compare as the bytes do, and a map finds them.

import type { RecordHeader } from "../processor.ts";
import type { StoredValue } from "./backend.ts";

export function textOf(bytes: Uint8Array): string {
  return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength).toString("latin1");
}

export function bytesOf(text: string): Uint8Array {
  return Buffer.from(text, "latin1");
}

// Values that stay in memory for long. A small buffer is several times as large as what is in it, or keeps a slab alive
// that it shares with others; a text of one character a byte is neither.

const TEXT_BYTES_MAX = 256;
const ENTRY_BYTES = 120;

export type CompactValue = { readonly value: string | Uint8Array; readonly timestamp: number };

export function compactValue(value: Uint8Array, timestamp: number): CompactValue {
  const isShort = value.byteLength <= TEXT_BYTES_MAX;
  return { value: isShort ? textOf(value) : new Uint8Array(value), timestamp };
}

export function storedValue({ value, timestamp }: CompactValue): StoredValue {
  return { value: typeof value === "string" ? bytesOf(value) : value, timestamp };
}

/** With its key, about. */
export function compactBytes(key: string, { value }: CompactValue): number {
  return ENTRY_BYTES + key.length + value.length;
}

// Timestamps as the eight big-endian bytes that keys of windows have: earlier ones sort before later ones.

export const TIME_BYTES = 8;

const HIGH = 2 ** 32;

/** Byte by byte: this is done several times for each record, and a DataView costs more than the eight stores. */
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

// Bytes and texts one after the other, each behind its length as an int32; -1 stands for `null`. Kafka Streams writes the
// rows of some of its stores like this.

type Bytes = Uint8Array | null;

const INT32_BYTES = 4;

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

  /** Below 0 the number has a meaning that only the caller knows. */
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
      throw new RangeError(`a row of ${this.#bytes.byteLength} bytes ends before its contents do`);
    }
    const taken = this.#bytes.subarray(this.#at, end);
    this.#at = end;
    return taken;
  }
}
