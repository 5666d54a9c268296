// Builds the published packages: the npm tarballs, and the Python client's wheel and sdist.

import { globSync, mkdirSync, rmSync } from "node:fs";
import { join } from "node:path";
import { findPython } from "../python.ts";
import { run } from "./run.ts";

export type Packages = {
  readonly npm: string;
  readonly client: string;
  readonly wheel: string;
  readonly sdist: string;
};

/**
 * Creates a virtual environment in `folder` with these packages. Returns the path of its Python.
 */
export function makePython(folder: string, packages: readonly string[]): string {
  const python = findPython();
  if (python === undefined) throw new Error("Python 3.9 or later not found on the PATH");
  run(python, ["-m", "venv", folder], { cwd: "." });
  const own = join(folder, process.platform === "win32" ? "Scripts/python.exe" : "bin/python");
  const quiet = ["--quiet", "--no-input", "--disable-pip-version-check"];
  run(own, ["-m", "pip", "install", ...quiet, ...packages], { cwd: folder });
  return own;
}

/** Returns the absolute paths of the packages in a folder. */
export function packagesIn(folder: string): Packages {
  const one = (pattern: string): string => {
    const found = globSync(pattern, { cwd: folder });
    if (found.length !== 1) throw new Error(`${found.length} files in ${folder} match ${pattern}`);
    return join(folder, found[0]!);
  };
  return {
    npm: one("*.tgz"),
    client: one("client/*.tgz"),
    wheel: one("*.whl"),
    sdist: one("*.tar.gz"),
  };
}

/** Empties the folder first. The client gets a subfolder, so `gofka-*.tgz` matches one file. */
export function buildNpmPackages(root: string, folder: string): void {
  const clientFolder = join(folder, "client");
  rmSync(folder, { recursive: true, force: true });
  mkdirSync(clientFolder, { recursive: true });
  run("npm", ["pack", "--pack-destination", folder], { cwd: root });
  run("npm", ["pack", "-w", "clients/node", "--pack-destination", clientFolder], { cwd: root });
}

export function buildPackages(root: string, folder: string, scratch: string): Packages {
  buildNpmPackages(root, folder);
  const python = makePython(join(scratch, "build"), ["build"]);
  run(python, ["-m", "build", "--outdir", folder, join(root, "clients/python")], { cwd: scratch });
  return packagesIn(folder);
}
