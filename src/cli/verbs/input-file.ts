// Reads text and CSV files in any common encoding and with any line endings. `-` means stdin.

import { CsvReader, separatorIn } from "../../base/csv.ts";
import { decodeText } from "../../../protocol/src/base/decode-text.ts";
import { CommandError } from "../frame/errors.ts";
import type { Terminal } from "../frame/terminal.ts";
import { readTextFile } from "../frame/text-files.ts";

export async function readText(file: string, terminal: Terminal): Promise<string> {
  return file === "-" ? decodeText(await terminal.readAll()).text : readTextFile(file);
}

export type CsvLine = { readonly number: number; readonly cells: readonly string[] };

/** Detects the separator. Skips empty rows, `#` comments and Excel's `sep=` line. */
export function csvLines(file: string, text: string): readonly CsvLine[] {
  const lines = text.split(/\r\n|\r|\n/);
  const isPassedOver = (line: string): boolean => /^[\s,;]*$|^#|^sep=.$/i.test(line);
  const first = lines.find((line) => !isPassedOver(line)) ?? "";
  const reader = new CsvReader(separatorIn(first) ?? ",");
  const read: CsvLine[] = [];
  let number = 1;
  for (const [at, line] of lines.entries()) {
    if (!reader.isOpen) {
      number = at + 1;
      if (isPassedOver(line)) continue;
    }
    const cells = rowIn(reader, line, `${file}, line ${number}`);
    if (cells !== undefined) read.push({ number, cells: cells.map(withoutGuard) });
  }
  if (reader.isOpen) throw new CommandError(`${file}, line ${number}: unclosed quote`);
  return read;
}

function rowIn(reader: CsvReader, line: string, where: string): readonly string[] | undefined {
  try {
    return reader.read(line);
  } catch (error) {
    if (error instanceof SyntaxError) throw new CommandError(`${where}: ${error.message}`);
    throw error;
  }
}

/** Removes the apostrophe that our CSV output puts before text that looks like a formula. */
function withoutGuard(cell: string): string {
  return cell.replace(/^'(?=[=+\-@\t\r])/, "");
}
