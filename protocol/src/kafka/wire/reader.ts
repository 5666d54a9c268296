// Reads primitive types. Lengths are untrusted, so each is checked against the remaining bytes
// before anything is allocated or skipped. The number of elements per message is also limited,
// because an element can be far larger in memory than on the wire. Nesting needs no limit, since
// declarations aren't recursive.

import { isUtf8 } from "node:buffer";
import { uuidText } from "../../base/uuid.ts";
import { WireError } from "./errors.ts";

/**
 * The implementation of `Buffer.toString("utf8")`. It accepts any view, which saves creating a
 * Buffer.
 */
const { utf8Slice } = Buffer.prototype as unknown as {
  readonly utf8Slice: (this: Uint8Array, from: number, to: number) => string;
};

const UVARINT_MAX = 0x7fff_ffff;
const STRING_BYTES_MAX = 0x7fff;
const MAX_SAFE_HIGH = 0x1f_ffff;
/** Up to this length, a JavaScript loop is faster than a native call. */
const SHORT_TEXT_BYTES = 12;
/** Default limit on structs per message. An unknown tagged field is charged as several. */
const ELEMENTS_MAX = 1 << 20;

/** Reads an int64 as a number. Throws beyond 2^53, where it would lose precision. */
export function int64At(view: DataView, at: number): number {
  const high = view.getInt32(at);
  const value = high * 2 ** 32 + view.getUint32(at + 4);
  // Reject -2^53 too, because -2^53 - 1 rounds to it.
  if (high > MAX_SAFE_HIGH || value < Number.MIN_SAFE_INTEGER) {
    throw new WireError(`the integer ${view.getBigInt64(at)} is out of range (2^53)`, at);
  }
  return value;
}

/** Like `int64At`, but returns a bigint instead of throwing. */
export function wideInt64At(view: DataView, at: number): number | bigint {
  const value = view.getInt32(at) * 2 ** 32 + view.getUint32(at + 4);
  return Number.isSafeInteger(value) ? value : view.getBigInt64(at);
}

export class Reader {
  at: number;
  /** Generated code lowers this temporarily while it reads a tagged field. */
  end: number;
  readonly bytes: Uint8Array;
  private dataView: DataView | undefined;
  /**
   * Number of structs that may still be created. Raise it for messages that are known to be large.
   */
  elementsLeft = ELEMENTS_MAX;
  constructor(bytes: Uint8Array, at = 0, end = bytes.byteLength) {
    this.bytes = bytes;
    this.at = at;
    this.end = end;
    this.dataView = undefined;
  }

