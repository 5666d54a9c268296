// Parses a Java .properties file like `Properties.load`: `#` and `!` comments; `=`, `:` or
// whitespace between key and value; line continuations; and backslash escapes. The last value of a
// repeated key wins. No-break spaces (pasted from web pages) and byte order marks (from
// concatenated files) are treated as whitespace.

export type PropertyEntry = {
  readonly key: string;
  readonly value: string;
  /** The value as written, with its escapes. */
  readonly rawValue: string;
  /** First and last line of the entry, starting at 1. */
  readonly line: number;
  readonly lastLine: number;
};

export type ParsedProperties =
  | {
      readonly properties: Readonly<Record<string, string>>;
      /** In file order, including repeated keys. */
      readonly entries: readonly PropertyEntry[];
    }
  | { readonly problems: readonly string[] };

type LogicalLine = { readonly number: number; readonly last: number; readonly text: string };

export function parseProperties(source: string): ParsedProperties {
  const entries: PropertyEntry[] = [];
  const problems: string[] = [];
  for (const line of logicalLines(source)) {
    const { rawKey, rawValue } = splitLine(line.text);
    const key = unescape(rawKey);
    const value = unescape(rawValue);
    if (key === undefined || value === undefined) {
      problems.push(`line ${line.number}: \\u must be followed by four hexadecimal digits`);
    } else {
      entries.push({ key, value, rawValue, line: line.number, lastLine: line.last });
    }
  }
  if (problems.length > 0) return { problems };
  return { properties: Object.fromEntries(entries.map(({ key, value }) => [key, value])), entries };
}

/** Lines with continuations joined, without blank lines and comments. */
function* logicalLines(source: string): Generator<LogicalLine> {
  const lines = source.split(/\r\n|\n|\r/);
  for (let at = 0; at < lines.length; at++) {
    const number = at + 1;
    let text = (lines[at] ?? "").trimStart();
    if (text === "" || text.startsWith("#") || text.startsWith("!")) continue;
    while (endsOpen(text)) {
      at++;
      text = text.slice(0, -1) + (lines[at] ?? "").trimStart();
      if (at >= lines.length) break;
    }
    if (text !== "") yield { number, last: Math.min(at + 1, lines.length), text };
  }
}

/** Returns true if the line ends with an unescaped backslash. */
function endsOpen(text: string): boolean {
  let backslashes = 0;
  while (text.charAt(text.length - 1 - backslashes) === "\\") backslashes++;
  return backslashes % 2 === 1;
}

function splitLine(text: string): { rawKey: string; rawValue: string } {
  let end = 0;
  while (end < text.length && !/[=:\s]/.test(text.charAt(end))) {
    end += text.charAt(end) === "\\" ? 2 : 1;
  }
  const rest = text.slice(end).replace(/^\s*[=:]?\s*/, "");
  return { rawKey: text.slice(0, end), rawValue: rest };
}

const escapes: Readonly<Record<string, string>> = { t: "\t", n: "\n", r: "\r", f: "\f" };

/** Resolves the escapes in a key or value. Returns undefined for an invalid `\u` escape. */
export function unescape(raw: string): string | undefined {
  if (!raw.includes("\\")) return raw;
  let plain = "";
  for (let at = 0; at < raw.length; at++) {
    const character = raw.charAt(at);
    if (character !== "\\") {
      plain += character;
      continue;
    }
    at++;
    const escaped = raw.charAt(at);
    if (escaped !== "u") {
      plain += escapes[escaped] ?? escaped;
      continue;
    }
    const digits = raw.slice(at + 1, at + 5);
    if (!/^[0-9a-fA-F]{4}$/.test(digits)) return undefined;
    plain += String.fromCharCode(Number.parseInt(digits, 16));
    at += 4;
  }
  return plain;
}

/** Escapes a value for a .properties file, which Java reads as Latin-1. */
export function escapeValue(value: string): string {
  return value
    .replaceAll("\\", "\\\\")
    .replace(/^ | $|[^ -~]/g, (unit) => `\\u${unit.charCodeAt(0).toString(16).padStart(4, "0")}`);
}
