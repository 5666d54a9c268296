// Decodes text files as editors and shells save them: UTF-8 with or without a byte order mark,
// UTF-16 from Notepad and PowerShell's `>`, and lines in a legacy code page. Use it for every
// hand-written file.

export type DecodedText = {
  readonly text: string;
  /**
   * Numbers of the lines that aren't valid UTF-8, starting at 1. They were decoded as Windows-1252
   * (a superset of ISO-8859-1), which is only a guess.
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

/** Detects UTF-16 by its byte order mark, or by the zero bytes in ASCII characters. */
function wideEncodingOf(bytes: Uint8Array): "utf-16le" | "utf-16be" | undefined {
  const [a, b, c, d] = bytes;
  if (a === 0xff && b === 0xfe) return "utf-16le";
  if (a === 0xfe && b === 0xff) return "utf-16be";
  if (a === undefined || b === undefined || c === undefined || d === undefined) return undefined;
  if (a !== 0 && b === 0 && c !== 0 && d === 0) return "utf-16le";
  if (a === 0 && b !== 0 && c === 0 && d !== 0) return "utf-16be";
  return undefined;
}

/** Decodes line by line, so one pasted line in another encoding doesn't garble the rest. */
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

/** Returns the position after the next LF, CR or CRLF. */
function endOfLine(bytes: Uint8Array, from: number): number {
  for (let at = from; at < bytes.length; at++) {
    if (bytes[at] === LINE_FEED) return at + 1;
    if (bytes[at] === CARRIAGE_RETURN) return bytes[at + 1] === LINE_FEED ? at + 2 : at + 1;
  }
  return bytes.length;
}
