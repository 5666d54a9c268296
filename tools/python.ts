// Runs a Python module in clients/python with the test dependencies installed:
//
//   node tools/python.ts pytest tests/unit
//   node tools/python.ts mypy
//
// The first run installs clients/python/tests/requirements.txt into a virtual environment in the
// user's cache folder. There is one environment per interpreter and version of that file.

import { spawnSync } from "node:child_process";
import { createHash } from "node:crypto";
import { existsSync, mkdirSync, readFileSync, renameSync, rmSync } from "node:fs";
import { homedir } from "node:os";
import { join } from "node:path";

export const pythonClient = join(import.meta.dirname, "../clients/python");
const requirements = join(pythonClient, "tests/requirements.txt");

const minorVersions = [14, 13, 12, 11, 10, 9];
const names = ["python3", "python", ...minorVersions.map((minor) => `python3.${minor}`)];
const probe = `
import sys
if sys.version_info < (3, 9): sys.exit(1)
print(sys.executable, sys.version)`;

type Python = { readonly command: string; readonly identity: string };

/** Yields every Python 3.9 or later on the PATH. */
function* pythons(): Generator<Python> {
  for (const command of names) {
    const { status, stdout } = spawnSync(command, ["-c", probe], { encoding: "utf8" });
    if (status === 0) yield { command, identity: stdout };
  }
}

/** Returns the command for Python 3.9 or later, or undefined if it isn't installed. */
export function findPython(): string | undefined {
  return pythons().next().value?.command;
}

function must(command: string, words: readonly string[]): void {
  const { status, stdout, stderr, error } = spawnSync(command, words, {
    encoding: "utf8",
    stdio: ["ignore", "pipe", "pipe"],
  });
  if (status === 0) return;
  throw new Error(`${command} ${words.join(" ")} failed\n${error ?? `${stdout}${stderr}`}`);
}

function install(python: Python, folder: string, pythonIn: (folder: string) => string): void {
  // Install elsewhere and rename, so `folder` is always complete, even after interrupted or
  // concurrent runs.
  const unfinished = `${folder}.${process.pid}`;
  try {
    must(python.command, ["-m", "venv", unfinished]);
    must(pythonIn(unfinished), [
      ...["-m", "pip", "install", "--quiet", "--no-input", "--disable-pip-version-check"],
      ...["--requirement", requirements],
    ]);
    renameSync(unfinished, folder);
  } catch (error) {
    if (!existsSync(pythonIn(folder))) throw error;
  } finally {
    rmSync(unfinished, { recursive: true, force: true });
  }
}

/**
 * Returns the first Python that can create a virtual environment, or undefined if Python isn't
 * installed.
 */
function pythonWithVenv(): Python | undefined {
  let without: string | undefined;
  for (const python of pythons()) {
    if (spawnSync(python.command, ["-c", "import venv, ensurepip"]).status === 0) return python;
    without ??= python.command;
  }
  if (without === undefined) return undefined;
  throw new Error(
    `${without} can't make a virtual environment: install its venv module ` +
      "(Debian and Ubuntu: apt-get install python3-venv)",
  );
}

/**
 * Returns the virtual environment's Python, creating it if needed, or undefined if Python isn't
 * installed.
 */
export function pythonForTests(): string | undefined {
  const python = pythonWithVenv();
  if (python === undefined) return undefined;
  const state = createHash("sha256").update(python.identity).update(readFileSync(requirements));
  const cache = join(process.env["XDG_CACHE_HOME"] || join(homedir(), ".cache"), "gofka");
  const folder = join(cache, `python-${state.digest("hex").slice(0, 16)}`);
  const pythonIn = (environment: string): string =>
    join(environment, process.platform === "win32" ? "Scripts/python.exe" : "bin/python");
  if (!existsSync(pythonIn(folder))) {
    mkdirSync(cache, { recursive: true });
    rmSync(folder, { recursive: true, force: true });
    install(python, folder, pythonIn);
  }
  return pythonIn(folder);
}

if (import.meta.main) {
  const python = pythonForTests();
  if (python === undefined) {
    console.log("skip  the Python client: Python 3.9 or later not found");
  } else {
    const { status } = spawnSync(python, ["-m", ...process.argv.slice(2)], {
      cwd: pythonClient,
      stdio: ["ignore", "inherit", "inherit"],
    });
    process.exitCode = status ?? 1;
  }
}
