// Password prompts on a real pseudo-terminal. Node can't create one, so Python does.

import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { join } from "node:path";
import { it } from "node:test";
import { Gofka } from "../../../src/library/index.ts";
import { runProgram } from "../../support/node-process.ts";

const main = join(import.meta.dirname, "../../../src/main.ts");

/** Types the password at each prompt, then prints everything that the terminal displayed. */
const typist = `
import os, pty, sys
pid, terminal = pty.fork()
if pid == 0:
    os.execv(sys.argv[1], sys.argv[1:])
shown, waits = b"", [b"alice: ", b"Confirm password: "]
while True:
    try:
        shown += os.read(terminal, 4096)
    except OSError:
        break
    if waits and waits[0] in shown:
        waits.pop(0)
        os.write(terminal, b"geheim\\r")
os.waitpid(pid, 0)
sys.stdout.write(shown.decode())
`;
const hasPython = process.platform !== "win32" && spawnSync("python3", ["--version"]).status === 0;

it("doesn't echo a typed password", { skip: !hasPython }, async (t) => {
  await using node = await Gofka.start();
  const env = { GOFKA_BOOTSTRAP_SERVER: node.bootstrapServers };
  const words = ["-c", typist, process.execPath, main, "users", "set", "alice"];
  const program = runProgram(t, words, { command: "python3", env });
  assert.equal((await program.ended()).code, 0, program.stderr);
  assert.match(program.stdout, /SCRAM-SHA-512/);
  assert.doesNotMatch(program.stdout, /geheim/);
});
