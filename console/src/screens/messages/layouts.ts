// Lays out JSON and bytes for reading. JSON is indented token by token and never parsed, so numbers
// keep their digits, and neither deep nesting nor a truncated text can make it fail.

export type Piece = { readonly kind: "plain" | "name" | "string" | "literal"; text: string };

/** Deeper levels aren't indented further, or the indentation would be larger than the data. */
const INDENT_MAX = 16;
/** An unfinished string, an empty object or array, punctuation, or a word. */
const token = /"(?:[^"\\]+|\\.?)*"?|\{\s*\}|\[\s*\]|[{}[\],:]|[^\s"{}[\],:]+/gs;

export function indentJson(json: string): readonly Piece[] {
  const pieces: Piece[] = [];
  let depth = 0;
  const newLine = (): string => `\n${"  ".repeat(Math.max(0, Math.min(depth, INDENT_MAX)))}`;
  const plain = (text: string): void => {
    const last = pieces.at(-1);
    if (last?.kind === "plain") last.text += text;
    else pieces.push({ kind: "plain", text });
  };
  for (const [text] of json.matchAll(token)) {
    if (text === "{" || text === "[") {
      depth++;
      plain(text + newLine());
    } else if (text === "}" || text === "]") {
      depth--;
      plain(newLine() + text);
    } else if (text === ",") plain(text + newLine());
    else if (text === ":") {
      if (pieces.at(-1)?.kind === "string") pieces.push({ kind: "name", text: pieces.pop()!.text });
      plain(": ");
    } else if (/^[[{]/.test(text)) plain(text[0]! + text.at(-1)!);
    else pieces.push({ kind: text.startsWith('"') ? "string" : "literal", text });
  }
  return pieces;
}

/** Returns lines of offset, bytes and ASCII, like `xxd`. */
export function hexDump(hex: string, bytesPerLine: number): string {
  const lines: string[] = [];
  for (let at = 0; at < hex.length; at += 2 * bytesPerLine) {
    const bytes = hex.slice(at, at + 2 * bytesPerLine).match(/../g) ?? [];
    const ascii = bytes.map((byte) =>
      byte >= "20" && byte < "7f" ? String.fromCharCode(parseInt(byte, 16)) : "·",
    );
    const offset = (at / 2).toString(16).padStart(4, "0");
    lines.push(`${offset}  ${bytes.join(" ").padEnd(3 * bytesPerLine)} ${ascii.join("")}`);
  }
  return lines.join("\n");
}
