import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { chmodSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { TestContext } from "node:test";
import { after, before, describe, it } from "node:test";
import { Gofka } from "../../../src/library/index.ts";
import { runProgram } from "../../support/node-process.ts";
import { scratchDirectory } from "../../support/scratch.ts";
import { gofkaAt } from "./stage.ts";

const main = join(import.meta.dirname, "../../../src/main.ts");

describe("gofka completion", () => {
  let node: Gofka;
  let run: ReturnType<typeof gofkaAt>;
  const offered = async (line: string) =>
    (await run(`__complete ${line}`)).out.split("\n").filter((each) => each !== "");
  before(async () => {
    node = await Gofka.start();
    run = gofkaAt(node.bootstrapServers);
    await run("topics create orders payments");
    await run("groups reset $(reboot) --to-latest --topic orders --yes");
    await run("groups reset billing --to-latest --topic orders --yes");
  });
  after(async () => await node.stop());

  it("completes commands, options, values and topic names", async () => {
    assert.deepEqual(await offered("top"), ["topics"]);
    assert.deepEqual(await offered("topics de"), ["describe", "delete"]);
    assert.deepEqual(await offered("cluster st"), ["start", "stop", "status"]);
    assert.deepEqual(await offered("topics list --in"), ["--internal"]);
    assert.deepEqual(await offered("topics list --format j"), ["json"]);
    assert.deepEqual(await offered("topics describe o"), ["orders"]);
    assert.deepEqual(await offered("topics list --command-config x"), [":files"]);
  });

  it("completes the options of start, secure and cluster", async () => {
    assert.deepEqual(await offered("start --da"), ["--data-dir"]);
    assert.deepEqual(await offered("start --log-level w"), ["warn"]);
    assert.deepEqual(await offered("start --data-dir x"), [":files"]);
    assert.deepEqual(await offered("start serv"), [":files"]);
    assert.deepEqual(await offered("secure --vo"), ["--voters"]);
    assert.deepEqual(await offered("cluster start --no"), ["--nodes"]);
    assert.deepEqual(await offered("cluster stop --"), ["--dir", "--help"]);
  });

  it("omits names that a shell would execute", async () => {
    assert.equal(JSON.parse((await run("groups list --format json")).out).length, 2);
    assert.deepEqual(await offered("groups describe ''"), ["billing"]);
  });

  it("offers no names if the cluster is unreachable", async () => {
    await using gone = await Gofka.start();
    await gone.stop();
    assert.deepEqual(await offered(`topics describe -b ${gone.bootstrapServers} o`), []);
  });

  it("completes values after an equals sign", async () => {
    assert.deepEqual(await offered("topics list --format=j"), ["--format=json"]);
    assert.deepEqual(await offered("topics list --command-config=x"), [":files"]);
    assert.deepEqual(await offered("topics list --internal=x"), []);
  });

  /** Runs a script in a real shell with `gofka` on its PATH, and returns the output. */
  const shellSays = async (t: TestContext, shell: string, script: string): Promise<string> => {
    const folder = scratchDirectory(t);
    const command = join(folder, "gofka");
    writeFileSync(command, `#!/bin/sh\nexec "${process.execPath}" "${main}" "$@"\n`);
    chmodSync(command, 0o755);
    const env = {
      GOFKA_BOOTSTRAP_SERVER: "nowhere",
      PATH: `${folder}:${process.env["PATH"]}`,
      HOME: folder,
      NODE: node.bootstrapServers,
    };
    const program = runProgram(t, ["-c", script], { command: shell, env });
    assert.equal((await program.ended()).code, 0, program.stderr);
    return program.stdout;
  };
  const lacks = (shell: string) =>
    spawnSync(shell, ["-c", "true"]).status !== 0 && `${shell} is not installed`;

  it("works in bash, which splits words at colons", { skip: lacks("bash") }, async (t) => {
    const script = `source <(gofka completion bash)
      tab() {
        COMP_LINE="$1"; COMP_POINT=\${#1}; shift
        COMP_WORDS=("$@"); COMP_CWORD=$(($# - 1)); _gofka; printf '%s;' "\${COMPREPLY[@]}"
      }
      tab "gofka topics de" gofka topics de
      tab "gofka topics list --format=" gofka topics list --format =
      tab "gofka topics list --format=j" gofka topics list --format = j
      tab "gofka topics describe -b $NODE " gofka topics describe -b "\${NODE%:*}" : "\${NODE#*:}" ""`;
    const said = "describe;delete;text;wide;json;yaml;csv;json;orders;payments;";
    assert.equal(await shellSays(t, "bash", script), said);
  });

  it("works in an interactive zsh", { skip: lacks("zsh") }, async (t) => {
    const script = String.raw`zmodload zsh/zpty
      zpty shell "zsh -f -i"
      zpty -w shell 'PS1=; autoload -Uz compinit; compinit -u; source <(gofka completion zsh)'
      zpty -w shell 'told() { print -rn -- "<<$BUFFER>>"; BUFFER= }; zle -N told; bindkey "^T" told'
      zpty -w shell 'print REA''DY'
      zpty -r shell heard '*READY*'
      for line in "gofka topics desc" "gofka topics list --format=j" "gofka topics describe -b $NODE o"; do
        zpty -w -n shell "$line"$'\t\x14'
        zpty -r shell heard '*<<*>>*'
        print -r -- "\${\${heard##*<<}%%>>*}"
      done
      zpty -d shell`.replaceAll("\\$", "$");
    const lines = (await shellSays(t, "zsh", script)).trimEnd().split("\n");
    assert.deepEqual(
      lines.map((line) => line.trimEnd()),
      [
        "gofka topics describe",
        "gofka topics list --format=json",
        `gofka topics describe -b ${node.bootstrapServers} orders`,
      ],
    );
  });

  it("works in fish", { skip: lacks("fish") }, async (t) => {
    const script = `gofka completion fish | source
      complete -C "gofka topics de"
      complete -C "gofka topics list --format=j"
      complete -C "gofka topics describe -b $NODE o"`;
    const said = await shellSays(t, "fish", script);
    assert.deepEqual(said.trimEnd().split("\n").toSorted(), [
      "--format=json",
      "delete",
      "describe",
      "orders",
    ]);
  });

  it("supports bash, zsh and fish only", async () => {
    for (const shell of ["bash", "zsh", "fish"]) {
      assert.match((await run(`completion ${shell}`)).out, /gofka __complete/);
    }
    assert.equal((await run("completion tcsh")).code, 2);
  });
});
