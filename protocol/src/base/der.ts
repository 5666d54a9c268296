// Reads DER (X.690), the encoding of certificates and key stores. Each value is a tag, a length and
// the content.

export const Tag = {
  OCTET_STRING: 0x04,
  OBJECT_ID: 0x06,
  UTF8_STRING: 0x0c,
  PRINTABLE_STRING: 0x13,
  SEQUENCE: 0x30,
} as const;

export type Der = {
  readonly tag: number;
  readonly content: Uint8Array;
  /** The complete encoding, including tag and length. */
  readonly whole: Uint8Array;
};

export class DerError extends Error {
  override readonly name = "DerError";
}

/** Reads the value that starts at `at`. */
export function readDer(bytes: Uint8Array, at = 0): Der {
  const tag = bytes[at];
  const first = bytes[at + 1];
  if (tag === undefined || first === undefined) throw new DerError("a value is truncated");
  let begin = at + 2;
  let length = first;
  if (first > 0x7f) {
    const count = first & 0x7f;
    if (count === 0 || count > 4) throw new DerError("a length isn't valid DER");
    length = 0;
    for (let each = 0; each < count; each++) length = length * 256 + (bytes[begin++] ?? 0);
  }
  const end = begin + length;
  if (end > bytes.length) throw new DerError("a value is truncated");
  return { tag, content: bytes.subarray(begin, end), whole: bytes.subarray(at, end) };
}

/** Returns the elements of a sequence, a set or a tagged value. */
export function partsOf({ content }: Pick<Der, "content">): readonly Der[] {
  const parts: Der[] = [];
  for (let at = 0; at < content.length; at += parts.at(-1)!.whole.length) {
    parts.push(readDer(content, at));
  }
  return parts;
}

/** Returns the element at `index`. Throws if it's missing or has a different tag. */
export function partOf(der: Pick<Der, "content">, index: number, tag: number): Der {
  const part = partsOf(der)[index];
  if (part?.tag === tag) return part;
  throw new DerError(`expected tag ${tag} at element ${index}`);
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

/** Reads an unsigned integer of at most 6 bytes. */
export function integerOf({ content }: Pick<Der, "content">): number {
  if (content.length > 6) throw new DerError("a number is too large");
  return content.reduce((number, byte) => number * 256 + byte, 0);
}
