// Python programs written for a released version still find every name, argument, option and flag.

import { strict as assert } from "node:assert";
import { spawnSync } from "node:child_process";
import { join } from "node:path";
import { describe, it } from "node:test";
import { Gofka } from "../../src/library/index.ts";
import { runProgram } from "../support/node-process.ts";
import { lossesBetween } from "./offers.ts";
import { describePython } from "./python.ts";
import { recordedText, root } from "./recorded.ts";

const sources = join(root, "clients/python/src");
const isNewEnough = "import sys; sys.exit(sys.version_info < (3, 9))";
const skip = spawnSync("python3", ["-c", isNewEnough]).status !== 0 && "needs Python 3.9 or later";

for (const [version, text] of recordedText("python.jsonl")) {
  describe(`the Python client of ${version}`, { skip }, () => {
    it("is fully supported by the current client", () => {
      assert.deepEqual(lossesBetween(text, describePython(sources)), []);
    });
  });
}

it("a Python program written for the first version runs", { skip }, async (t) => {
  await using node = await Gofka.start({ logLevel: "silent" });
  const words = ["-B", join(import.meta.dirname, "program.py"), node.bootstrapServers];
  const program = runProgram(t, words, { command: "python3", env: { PYTHONPATH: sources } });
  const { code } = await program.ended();
  assert.deepEqual({ code, said: program.stdout + program.stderr }, { code: 0, said: "done\n" });
});
