// DER, in which certificates and key stores are written (X.690): every value is a tag, a length and its bytes.

import { joined } from "./bytes.ts";

export const Tag = {
  BOOLEAN: 0x01,
  INTEGER: 0x02,
  BIT_STRING: 0x03,
  OCTET_STRING: 0x04,
  OBJECT_ID: 0x06,
  UTF8_STRING: 0x0c,
  PRINTABLE_STRING: 0x13,
  UTC_TIME: 0x17,
  GENERALIZED_TIME: 0x18,
  SEQUENCE: 0x30,
  SET: 0x31,
} as const;

export type Der = {
  readonly tag: number;
  readonly content: Uint8Array;
  /** With tag and length. */
  readonly whole: Uint8Array;
};

export class DerError extends Error {
  override readonly name = "DerError";
}

/** The value that begins at `at`. */
export function readDer(bytes: Uint8Array, at = 0): Der {
  const tag = bytes[at];
  const first = bytes[at + 1];
  if (tag === undefined || first === undefined) throw new DerError("a value is cut off");
  let begin = at + 2;
  let length = first;
  if (first > 0x7f) {
    const count = first & 0x7f;
    if (count === 0 || count > 4) throw new DerError("a length is not written as in DER");
    length = 0;
    for (let each = 0; each < count; each++) length = length * 256 + (bytes[begin++] ?? 0);
  }
  const end = begin + length;
  if (end > bytes.length) throw new DerError("a value is cut off");
  return { tag, content: bytes.subarray(begin, end), whole: bytes.subarray(at, end) };
}

/** What a sequence, a set or a tagged value holds. */
export function partsOf({ content }: Pick<Der, "content">): readonly Der[] {
  const parts: Der[] = [];
  for (let at = 0; at < content.length; at += parts.at(-1)!.whole.length) {
    parts.push(readDer(content, at));
  }
  return parts;
}

/** The part at `index`, which has to be there and of that kind. */
export function partOf(der: Pick<Der, "content">, index: number, tag: number): Der {
  const part = partsOf(der)[index];
  if (part?.tag === tag) return part;
  throw new DerError(`part ${index} is not of the kind ${tag}`);
}

export function objectIdOf({ content }: Pick<Der, "content">): string {
  const numbers: number[] = [];
  let number = 0;
  for (const byte of content) {
    number = number * 128 + (byte & 0x7f);
    if (byte > 0x7f) continue;
    const first = Math.min(2, Math.floor(number / 40));
    if (numbers.length === 0) numbers.push(first, number - 40 * first);
    else numbers.push(number);
    number = 0;
  }
  return numbers.join(".");
}

/** Of a number that is not large. */
export function integerOf({ content }: Pick<Der, "content">): number {
  if (content.length > 6) throw new DerError("a number is too large");
  return content.reduce((number, byte) => number * 256 + byte, 0);
}

// ------------------------------------------------------------------ writing

export function writeDer(tag: number, ...contents: readonly Uint8Array[]): Uint8Array<ArrayBuffer> {
  const content = joined(contents);
  const { length } = content;
  const lengthBytes: number[] = [];
  for (let left = length; left > 0; left = Math.floor(left / 256)) lengthBytes.unshift(left % 256);
  const head = length < 0x80 ? [length] : [0x80 | lengthBytes.length, ...lengthBytes];
  return joined([Uint8Array.of(tag, ...head), content]);
}

/** Of a number without a sign, the highest byte first. Readers refuse one that begins with more zeros than it needs. */
export function integer(bytes: Uint8Array): Uint8Array<ArrayBuffer> {
  const first = bytes.findIndex((byte) => byte !== 0);
  const digits = first < 0 ? Uint8Array.of(0) : bytes.subarray(first);
  const sign = digits[0]! > 0x7f ? [Uint8Array.of(0)] : [];
  return writeDer(Tag.INTEGER, ...sign, digits);
}

export function objectId(text: string): Uint8Array<ArrayBuffer> {
  const [first = 0, second = 0, ...rest] = text.split(".").map(Number);
  const bytes = [40 * first + second, ...rest].flatMap((number) => {
    const groups = [number % 128];
    for (let left = Math.floor(number / 128); left > 0; left = Math.floor(left / 128)) {
      groups.unshift(0x80 | (left % 128));
    }
    return groups;
  });
  return writeDer(Tag.OBJECT_ID, Uint8Array.from(bytes));
}
