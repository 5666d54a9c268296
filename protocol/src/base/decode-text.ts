// Text files as editors and shells save them: UTF-8 with or without a byte order mark, UTF-16 from
// Notepad and PowerShell's `>`, and lines in an old code page. Whoever reads a file that people write
// decodes it here.

export type DecodedText = {
  readonly text: string;
  /**
   * The numbers of the lines, from 1 on, that are no UTF-8. They have been read as Windows-1252, of which
   * ISO-8859-1 is a part; whether that is right, only somebody who knows the file can say.
   */
  readonly legacyLines: readonly number[];
};

const utf8 = new TextDecoder("utf-8", { fatal: true });
const windows1252 = new TextDecoder("windows-1252");

const CARRIAGE_RETURN = 0x0d;
const LINE_FEED = 0x0a;

export function decodeText(bytes: Uint8Array): DecodedText {
  const wide = wideEncodingOf(bytes);
  if (wide !== undefined) {
    return { text: new TextDecoder(wide).decode(bytes), legacyLines: [] };
  }
  try {
    return { text: utf8.decode(bytes), legacyLines: [] };
  } catch {
    return decodeLines(bytes);
  }
}

/** By its mark; without one, by the zeros that every other byte of plain letters is there. */
function wideEncodingOf(bytes: Uint8Array): "utf-16le" | "utf-16be" | undefined {
  const [a, b, c, d] = bytes;
  if (a === 0xff && b === 0xfe) return "utf-16le";
  if (a === 0xfe && b === 0xff) return "utf-16be";
  if (a === undefined || b === undefined || c === undefined || d === undefined) return undefined;
  if (a !== 0 && b === 0 && c !== 0 && d === 0) return "utf-16le";
  if (a === 0 && b !== 0 && c === 0 && d !== 0) return "utf-16be";
  return undefined;
}

/** Each line by itself: one that somebody has pasted in does not spoil the others. */
function decodeLines(bytes: Uint8Array): DecodedText {
  const pieces: string[] = [];
  const legacyLines: number[] = [];
  let line = 1;
  for (let from = 0; from < bytes.length; line++) {
    const end = endOfLine(bytes, from);
    const piece = bytes.subarray(from, end);
    try {
      pieces.push(utf8.decode(piece));
    } catch {
      pieces.push(windows1252.decode(piece));
      legacyLines.push(line);
    }
    from = end;
  }
  return { text: pieces.join(""), legacyLines };
}

/** Behind the line feed, the carriage return, or both. */
function endOfLine(bytes: Uint8Array, from: number): number {
  for (let at = from; at < bytes.length; at++) {
    if (bytes[at] === LINE_FEED) return at + 1;
    if (bytes[at] === CARRIAGE_RETURN) return bytes[at + 1] === LINE_FEED ? at + 2 : at + 1;
  }
  return bytes.length;
}
