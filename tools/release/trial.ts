// Smoke-tests the packages by installing each in an empty folder. Starts a node from the npm
// package, then produces and consumes with the Python client, from both its wheel and its sdist.

import { spawn } from "node:child_process";
import { once } from "node:events";
import { lstatSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { createInterface } from "node:readline";
import type { Packages } from "./packages.ts";
import { makePython } from "./packages.ts";
import { run } from "./run.ts";

const INSTALLED_BYTES_MAX = 30 * 1024 * 1024;
const START_WITHIN_MS = 30_000;

const sendAndRead = `
import sys
from gofka import Consumer, Producer, __version__

address, topic, version = sys.argv[1:]
assert __version__ == version, __version__
with Producer(bootstrap_servers=address) as producer:
    producer.send(topic, "hello").get(timeout=10)
with Consumer(topic, bootstrap_servers=address, auto_offset_reset="earliest") as consumer:
    assert next(iter(consumer)).value == b"hello"
`;

export async function tryPackages(packages: Packages, version: string, scratch: string) {
  const project = join(scratch, "project");
  mkdirSync(project);
  run("npm", ["install", "--no-audit", "--no-fund", packages.npm], { cwd: project });
  const bytes = sizeOf(join(project, "node_modules"));
  if (bytes > INSTALLED_BYTES_MAX) throw new Error(`the installed size is ${mebibytes(bytes)}`);
  const reported = run("npx", ["gofka", "--version"], { cwd: project }).trim();
  if (reported !== `gofka ${version}`)
    throw new Error(`the package reports the wrong version: ${reported}`);
  loadEntries(project, "gofka");
  const clientProject = join(scratch, "client-project");
  mkdirSync(clientProject);
  run("npm", ["install", "--no-audit", "--no-fund", packages.client], { cwd: clientProject });
  loadEntries(clientProject, "gofka-client");

  const node = spawn(
    process.execPath,
    ["node_modules/gofka/dist/main.js", "start", "--port=0", "--log-level=warn"],
    {
      cwd: project,
      stdio: ["ignore", "pipe", "inherit"],
    },
  );
  const over = once(node, "exit");
  const program = join(scratch, "send-and-read.py");
  writeFileSync(program, sendAndRead);
  try {
    const address = await addressOf(node.stdout);
    for (const [name, file] of Object.entries({ wheel: packages.wheel, sdist: packages.sdist })) {
      const python = makePython(join(scratch, name), [file]);
      run(python, [program, address, `from-${name}`, version], { cwd: scratch });
    }
  } finally {
    node.kill();
    await over;
  }
  return `the installed size is ${mebibytes(bytes)}`;
}

/**
 * Loads every export with `import` and `require`, to catch missing dependencies before users do.
 */
function loadEntries(project: string, packageName: string): void {
  const manifest = readFileSync(join(project, "node_modules", packageName, "package.json"), "utf8");
  const { exports } = JSON.parse(manifest) as {
    readonly exports: Readonly<Record<string, unknown>>;
  };
  const entries = Object.keys(exports).filter((name) => !name.endsWith(".json"));
  const names = JSON.stringify(entries.map((name) => packageName + name.slice(1)));
  const program = `${names}.forEach((name) => require(name)); Promise.all(${names}.map((name) => import(name)));`;
  run("node", ["--eval", program], { cwd: project });
}

/** Reads the node's address from its "ready at" line. */
async function addressOf(stdout: NodeJS.ReadableStream): Promise<string> {
  const lines = createInterface({ input: stdout });
  const signal = AbortSignal.timeout(START_WITHIN_MS);
  const [line] = (await once(lines, "line", { signal })) as [string];
  const address = / ready at (\S+)/.exec(line)?.[1];
  if (address === undefined) throw new Error(`the node did not start: ${line}`);
  return address;
}

function sizeOf(path: string): number {
  const { size } = lstatSync(path);
  if (!lstatSync(path).isDirectory()) return size;
  return readdirSync(path).reduce((sum, name) => sum + sizeOf(join(path, name)), size);
}

function mebibytes(bytes: number): string {
  return `${(bytes / 1024 / 1024).toFixed(1)} MiB`;
}
