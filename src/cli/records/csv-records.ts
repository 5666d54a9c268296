// Converts CSV rows to records. Each value is a JSON object keyed by column name.

import { CsvReader, separatorIn } from "../../base/csv.ts";
import { nearestName } from "../../../protocol/src/base/nearest-name.ts";
import { counted } from "../../reports/text.ts";
import { usageError } from "../frame/errors.ts";
import type { Line } from "./lines.ts";

export type CsvOptions = {
  /** Column that holds the record's key. */
  readonly key: string | undefined;
  /** Columns whose cells become JSON numbers. */
  readonly numbers: readonly string[];
  /** Empty cells become null. */
  readonly emptyIsNull: boolean;
  /** Called with the first line that isn't UTF-8. */
  readonly guessed: (line: number) => void;
};

export type CsvRow = { readonly number: number; readonly bytes: Uint8Array } & (
  | { readonly key: string | null; readonly value: string }
  | { readonly problem: string }
);

const utf8 = new TextDecoder("utf-8", { fatal: true });
const windows1252 = new TextDecoder("windows-1252");
/** Bytes that Windows-1252 doesn't use. They indicate another code page. */
const unused = /[\x81\x8d\x8f\x90\x9d]/;
const encoder = new TextEncoder();

export class CsvRecords {
  private readonly options: CsvOptions;
  private reader: CsvReader | undefined;
  private separator = ",";
  private columns: Columns | undefined;
  /** Current line number. A lone carriage return also ends a line, as in old Mac files. */
  private line = 0;
  private rowLine = 0;
  private rowText: string[] = [];
  private hasGuessed = false;
  private isFirst = true;

  constructor(options: CsvOptions) {
    this.options = options;
  }

  /** Stops at the first invalid row. */
  read(lines: readonly Line[]): readonly CsvRow[] {
    const rows = this.rowsIn(lines);
    const last = rows.at(-1);
    const isTitled = this.isFirst && this.columns?.names.length === 1;
    this.isFirst = false;
    // A title above the table was mistaken for a one-column header, so drop the rows read under it.
    return last !== undefined && "problem" in last && isTitled ? [last] : rows;
  }

  private rowsIn(lines: readonly Line[]): readonly CsvRow[] {
    const rows: CsvRow[] = [];
    for (const { bytes } of lines) {
      for (const text of this.decode(bytes).split("\r")) {
        this.line += 1;
        const row = this.readLine(text);
        if (row !== undefined) rows.push(row);
        if (row !== undefined && "problem" in row) return rows;
      }
    }
    return rows;
  }

  /** Call at the end of the input. */
  end(): readonly CsvRow[] {
    return this.reader?.isOpen === true ? [this.row({ problem: "unclosed quote" })] : [];
  }

  private decode(bytes: Uint8Array): string {
    try {
      return utf8.decode(bytes);
    } catch {
      const text = windows1252.decode(bytes);
      if (unused.test(text)) {
        const line = this.line + 1;
        throw usageError(
          `line ${line} isn't UTF-8; specify its encoding, such as --charset shift_jis`,
        );
      }
      if (!this.hasGuessed) this.options.guessed(this.line + 1);
      this.hasGuessed = true;
      return text;
    }
  }

  private readLine(text: string): CsvRow | undefined {
    const isOpen = this.reader?.isOpen === true;
    if (!isOpen) {
      this.rowLine = this.line;
      this.rowText = [];
      const isComment = this.columns === undefined && /^#\s/.test(text);
      if (text.trim() === "" || isComment) return undefined;
      const [, declared] = /^sep=(.)$/i.exec(text.trim()) ?? [];
      if (this.reader === undefined && declared !== undefined) {
        this.reader = new CsvReader((this.separator = declared));
        return undefined;
      }
    }
    this.rowText.push(text);
    // The first line may be a title without a separator, so keep detecting it until a row has one.
    if (this.reader === undefined || (!isOpen && this.columns?.names.length === 1)) {
      this.reader = new CsvReader((this.separator = separatorIn(text) ?? this.separator));
    }
    try {
      const cells = this.reader.read(text);
      return cells === undefined ? undefined : this.readRow(cells);
    } catch (error) {
      if (error instanceof SyntaxError) return this.row({ problem: error.message });
      throw error;
    }
  }

