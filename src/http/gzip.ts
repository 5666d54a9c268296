// Gzips a response that consists of parts. Large parts are compressed separately and cached, so an
// unchanged part isn't compressed again. The output is a single gzip member, because browsers don't
// read concatenated ones.

import { constants, crc32, deflateRawSync } from "node:zlib";

/** RFC 1952 header: deflate, no name, no timestamp, unknown OS. */
const head = Uint8Array.of(0x1f, 0x8b, 8, 0, 0, 0, 0, 0, 0, 255);
/** An empty final block. */
const end = Uint8Array.of(3, 0);
/** Level 1 is four times as fast as the default, and compresses half as well. */
const options = { level: 1, finishFlush: constants.Z_SYNC_FLUSH };
/**
 * Smaller parts are compressed together, since starting a deflate stream costs about this many
 * bytes of work.
 */
const ALONE_FROM_BYTES = 64 * 1024;

export function acceptsGzip(acceptEncoding: string | undefined): boolean {
  return (acceptEncoding ?? "").split(",").some((each) => {
    const [name, ...parameters] = each.split(";").map((part) => part.trim().toLowerCase());
    return name === "gzip" && !parameters.some((part) => /^q=0(?:\.0*)?$/.test(part));
  });
}

export class Gzip {
  /** Compressed parts, cached for as long as the original is alive. */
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
