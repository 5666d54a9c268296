// Names that Kafka Streams and Gofka 63d4abd give to each chain of chains.ts.

import { readFileSync, writeFileSync } from "node:fs";
import { brotliCompressSync, brotliDecompressSync } from "node:zlib";
import type { Chain } from "./chains.ts";

export type RecordedNames = {
  readonly chain: Chain;
  /** `names`: operators and stores. */
  readonly kafka: { readonly names: readonly string[]; readonly topics: readonly string[] };
  /** Missing for chains with an option that the release didn't have. */
  readonly released?: { readonly stores: readonly string[]; readonly topics: readonly string[] };
};

const file = new URL("recorded.json.br", import.meta.url);

export function readRecordedNames(): RecordedNames[] {
  return JSON.parse(brotliDecompressSync(readFileSync(file)).toString()) as RecordedNames[];
}

export function writeRecordedNames(all: readonly RecordedNames[]): void {
  writeFileSync(file, brotliCompressSync(JSON.stringify(all)));
}
