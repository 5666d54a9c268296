// Parses a source file for the house rules: its text, its imports, and a copy with comments and
// strings blanked out, so that their words aren't mistaken for code.

export type Import = {
  /** As written: `./x.ts`, `node:fs`, `piscina`. */
  readonly specifier: string;
  readonly typeOnly: boolean;
  readonly line: number;
};

export type Source = {
  /** Relative to the repository's root, with forward slashes. */
  readonly path: string;
  readonly text: string;
  readonly lines: readonly string[];
  /** Same length and lines as `text`, with comments and string contents replaced by spaces. */
  readonly code: string;
  readonly codeLines: readonly string[];
  /** The lines of `text`, with everything but comments replaced by spaces. */
  readonly commentLines: readonly string[];
  readonly imports: readonly Import[];
};

type Mode = "code" | "line" | "block" | '"' | "'" | "`" | "regex";

/** A slash after one of these starts a regular expression, not a division. */
const beforeRegex = /(?:^|[(,=:[!&|?{};+\-*%<>~^]|\b(?:return|typeof|case|in|of|yield|await))$/;

/** Returns true for the slash of `</a>` or `<a />`, and for an apostrophe in text. */
function isJsxPunctuation(text: string, at: number): boolean {
  if (text[at] === "/") return text[at - 1] === "<" || text[at + 1] === ">";
  return text[at] === "'" && /[\w}>]/.test(text[at - 1] ?? "");
}

/** Blanks comments and literals in one pass. Template placeholders count as code. */
class Blanker {
  readonly code: string[] = [];
  readonly comments: string[] = [];
  private mode: Mode = "code";
  /** Brace depth at which each open template placeholder ends. */
  private readonly holes: number[] = [];
  private braces = 0;
  private inClass = false;

  private readonly hasJsx: boolean;

  constructor(text: string, hasJsx: boolean) {
    this.hasJsx = hasJsx;
    for (let at = 0; at < text.length; at++) at += this.take(text, at);
  }

  private put(char: string, asCode: boolean, asComment: boolean): void {
    this.code.push(char === "\n" || asCode ? char : " ");
    this.comments.push(char === "\n" || asComment ? char : " ");
  }

  /** Consumes the character at `at`, and returns the number of extra characters consumed. */
  private take(text: string, at: number): number {
    const char = text[at]!;
    const pair = text.slice(at, at + 2);
    if (this.mode === "code") return this.takeCode(text, at, char, pair);
    if (this.mode === "line") {
      if (char === "\n") this.mode = "code";
      this.put(char, false, true);
      return 0;
    }
    if (this.mode === "block") {
      this.put(char, false, true);
      if (pair !== "*/") return 0;
      this.put("/", false, true);
      this.mode = "code";
      return 1;
    }
    return this.takeLiteral(char, pair, text[at + 1] ?? "");
  }

  private takeCode(text: string, at: number, char: string, pair: string): number {
    if (pair === "//" || pair === "/*") {
      this.mode = pair === "//" ? "line" : "block";
      this.put(char, false, true);
      this.put(pair[1]!, false, true);
      return 1;
    }
    this.put(char, true, false);
    if (this.hasJsx && isJsxPunctuation(text, at)) return 0;
    if (char === '"' || char === "'" || char === "`") this.mode = char;
    else if (char === "/" && beforeRegex.test(this.codeBefore(text, at))) this.mode = "regex";
    else if (char === "{") this.braces++;
    else if (char === "}") {
      if (this.holes.at(-1) === this.braces) {
        this.holes.pop();
        this.mode = "`";
      } else this.braces--;
    }
    return 0;
  }

  private takeLiteral(char: string, pair: string, next: string): number {
    if (char === "\\") {
      this.put(" ", false, false);
      this.put(next, false, false);
      return 1;
    }
    if (this.mode === "`" && pair === "${") {
      this.put("$", true, false);
      this.put("{", true, false);
      this.holes.push(this.braces);
      this.mode = "code";
      return 1;
    }
    // A quote or slash in JSX text has no partner.
    if (this.hasJsx && char === "\n" && this.mode !== "`") this.mode = "code";
    if (this.mode === "regex") {
      if (char === "[") this.inClass = true;
      if (char === "]") this.inClass = false;
    }
    const ends = this.mode === "regex" ? char === "/" && !this.inClass : char === this.mode;
    this.put(char, ends, false);
    if (ends) this.mode = "code";
    return 0;
  }

  /** Returns enough of the preceding code to distinguish a division from a regular expression. */
  private codeBefore(text: string, at: number): string {
    const from = Math.max(0, at - 200);
    return text
      .slice(from, at)
      .replace(/\/\*.*?\*\/|\/\/[^\n]*/gs, " ")
      .trimEnd();
  }
}

const fromClause = /(?<![.\w$])(?:import|export)\s+(type\s)?[\w*{}\s,$]*?\bfrom\s+(["'])( *)\2/g;
const sideEffect = /(?<![.\w$])import\s+(["'])( *)\1/g;
const dynamic = /(?<![.\w$])import\(\s*(["'])( *)\1/g;

function findImports(text: string, code: string): Import[] {
  const found: Import[] = [];
  const add = (match: RegExpMatchArray, quoted: string, typeOnly: boolean): void => {
    const end = match.index! + match[0].length - 1;
    const specifier = text.slice(end - quoted.length, end);
    found.push({ specifier, typeOnly, line: code.slice(0, end).split("\n").length });
  };
  for (const match of code.matchAll(fromClause)) add(match, match[3]!, match[1] !== undefined);
  for (const match of code.matchAll(sideEffect)) add(match, match[2]!, false);
  for (const match of code.matchAll(dynamic)) add(match, match[2]!, false);
  return found.sort((a, b) => a.line - b.line);
}

export function readSource(path: string, text: string): Source {
  const blanked = new Blanker(text, path.endsWith(".tsx"));
  const code = blanked.code.join("");
  return {
    path,
    text,
    lines: text.split("\n"),
    code,
    codeLines: code.split("\n"),
    commentLines: blanked.comments.join("").split("\n"),
    imports: findImports(text, code),
  };
}

/** Resolves a relative import in `from` to a repository path. */
export function resolvePath(from: string, specifier: string): string {
  const parts = from.split("/").slice(0, -1);
  for (const part of specifier.split("/")) {
    if (part === "..") parts.pop();
    else if (part !== ".") parts.push(part);
  }
  return parts.join("/");
}
