// The real Random port. It reads the system's generator a page at a time, so each number is cheap.

import type { Random } from "../ports.ts";

/** Loads node:crypto on first use, to keep startup fast. */
const fill = (into: Uint8Array<ArrayBuffer>): Uint8Array<ArrayBuffer> =>
  process.getBuiltinModule("node:crypto").randomFillSync(into);

const PAGE_BYTES = 4096;

/** Larger requests bypass the page. */
const BYTES_OF_PAGE_MAX = 256;

const page = new Uint8Array(PAGE_BYTES);
const words = new DataView(page.buffer);
let used = PAGE_BYTES;

/** Consumes `count` bytes of the page and returns their offset. */
function draw(count: number): number {
  if (used + count > PAGE_BYTES) {
    fill(page);
    used = 0;
  }
  used += count;
  return used - count;
}

function uint32(): number {
  return words.getUint32(draw(4), true);
}

function bytes(length: number): Uint8Array<ArrayBuffer> {
  if (length > BYTES_OF_PAGE_MAX) return fill(new Uint8Array(length));
  const at = draw(length);
  return page.slice(at, at + length);
}

export const realRandom: Random = {
  uint32,
  float: Math.random,
  bytes,
};
