// Builds packages to install in other projects, with the commit in their version:
//
//   npm run package               the npm package, into packed/
//   npm run package -- --python   also the Python client's wheel and sdist

import { globSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { parseArgs } from "node:util";
import { copyWithVersion, developmentVersion } from "./release/development.ts";
import { buildNpmPackages, buildPackages } from "./release/packages.ts";

const root = join(import.meta.dirname, "..");
const folder = join(root, "packed");

const scratch = mkdtempSync(join(tmpdir(), "gofka-package-"));
try {
  const { values } = parseArgs({ options: { python: { type: "boolean" } } });
  const copy = join(scratch, "gofka");
  copyWithVersion(root, copy, developmentVersion(root));
  if (values.python === true) buildPackages(copy, folder, scratch);
  else buildNpmPackages(copy, folder);
  for (const file of globSync("**/gofka*", { cwd: folder })) console.log(join(folder, file));
} catch (error) {
  console.error(`package: ${(error as Error).message}`);
  process.exitCode = 1;
} finally {
  rmSync(scratch, { recursive: true, force: true });
}
