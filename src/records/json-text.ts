// Takes valid JSON apart as text. Parsing and printing it again would round numbers, reorder
// fields with numeric names, and overflow the stack on deeply nested values.

const QUOTE = 0x22;
const BACKSLASH = 0x5c;
const COMMA = 0x2c;
const COLON = 0x3a;
const SPACE = 0x20;

const isOpening = (mark: number): boolean => mark === 0x5b || mark === 0x7b;
const isClosing = (mark: number): boolean => mark === 0x5d || mark === 0x7d;

/** Returns the position of the quote that ends the string at `start`. */
function endOfString(text: string, start: number): number {
  for (let at = text.indexOf('"', start + 1); at >= 0; at = text.indexOf('"', at + 1)) {
    let backslashes = 0;
    while (text.charCodeAt(at - 1 - backslashes) === BACKSLASH) backslashes++;
    if (backslashes % 2 === 0) return at;
  }
  return text.length;
}

/** Returns the items of an array, or the names and values of an object in turn. */
export function partsOf(text: string): string[] {
  const parts: string[] = [];
  let [depth, start] = [0, 0];
  for (let at = 0; at < text.length; at++) {
    const mark = text.charCodeAt(at);
    if (mark === QUOTE) at = endOfString(text, at);
    else if (isOpening(mark)) {
      if (++depth === 1) start = at + 1;
    } else if (
      isClosing(mark) ? --depth === 0 : depth === 1 && (mark === COMMA || mark === COLON)
    ) {
      const part = text.slice(start, at).trim();
      if (part !== "") parts.push(part);
      start = at + 1;
    }
  }
  return parts;
}

/** Returns the value of an object's field, or `null`. As in `JSON.parse`, the last duplicate wins. */
export function fieldOf(text: string, name: string): string {
  const parts = partsOf(text);
  for (let at = parts.length - 2; at >= 0; at -= 2) {
    if (JSON.parse(parts[at]!) === name) return parts[at + 1]!;
  }
  return "null";
}

/** Removes the white space between tokens. */
export function compact(text: string): string {
  let [kept, start] = ["", 0];
  for (let at = 0; at < text.length; at++) {
    const mark = text.charCodeAt(at);
    if (mark === QUOTE) at = endOfString(text, at);
    else if (mark <= SPACE) {
      kept += text.slice(start, at);
      start = at + 1;
    }
  }
  return kept + text.slice(start);
}

/** Estimates the number of values in a text, which needn't be valid, without parsing it. */
export function countValues(text: string): number {
  let count = 1;
  for (let at = 0; at < text.length; at++) {
    const mark = text.charCodeAt(at);
    if (mark === QUOTE) at = endOfString(text, at);
    else if (mark === COMMA || isOpening(mark)) count += 1;
  }
  return count;
}
