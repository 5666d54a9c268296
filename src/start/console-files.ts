// Provides the console's files to the REST API. The package has them built, in dist/console. From
// the sources they're bundled in memory, so a fresh clone needs no build.

import { readdir, readFile } from "node:fs/promises";
import { join, relative, sep } from "node:path";
import { fileURLToPath } from "node:url";

/** Returns the files by their paths, such as `index.html`. */
export async function readConsoleFiles(): Promise<ReadonlyMap<string, Uint8Array>> {
  if (import.meta.url.endsWith(".ts")) {
    const { bundleConsole } = await import("../../console/bundle.ts");
    return await bundleConsole();
  }
  const folder = fileURLToPath(new URL("console", import.meta.url));
  const files = new Map<string, Uint8Array>();
  for (const entry of await readdir(folder, { recursive: true, withFileTypes: true })) {
    const path = join(entry.parentPath, entry.name);
    if (entry.isFile())
      files.set(relative(folder, path).replaceAll(sep, "/"), await readFile(path));
  }
  return files;
}
