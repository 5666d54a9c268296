// `npm run coverage`: reports the share of each product's lines that the tests run. Fails if a test
// fails, or if a product is below `minimumPercent`.
//
// Every process and worker thread records what it ran when it exits, unless it's killed. Node's test
// runner adds that up (coverage-sum.ts). Files that no test loads count as uncovered.

import { spawnSync } from "node:child_process";
import { chmodSync, mkdirSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { stripTypeScriptTypes } from "node:module";
import { tmpdir } from "node:os";
import { join, relative } from "node:path";
import type { FileLines } from "./coverage-reporter.ts";
import { products, repositoryFiles, within } from "./products.ts";
import { pythonClient, pythonForTests } from "./python.ts";

const minimumPercent = 70;
/** The console runs in a browser, where Node can't measure it. */
const measured = products.filter(({ folder }) => folder !== "console");
const root = join(import.meta.dirname, "..");
const scratch = mkdtempSync(join(tmpdir(), "gofka-coverage-"));

function run(command: string, words: readonly string[], cwd: string, env = {}): boolean {
  const { status } = spawnSync(command, words, {
    cwd,
    env: { ...process.env, ...env },
    stdio: ["ignore", "inherit", "inherit"],
  });
  return status === 0;
}

/** Checks whether a source file contains anything besides types and comments. */
function hasCode(source: string): boolean {
  const comments = /\/\*[^]*?\*\/|\/\/.*/g;
  return stripTypeScriptTypes(source).replace(comments, "").trim() !== "";
}

function unloaded(loaded: readonly FileLines[]): FileLines[] {
  const known = new Set(loaded.map(({ path }) => path));
  return repositoryFiles(root)
    .filter((path) => measured.some(({ source }) => within(path, source)))
    .map((path) => join(root, path))
    .filter((path) => !known.has(path))
    .map((path) => ({ path, source: readFileSync(path, "utf8") }))
    .filter(({ source }) => hasCode(source))
    .map(({ path, source }) => ({ path, lines: source.split("\n").length, run: 0 }));
}

/** These tests run the same code for many seeds, which takes minutes. */
const manySeeds = /^simulator\/test\/(?:cluster-world|world|zoo)\./;
/** Short simulations that run instead. */
const fewSeeds = [
  ["simulator/src/main.ts", "--seeds", "5"],
  ["simulator/src/main.ts", "--cluster", "--seeds", "1"],
];
/** These tests read or build the repository, and run almost none of its source. */
const readers = /^test\/(?:bench\/|[^/]+$)/;

function coverNode(): { readonly passed: boolean; readonly files: readonly FileLines[] } {
  const written = join(scratch, "written");
  // Some tests run a node as another user, and Node complains on stderr if it can't write here.
  mkdirSync(written);
  chmodSync(scratch, 0o711);
  chmodSync(written, 0o1733);
  const passes = (words: readonly string[], what: string): boolean => {
    const startedMs = performance.now();
    // V8 doesn't count all functions that are loaded from a compile cache.
    const env = { NODE_V8_COVERAGE: written, NODE_DISABLE_COMPILE_CACHE: "1" };
    const passed = run("node", words, root, env);
    const seconds = ((performance.now() - startedMs) / 1000).toFixed(0);
    console.log(`${passed ? "passed" : "FAILED"} in ${seconds} s: ${what}`);
    return passed;
  };
  const tests = repositoryFiles(root).filter(
    (path) => path.endsWith(".test.ts") && !manySeeds.test(path) && !readers.test(path),
  );
  const folders = Map.groupBy(tests, (path) => path.split("/", 2).join("/"));
  const options = ["--test-concurrency=2", "--test-timeout=900000", "--test-reporter=dot"];
  const results = [
    ...fewSeeds.map((words) => passes(words, words.join(" "))),
    ...[...folders].map(([folder, files]) =>
      passes(["--test", ...options, ...files], `${files.length} test files of ${folder}`),
    ),
  ];
  const sum = join(scratch, "node.json");
  run(
    "node",
    [
      ...["--test", "--experimental-test-coverage"],
      ...measured.map(({ source }) => `--test-coverage-include=${source}/**`),
      ...["--test-reporter=./tools/coverage-reporter.ts", `--test-reporter-destination=${sum}`],
      "tools/coverage-sum.ts",
    ],
    root,
    { GOFKA_COVERAGE: written },
  );
  const loaded = JSON.parse(readFileSync(sum, "utf8")) as FileLines[];
  return { passed: results.every((passed) => passed), files: [...loaded, ...unloaded(loaded)] };
}

type PythonReport = {
  readonly files: Readonly<
    Record<
      string,
      { readonly summary: { readonly num_statements: number; readonly covered_lines: number } }
    >
  >;
};

function coverPython(python: string): ReturnType<typeof coverNode> {
  const env = { COVERAGE_FILE: join(scratch, "python") };
  const found = join(scratch, "python.json");
  const coverage = (...words: readonly string[]): boolean =>
    run(python, ["-m", "coverage", ...words], pythonClient, env);
  const passed = coverage("run", "-m", "pytest");
  if (!coverage("combine", "--quiet") || !coverage("json", "--quiet", "-o", found)) {
    throw new Error("coverage.py wrote no report");
  }
  const { files } = JSON.parse(readFileSync(found, "utf8")) as PythonReport;
  return {
    passed,
    files: Object.entries(files).map(([path, { summary }]) => ({
      path: join(pythonClient, path),
      lines: summary.num_statements,
      run: summary.covered_lines,
    })),
  };
}

const percent = (files: readonly FileLines[]): number => {
  const sum = (field: "lines" | "run"): number =>
    files.reduce((total, file) => total + file[field], 0);
  return (100 * sum("run")) / Math.max(1, sum("lines"));
};

/** Prints the coverage of each folder directly under `top`, and returns the total. */
function report(top: string, files: readonly FileLines[]): number {
  const folders = Map.groupBy(files, ({ path }) => {
    const [first, ...rest] = relative(join(root, top), path).split(/[/\\]/);
    return rest.length === 0 ? `${top}/*` : `${top}/${first}`;
  });
  const line = (name: string, of: readonly FileLines[]): void =>
    console.log(`${percent(of).toFixed(1).padStart(5)} %  ${name}`);
  console.log();
  for (const [folder, of] of [...folders].toSorted(([a], [b]) => (a < b ? -1 : 1)))
    line(folder, of);
  line(`${top}, total`, files);
  return percent(files);
}

try {
  const node = coverNode();
  const python = pythonForTests();
  const client = python === undefined ? undefined : coverPython(python);
  const totals = measured.map(({ source }) =>
    report(
      source,
      node.files.filter(({ path }) => within(relative(root, path).replaceAll("\\", "/"), source)),
    ),
  );
  if (client === undefined) console.log("skip  the Python client: Python not found");
  else totals.push(report("clients/python/src/gofka", client.files));
  if (!node.passed || client?.passed === false) {
    console.log("\nsome tests failed, see above");
    process.exitCode = 1;
  }
  if (totals.some((total) => total < minimumPercent)) {
    console.log(`\ncoverage is below ${minimumPercent} %`);
    process.exitCode = 1;
  }
} finally {
  rmSync(scratch, { recursive: true, force: true });
}
