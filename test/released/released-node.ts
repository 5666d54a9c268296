// A released version's node, as saved by make-node.ts. It takes the same arguments as the current
// one.

import { mkdirSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { brotliDecompressSync } from "node:zlib";

const root = join(import.meta.dirname, "../..");

/** Unpacks the node into `folder` and returns the script to run. */
export function unpackNode(name: string, folder: string): string {
  mkdirSync(folder);
  const manifest = {
    name: "gofka",
    version: "0.1.0",
    exports: { "./package.json": "./package.json" },
  };
  writeFileSync(join(folder, "package.json"), JSON.stringify(manifest));
  symlinkSync(join(root, "node_modules"), join(folder, "node_modules"));
  const file = join(folder, "node.mjs");
  const kept = readFileSync(join(import.meta.dirname, `${name}.mjs.br`));
  writeFileSync(file, brotliDecompressSync(kept));
  return file;
}
