// Every supported option appears on a help page.

import assert from "node:assert/strict";
import { describe, it } from "node:test";
import { startOptions, usage } from "../../src/cli/arguments.ts";
import { clusterOptionsOf, clusterUsage } from "../../src/cli/cluster/arguments.ts";
import { runCompat } from "../../src/cli/compat/command.ts";
import { tool } from "../../src/cli/compat/kafka-topics.ts";
import { secureOptions, secureUsage } from "../../src/cli/secure/arguments.ts";
import { gofka, testTerminal } from "./verbs/stage.ts";

function assertNamed(page: string, options: readonly string[]): void {
  const words = new Set(page.split(/[^\w.-]+/));
  assert.deepEqual(
    options.filter((option) => !words.has(option)),
    [],
  );
}

describe("help", () => {
  it("shows short names next to long ones", async () => {
    const { out } = await gofka("topics delete --help");
    assert.match(out, /\n {2}-b, --bootstrap-server HOST:PORT\s/);
    assert.match(out, /\n {2}-y, --yes\s/);
    assertNamed((await gofka("--help")).out, ["-h", "--help", "-v", "--version"]);
  });

  it("lists all options of start, cluster and secure", () => {
    assertNamed(usage, [...Object.keys(startOptions), "--hosts", "-h"]);
    assertNamed(clusterUsage, [...Object.keys(clusterOptionsOf("start")), "--hosts"]);
    assertNamed(secureUsage, Object.keys(secureOptions));
  });

  it("lists the options of a gofka compat tool", async () => {
    const { terminal, written } = testTerminal();
    assert.equal(await runCompat(["kafka-topics.sh", "--help"], terminal), 0);
    const names = ["bootstrap-server", ...Object.keys(tool.options)];
    assertNamed(
      written().out,
      names.map((name) => `--${name}`),
    );
  });

  it("quotes an unknown option as it was typed", async () => {
    const { err } = await gofka("acls list --hosts a");
    assert.equal(err, "gofka: unknown option --hosts; did you mean --host?\n");
  });
});
