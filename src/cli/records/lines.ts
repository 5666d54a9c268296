// Turns a pipe or file into lines: converts it to UTF-8 if needed, then splits it. Lines stay
// bytes, and input without a byte order mark is left unchanged, because a record may hold anything.

import { CommandError, usageError } from "../frame/errors.ts";

/** `number` is 1-based. */
export type Line = { readonly number: number; readonly bytes: Uint8Array };

const LINE_FEED = 0x0a;
const CARRIAGE_RETURN = 0x0d;
/** Far larger than any record that a broker accepts. */
export const LINE_BYTES_MAX = 256 * 1024 * 1024;

/** Yields lines as they arrive. If `signal` aborted the input, an unfinished line is dropped. */
export async function* linesOf(
  chunks: AsyncIterable<Uint8Array>,
  signal?: AbortSignal,
): AsyncGenerator<readonly Line[]> {
  let number = 0;
  /** Pieces of the current, unfinished line. */
  let open: Uint8Array[] = [];
  let openBytes = 0;
  for await (const chunk of chunks) {
    const lines: Line[] = [];
    let from = 0;
    for (;;) {
      const end = chunk.indexOf(LINE_FEED, from);
      if (end < 0) break;
      open.push(chunk.subarray(from, end));
      lines.push({ number: ++number, bytes: withoutReturn(joined(open)) });
      open = [];
      openBytes = 0;
      from = end + 1;
    }
    if (lines.length > 0) yield lines;
    if (from === chunk.length) continue;
    openBytes += chunk.length - from;
    if (openBytes > LINE_BYTES_MAX) {
      throw new CommandError(`line ${number + 1} exceeds ${LINE_BYTES_MAX} bytes`);
    }
    open.push(chunk.subarray(from));
  }
  if (openBytes > 0 && signal?.aborted !== true)
    yield [{ number: ++number, bytes: withoutReturn(joined(open)) }];
}

function joined(pieces: readonly Uint8Array[]): Uint8Array {
  const [first] = pieces;
  return pieces.length === 1 && first !== undefined ? first : Buffer.concat(pieces);
}

function withoutReturn(line: Uint8Array): Uint8Array {
  return line.at(-1) === CARRIAGE_RETURN ? line.subarray(0, -1) : line;
}

// ---------------------------------------------------------------- encodings

type Decoder = InstanceType<typeof TextDecoder>;

type Decoding = {
  /** Encoding name, such as `shift_jis`. Default: detected from the first bytes. */
  readonly charset?: string | undefined;
  /** The input must be text, so zero bytes indicate UTF-16 without a byte order mark. */
  readonly isText?: boolean;
};

const utf8Mark = [0xef, 0xbb, 0xbf];
/** Enough for a byte order mark or two UTF-16 characters. */
const START_BYTES = 4;

function decoderFor(charset: string): Decoder {
  try {
    return new TextDecoder(charset);
  } catch {
    throw usageError(
      `--charset must be an encoding such as windows-1252, shift_jis or utf-16le, got "${charset}"`,
    );
  }
}

export async function* asUtf8(
  chunks: AsyncIterable<Uint8Array>,
  { charset, isText = false }: Decoding = {},
): AsyncGenerator<Uint8Array> {
  let convert = charset === undefined ? undefined : converter(decoderFor(charset));
  let start = new Uint8Array(0);
  for await (const chunk of chunks) {
    if (convert !== undefined) {
      yield convert(chunk);
      continue;
    }
    start = Buffer.concat([start, chunk]);
    if (start.length < START_BYTES && (isText || mayBeMark(start))) continue;
    convert = converterFor(start, isText);
    yield convert(start);
  }
  if (convert === undefined && start.length > 0) yield converterFor(start, isText)(start);
}

type Convert = (bytes: Uint8Array) => Uint8Array;

function converter(decoder: Decoder): Convert {
  const encoder = new TextEncoder();
  return (bytes) => encoder.encode(decoder.decode(bytes, { stream: true }));
}

/** Chooses a converter from the first bytes of the input. */
function converterFor(start: Uint8Array, isText: boolean): Convert {
  const wide = wideDecoder(start, isText);
  if (wide !== undefined) return converter(wide);
  let isMarked = utf8Mark.every((byte, at) => start[at] === byte);
  return (bytes) => {
    const rest = isMarked ? bytes.subarray(utf8Mark.length) : bytes;
    isMarked = false;
    return rest;
  };
}

function mayBeMark([first]: Uint8Array): boolean {
  return first === undefined || first === utf8Mark[0] || first >= 0xfe;
}

function wideDecoder([a, b, c, d]: Uint8Array, isText: boolean): Decoder | undefined {
  if (a === 0xff && b === 0xfe) return new TextDecoder("utf-16le");
  if (a === 0xfe && b === 0xff) return new TextDecoder("utf-16be");
  if (isText && a !== 0 && b === 0 && c !== 0 && d === 0) return new TextDecoder("utf-16le");
  if (isText && a === 0 && b !== 0 && c === 0 && d !== 0) return new TextDecoder("utf-16be");
  return undefined;
}
