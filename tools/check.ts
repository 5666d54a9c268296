// Runs the checks and tests.
//
//   npm test                   static checks, and all tests except the long ones
//   npm test -- PATH ...       the tests of a product (see products.ts), a folder or a file
//   npm test -- --changed      static checks, and the tests that your changes can break
//   npm run test:long          *.long.test.ts, the simulator and the fuzzer; takes the same arguments
//
// `--changed` compares the working tree with the point where it left the upstream branch, or main.
// `--list` prints the selection without running it.

import { spawnSync } from "node:child_process";
import { existsSync, readFileSync } from "node:fs";
import { join, posix } from "node:path";
import { parseArgs } from "node:util";
import { compileCache } from "../test/support/node-process.ts";
import { affectedFiles } from "./check/affected.ts";
import type { Step } from "./check/steps.ts";
import { runStage, secondsSince, stages } from "./check/steps.ts";
import { git } from "./git.ts";
import { products, repositoryFiles, within } from "./products.ts";

type Selection = {
  readonly hasStep: (step: Step) => boolean;
  readonly hasTest: (file: string) => boolean;
};

/** Folders of `test/` that start real processes. `npm test -- src` leaves them out. */
const endToEnd = /^test\/(?:(?:bench|cli|contract|node|release|released)\/|[^/]+$)/;

function changedFiles(): readonly string[] {
  const branch = git(".", "branch", "--show-current");
  const upstream = git(".", "for-each-ref", "--format=%(upstream)", `refs/heads/${branch}`);
  const base = git(".", "merge-base", "HEAD", upstream || "main");
  const edited = git(".", "diff", "-z", "--name-only", "--no-renames", base);
  return (edited + git(".", "ls-files", "-z", "--others", "--exclude-standard"))
    .split("\0")
    .filter(Boolean);
}

function byChanges(files: readonly string[]): Selection {
  const sources = new Map(files.map((file) => [file, readFileSync(file, "utf8")]));
  const affected = affectedFiles(sources, changedFiles());
  const isAffected = (place: string): boolean =>
    affected.values().some((path) => within(path, place));
  return {
    hasStep: ({ covers }) => covers?.some(isAffected) ?? true,
    // This one reads all pages, and much of the source.
    hasTest: (file) => affected.has(file) || file === "test/docs.test.ts",
  };
}

function byPaths(typed: readonly string[]): Selection {
  const paths = typed.map((path) => posix.normalize(path.replaceAll("\\", "/")).replace(/\/$/, ""));
  const missing = paths.find((path) => !existsSync(path));
  if (missing !== undefined) throw new Error(`"${missing}" doesn't exist in the repository`);
  const isIn = (file: string, path: string): boolean => {
    const product = products.find(({ folder }) => folder === path);
    return product === undefined
      ? within(file, path)
      : within(file, product.tests) && !endToEnd.test(file);
  };
  return {
    hasStep: ({ covers }) => paths.some((path) => covers !== undefined && within(covers[0]!, path)),
    hasTest: (file) => paths.some((path) => isIn(file, path)),
  };
}

function runTests(files: readonly string[]): number {
  const options = ["--test-reporter=spec", "--test-concurrency=2", "--test-timeout=300000"];
  // Each test file is a process that loads much of the source, so they share compiled code.
  const env = { ...compileCache, ...process.env };
  const words = ["--test", ...options, ...files];
  return spawnSync("node", words, { stdio: ["ignore", "inherit", "inherit"], env }).status ?? 1;
}

async function check(): Promise<number> {
  const flag = { type: "boolean", default: false } as const;
  const { values, positionals } = parseArgs({
    allowPositionals: true,
    options: { long: flag, changed: flag, list: flag },
  });
  if (values.changed && positionals.length > 0)
    throw new Error("give paths or --changed, not both");
  const files = repositoryFiles(".");
  let selection: Selection = { hasStep: () => true, hasTest: () => true };
  if (values.changed) selection = byChanges(files);
  else if (positionals.length > 0) selection = byPaths(positionals);

  const steps = stages.map((stage) =>
    stage.filter((step) => (step.isLong ?? false) === values.long && selection.hasStep(step)),
  );
  // The house rules are a step, and run as a test only when they're named.
  const tests = files
    .filter((file) => file.endsWith(".test.ts"))
    .filter((file) => file !== "test/tidy.test.ts" || positionals.includes(file))
    .filter((file) => file.endsWith(".long.test.ts") === values.long || positionals.includes(file))
    .filter(selection.hasTest);
  const names = [...steps.flat().map(({ name }) => name), ...tests];
  if (names.length === 0 && !values.changed)
    throw new Error(`no tests in ${positionals.join(", ")}`);
  if (values.list) {
    console.log(names.join("\n"));
    return 0;
  }

  const startMs = performance.now();
  for (const stage of steps) await runStage(stage);
  if (tests.length === 0) return 0;
  console.log(`${tests.length} test files, after ${secondsSince(startMs)}\n`);
  return runTests(tests);
}

process.chdir(join(import.meta.dirname, ".."));
try {
  process.exitCode = await check();
} catch (error) {
  console.error(`\n${(error as Error).message}`);
  process.exitCode = 1;
}
