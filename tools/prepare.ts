// npm runs this after `npm ci` here, which needs nothing more: the sources run as they are. It also does when
// another project installs this folder or a clone of it (`npm install ../gofka`, or a git address), and what
// that project gets has to be compiled.

import { existsSync, globSync, realpathSync, statSync } from "node:fs";
import { join } from "node:path";
import { products } from "./products.ts";

const root = join(import.meta.dirname, "..");

/** Where npm was told to install something, and whether that is for all of the machine. Yarn tells neither. */
const { npm_config_local_prefix: asking, npm_config_global: isGlobal } = process.env;
const isOwn =
  asking !== undefined && isGlobal !== "true" && realpathSync(asking) === realpathSync(root);
if (!isOwn && !isCompiled()) {
  if (existsSync(join(root, "node_modules/esbuild"))) await import("./build.ts");
  else {
    console.error(`Gofka has to be compiled first. Run "npm ci" in ${root}, then this again.`);
    process.exitCode = 1;
  }
}

/** A project that has this folder linked asks at each of its installs. */
function isCompiled(): boolean {
  const made = join(root, "dist/index.cjs");
  if (!existsSync(made)) return false;
  const sources = globSync(
    products.map(({ source }) => `${source}/**`),
    { cwd: root },
  );
  const all = [...sources, "package.json", "tools/build.ts"];
  const changedMs = Math.max(...all.map((path) => statSync(join(root, path)).mtimeMs));
  return changedMs < statSync(made).mtimeMs;
}
