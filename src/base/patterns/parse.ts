// Parses a subscription pattern in RE2 syntax, which Kafka's group coordinator uses (KIP-848).
// That's Perl's syntax without lookaround and backreferences, which need more than linear time.

import type { CharacterSet } from "./character-set.ts";
import {
  everything,
  folded,
  negated,
  perlClasses,
  posixClasses,
  range,
  single,
  unicodeClass,
  union,
} from "./character-set.ts";

const MAX_DEPTH = 500;
const MAX_REPEAT = 1000;

type Flags = { readonly ignoreCase: boolean; readonly dotIsAll: boolean };

const places: ReadonlyMap<string, Place> = new Map([
  ["A", "start"],
  ["z", "end"],
  ["b", "wordEdge"],
  ["B", "noWordEdge"],
]);

const allButNewline = negated(single(10));

/** Throws a PatternError for an invalid pattern. */
export function parsePattern(text: string): Node {
  const parser = new Parser(text);
  return parser.parse();
}

class Parser {
  readonly #cursor: Cursor;
  #flags: Flags = { ignoreCase: false, dotIsAll: false };

  constructor(text: string) {
    this.#cursor = new Cursor(text);
  }

  parse(): Node {
    const node = this.#choice(0);
    if (!this.#cursor.isDone()) {
      throw new PatternError(`unexpected ): \`${this.#cursor.rest()}\``);
    }
    return node;
  }

  /** Parses alternatives up to the end or a closing parenthesis. */
  #choice(depth: number): Node {
    if (depth > MAX_DEPTH) throw new PatternError("expression nests too deeply");
    const items = [this.#sequence(depth)];
    while (this.#cursor.take("|")) items.push(this.#sequence(depth));
    return items.length === 1 ? items[0]! : { kind: "choice", items };
  }

  #sequence(depth: number): Node {
    const items: Node[] = [];
    let canRepeat = false;
    for (;;) {
      const next = this.#cursor.peek();
      if (next === "" || next === "|" || next === ")") break;
      const start = this.#cursor.at;
      const repeat = this.#repeat();
      if (repeat !== undefined) {
        const operator = this.#cursor.from(start);
        if (items.length === 0) {
          throw new PatternError(`missing argument to repetition operator: \`${operator}\``);
        }
        if (!canRepeat) {
          throw new PatternError(`invalid nested repetition operator: \`${operator}\``);
        }
        items.push({ kind: "repeat", item: items.pop()!, ...repeat });
        canRepeat = false;
        continue;
      }
      const read = this.#atoms(depth);
      items.push(...read);
      if (read.length > 0) canRepeat = true;
    }
    return items.length === 1 ? items[0]! : { kind: "sequence", items };
  }

