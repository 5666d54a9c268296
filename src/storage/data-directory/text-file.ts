// Helpers for a data directory's small text files. Parsing accepts any bytes and line endings,
// since an operator may have edited the file.

import { decodeText } from "../../../protocol/src/base/decode-text.ts";

const encoder = new TextEncoder();

/** Splits into lines, dropping the line endings and an empty last line. */
export function linesOf(bytes: Uint8Array): string[] {
  const lines = decodeText(bytes).text.split(/\r\n|\n|\r/);
  if (lines.at(-1) === "") lines.pop();
  return lines;
}

export function bytesOf(text: string): Uint8Array {
  return encoder.encode(text);
}

/** Parses a decimal safe integer, or returns null. */
export function wholeNumber(text: string | undefined): number | null {
  if (text === undefined || !/^-?\d{1,19}$/.test(text)) return null;
  const value = Number(text);
  return Number.isSafeInteger(value) ? value : null;
}
