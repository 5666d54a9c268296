// ---------------------------------------------------------------- lines

import { decodeText } from "../../../protocol/src/base/decode-text.ts";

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
