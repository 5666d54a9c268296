// A service may run as an unknown user without HOME, as with systemd's DynamicUser or a container
// with a numeric user.

import { strict as assert } from "node:assert";
import { join } from "node:path";
import { it } from "node:test";
import { runProgram } from "../support/node-process.ts";

const main = join(import.meta.dirname, "../../src/main.ts");
const UNKNOWN_USER = 54_321;
const isRoot = process.getuid?.() === 0;

it("runs as a user without a name or home directory", { skip: !isRoot }, async (t) => {
  const without = 'unset HOME XDG_CACHE_HOME NODE_COMPILE_CACHE; exec "$0" "$@"';
  const words = ["-c", without, process.execPath, main, "--version"];
  const program = runProgram(t, words, { command: "/bin/sh", uid: UNKNOWN_USER });
  assert.deepEqual(await program.ended(), { code: 0, signal: null });
  assert.match(program.stdout, /^gofka \d/, program.stderr);
});
