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
