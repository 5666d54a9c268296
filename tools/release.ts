// Creates a release:
//
//   npm run release -- 0.2.0      sets the version, updates the changelog, builds the npm packages, wheel
//                                 and sdist into release/, and tests each in an empty folder
//   npm run release -- --publish  uploads release/ to npm and PyPI (requires publishing rights);
//                                 with --dry-run, only checks the packages
//
// If a step fails, the edited files are restored.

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
    throw new Error("the working tree has uncommitted changes");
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
    console.log(`\n${next} passed the install tests; ${size}. Next:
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
