// Runs docs/examples in a fresh project, set up as a user would: `npm init`, then the packed
// package and the test runners from npm. Part of `npm run test:long`.
//
//   node test/foreign/test-runners.ts

import { execFileSync, spawnSync } from "node:child_process";
import { cpSync, mkdtempSync, readdirSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

const root = join(import.meta.dirname, "../..");
const runners = [
  { example: "node-test.test.mjs", command: "node --test" },
  { example: "vitest.test.mjs", command: "vitest run" },
  { example: "jest.test.js", command: "jest" },
];

const folder = mkdtempSync(join(tmpdir(), "gofka-runners-"));
const cwd = join(folder, "project");
cpSync(join(root, "docs/examples"), cwd, { recursive: true });
const npm = (words: readonly string[], inFolder = cwd): string =>
  execFileSync("npm", words, { cwd: inFolder, encoding: "utf8", stdio: "pipe" });
npm(["pack", "--pack-destination", folder], root);
const packed = readdirSync(folder).find((name) => name.endsWith(".tgz"))!;

npm(["init", "--yes"]);
const packages = [join(folder, packed), "kafkajs@2", "vitest@5", "jest@30"];
npm(["install", "--prefer-offline", "--no-audit", "--no-fund", ...packages]);

for (const { example, command } of runners) {
  npm(["pkg", "set", `scripts.test=${command} ${example}`]);
  const { status, stdout, stderr } = spawnSync("npm", ["test"], { cwd, encoding: "utf8" });
  console.log(`${status === 0 ? "ok  " : "FAIL"}  ${command}`);
  if (status === 0) continue;
  console.log(stdout + stderr);
  process.exitCode = 1;
}
rmSync(folder, { recursive: true });
