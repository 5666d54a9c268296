// The published package's entry point for both `import` and `require`. Both load the same compiled
// copy of `src/library/index.ts`, so `error instanceof StartRefused` works in a program that mixes
// them.
//
// Bundlers can't see what this file loads. A bundle therefore works wherever the package is
// installed, along with the entry files of its threads.
//
// Runs on: main thread, in the published package only.

import module from "node:module";
import { fileURLToPath } from "node:url";
import type * as index from "./index.ts";
import { nodeVersionProblem } from "../base/node-version.ts";

type Library = typeof index;

// Bundlers that emit CommonJS leave `import.meta` empty and provide `__filename` instead.
const own = import.meta.url === undefined ? __filename : fileURLToPath(import.meta.url);
// With a named import of `createRequire`, webpack would replace it with its own version.
const load = module.createRequire(own);

export const { Gofka, StartRefused } = library();

function library(): Library {
  const required = fileOfRequire();
  if (own !== required) return load(required) as Library;
  const problem = nodeVersionProblem(process.versions.node);
  if (problem !== undefined) throw new Error(problem);
  return load("./library.cjs") as Library;
}

/** Returns the path that `require("gofka")` resolves to. */
function fileOfRequire(): string {
  try {
    return load.resolve("gofka");
  } catch (cause) {
    const message =
      "Gofka has been bundled, but its threads need files outside the bundle. Install the package where " +
      "the program runs, and keep it out of the bundle (esbuild: --external:gofka; webpack: externals; " +
      "Vite: ssr.external; Next.js: serverExternalPackages).";
    throw new Error(message, { cause });
  }
}
