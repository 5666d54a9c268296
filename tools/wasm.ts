// Assembles tools/wasm/*.wat into protocol/src/codec/wasm-bytes.ts.
//
//   node tools/wasm.ts

import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { assemble } from "./wasm/assemble.ts";

export const target = join(import.meta.dirname, "../protocol/src/codec/wasm-bytes.ts");

function constantFor(name: string): string {
  const source = readFileSync(join(import.meta.dirname, `wasm/${name}.wat`), "utf8");
  const text = Buffer.from(assemble(source)).toString("base64");
  const lines = text.match(/.{1,90}/g)!.map((line) => `  "${line}"`);
  return `export const ${name}Wasm =\n${lines.join(" +\n")};\n`;
}

export function wasmBytes(): string {
  const head = "// Generated from tools/wasm/*.wat by `node tools/wasm.ts`. Don't edit.\n";
  return [head, ...["crc32c", "lz4"].map(constantFor)].join("\n");
}

if (import.meta.main) writeFileSync(target, wasmBytes());
