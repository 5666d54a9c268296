// If stdout can't be written, the exit code reports it and no stack trace is printed.

import { strict as assert } from "node:assert";
import { join } from "node:path";
import { describe, it } from "node:test";
import { runProgram } from "../support/node-process.ts";

const main = join(import.meta.dirname, "../../src/main.ts");

describe("a command with unwritable output", { skip: process.platform !== "linux" }, () => {
  for (const words of [
    ...[["--version"], ["--help"], ["cluster", "--help"], ["wire", "--help"]],
    ["start", "--check", "--port", "0"],
  ]) {
    it(`fails without a stack trace: gofka ${words.join(" ")}`, async (t) => {
      const full = ["-c", 'exec "$0" "$@" >/dev/full', process.execPath, main, ...words];
      const program = runProgram(t, full, { command: "/bin/sh" });
      assert.deepEqual(await program.ended(), { code: 1, signal: null });
      assert.doesNotMatch(program.stderr, /^ +at /m);
    });
  }

  for (const words of ["--help", "completion bash"]) {
    it(`exits quietly when the pipe is closed: gofka ${words}`, async (t) => {
      const line = `"$0" "$1" ${words} | true; echo "\${PIPESTATUS[0]}"`;
      const program = runProgram(t, ["-c", line, process.execPath, main], { command: "bash" });
      assert.equal((await program.ended()).code, 0);
      assert.deepEqual([program.stdout, program.stderr], ["0\n", ""]);
    });
  }
});
