// Writes records to stdout for `gofka consume`: as text, as JSON, or with one of kcat's format
// strings, such as `%t [%p] at %o: %k = %s\n`.

import { notUnderstood } from "../frame/exit-codes.ts";
import type { Terminal } from "../frame/terminal.ts";
import { visibleLines } from "../frame/visible.ts";
import type { ShownRecord } from "./json-record.ts";
import { textOf, toJsonLine } from "./json-record.ts";
import { compileFormat } from "./record-format.ts";

export type WriteRecords = (records: readonly ShownRecord[]) => Promise<void>;

/** `format` is `text`, `json` or a format string. */
export function writerOf(
  format = "text",
  encoding: string | undefined,
  terminal: Terminal,
): WriteRecords {
  if (/^\w+$/.test(format) && format !== "json" && format !== "text") {
    throw notUnderstood(
      `--format takes text, json, or a format string such as '%k %s\\n', not "${format}"`,
    );
  }
  const encode = encoderOf(encoding);
  const lineOf =
    format === "json"
      ? (record: ShownRecord) => Buffer.from(`${toJsonLine(record)}\n`)
      : compileFormat(format === "text" ? String.raw`%s\n` : format);
  return async (records) => {
    if (records.length === 0) return;
    const bytes = Buffer.concat(records.map((record) => lineOf(encode(record))));
    // A pipe gets the raw bytes. For a terminal, control characters are escaped.
    terminal.write(terminal.isSeen ? visibleLines(textOf(bytes) ?? bytes.toString()) : bytes);
    await terminal.drained();
  };
}

function encoderOf(encoding: string | undefined): (record: ShownRecord) => ShownRecord {
  if (encoding !== "base64" && encoding !== "hex") return (record) => record;
  const encode = (bytes: Uint8Array | null): Uint8Array | null =>
    bytes === null ? null : Buffer.from(Buffer.from(bytes).toString(encoding));
  return (record) => ({ ...record, key: encode(record.key), value: encode(record.value) });
}
