// ---------------------------------------------------------------- encodings

import { notUnderstood } from "../frame/exit-codes.ts";

type Decoder = InstanceType<typeof TextDecoder>;

export type Decoding = {
  /** Encoding name, such as `shift_jis`. Default: detected from the first bytes. */
  readonly charset?: string | undefined;
  /** The input must be text, so zero bytes indicate UTF-16 without a byte order mark. */
  readonly isText?: boolean;
};

const utf8Mark = [0xef, 0xbb, 0xbf];
/** Enough for a byte order mark or two UTF-16 characters. */
const START_BYTES = 4;

export function decoderFor(charset: string): Decoder {
  try {
    return new TextDecoder(charset);
  } catch {
    throw notUnderstood(
      `--charset takes a name such as windows-1252, shift_jis or utf-16le, not "${charset}"`,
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
