// Splits JSON arrays and multi-line objects into elements. It streams, because the input may be
// larger than memory.

export type Element = {
  /** 1-based position. */
  readonly number: number;
  /** 1-based line on which the element starts. */
  readonly line: number;
  /** A string is an error message. Nothing after it can be read. */
  readonly bytes: Uint8Array | string;
};

export type SplitOptions = {
  /** If this signal aborted the input, an unfinished element is dropped. */
  readonly signal?: AbortSignal | undefined;
  /** Called whenever an unfinished element grows. Throws to end the input. */
  readonly checkSize?: (bytes: number, line: number) => void;
};

const code = (mark: string): number => mark.charCodeAt(0);
const QUOTE = code('"');
const BACKSLASH = code("\\");
const COMMA = code(",");
const LINE_FEED = code("\n");
const OPEN_ARRAY = code("[");
const CLOSE_ARRAY = code("]");
const opening: ReadonlySet<number> = new Set([OPEN_ARRAY, code("{")]);
const closing: ReadonlySet<number> = new Set([CLOSE_ARRAY, code("}")]);
const blank: ReadonlySet<number> = new Set([" ", "\t", "\n", "\r"].map(code));
/** Ends a number, `true`, `false` or `null`. */
const ending: ReadonlySet<number> = new Set([...blank, ...closing, ...opening, COMMA, QUOTE]);

class Splitter {
  private number = 0;
  private line = 1;
  private isInArray = false;
  private needsComma = false;
  /** Kind of token being scanned. Undefined between elements. */
  private inside: "text" | "word" | "nested" | undefined;
  private depth = 0;
  private isEscaped = false;
  private firstLine = 1;
  private pieces: Uint8Array[] = [];
  private bytes = 0;
  private readonly options: SplitOptions;
  isBroken = false;

  constructor(options: SplitOptions) {
    this.options = options;
  }

  push(chunk: Uint8Array): readonly Element[] {
    const found: Element[] = [];
    let from = 0;
    for (let at = 0; at < chunk.length && !this.isBroken; at++) {
      const mark = chunk[at]!;
      if (this.inside === "word" && ending.has(mark))
        found.push(this.take(chunk.subarray(from, at)));
      if (this.inside === undefined) {
        const problem = this.between(mark);
        if (problem !== undefined) found.push(this.broken(problem));
        from = at;
      } else if (this.isLast(mark)) found.push(this.take(chunk.subarray(from, at + 1)));
      if (mark === LINE_FEED) this.line += 1;
    }
    if (this.inside !== undefined) this.keep(chunk.subarray(from));
    return found;
  }

  /** Call at the end of the input. */
  end(): readonly Element[] {
    if (this.inside === "word") return [this.take(new Uint8Array(0)), ...this.end()];
    const isCut = this.inside !== undefined || this.isInArray;
    return isCut && !this.isBroken ? [this.broken("unexpected end of JSON input")] : [];
  }

  /** Handles a byte between elements. Returns an error message if it is invalid there. */
  private between(mark: number): string | undefined {
    if (blank.has(mark)) return undefined;
    if (mark === COMMA && this.needsComma) {
      this.needsComma = false;
      return undefined;
    }
    if (this.isInArray && mark === CLOSE_ARRAY) {
      this.isInArray = this.needsComma = false;
      return undefined;
    }
    if (this.needsComma) return "missing comma before this element";
    if (!this.isInArray && mark === OPEN_ARRAY) {
      this.isInArray = true;
      return undefined;
    }
    if (mark === COMMA || closing.has(mark)) return `unexpected "${String.fromCharCode(mark)}"`;
    this.firstLine = this.line;
    this.inside = mark === QUOTE ? "text" : opening.has(mark) ? "nested" : "word";
    this.depth = this.inside === "nested" ? 1 : 0;
    return undefined;
  }

  /** Whether the byte ends the element. */
  private isLast(mark: number): boolean {
    if (this.inside === "text") {
      if (this.isEscaped) this.isEscaped = false;
      else if (mark === BACKSLASH) this.isEscaped = true;
      else if (mark === QUOTE) {
        this.inside = "nested";
        return this.depth === 0;
      }
    } else if (this.inside === "nested") {
      if (mark === QUOTE) this.inside = "text";
      else if (opening.has(mark)) this.depth += 1;
      else if (closing.has(mark)) return --this.depth === 0;
    }
    return false;
  }

  private keep(piece: Uint8Array): void {
    this.pieces.push(piece);
    this.bytes += piece.length;
    this.options.checkSize?.(this.bytes, this.firstLine);
  }

  private take(last: Uint8Array): Element {
    const bytes = this.pieces.length === 0 ? last : Buffer.concat([...this.pieces, last]);
    this.pieces = [];
    this.bytes = 0;
    this.inside = undefined;
    this.needsComma = this.isInArray;
    return { number: ++this.number, line: this.firstLine, bytes };
  }

  private broken(problem: string): Element {
    this.isBroken = true;
    return { number: this.number + 1, line: this.line, bytes: problem };
  }
}

/** Yields elements as they arrive. */
export async function* elementsOf(
  chunks: AsyncIterable<Uint8Array>,
  options: SplitOptions = {},
): AsyncGenerator<readonly Element[]> {
  const splitter = new Splitter(options);
  for await (const chunk of chunks) {
    yield splitter.push(chunk);
    if (splitter.isBroken) return;
  }
  if (options.signal?.aborted !== true) yield splitter.end();
}
