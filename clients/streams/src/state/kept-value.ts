// Values that stay in memory for long. A small buffer is several times as large as what is in it, or keeps a slab alive
// that it shares with others; a text of one character a byte is neither.

import type { StoredValue } from "./back-end.ts";
import { bytesOf, textOf } from "./key-text.ts";

const TEXT_BYTES_MAX = 256;
const ENTRY_BYTES = 120;

export type KeptValue = { readonly value: string | Uint8Array; readonly timestamp: number };

export function keptValue(value: Uint8Array, timestamp: number): KeptValue {
  const isShort = value.byteLength <= TEXT_BYTES_MAX;
  return { value: isShort ? textOf(value) : new Uint8Array(value), timestamp };
}

export function storedValue({ value, timestamp }: KeptValue): StoredValue {
  return { value: typeof value === "string" ? bytesOf(value) : value, timestamp };
}

/** With its key, about. */
export function keptBytes(key: string, { value }: KeptValue): number {
  return ENTRY_BYTES + key.length + value.length;
}
