// Formats a command's rows as text, JSON, YAML or CSV.
//
// Text is a table, or one line per field if the table doesn't fit the terminal or a row has nested
// rows. The other formats are for programs and always include every declared field.

import type { Fields, FieldSpec, Value } from "./verb.ts";
import { fieldOf } from "./verb.ts";
import { visible } from "./visible.ts";

export type Row = Readonly<Record<string, Value>>;
export type TextOptions = {
  readonly isWide: boolean;
  /** Terminal width. Infinity if lines aren't wrapped. */
  readonly columns: number;
};

const GAP = 2;
const INDENT = 2;

export function textOfRows(fields: Fields, rows: readonly Row[], options: TextOptions): string {
  if (rows.length === 0) return "";
  const shown = shownFields(fields, rows, options);
  const isNested = shown.some(([, { of }]) => of !== undefined);
  if (!isNested) return tableText(shown, rows, options);
  return rows.map((row) => blockText(shown, row, options)).join("\n");
}

type Shown = readonly (readonly [name: string, spec: FieldSpec])[];

function shownFields(fields: Fields, rows: readonly Row[], { isWide }: TextOptions): Shown {
  return Object.entries(fields)
    .map(([name, field]) => [name, fieldOf(field)] as const)
    .filter(([name, { isWide: onlyWide, isRare }]) => {
      if (onlyWide === true && !isWide) return false;
      return isRare !== true || rows.some((row) => !isNothing(row[name]) && row[name] !== 0);
    });
}

function isNothing(value: Value | undefined): boolean {
  if (value === null || value === undefined || value === "") return true;
  return typeof value === "object" && Object.keys(value).length === 0;
}

/** Works column by column for speed: a list of all topics can have tens of thousands of cells. */
function tableText(shown: Shown, rows: readonly Row[], options: TextOptions): string {
  const columns = shown.map(([name, spec]) => {
    const head = headText(name);
    const cells = visibleCells(rows.map((row) => rawText(row[name], spec)));
    const width = cells.reduce((max, { length }) => Math.max(max, length), head.length);
    return { head, cells, width, isNumber: rows.every((row) => isNumeric(row[name])) };
  });
  const total = columns.reduce((sum, { width }) => sum + width + GAP, -GAP);
  if (total > options.columns) return rows.map((row) => linesText(shown, row)).join("\n");
  let text = "";
  for (let at = -1; at < rows.length; at++) {
    let line = "";
    let gap = "";
    for (const { head, cells, width, isNumber } of columns) {
      const cell = at < 0 ? head : cells[at]!;
      line += gap + (isNumber ? cell.padStart(width) : cell.padEnd(width));
      gap = " ".repeat(GAP);
    }
    text += `${line.trimEnd()}\n`;
  }
  return text;
}

function isNumeric(value: Value | undefined): boolean {
  return value === null || typeof value === "number" || typeof value === "bigint";
}

/** Prints one line per field. */
function linesText(shown: Shown, row: Row): string {
  const width = Math.max(...shown.map(([name]) => name.length)) + GAP;
  return shown
    .map(([name, spec]) => `${wordsOf(name).padEnd(width)}${cellText(row[name], spec)}`.trimEnd())
    .map((line) => `${line}\n`)
    .join("");
}

/** Prints the row's own fields one per line, then its nested rows as a table. */
function blockText(shown: Shown, row: Row, options: TextOptions): string {
  const own = shown.filter(([, { of }]) => of === undefined);
  const tables = shown.flatMap(([name, { of }]) => {
    const rows = (row[name] ?? []) as readonly Row[];
    if (of === undefined || rows.length === 0) return [];
    const columns = options.columns - INDENT;
    const lines = textOfRows(of, rows, { ...options, columns })
      .trimEnd()
      .split("\n");
    const indented = lines.map((line) => (line === "" ? "" : " ".repeat(INDENT) + line));
    return [`\n${wordsOf(name)}\n${indented.join("\n")}\n`];
  });
  return linesText(own, row) + tables.join("");
}

/** Turns `replicationFactor` into `replication factor`. */
export function wordsOf(name: string): string {
  return name.replace(/[A-Z]/g, (letter) => ` ${letter.toLowerCase()}`);
}

function headText(name: string): string {
  return wordsOf(name).toUpperCase();
}

/** Few cells need escaping, so check them all at once first. */
function visibleCells(cells: readonly string[]): readonly string[] {
  const all = cells.join("");
  return visible(all) === all ? cells : cells.map((cell) => visible(cell));
}

export function cellText(value: Value | undefined, spec: FieldSpec): string {
  return visible(rawText(value, spec));
}

function rawText(value: Value | undefined, spec: FieldSpec): string {
  if (isNothing(value)) return "-";
  if (typeof value === "boolean") return value ? "yes" : "no";
  if (typeof value === "number" && spec.unit === "bytes") return bytesText(value);
  if (Array.isArray(value)) return value.map((each) => rawText(each as Value, spec)).join(",");
  if (typeof value === "object") {
    const entries = Object.entries(value as Row);
    return entries.map(([name, each]) => `${name}=${rawText(each, spec)}`).join(",");
  }
  return String(value);
}

const units = ["B", "KiB", "MiB", "GiB", "TiB", "PiB"];

export function bytesText(bytes: number): string {
  let size = bytes;
  let unit = 0;
  while (Math.abs(size) >= 1024 && unit < units.length - 1) {
    size /= 1024;
    unit++;
  }
  return `${unit === 0 ? size : size.toFixed(1)} ${units[unit]}`;
}
