// npm's `prepare` hook. Does nothing after `npm ci` in this repository, where the sources run
// directly. When another project installs this folder or a clone (`npm install ../gofka`, or a git
// URL), it builds dist/.

import { existsSync, globSync, realpathSync, statSync } from "node:fs";
import { join } from "node:path";
import { products } from "./products.ts";

const root = join(import.meta.dirname, "..");

/**
 * The project that npm is installing into, and whether the install is global. Yarn sets neither.
 */
const { npm_config_local_prefix: asking, npm_config_global: isGlobal } = process.env;
const isOwn =
  asking !== undefined && isGlobal !== "true" && realpathSync(asking) === realpathSync(root);
if (!isOwn && !isCompiled()) {
  if (existsSync(join(root, "node_modules/esbuild"))) await import("./build.ts");
  else {
    console.error(`Gofka has to be compiled first. Run "npm ci" in ${root}, then try again.`);
    process.exitCode = 1;
  }
}

/**
 * Checks whether dist/ is up to date. A project that links this folder runs the hook on every
 * install.
 */
function isCompiled(): boolean {
  const made = join(root, "dist/index.cjs");
  if (!existsSync(made)) return false;
  const sources = globSync(
    products.map(({ source }) => `${source}/**`),
    { cwd: root },
  );
  const all = [...sources, "package.json", "tools/build.ts", "console/bundle.ts"];
  const changedMs = Math.max(...all.map((path) => statSync(join(root, path)).mtimeMs));
  return changedMs < statSync(made).mtimeMs;
}