  /**
   * For long runs of numbers. Created lazily, because it costs as much as reading thirty of them.
   */
  get view(): DataView {
    const { bytes } = this;
    return (this.dataView ??= new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength));
  }

  remaining(): number {
    return this.end - this.at;
  }

  /** Consumes `count` bytes and returns their start position. */
  take(count: number): number {
    const at = this.at;
    if (count > this.end - at) {
      throw new WireError(`${count} more bytes are needed, but only ${this.end - at} are left`, at);
    }
    this.at = at + count;
    return at;
  }

  boolean(): boolean {
    return this.bytes[this.take(1)] !== 0;
  }

  int8(): number {
    return (this.bytes[this.take(1)]! << 24) >> 24;
  }

  int16(): number {
    return (this.uint16() << 16) >> 16;
  }

  uint16(): number {
    const at = this.take(2);
    return (this.bytes[at]! << 8) | this.bytes[at + 1]!;
  }

  int32(): number {
    const at = this.take(4);
    const { bytes } = this;
    return (bytes[at]! << 24) | (bytes[at + 1]! << 16) | (bytes[at + 2]! << 8) | bytes[at + 3]!;
  }

  uint32(): number {
    return this.int32() >>> 0;
  }

  float64(): number {
    return this.view.getFloat64(this.take(8));
  }

  /** Throws if the value doesn't fit a number exactly. */
  int64(): number {
    return int64At(this.view, this.take(8));
  }

  wideInt64(): number | bigint {
    return wideInt64At(this.view, this.take(8));
  }

  int64Exact(): bigint {
    return this.view.getBigInt64(this.take(8));
  }

  uuid(): string {
    return uuidText(this.bytes, this.take(16));
  }

  uvarint(): number {
    const at = this.at;
    const first = at < this.end ? this.bytes[at]! : 0x80;
    if (first > 0x7f) return this.longUvarint();
    this.at = at + 1;
    return first;
  }

  /** Reads at most five bytes and 31 bits. Like Kafka, accepts padded encodings. */
  private longUvarint(): number {
    const start = this.at;
    let value = 0;
    for (let shift = 1; shift < 2 ** 35; shift *= 128) {
      const byte = this.bytes[this.take(1)]!;
      value += (byte & 0x7f) * shift;
      if (byte < 0x80 && value <= UVARINT_MAX) return value;
      if (byte < 0x80) break;
    }
    throw new WireError("a varint has more than 31 bits", start);
  }

  /**
   * Rejects malformed UTF-8, because replacement characters wouldn't encode back to the same bytes.
   */
  private text(length: number): string {
    const at = this.take(length);
    if (length <= SHORT_TEXT_BYTES) {
      let text = "";
      let i = at;
      while (i < this.at && this.bytes[i]! < 0x80) text += String.fromCharCode(this.bytes[i++]!);
      if (i === this.at) return text;
    }
    const { bytes } = this;
    const text = utf8Slice.call(bytes, at, at + length);
    // Malformed input always yields replacement characters, so the full check is rarely needed.
    if (text.includes("\ufffd") && !isUtf8(bytes.subarray(at, at + length))) {
      throw new WireError("the text is not UTF-8", at);
    }
    return text;
  }

  /**
   * Returns a view into the frame. Even an empty one is a new object, because views may be
   * transferred.
   */
  private viewOf(length: number): Uint8Array {
    const at = this.take(length);
    return new Uint8Array(this.bytes.buffer, this.bytes.byteOffset + at, length);
  }

  private notNull<T>(value: T | null, what: string): T {
    if (value === null) throw new WireError(`unexpected null, expected ${what}`, this.at);
    return value;
  }

  string(): string {
    return this.notNull(this.nullableString(), "a string");
  }

  nullableString(): string | null {
    const length = this.int16();
    if (length >= 0) return this.text(length);
    if (length === -1) return null;
    throw new WireError(`a string cannot have the length ${length}`, this.at - 2);
  }

  /** Like `nullableString`, but five times faster if the string equals `known`. */
  likelyString(known: string | null): string | null {
    const at = this.at;
    const length = this.int16();
    if (known === null || length !== known.length || length > this.remaining()) {
      this.at = at;
      return this.nullableString();
    }
    for (let i = 0; i < length; i++) {
      const code = known.charCodeAt(i);
      if (this.bytes[this.at + i] === code && code < 0x80) continue;
      this.at = at;
      return this.nullableString();
    }
    this.at += length;
    return known;
  }

  compactString(): string {
    return this.notNull(this.compactNullableString(), "a string");
  }

  compactNullableString(): string | null {
    const length = this.uvarint() - 1;
    if (length > STRING_BYTES_MAX)
      throw new WireError(`a string cannot have the length ${length}`, this.at);
    return length < 0 ? null : this.text(length);
  }

  bytes32(): Uint8Array {
    return this.notNull(this.nullableBytes32(), "bytes");
  }

  nullableBytes32(): Uint8Array | null {
    const length = this.int32();
    if (length >= 0) return this.viewOf(length);
    if (length === -1) return null;
    throw new WireError(`bytes cannot have the length ${length}`, this.at - 4);
  }

  compactBytes(): Uint8Array {
    return this.notNull(this.compactNullableBytes(), "bytes");
  }

  compactNullableBytes(): Uint8Array | null {
    const length = this.uvarint() - 1;
    return length < 0 ? null : this.viewOf(length);
  }

  /** Reads an array's element count, or -1 for null, and checks that the elements can fit. */
  count(elementBytesMin: number): number {
    return this.checkedCount(this.int32(), elementBytesMin);
  }

  compactCount(elementBytesMin: number): number {
    return this.checkedCount(this.uvarint() - 1, elementBytesMin);
  }

  private checkedCount(count: number, elementBytesMin: number): number {
    if (count < -1 || count * elementBytesMin > this.end - this.at) {
      throw new WireError(
        `an array of ${count} elements does not fit the ${this.end - this.at} bytes that are left`,
        this.at,
      );
    }
    return count;
  }

  /** Returns the count, or throws if it means null. */
  some(count: number): number {
    if (count < 0) throw new WireError("unexpected null, expected an array", this.at);
    return count;
  }

  /** Charges elements against the message's limit. Throws once it's exceeded. */
  spend(elements: number): void {
    this.elementsLeft -= elements;
    if (this.elementsLeft < 0) throw new WireError("the message has too many elements", this.at);
  }

  /** Reads a nullable struct's one-byte presence marker, which is -1 for null. */
  present(): boolean {
    const mark = this.int8();
    if (mark !== -1 && mark !== 1)
      throw new WireError(`a nullable struct has the invalid presence marker ${mark}`, this.at - 1);
    return mark === 1;
  }

  /**
   * Like `present` for a tagged struct, where Kafka's generator writes a varint that is 0 for null.
   */
  taggedPresent(): boolean {
    const mark = this.uvarint();
    if (mark > 1)
      throw new WireError(`a nullable struct has the invalid presence marker ${mark}`, this.at - 1);
    return mark === 1;
  }

  /** Reads a tagged field's size and returns its end position. */
  tagEnd(): number {
    const size = this.uvarint();
    if (size > this.end - this.at) {
      throw new WireError(
        `a tagged field of ${size} bytes does not fit the ${this.end - this.at} that are left`,
        this.at,
      );
    }
    return this.at + size;
  }
}
