// How the versions of a row are kept: behind each other by time, and the keys in the order of their bytes. The changelog
// has the key and the value alone, since its records have timestamps anyway.

const ESCAPED_ZERO = 0xff;
/** Two zeros that end the key, and the timestamp. */
const TAIL_BYTES = 2 + 8;

/** A zero in the key is followed by 0xff, so that the two zeros behind it come before whatever a longer key has there. */
export function versionKey(key: Uint8Array, timestamp: number): Uint8Array {
  const zeros = countZeros(key);
  const written = Buffer.allocUnsafe(key.byteLength + zeros + TAIL_BYTES);
  if (zeros === 0) written.set(key);
  else escapeInto(written, key);
  const end = key.byteLength + zeros;
  written.writeUInt16BE(0, end);
  written.writeUInt32BE(Math.floor(timestamp / 2 ** 32), end + 2);
  written.writeUInt32BE(timestamp % 2 ** 32, end + 6);
  return written;
}

function countZeros(key: Uint8Array): number {
  let count = 0;
  for (let at = key.indexOf(0); at >= 0; at = key.indexOf(0, at + 1)) count += 1;
  return count;
}

function escapeInto(written: Uint8Array, key: Uint8Array): void {
  let at = 0;
  for (const byte of key) {
    written[at++] = byte;
    if (byte === 0) written[at++] = ESCAPED_ZERO;
  }
}

export function keyOfVersion(rowKey: Uint8Array): Uint8Array {
  const escaped = rowKey.subarray(0, rowKey.byteLength - TAIL_BYTES);
  if (!escaped.includes(0)) return escaped;
  return escaped.filter((_, at) => at === 0 || escaped[at - 1] !== 0);
}

export function timeOfVersion(rowKey: Uint8Array): number {
  const view = new DataView(rowKey.buffer, rowKey.byteOffset + rowKey.byteLength - 8, 8);
  return view.getUint32(0) * 2 ** 32 + view.getUint32(4);
}

const DELETED = Uint8Array.of(0);

export const versionLayout = {
  rowOrder: "versions by time",
  rowKey: versionKey,
  changelogKey: keyOfVersion,
  rowValue(value: Uint8Array | null): Uint8Array {
    if (value === null) return DELETED;
    const written = new Uint8Array(value.byteLength + 1);
    written[0] = 1;
    written.set(value, 1);
    return written;
  },
  changelogValue: (value: Uint8Array | null): Uint8Array | null =>
    value === null || value[0] === 0 ? null : value.subarray(1),
};
