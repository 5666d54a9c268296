// Splits a filter into words, strings and symbols, and hands them to the parser one at a time.

import { RecordsError } from "../records-error.ts";

export class FilterError extends RecordsError {
  /** Index of the character at which the problem starts. */
  readonly position: number;
  readonly problem: string;

  constructor(position: number, problem: string) {
    super("invalid", `invalid filter at character ${position + 1}: ${problem}`);
    this.position = position;
    this.problem = problem;
  }
}

export type Token = {
  readonly kind: "word" | "string" | "symbol" | "end";
  /** For a string, its content. */
  readonly text: string;
  readonly start: number;
  readonly end: number;
};

const pattern =
  /\s*(?:("(?:[^"\\]|\\.)*"|'(?:[^'\\]|\\.)*')|([=!]==?|[<>]=?|&&|\|\||[=!()[\],])|([^\s"'=!<>&|()[\],]+)|(\S))/gsy;
const escapes: Readonly<Record<string, string>> = { n: "\n", r: "\r", t: "\t" };

/** Other backslashes stay, so a regular expression such as `\d+\.` needs no doubling. */
function unquoted(text: string): string {
  return text
    .slice(1, -1)
    .replaceAll(/\\(?:u([\da-fA-F]{4})|([nrt"'\\]))/g, (_, code?: string, letter: string = "") =>
      code === undefined ? (escapes[letter] ?? letter) : String.fromCharCode(parseInt(code, 16)),
    );
}

function tokenOf({ 0: whole, 1: string, 2: symbol, 4: stray, index }: RegExpExecArray): Token {
  const text = whole.trimStart();
  const place = { start: index + whole.length - text.length, end: index + whole.length };
  if (stray !== undefined) {
    const problem = /["']/.test(stray)
      ? `this string has no closing ${stray}`
      : `unexpected ${stray}; use "and" or "or", or put the text in quotes`;
    throw new FilterError(place.start, problem);
  }
  if (string !== undefined) return { kind: "string", text: unquoted(string), ...place };
  return { kind: symbol === undefined ? "word" : "symbol", text, ...place };
}

export class Tokens {
  readonly #tokens: readonly Token[];
  #at = 0;

  constructor(source: string) {
    const end = { kind: "end", text: "", start: source.length, end: source.length } as const;
    this.#tokens = [...Array.from(source.matchAll(pattern), tokenOf), end];
  }

  get next(): Token {
    return this.#tokens[this.#at]!;
  }

  /** The next word or symbol in lower case, or "" for anything else. */
  get keyword(): string {
    return this.next.kind === "string" ? "" : this.next.text.toLowerCase();
  }

  /** True if there's no space before the next token. */
  get isAttached(): boolean {
    return this.#tokens[this.#at - 1]?.end === this.next.start;
  }

  take(): Token {
    const { next } = this;
    if (next.kind !== "end") this.#at++;
    return next;
  }

  /** Takes the next token if it's one of these keywords. */
  skip(...keywords: readonly string[]): boolean {
    const isThere = keywords.includes(this.keyword);
    if (isThere) this.#at++;
    return isThere;
  }

  /** Throws an error that says what should come next. */
  expected(what: string): never {
    const { kind, text, start } = this.next;
    const found = kind === "end" ? "the filter ends" : `found ${JSON.stringify(text)}`;
    throw new FilterError(start, `expected ${what}, but ${found}`);
  }
}
