import type { Row } from "./text-form.ts";
import type { Fields, Value } from "./verb.ts";
import { fieldOf } from "./verb.ts";
import { visibleLines } from "./visible.ts";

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
function yamlBlock(given: Value, indent: string): string {
  const value = plain(given);
  if (Array.isArray(value)) {
    if (value.length === 0) return " []";
    const items = (value as readonly Value[]).map((each) => {
      const text = yamlBlock(each, `${indent}  `);
      // The first line of a block goes on the same line as its dash.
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

function csvCell(given: Value | undefined): string {
  const value = plain(given ?? null);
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