  /** Usually returns one atom. Quoted text gives several, and a flag group gives an empty list. */
  #atoms(depth: number): readonly Node[] {
    const cursor = this.#cursor;
    switch (cursor.peek()) {
      case "(":
        return this.#group(depth);
      case "[":
        return [{ kind: "set", set: readBrackets(cursor, this.#flags.ignoreCase) }];
      case ".":
        cursor.skip(1);
        return [{ kind: "set", set: this.#flags.dotIsAll ? everything : allButNewline }];
      case "^":
        cursor.skip(1);
        return [{ kind: "place", place: "start" }];
      case "$":
        cursor.skip(1);
        return [{ kind: "place", place: "end" }];
      case "\\":
        return this.#escape();
      default:
        return [this.#literal(cursor.next().codePointAt(0)!)];
    }
  }

  #escape(): readonly Node[] {
    const cursor = this.#cursor;
    const place = places.get(cursor.peek(1));
    if (place !== undefined) {
      cursor.skip(2);
      return [{ kind: "place", place }];
    }
    if (cursor.peek(1) === "Q") {
      cursor.skip(2);
      const quoted = cursor.until("\\E") ?? cursor.takeTo(Infinity);
      return Array.from(quoted, (character) => this.#literal(character.codePointAt(0)!));
    }
    const set = readEscapedClass(cursor);
    if (set !== undefined) return [{ kind: "set", set: this.#inCase(set) }];
    return [this.#literal(readEscapedCharacter(cursor))];
  }

  #literal(codePoint: number): Node {
    return { kind: "set", set: this.#inCase(single(codePoint)) };
  }

  #inCase(set: Uint8Array): Uint8Array {
    return this.#flags.ignoreCase ? folded(set) : set;
  }

  /** Parses any form of `(...)`. Flags apply until the end of the enclosing group. */
  #group(depth: number): readonly Node[] {
    const cursor = this.#cursor;
    const start = cursor.at;
    const outer = this.#flags;
    cursor.skip(1);
    if (cursor.take("?")) {
      const opens = this.#groupKind(start);
      if (!opens) return [];
    }
    const node = this.#choice(depth + 1);
    if (!cursor.take(")")) throw new PatternError(`missing closing ): \`${cursor.from(start)}\``);
    this.#flags = outer;
    return [node];
  }

  /** Parses what follows `(?`. Returns false if it only sets flags. */
  #groupKind(start: number): boolean {
    const cursor = this.#cursor;
    const hasName = cursor.peek() === "P" && cursor.peek(1) === "<";
    if (hasName || (cursor.peek() === "<" && /[^=!]/.test(cursor.peek(1)))) {
      cursor.skip(hasName ? 2 : 1);
      const name = cursor.until(">");
      if (name !== undefined && /^\w+$/.test(name)) return true;
      throw new PatternError(`invalid named capture: \`${cursor.from(start)}\``);
    }
    let isOn = true;
    let flags = this.#flags;
    for (;;) {
      const letter = cursor.next();
      if (letter === ":" || letter === ")") {
        // The caller restores the outer flags when a group ends.
        this.#flags = flags;
        return letter === ":";
      }
      if (letter === "-" && isOn) isOn = false;
      else if (letter === "i") flags = { ...flags, ignoreCase: isOn };
      else if (letter === "s") flags = { ...flags, dotIsAll: isOn };
      // Neither flag matters: topic names have one line, and greediness can't change a full match.
      else if (letter !== "m" && letter !== "U") {
        throw new PatternError(`invalid or unsupported Perl syntax: \`${cursor.from(start)}\``);
      }
    }
  }

  /** Reads a repetition operator. Returns undefined and consumes nothing if there isn't one. */
  #repeat(): { readonly least: number; readonly most: number } | undefined {
    const cursor = this.#cursor;
    const start = cursor.at;
    const operator = cursor.peek();
    let bounds: { least: number; most: number } | undefined;
    if (operator === "*" || operator === "+" || operator === "?") {
      cursor.skip(1);
      bounds = { least: operator === "+" ? 1 : 0, most: operator === "?" ? 1 : Infinity };
    } else if (operator === "{") {
      bounds = this.#counts();
      if (bounds === undefined) {
        // Braces without counts are literals.
        cursor.at = start;
        return undefined;
      }
    }
    if (bounds !== undefined) cursor.take("?");
    return bounds;
  }

  #counts(): { least: number; most: number } | undefined {
    const start = this.#cursor.at;
    this.#cursor.skip(1);
    const counts = /^(\d+)(,(\d*))?$/.exec(this.#cursor.until("}") ?? "");
    if (counts === null) return undefined;
    const least = Number(counts[1]);
    const most = counts[2] === undefined ? least : counts[3] === "" ? Infinity : Number(counts[3]);
    const isTooMany = least > MAX_REPEAT || (most !== Infinity && most > MAX_REPEAT);
    if (isTooMany || most < least) {
      throw new PatternError(`invalid repeat count: \`${this.#cursor.from(start)}\``);
    }
    return { least, most };
  }
}

/** Zero-width assertions. */
export type Place = "start" | "end" | "wordEdge" | "noWordEdge";

export type Node =
  | { readonly kind: "set"; readonly set: CharacterSet }
  | { readonly kind: "place"; readonly place: Place }
  /** An empty sequence matches the empty string. */
  | { readonly kind: "sequence"; readonly items: readonly Node[] }
  | { readonly kind: "choice"; readonly items: readonly Node[] }
  | { readonly kind: "repeat"; readonly item: Node; readonly least: number; readonly most: number };

/** An invalid pattern. The messages are RE2's. */
export class PatternError extends Error {
  override readonly name = "PatternError";
}

// ------------------------------------------------------------ escapes and bracket expressions

const MAX_CODE_POINT = 0x10_ffff;

const controls: ReadonlyMap<string, number> = new Map([
  ["a", 7],
  ["f", 12],
  ["n", 10],
  ["r", 13],
  ["t", 9],
  ["v", 11],
]);

/**
 * Reads `\d`, `\pN` or `\P{Greek}`. Returns undefined and consumes nothing if no class starts here.
 */
function readEscapedClass(cursor: Cursor): CharacterSet | undefined {
  if (cursor.peek() !== "\\") return undefined;
  const letter = cursor.peek(1);
  const perl = perlClasses.get(letter.toLowerCase());
  if (perl !== undefined) {
    cursor.skip(2);
    return letter === letter.toLowerCase() ? perl : negated(perl);
  }
  if (letter !== "p" && letter !== "P") return undefined;
  const start = cursor.at;
  cursor.skip(2);
  let name = cursor.next();
  if (name === "{") {
    const braced = cursor.until("}");
    if (braced === undefined) throw wrongRange(cursor.from(start));
    name = braced;
  }
  const isNegated = name.startsWith("^");
  const set = unicodeClass(isNegated ? name.slice(1) : name);
  if (set === undefined) throw wrongRange(cursor.from(start));
  return isNegated === (letter === "P") ? set : negated(set);
}

/** Reads an escaped character. The cursor must be at the backslash. */
function readEscapedCharacter(cursor: Cursor): number {
  const start = cursor.at;
  cursor.skip(1);
  if (cursor.isDone()) throw new PatternError("trailing backslash at end of expression");
  const letter = cursor.next();
  const codePoint = codePointOf(letter, cursor);
  if (codePoint === undefined || codePoint > MAX_CODE_POINT) {
    throw new PatternError(`invalid escape sequence: \`${cursor.from(start)}\``);
  }
  return codePoint;
}

function codePointOf(letter: string, cursor: Cursor): number | undefined {
  const control = controls.get(letter);
  if (control !== undefined) return control;
  // A single digit would be a backreference, which linear-time engines don't support.
  if (letter === "0" || (/[1-7]/.test(letter) && /[0-7]/.test(cursor.peek()))) {
    let digits = letter;
    while (digits.length < 3 && /[0-7]/.test(cursor.peek())) digits += cursor.next();
    return Number.parseInt(digits, 8);
  }
  if (letter === "x") {
    const digits =
      cursor.peek() === "{"
        ? bracedHex(cursor)
        : cursor.isDone()
          ? ""
          : cursor.next() + cursor.next();
    return /^[0-9A-Fa-f]{1,8}$/.test(digits) ? Number.parseInt(digits, 16) : undefined;
  }
  return /[0-9A-Za-z]/.test(letter) ? undefined : letter.codePointAt(0);
}

function bracedHex(cursor: Cursor): string {
  cursor.skip(1);
  return cursor.until("}") ?? "";
}

/** Reads `[...]`. The cursor must be at the opening bracket. */
function readBrackets(cursor: Cursor, ignoreCase: boolean): CharacterSet {
  const start = cursor.at;
  cursor.skip(1);
  const isNegated = cursor.take("^");
  const sets: CharacterSet[] = [];
  // A leading `]` is a literal.
  for (let isFirst = true; isFirst || cursor.peek() !== "]"; isFirst = false) {
    if (cursor.isDone()) throw new PatternError(`missing closing ]: \`${cursor.from(start)}\``);
    sets.push(readPosixClass(cursor) ?? readEscapedClass(cursor) ?? readRange(cursor, start));
  }
  cursor.skip(1);
  const all = ignoreCase ? folded(union(sets)) : union(sets);
  return isNegated ? negated(all) : all;
}

function readPosixClass(cursor: Cursor): CharacterSet | undefined {
  if (cursor.peek() !== "[" || cursor.peek(1) !== ":") return undefined;
  const end = cursor.find(":]");
  if (end === undefined) return undefined;
  const whole = cursor.takeTo(end + 2);
  const isNegated = whole[2] === "^";
  const set = posixClasses.get(whole.slice(isNegated ? 3 : 2, -2));
  if (set === undefined) throw wrongRange(whole);
  return isNegated ? negated(set) : set;
}

function readRange(cursor: Cursor, bracket: number): CharacterSet {
  const start = cursor.at;
  const first = readClassCharacter(cursor, bracket);
  if (cursor.peek() !== "-" || cursor.peek(1) === "]" || cursor.peek(1) === "") {
    return single(first);
  }
  cursor.skip(1);
  const last = readClassCharacter(cursor, bracket);
  if (last < first) throw wrongRange(cursor.from(start));
  return range(first, last);
}

function readClassCharacter(cursor: Cursor, bracket: number): number {
  if (cursor.isDone()) throw new PatternError(`missing closing ]: \`${cursor.from(bracket)}\``);
  return cursor.peek() === "\\" ? readEscapedCharacter(cursor) : cursor.next().codePointAt(0)!;
}

function wrongRange(text: string): PatternError {
  return new PatternError(`invalid character class range: \`${text}\``);
}

/** A position in a pattern's text, in code points. */
class Cursor {
  readonly #characters: readonly string[];
  at = 0;

  constructor(text: string) {
    this.#characters = Array.from(text);
  }

  isDone(): boolean {
    return this.at >= this.#characters.length;
  }

  /** Returns the character `ahead` positions from here, or "" past the end. */
  peek(ahead = 0): string {
    return this.#characters[this.at + ahead] ?? "";
  }

  next(): string {
    return this.#characters[this.at++] ?? "";
  }

  skip(count: number): void {
    this.at += count;
  }

  /** Consumes the character if it comes next. */
  take(character: string): boolean {
    const isNext = this.peek() === character;
    if (isNext) this.at++;
    return isNext;
  }

  /**
   * Consumes through the next `end` and returns the text before it. Undefined if `end` is missing.
   */
  until(end: string): string | undefined {
    const index = this.find(end);
    if (index === undefined) return undefined;
    const text = this.takeTo(index);
    this.at += Array.from(end).length;
    return text;
  }

  /** Returns the index of the next occurrence of `text`. */
  find(text: string): number | undefined {
    const wanted = Array.from(text);
    for (let i = this.at; i + wanted.length <= this.#characters.length; i++) {
      if (wanted.every((character, offset) => this.#characters[i + offset] === character)) return i;
    }
    return undefined;
  }

  takeTo(end: number): string {
    const text = this.#characters.slice(this.at, end).join("");
    this.at = end;
    return text;
  }

  /** Returns the text consumed since `start`. */
  from(start: number): string {
    return this.#characters.slice(start, this.at).join("");
  }

  rest(): string {
    return this.#characters.slice(this.at).join("");
  }
}
