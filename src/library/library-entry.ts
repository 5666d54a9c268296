// What `import` and `require` of the published package find first; `src/library/index.ts`, compiled, is what they get.
// Both get the same one, so `error instanceof StartRefused` holds in a program that does both.
//
// A bundler that takes this file into a program does not see what it loads. So a bundle runs wherever the
// package is installed, with all the files that its threads begin with.
//
// Runs on: main thread; in the published package.

import module from "node:module";
import { fileURLToPath } from "node:url";
import type * as index from "./index.ts";
import { whyTooOld } from "../base/node-version.ts";

type Library = typeof index;

// Bundlers that write CommonJS leave `import.meta` empty, and have a file name instead.
const own = import.meta.url === undefined ? __filename : fileURLToPath(import.meta.url);
// By name webpack would take it for its own.
const load = module.createRequire(own);

export const { Gofka, StartRefused } = library();

function library(): Library {
  const required = fileOfRequire();
  if (own !== required) return load(required) as Library;
  const problem = whyTooOld(process.versions.node);
  if (problem !== undefined) throw new Error(problem);
  return load("./library.cjs") as Library;
}

/** This same file, as `require("gofka")` finds it. */
function fileOfRequire(): string {
  try {
    return load.resolve("gofka");
  } catch (cause) {
    const message =
      "Gofka is part of a bundle here, and its threads run files that are not. Install the package where " +
      "the program runs, and keep it out of the bundle (esbuild: --external:gofka; webpack: externals; " +
      "Vite: ssr.external; Next.js: serverExternalPackages).";
    throw new Error(message, { cause });
  }
}
