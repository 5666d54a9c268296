// A temporary project with the package installed, built from the current sources.

import { strict as assert } from "node:assert";
import { spawnSync } from "node:child_process";
import {
  cpSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";

const root = join(import.meta.dirname, "../..");

export type Ran = { readonly status: number | null; readonly output: string };

/** Node's test runner refuses to run when it detects a parent runner. */
const env = { ...process.env, NODE_TEST_CONTEXT: undefined };

export class Project {
  readonly folder = mkdtempSync(join(tmpdir(), "gofka-project-"));

  constructor(name: "gofka" | "gofka-client" = "gofka") {
    const installed = join(this.folder, "node_modules", name);
    const [source, flags] = name === "gofka" ? [".", []] : ["clients/node", ["--client"]];
    const manifest = join(root, source, "package.json");
    cpSync(manifest, join(installed, "package.json"));
    const { dependencies = {} } = JSON.parse(readFileSync(manifest, "utf8"));
    for (const each of Object.keys(dependencies as object)) this.install(each, installed);
    const built = this.run(["tools/build.ts", ...flags, join(installed, "dist")], root);
    assert.equal(built.status, 0, built.output);
  }

  /** Installs another package from the repository's dependencies. */
  install(name: string, into = this.folder): void {
    const installed = join(into, "node_modules", name);
    mkdirSync(dirname(installed), { recursive: true });
    symlinkSync(join(root, "node_modules", name), installed);
  }

  run(words: readonly string[], cwd = this.folder, more: NodeJS.ProcessEnv = {}): Ran {
    const options = { cwd, env: { ...env, ...more }, encoding: "utf8" } as const;
    const { status, stdout, stderr } = spawnSync(process.execPath, words, options);
    return { status, output: stdout + stderr };
  }

  runFile(name: string, text: string): Ran {
    this.write(name, text);
    return this.run([name]);
  }

  write(name: string, text: string): void {
    writeFileSync(join(this.folder, name), text);
  }

  /** Type-checks these files with the strictest options that a user might have. */
  compile(files: readonly string[], options: Readonly<Record<string, unknown>>): Ran {
    const compilerOptions = {
      ...{ target: "es2022", lib: ["es2022"], types: [] },
      ...{ strict: true, noEmit: true, skipLibCheck: false },
      ...options,
    };
    const settings = `${files.join("-")}-${String(options["module"])}.json`;
    this.write(settings, JSON.stringify({ compilerOptions, files }));
    const { status, stdout } = spawnSync("tsc", ["-p", join(this.folder, settings)], {
      encoding: "utf8",
    });
    return { status, output: stdout };
  }

  remove(): void {
    rmSync(this.folder, { recursive: true, force: true });
  }
}
