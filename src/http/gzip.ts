// Gzip of a text in parts. Each part is compressed by itself, so that one that is sent again need not be compressed again.
// The parts make up a single gzip file: several in a row, though allowed, are not read by browsers.

import { constants, crc32, deflateRawSync } from "node:zlib";

/** Of RFC 1952: deflate, no name, no time, any system. */
const head = Uint8Array.of(0x1f, 0x8b, 8, 0, 0, 0, 0, 0, 0, 255);
/** An empty block that is the last one. */
const end = Uint8Array.of(3, 0);
/** The least effort is four times as quick as the usual one, and half as good. */
const options = { level: 1, finishFlush: constants.Z_SYNC_FLUSH };
/** To begin takes as long as so many bytes: smaller parts are compressed together. */
const ALONE_FROM_BYTES = 64 * 1024;

export function acceptsGzip(acceptEncoding: string | undefined): boolean {
  return (acceptEncoding ?? "").split(",").some((each) => {
    const [name, ...parameters] = each.split(";").map((part) => part.trim().toLowerCase());
    return name === "gzip" && !parameters.some((part) => /^q=0(?:\.0*)?$/.test(part));
  });
}

export class Gzip {
  /** As long as somebody keeps the part. */
  readonly #known = new WeakMap<Uint8Array, Uint8Array>();

  of(parts: readonly Uint8Array[]): readonly Uint8Array[] {
    const compressed: Uint8Array[] = [head];
    let small: Uint8Array[] = [];
    const takeSmall = (): void => {
      if (small.length > 0) compressed.push(deflateRawSync(Buffer.concat(small), options));
      small = [];
    };
    let checksum = 0;
    let length = 0;
    for (const part of parts) {
      checksum = crc32(part, checksum);
      length += part.length;
      if (part.length < ALONE_FROM_BYTES) {
        small.push(part);
        continue;
      }
      takeSmall();
      compressed.push(this.#compressed(part));
    }
    takeSmall();
    const tail = new DataView(new ArrayBuffer(8));
    tail.setUint32(0, checksum, true);
    tail.setUint32(4, length, true);
    return [...compressed, end, new Uint8Array(tail.buffer)];
  }

  #compressed(part: Uint8Array): Uint8Array {
    const known = this.#known.get(part) ?? deflateRawSync(part, options);
    this.#known.set(part, known);
    return known;
  }
}
