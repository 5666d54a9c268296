// Reads the hand-written files that options name, in any common encoding.

import { readFileSync } from "node:fs";
import { decodeText } from "../../../protocol/src/base/decode-text.ts";
import { parseProperties } from "../../../protocol/src/properties/server-properties.ts";
import { usageError } from "./errors.ts";

export function readTextFile(file: string): string {
  try {
    return decodeText(readFileSync(file)).text;
  } catch (error) {
    throw usageError(`cannot read ${file}: ${(error as Error).message}`);
  }
}

export function parsedProperties(file: string, text: string) {
  const parsed = parseProperties(text);
  if ("properties" in parsed) return parsed;
  throw usageError(`${file}: ${parsed.problems.join("; ")}`);
}

/** Reads a Kafka client properties file. */
export function readProperties(file: string): Readonly<Record<string, string>> {
  return parsedProperties(file, readTextFile(file)).properties;
}
