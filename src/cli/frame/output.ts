// Formats a command's rows as text, JSON, YAML or CSV.
//
// Text is a table, or one line per field if the table doesn't fit the terminal or a row has nested
// rows. The other formats are for programs and always include every declared field.

import type { Fields, FieldSpec, Value } from "./verb.ts";
import { fieldOf } from "./verb.ts";
import { visible, visibleLines } from "./text.ts";

export type Row = Readonly<Record<string, Value>>;
type TextOptions = {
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
function wordsOf(name: string): string {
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

function cellText(value: Value | undefined, spec: FieldSpec): string {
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

function bytesText(bytes: number): string {
  let size = bytes;
  let unit = 0;
  while (Math.abs(size) >= 1024 && unit < units.length - 1) {
    size /= 1024;
    unit++;
  }
  return `${unit === 0 ? size : size.toFixed(1)} ${units[unit]}`;
}

// ---------------------------------------------------------------- JSON

/** Converts a bigint to a number, or to a string if it would lose precision. */
function plain(value: Value): Value {
  if (typeof value !== "bigint") return value;
  const number = Number(value);
  return Number.isSafeInteger(number) ? number : String(value);
}

/** Control characters that JSON.stringify doesn't escape but terminals interpret. */
const leftByJson = /[\u007f-\u009f\u200e\u200f\u2028-\u202e\u2066-\u2069]/g;

export function jsonOf(value: Value, indent = 2): string {
  const text = JSON.stringify(value, (_, each: Value) => plain(each), indent);
  return text.replace(
    leftByJson,
    (letter) => `\\u${letter.charCodeAt(0).toString(16).padStart(4, "0")}`,
  );
}

// ------------------------------------------------------------ YAML

/** Strings that YAML can't mistake for another type, and that need no quotes. */
const plainText = /^(?!(?:true|false|yes|no|on|off|null|y|n|nan|inf)$)[a-z_][\w./-]*$/i;

export function yamlOf(value: Value): string {
  const text = yamlBlock(value, "");
  return text.startsWith("\n") ? text.slice(1) : `${text.trimStart()}\n`;
}

/** Returns a scalar with a leading space, or a block of lines that starts with a newline. */
function yamlBlock(raw: Value, indent: string): string {
  const value = plain(raw);
  if (Array.isArray(value)) {
    if (value.length === 0) return " []";
    const items = (value as readonly Value[]).map((each) => {
      const text = yamlBlock(each, `${indent}  `);
      // The first line of a block shares a line with its dash.
      return `${indent}-${text.startsWith("\n") ? ` ${text.slice(indent.length + 3)}` : `${text}\n`}`;
    });
    return `\n${items.join("")}`;
  }
  if (typeof value === "object" && value !== null) {
    const entries = Object.entries(value as Row);
    if (entries.length === 0) return " {}";
    const lines = entries.map(([name, each]) => {
      const text = yamlBlock(each, `${indent}  `);
      return `${indent}${yamlScalar(name)}:${text.startsWith("\n") ? text : `${text}\n`}`;
    });
    return `\n${lines.join("")}`;
  }
  return ` ${yamlScalar(value)}`;
}

function yamlScalar(value: Value): string {
  return typeof value === "string" && plainText.test(value) ? value : jsonOf(value, 0);
}

// ------------------------------------------------------------ CSV

/**
 * Prints one line per row. A row with nested rows gets one line per nested row, with its own fields
 * repeated. Any other nested list becomes JSON in its cell.
 */
export function csvOf(
  fields: Fields,
  rows: readonly Row[],
  { hasHeads }: { readonly hasHeads: boolean },
): string {
  const names = Object.keys(fields);
  const inner = names.find((name) => fieldOf(fields[name]!).of !== undefined);
  const innerNames = inner === undefined ? [] : Object.keys(fieldOf(fields[inner]!).of!);
  const heads = names.flatMap((name) =>
    name === inner ? innerNames.map((each) => `${name}.${each}`) : [name],
  );
  const lines = rows.flatMap((row) => {
    const innerRows = inner === undefined ? [] : ((row[inner] ?? []) as readonly Row[]);
    return (innerRows.length === 0 ? [{} as Row] : innerRows).map((each) =>
      names
        .flatMap((name) =>
          name === inner ? innerNames.map((innerName) => each[innerName]) : [row[name]],
        )
        .map((value) => csvCell(value))
        .join(),
    );
  });
  return [...(hasHeads ? [heads.join()] : []), ...lines].map((line) => `${line}\r\n`).join("");
}

function csvCell(raw: Value | undefined): string {
  const value = plain(raw ?? null);
  if (value === null) return "";
  if (typeof value !== "string" && typeof value !== "object") return String(value);
  const isSimple = Array.isArray(value) && value.every((each) => typeof each !== "object");
  const text = isSimple ? value.join(" ") : typeof value === "string" ? value : jsonOf(value, 0);
  const shown = visibleLines(text);
  // A leading apostrophe stops spreadsheets from evaluating the cell as a formula.
  const isFormula = /^[=+\-@\t\r]/.test(text) && !/^-?\d+(?:\.\d+)?$/.test(text);
  const safe = isFormula ? `'${shown}` : shown;
  return /[",\r\n]/.test(safe) ? `"${safe.replaceAll('"', '""')}"` : safe;
}
