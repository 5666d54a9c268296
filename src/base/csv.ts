// A line-by-line CSV parser (RFC 4180) for any separator. Unquoted cells are trimmed.

/** In order of preference, for ties. */
const separators = [",", ";", "\t", "|"];
/** Far more than any spreadsheet cell. Stops an unclosed quote from swallowing the whole file. */
const CELL_LENGTH_MAX = 16 * 1024 * 1024;
const spaces = / */y;

/**
 * Returns the most frequent separator outside quotes, or undefined if the line has no separator.
 */
export function separatorIn(line: string): string | undefined {
  const bare = line.replace(/"[^"]*(?:"|$)/g, "");
  let best: string | undefined;
  let most = 0;
  for (const separator of separators) {
    const count = bare.split(separator).length - 1;
    if (count > most) [best, most] = [separator, count];
  }
  return best;
}

export class CsvReader {
  private readonly separator: string;
  private cells: string[] = [];
  /** A quoted cell that continues on the next line. */
  private open: string | undefined;

  constructor(separator: string) {
    this.separator = separator;
  }

  /** Whether the next line belongs to the same row. */
  get isOpen(): boolean {
    return this.open !== undefined;
  }

  /**
   * Takes a line without its newline, and returns the row once it's complete. Throws a SyntaxError
   * for a misplaced quote.
   */
  read(line: string): readonly string[] | undefined {
    for (let at = 0; ;) {
      const start = this.isOpen ? at : quoteAt(line, at);
      const from = start === undefined ? at : this.readQuoted(line, start);
      if (from === undefined) return undefined;
      const found = line.indexOf(this.separator, from);
      const end = found < 0 ? line.length : found;
      const rest = line.slice(from, end).trim();
      if (start === undefined) this.cells.push(rest);
      else if (rest !== "") {
        throw new SyntaxError(
          `"${rest.slice(0, 40)}" follows a cell in quotes; write a quote inside a cell twice`,
        );
      }
      if (found < 0) return this.finish();
      at = found + 1;
    }
  }

  /** Returns the index after the closing quote, or undefined if that's on a later line. */
  private readQuoted(line: string, start: number): number | undefined {
    let cell = this.open ?? "";
    for (let at = start; ;) {
      const quote = line.indexOf('"', at);
      if (quote < 0) {
        this.open = `${cell}${line.slice(at)}\n`;
        if (this.open.length > CELL_LENGTH_MAX) throw new SyntaxError("a quote is not closed");
        return undefined;
      }
      cell += line.slice(at, quote);
      if (line[quote + 1] !== '"') {
        this.cells.push(cell);
        this.open = undefined;
        return quote + 1;
      }
      cell += '"';
      at = quote + 2;
    }
  }

  private finish(): readonly string[] {
    const { cells } = this;
    this.cells = [];
    return cells;
  }
}

/** Returns the index after the cell's opening quote, or undefined if the cell is unquoted. */
function quoteAt(line: string, at: number): number | undefined {
  spaces.lastIndex = at;
  const start = at + (spaces.exec(line)?.[0].length ?? 0);
  return line[start] === '"' ? start + 1 : undefined;
}
