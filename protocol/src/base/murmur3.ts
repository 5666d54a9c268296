// MurmurHash3, x64 128-bit variant. BigInt is ten times slower, so each 64-bit number is split into
// two halves, and each step leaves its result in `high` and `low`.
//
// Hot path.

let high = 0;
let low = 0;

function multiply(aHigh: number, aLow: number, bHigh: number, bLow: number): void {
  const a1 = aLow >>> 16;
  const a0 = aLow & 0xffff;
  const b1 = bLow >>> 16;
  const b0 = bLow & 0xffff;
  const least = a0 * b0;
  const one = a1 * b0;
  const other = a0 * b1;
  const middle = (least >>> 16) + (one & 0xffff) + (other & 0xffff);
  const carried = (one >>> 16) + (other >>> 16) + (middle >>> 16);
  high = (a1 * b1 + carried + Math.imul(aHigh, bLow) + Math.imul(aLow, bHigh)) | 0;
  low = (middle << 16) | (least & 0xffff);
}

function add(aHigh: number, aLow: number, bHigh: number, bLow: number): void {
  const sum = (aLow >>> 0) + (bLow >>> 0);
  high = (aHigh + bHigh + (sum >= 2 ** 32 ? 1 : 0)) | 0;
  low = sum | 0;
}

/** Rotates left by 1 to 31 bits. */
function rotate(aHigh: number, aLow: number, by: number): void {
  high = (aHigh << by) | (aLow >>> (32 - by));
  low = (aLow << by) | (aHigh >>> (32 - by));
}

/** The finalization mix (`fmix64`). */
function finish(aHigh: number, aLow: number): void {
  multiply(aHigh, aLow ^ (aHigh >>> 1), 0xff51afd7, 0xed558ccd);
  multiply(high, low ^ (high >>> 1), 0xc4ceb9fe, 0x1a85ec53);
  low ^= high >>> 1;
}

/** Mixes the first half of a block (`k1`). */
function mixFirst(partHigh: number, partLow: number): void {
  multiply(partHigh, partLow, 0x87c37b91, 0x114253d5);
  rotate(high, low, 31);
  multiply(high, low, 0x4cf5ad43, 0x2745937f);
}

function mixSecond(partHigh: number, partLow: number): void {
  multiply(partHigh, partLow, 0x4cf5ad43, 0x2745937f);
  // Rotates by 33 bits: swap the halves, then rotate by 1.
  rotate(low, high, 1);
  multiply(high, low, 0x87c37b91, 0x114253d5);
}

/** Reads up to four bytes. Bytes past the end are zero. */
function littleEndian(bytes: Uint8Array, at: number): number {
  return (
    (bytes[at] ?? 0) |
    ((bytes[at + 1] ?? 0) << 8) |
    ((bytes[at + 2] ?? 0) << 16) |
    ((bytes[at + 3] ?? 0) << 24)
  );
}

/** Returns the 16-byte hash as two big-endian halves. */
export function murmur3(bytes: Uint8Array, seed: number): Uint8Array {
  let [high1, low1, high2, low2] = [0, seed, 0, seed];
  const length = bytes.byteLength;
  const end = length - (length % 16);
  for (let at = 0; at < end; at += 16) {
    mixFirst(littleEndian(bytes, at + 4), littleEndian(bytes, at));
    rotate(high ^ high1, low ^ low1, 27);
    add(high, low, high2, low2);
    multiply(high, low, 0, 5);
    add(high, low, 0, 0x52dce729);
    high1 = high;
    low1 = low;
    mixSecond(littleEndian(bytes, at + 12), littleEndian(bytes, at + 8));
    rotate(high ^ high2, low ^ low2, 31);
    add(high, low, high1, low1);
    multiply(high, low, 0, 5);
    add(high, low, 0, 0x38495ab5);
    high2 = high;
    low2 = low;
  }
  mixSecond(littleEndian(bytes, end + 12), littleEndian(bytes, end + 8));
  high2 ^= high;
  low2 ^= low ^ length;
  mixFirst(littleEndian(bytes, end + 4), littleEndian(bytes, end));
  high1 ^= high;
  low1 ^= low ^ length;
  return summed(high1, low1, high2, low2);
}

function summed(high1: number, low1: number, high2: number, low2: number): Uint8Array {
  add(high1, low1, high2, low2);
  const [firstHigh, firstLow] = [high, low];
  add(high2, low2, firstHigh, firstLow);
  const [secondHigh, secondLow] = [high, low];
  finish(firstHigh, firstLow);
  const [doneHigh, doneLow] = [high, low];
  finish(secondHigh, secondLow);
  const [otherHigh, otherLow] = [high, low];
  const written = Buffer.allocUnsafe(16);
  add(doneHigh, doneLow, otherHigh, otherLow);
  written.writeInt32BE(high, 0);
  written.writeInt32BE(low, 4);
  add(otherHigh, otherLow, high, low);
  written.writeInt32BE(high, 8);
  written.writeInt32BE(low, 12);
  return written;
}
