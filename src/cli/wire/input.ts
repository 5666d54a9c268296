// Reads the input of `gofka wire`: lines of text, or bytes as hex, base64, raw data, or a dump from
// xxd, hexdump, tcpdump or Wireshark.

import { decodeText } from "../../../protocol/src/base/decode-text.ts";
import type { BytesForm } from "./arguments.ts";

export class InputError extends Error {
  override readonly name = "InputError";
}

// ---------------------------------------------------------------- bytes

/** `00000000: 0000 0012  ....` from xxd and tcpdump -X. The hex ends at the first double space. */
const colonDump =
  /^\s*(?:0x)?[0-9a-f]{4,16}:\s+((?:[0-9a-f]{2})+(?: (?:[0-9a-f]{2})+)*)(?:\s{2}.*|\s*)$/i;
/** `00000000  00 00 00 12  ...  |....|` from hexdump -C and Wireshark. */
const pairDump = /^\s*[0-9a-f]{4,16}\s{2,}([0-9a-f]{2}(?:\s{1,2}[0-9a-f]{2})*)(?:\s.*)?$/i;
/** hexdump's final offset line, and its marker for repeated lines. */
const lastOffset = /^\s*[0-9a-f]{4,16}\s*$/i;
const repeated = /^\*\s*$/;

const betweenHex = /\bb(?=["'])|\\x|0x|[\s,:;"'[\](){}]/gi;
const aroundBase64 = /[\s"']/g;

export function bytesFromInput(input: Buffer, form: BytesForm | null): Uint8Array {
  const { text } = decodeText(input);
  if (form === null && !isPlain(text)) return new Uint8Array(input);
  return bytesFromText(text, form);
}

/** Printable ASCII is treated as text, and anything else as raw bytes. */
function isPlain(text: string): boolean {
  return /^[\t-\r -~]*$/.test(text);
}

export function bytesFromText(text: string, form: BytesForm | null = null): Uint8Array {
  if (text.trim() === "") throw new InputError("no input on standard input");
  if (form === "base64") return bytesOfBase64(text);
  const dump = hexOfDump(text);
  const hex = dump ?? text.replace(betweenHex, "");
  if (/^[0-9a-f]*$/i.test(hex)) {
    if (hex.length % 2 === 0) return plain(Buffer.from(hex, "hex"));
    throw new InputError(`the hex has an odd number of digits: ${hex.length}`);
  }
  if (form === "hex") {
    const at = hex.search(/[^0-9a-f]/i);
    throw new InputError(`invalid hex: ${JSON.stringify(hex.slice(at, at + 20))}`);
  }
  return bytesOfBase64(text);
}

/** Extracts the hex from a dump. Returns undefined if the text isn't one. */
function hexOfDump(text: string): string | undefined {
  const lines = text.split(/\r?\n/).filter((line) => line.trim() !== "");
  const dump = [colonDump, pairDump].find((pattern) => pattern.test(lines[0] ?? ""));
  if (dump === undefined) return undefined;
  let hex = "";
  for (const line of lines) {
    if (repeated.test(line))
      throw new InputError("the dump has * in place of repeated lines; create it with hexdump -v");
    if (lastOffset.test(line)) continue;
    const found = dump.exec(line);
    if (found === null) throw new InputError(`invalid line in hex dump: ${line.slice(0, 60)}`);
    hex += (found[1] ?? "").replace(/\s/g, "");
  }
  return hex;
}

function bytesOfBase64(text: string): Uint8Array {
  const packed = text.replace(aroundBase64, "");
  if (/^[A-Za-z0-9+/_-]*={0,2}$/.test(packed)) return plain(Buffer.from(packed, "base64"));
  const at = packed.search(/[^A-Za-z0-9+/_-]/);
  throw new InputError(
    `the input is neither hex nor base64: ${JSON.stringify(packed.slice(at, at + 20))}`,
  );
}

function plain({ buffer, byteOffset, byteLength }: Buffer): Uint8Array {
  return new Uint8Array(buffer, byteOffset, byteLength);
}

// ---------------------------------------------------------------- lines

const NEWLINE = 0x0a;

export async function* linesOf(chunks: AsyncIterable<Buffer>): AsyncGenerator<string> {
  let pieces: Buffer[] = [];
  for await (const chunk of narrow(chunks)) {
    let from = 0;
    for (let end = chunk.indexOf(NEWLINE); end >= 0; end = chunk.indexOf(NEWLINE, from)) {
      const last = chunk.subarray(from, end);
      yield textOf(pieces.length === 0 ? last : Buffer.concat([...pieces, last]));
      pieces = [];
      from = end + 1;
    }
    if (from < chunk.length) pieces.push(chunk.subarray(from));
  }
  if (pieces.length > 0) yield textOf(Buffer.concat(pieces));
}

/** Converts UTF-16, which PowerShell's `>` writes, to UTF-8 so that a line feed is one byte. */
async function* narrow(chunks: AsyncIterable<Buffer>): AsyncGenerator<Buffer> {
  let first: Buffer | undefined = Buffer.alloc(0);
  let wide: InstanceType<typeof TextDecoder> | undefined;
  for await (let chunk of chunks) {
    if (first !== undefined) {
      chunk = Buffer.concat([first, chunk]);
      first = chunk.length < 2 ? chunk : undefined;
      if (first !== undefined) continue;
      const mark = chunk.readUInt16BE();
      if (mark === 0xfffe) wide = new TextDecoder("utf-16le");
      if (mark === 0xfeff) wide = new TextDecoder("utf-16be");
    }
    yield wide === undefined ? chunk : Buffer.from(wide.decode(chunk, { stream: true }));
  }
  if (first !== undefined) yield first;
}

function textOf(bytes: Buffer): string {
  return decodeText(bytes).text;
}
