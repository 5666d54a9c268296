// Bytes and texts one after the other, each behind its length as an int32; -1 stands for `null`. Kafka Streams writes the
// rows of some of its stores like this.

import type { RecordHeader } from "../record.ts";

type Bytes = Uint8Array | null;

const INT32_BYTES = 4;

export class CountedWriter {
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

export class CountedReader {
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