  private readRow(cells: readonly string[]): CsvRow | undefined {
    if (cells.every((cell) => cell === "")) return undefined;
    if (this.columns === undefined) {
      this.columns = new Columns(cells, this.rowLine, this.options);
      return undefined;
    }
    const read = this.columns.recordOf(cells, this.separator);
    return this.row(typeof read === "string" ? { problem: read } : read);
  }

  private row<T extends object>(read: T): T & { number: number; bytes: Uint8Array } {
    return { number: this.rowLine, bytes: encoder.encode(this.rowText.join("\n")), ...read };
  }
}

class Columns {
  readonly names: readonly string[];
  private readonly line: number;
  private readonly options: CsvOptions;
  private readonly keyAt: number;
  private readonly numbersAt: ReadonlySet<number>;

  constructor(names: readonly string[], line: number, options: CsvOptions) {
    this.names = names;
    this.line = line;
    this.options = options;
    const twice = names.find((name, at) => name !== "" && names.indexOf(name) !== at);
    if (twice !== undefined) {
      throw usageError(`line ${line} has two columns named "${twice}"; rename one of them`);
    }
    this.keyAt = options.key === undefined ? -1 : this.find("--key", options.key);
    this.numbersAt = new Set(options.numbers.map((name) => this.find("--number", name)));
  }

  private find(option: string, name: string): number {
    const { names, line } = this;
    const exact = names.indexOf(name);
    const lower = names.map((each) => each.toLowerCase());
    const at = exact < 0 ? lower.indexOf(name.trim().toLowerCase()) : exact;
    if (at >= 0) return at;
    const nearest = nearestName(name, names);
    const isTitle = names.length === 1 || names.slice(1).includes("");
    const others = isTitle
      ? "if it is a title, remove it"
      : `the columns are ${names.filter((each) => each !== "").join(", ")}`;
    const hint = nearest === undefined ? others : `did you mean "${nearest}"?`;
    throw usageError(`${option}: line ${line} has no column "${name}"; ${hint}`);
  }

  /** Returns the record, or an error message. */
  recordOf(
    cells: readonly string[],
    separator: string,
  ): { readonly key: string | null; readonly value: string } | string {
    const { names, line, keyAt } = this;
    const known = names.findLastIndex((name) => name !== "") + 1;
    const used = cells.findLastIndex((cell) => cell !== "") + 1;
    if (used > names.length || (cells.length === 1 && names.length > 1)) {
      const counts = `the row has ${counted(cells.length, "cell")}, but line ${line} names ${counted(known, "column")}`;
      return `${counts}; remove lines that aren't part of the table, and quote cells that contain "${separator}"`;
    }
    const members: string[] = [];
    for (const [at, name] of names.entries()) {
      const cell = cells[at] ?? "";
      // Only the first column may be unnamed, like the index column from pandas or R.
      if (name === "" && at > 0) {
        if (cell === "") continue;
        return `"${cell.slice(0, 40)}" is in column ${at + 1}, which has no name in line ${line}; name the column, or remove the lines above the header`;
      }
      const value = this.numbersAt.has(at) ? numberOf(cell, separator) : this.textOf(cell);
      if (value === undefined) {
        return `"${cell.slice(0, 40)}" in column "${name}" isn't a plain number; write it like 1234.5`;
      }
      members.push(`${JSON.stringify(name)}:${value}`);
    }
    return { key: cells[keyAt] || null, value: `{${members.join()}}` };
  }

  private textOf(cell: string): string {
    return cell === "" && this.options.emptyIsNull ? "null" : JSON.stringify(cell);
  }
}

const plainNumber = /^-?(?:0|[1-9]\d*)(?:\.\d+)?(?:[eE][+-]?\d+)?$/;
/** `1,200` and `1.200` can each mean 1200 or 1.2. */
const ambiguous = /^-?[1-9]\d{0,2}[.,]\d{3}$/;

/**
 * Returns the cell as a JSON number with all its digits, or undefined if it is invalid or
 * ambiguous. Files separated by semicolons are assumed to use a decimal comma.
 */
function numberOf(cell: string, separator: string): string | undefined {
  if (cell === "") return "null";
  const usual = separator === ";" ? "," : ".";
  if (ambiguous.test(cell) && !cell.includes(usual)) return undefined;
  const text = cell.replace(/^(-?\d+),(\d+)$/, "$1.$2");
  return plainNumber.test(text) ? text : undefined;
}
