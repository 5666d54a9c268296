import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { globSync, mkdtempSync, rmSync, truncateSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { TestContext } from "node:test";
import { describe, it } from "node:test";

const program = join(import.meta.dirname, "kept-code-program.ts");
const script = `
  const { basename } = require("node:path");
  exports.greet = (whom) => basename(__dirname) + ", " + basename(__filename) + ": hello " + whom;
`;

type Ran = { readonly said: string; readonly isNew: boolean };

function place(t: TestContext) {
  const folder = mkdtempSync(join(tmpdir(), "kept-code-"));
  t.after(() => rmSync(folder, { recursive: true, force: true }));
  writeFileSync(join(folder, "script.cjs"), script);
  const cache = join(folder, "cache");
  const run = (environment: NodeJS.ProcessEnv = { NODE_COMPILE_CACHE: cache }): Ran => {
    const env = { ...process.env, NODE_COMPILE_CACHE: undefined, ...environment };
    const words = [program, folder, "script.cjs"];
    return JSON.parse(execFileSync(process.execPath, words, { env, encoding: "utf8" })) as Ran;
  };
  const kept = (): readonly string[] =>
    globSync("*/script.cjs.compiled*", { cwd: cache }).map((file) => join(cache, file));
  return { run, kept, said: `${folder.slice(tmpdir().length + 1)}, script.cjs: hello Ada` };
}

describe("the code cache", () => {
  it("stores the code that a script compiled during its first start", (t) => {
    const { run, kept, said } = place(t);
    assert.deepEqual(run(), { said, isNew: true });
    assert.equal(kept().length, 1);
    assert.deepEqual(run(), { said, isNew: false }, "V8 accepted the cached code");
  });

  it("is rebuilt if V8 rejects it", (t) => {
    const { run, kept, said } = place(t);
    run();
    truncateSync(kept()[0]!, 100);
    assert.deepEqual(run(), { said, isNew: true });
    assert.deepEqual(run(), { said, isNew: false });
  });

  it("isn't written if Node's compile cache is off", (t) => {
    const { run, kept, said } = place(t);
    assert.deepEqual(run({}), { said, isNew: false });
    assert.deepEqual(kept(), []);
  });
});
