// Writes records to stdout for `gofka consume`: as text, as JSON, or with one of kcat's format
// strings, such as `%t [%p] at %o: %k = %s\n`.

import { usageError } from "../frame/errors.ts";
import type { Terminal } from "../frame/terminal.ts";
import { visibleLines } from "../frame/text.ts";
import type { ShownRecord } from "../../records/json-line.ts";
import { textOf, toJsonLine } from "../../records/json-line.ts";

type WriteRecords = (records: readonly ShownRecord[]) => Promise<void>;

/** `format` is `text`, `json` or a format string. */
export function writerOf(
  format = "text",
  encoding: string | undefined,
  terminal: Terminal,
): WriteRecords {
  if (/^\w+$/.test(format) && format !== "json" && format !== "text") {
    throw usageError(
      `--format must be text, json, or a format string such as '%k %s\\n'; got "${format}"`,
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
    terminal.write(terminal.isStdoutTty ? visibleLines(textOf(bytes) ?? bytes.toString()) : bytes);
    await terminal.drained();
  };
}

function encoderOf(encoding: string | undefined): (record: ShownRecord) => ShownRecord {
  if (encoding !== "base64" && encoding !== "hex") return (record) => record;
  const encode = (bytes: Uint8Array | null): Uint8Array | null =>
    bytes === null ? null : Buffer.from(Buffer.from(bytes).toString(encoding));
  return (record) => ({ ...record, key: encode(record.key), value: encode(record.value) });
}

// ---------------------------------------------------------------- format strings

export const formatLetters: Readonly<Record<string, string>> = {
  "%s": "value",
  "%S": "value size in bytes (-1 if null)",
  "%R": "value size as 4 binary bytes",
  "%k": "key",
  "%K": "key size in bytes (-1 if null)",
  "%h": "headers as comma-separated name=value pairs",
  "%t": "topic",
  "%p": "partition",
  "%o": "offset",
  "%T": "timestamp in milliseconds",
  "%%": "a percent sign",
};

type Part = (record: ShownRecord) => Uint8Array | string;

const nothing = new Uint8Array(0);

const parts: Readonly<Record<string, Part>> = {
  s: ({ value }) => value ?? nothing,
  S: ({ value }) => String(value?.length ?? -1),
  R: ({ value }) => {
    const size = Buffer.alloc(4);
    size.writeInt32BE(value?.length ?? -1);
    return size;
  },
  k: ({ key }) => key ?? nothing,
  K: ({ key }) => String(key?.length ?? -1),
  h: ({ headers }) =>
    Buffer.concat(
      headers.flatMap(({ key, value }, at) => [
        Buffer.from(`${at === 0 ? "" : ","}${key}=`),
        value ?? Buffer.from("NULL"),
      ]),
    ),
  t: ({ topic }) => topic,
  p: ({ partition }) => String(partition),
  o: ({ offset }) => String(offset),
  T: ({ timestampMs }) => String(timestampMs),
  "%": () => "%",
};

export function compileFormat(text: string): (record: ShownRecord) => Uint8Array {
  const compiled: Part[] = [];
  for (const [piece, letter] of text.matchAll(/%(.?)|(?:\\.?|[^%\\])+/gsu)) {
    if (letter !== undefined) {
      const part = Object.hasOwn(parts, letter) ? parts[letter] : undefined;
      if (part === undefined) {
        const letters = Object.keys(formatLetters).join(" ");
        throw usageError(`unknown format specifier %${letter}; use one of ${letters}`);
      }
      compiled.push(part);
    } else {
      const fixed = unescaped(piece);
      compiled.push(() => fixed);
    }
  }
  return (record) =>
    Buffer.concat(
      compiled.map((part) => {
        const piece = part(record);
        return typeof piece === "string" ? Buffer.from(piece) : piece;
      }),
    );
}

const letters: Readonly<Record<string, string>> = { n: "\n", r: "\r", t: "\t", "0": "\0" };

/**
 * Resolves kcat's backslash escapes and `\uXXXX`. `\xfe` is one byte; everything else is UTF-8. A
 * trailing backslash is kept.
 */
export function unescaped(text: string): Buffer {
  const pieces = text.matchAll(/\\x([\da-fA-F]{2})|((?:\\u[\da-fA-F]{4})+)|\\(.)|[^\\]+|\\/gsu);
  return Buffer.concat(
    Array.from(pieces, ([piece, byte, units, letter]) => {
      if (byte !== undefined) return Buffer.from(byte, "hex");
      if (units !== undefined) return Buffer.from(JSON.parse(`"${units}"`) as string);
      return Buffer.from(letter === undefined ? piece : (letters[letter] ?? letter));
    }),
  );
}
