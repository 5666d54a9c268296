// Text of others (names, messages, reasons) as it may be shown: a terminal obeys what it is sent, and anybody
// who can name a group could send it something.

/** Control characters, and those that turn the direction of what follows. */
const obeyed = /[\p{Cc}\u200e\u200f\u2028-\u202e\u2066-\u2069]/gu;

/** Each as `\u001b`: seen, and without effect. */
export function visible(text: string): string {
  return text.replace(obeyed, escaped);
}

/** The same where lines may end and tabs may stand. */
export function visibleLines(text: string): string {
  return text.replace(obeyed, (letter) =>
    letter === "\n" || letter === "\t" ? letter : escaped(letter),
  );
}

function escaped(letter: string): string {
  return `\\u${letter.charCodeAt(0).toString(16).padStart(4, "0")}`;
}
