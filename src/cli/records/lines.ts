// Turns a pipe or file into lines: converts it to UTF-8 if needed, then splits it. Lines stay
// bytes, and input without a byte order mark is left unchanged, because a record may hold anything.

import { Complaint } from "../frame/exit-codes.ts";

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
      throw new Complaint(`line ${number + 1} has more than ${LINE_BYTES_MAX} bytes`);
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
