// Prepares text for a terminal: escaping and word wrap.

/** Control characters and bidirectional overrides. */
const obeyed = /[\p{Cc}\u200e\u200f\u2028-\u202e\u2066-\u2069]/gu;

/**
 * Escapes control characters as `\u001b`. Names and messages come from other clients, which could
 * otherwise send escape sequences to the user's terminal.
 */
export function visible(text: string): string {
  return text.replace(obeyed, escaped);
}

/** Like `visible`, but keeps newlines and tabs. */
export function visibleLines(text: string): string {
  return text.replace(obeyed, (letter) =>
    letter === "\n" || letter === "\t" ? letter : escaped(letter),
  );
}

function escaped(letter: string): string {
  return `\\u${letter.charCodeAt(0).toString(16).padStart(4, "0")}`;
}

/** Wraps text at spaces. The first line is indented by `first` and the others by `next`. */
export function wrapped(text: string, first: string, width: number, next = first): string {
  const lines: string[] = [];
  let line = first;
  for (const word of text.split(" ")) {
    const isNew = line === first || line === next;
    if (!isNew && line.length + 1 + word.length > width) {
      lines.push(line);
      line = next + word;
    } else line += isNew ? word : ` ${word}`;
  }
  return [...lines, line, ""].join("\n");
}
