// Makes a release:
//
//   npm run release -- 0.2.0      sets the version, closes the changelog's section, builds the npm package, wheel and
//                                 sdist into release/, and tries each in an empty folder
//   npm run release -- --publish  gives what lies there to npm and PyPI, for those who have the rights;
//                                 with --dry-run it only checks that they would take it
//
// When anything fails, the files are as they were.

import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { parseArgs } from "node:util";
import { closeSection } from "./release/changelog.ts";
import { buildPackages, makePython, packagesIn } from "./release/packages.ts";
import { currentVersion, places, setVersion, versionProblem } from "./release/places.ts";
import { run } from "./release/run.ts";
import { tryPackages } from "./release/trial.ts";

const root = join(import.meta.dirname, "..");
const folder = join(root, "release");
const usage = "npm run release -- VERSION | --publish [--dry-run]";

async function release(next: string, scratch: string): Promise<void> {
  const current = currentVersion(root);
  const problem = versionProblem(next, current);
  if (problem !== undefined) throw new Error(problem);
  if (run("git", ["status", "--porcelain"], { cwd: root }) !== "") {
    throw new Error("there are changes that are not committed");
  }
  const changelog = join(root, "CHANGELOG.md");
  const day = new Date().toISOString().slice(0, 10);
  const closed = closeSection(readFileSync(changelog, "utf8"), next, day);
  if (closed === undefined) throw new Error('CHANGELOG.md has nothing under "Unreleased"');
  try {
    setVersion(root, current, next);
    writeFileSync(changelog, closed);
    const packages = buildPackages(root, folder, scratch);
    const size = await tryPackages(packages, next, scratch);
    console.log(`\n${next} works from empty folders; ${size}. Next:
  git commit -am "release: ${next}" && git tag v${next}
  npm run release -- --publish`);
  } catch (error) {
    const changed = new Set(["CHANGELOG.md", ...places.map(({ file }) => file)]);
    run("git", ["checkout", "--", ...changed], { cwd: root });
    throw error;
  }
}

function publish(isDry: boolean, scratch: string): void {
  const { npm, client, wheel, sdist } = packagesIn(folder);
  const twine = makePython(join(scratch, "twine"), ["twine"]);
  run(twine, ["-m", "twine", "check", "--strict", wheel, sdist], { cwd: root, shown: true });
  for (const file of [npm, client]) {
    run("npm", ["publish", file, ...(isDry ? ["--dry-run"] : [])], { cwd: root, shown: true });
  }
  if (!isDry) run(twine, ["-m", "twine", "upload", wheel, sdist], { cwd: root, shown: true });
}

const scratch = mkdtempSync(join(tmpdir(), "gofka-release-"));
try {
  const { values, positionals } = parseArgs({
    allowPositionals: true,
    options: { publish: { type: "boolean" }, "dry-run": { type: "boolean" } },
  });
  const [version, ...more] = positionals;
  if (values.publish === true && version === undefined)
    publish(values["dry-run"] === true, scratch);
  else if (version === undefined || more.length > 0 || values.publish === true) {
    throw new Error(`usage: ${usage}`);
  } else await release(version, scratch);
} catch (error) {
  console.error(`release: ${(error as Error).message}`);
  process.exitCode = 1;
} finally {
  rmSync(scratch, { recursive: true, force: true });
}
