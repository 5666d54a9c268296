// Writes records as CSV (RFC 4180) for spreadsheets. Keys and values are decoded, so CSV isn't
// lossless.

import type { ReadRecord } from "../../clients/node/src/index.ts";
import type { Decoders } from "./decoder.ts";
import { Decoder } from "./decoder.ts";

/** The byte order mark makes Excel read the file as UTF-8. */
export const CSV_HEADING = "\ufeffpartition,offset,timestamp,key,value,headers\r\n";

const headerDecoder = new Decoder();

export function toCsvLine(record: ReadRecord, partition: number, decoders: Decoders): string {
  const textOf = (decoder: Decoder, bytes: Uint8Array | null): string | null =>
    bytes === null ? null : decoder.contentOf(bytes, Infinity).text;
  const headers = record.headers.map(({ key, value }) => [key, textOf(headerDecoder, value)]);
  const cells = [
    textOf(decoders.key, record.key),
    textOf(decoders.value, record.value),
    headers.length === 0 ? null : JSON.stringify(headers),
  ];
  const time = new Date(record.timestamp).toJSON() ?? record.timestamp;
  return `${partition},${record.offset},${time},${cells.map(cellOf).join(",")}\r\n`;
}

/** A leading apostrophe keeps a spreadsheet from running the text as a formula. */
function cellOf(text: string | null): string {
  if (text === null) return "";
  const isFormula = /^(?:[\t\r\n]|\s*[=+\-@＝＋－＠])/.test(text) && !/^-\d+(?:\.\d+)?$/.test(text);
  return `"${isFormula ? "'" : ""}${text.replaceAll('"', '""')}"`;
}
