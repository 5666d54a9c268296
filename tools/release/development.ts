// Version numbers for builds between releases. npm and pip treat files with the same version as the
// same package, so each commit gets its own.

import { cpSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { git, workingFiles } from "../git.ts";
import { currentVersion, setVersion } from "./places.ts";

/**
 * After 0.1.0, commit number 812 is `0.1.1-dev.812.g1a2b3c4d`: newer than the last release, and older than the next.
 * Uncommitted changes add the time.
 */
export function developmentVersion(root: string, nowMs = Date.now()): string {
  const next = currentVersion(root).replace(/\d+$/, (patch) => String(Number(patch) + 1));
  const count = git(root, "rev-list", "--count", "HEAD");
  const commit = git(root, "rev-parse", "--short=8", "HEAD");
  const changed = git(root, "status", "--porcelain") === "" ? "" : `.t${Math.floor(nowMs / 1000)}`;
  return `${next}-dev.${count}.g${commit}${changed}`;
}

/** Copies the repository's files to `copy` and prepares them for packing. */
export function copyWithVersion(root: string, copy: string, version: string): void {
  for (const file of workingFiles(root)) cpSync(join(root, file), join(copy, file));
  symlinkSync(join(root, "node_modules"), join(copy, "node_modules"), "junction");
  setVersion(copy, currentVersion(root), version);
  // npm warns about this script when it installs a tarball. Only installs from a clone need it.
  const manifest = join(copy, "package.json");
  writeFileSync(manifest, readFileSync(manifest, "utf8").replace(/^ *"prepare":.*\n/m, ""));
  // pip needs PEP 440. `__version__` stays as it is: brokers reject a client version that has a plus sign.
  const project = join(copy, "clients/python/pyproject.toml");
  const forPip = version.replace(/-dev\.(\d+)\./, ".dev$1+");
  writeFileSync(project, readFileSync(project, "utf8").replace(version, forPip));
}
