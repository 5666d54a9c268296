// Reads the repository's TypeScript files for the house rules.

import { readFileSync } from "node:fs";
import { join } from "node:path";
import { repositoryFiles } from "../../tools/products.ts";
import type { Source } from "./source.ts";
import { readSource } from "./source.ts";

export function readTree(root: string): readonly Source[] {
  return repositoryFiles(root).map((path) =>
    readSource(path, readFileSync(join(root, path), "utf8")),
  );
}
