// Runs the curl examples in docs/REST-API.md against a node. The comments in an example are its
// output, in which `…` stands for any text.

import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { promisify } from "node:util";
import { CLUSTER, startWithApi } from "../http/node-api.ts";

const manual = readFileSync(new URL("../../docs/REST-API.md", import.meta.url), "utf8");
const escaped = (text: string): string => text.replaceAll(/[\\^$.*+?()[\]{}|]/g, String.raw`\$&`);

test("the manual's examples print what it shows", async () => {
  await using served = await startWithApi();
  const API = new URL(served.node.consoleUrl!).origin;
  const env = { PATH: process.env.PATH, API, CLUSTER: API + CLUSTER };
  const scripts = [...manual.matchAll(/^```sh\n([^]*?)^```/gm)].map(([, script]) => script!);
  assert.ok(scripts.length > 0);
  for (const script of scripts) {
    const { stdout } = await promisify(execFile)("sh", ["-ec", script], { env });
    const lines = [...script.matchAll(/^# (.*)$/gm)].map(([, line]) =>
      escaped(line!).replaceAll("…", ".*"),
    );
    assert.match(stdout.trim(), new RegExp(`^${lines.join("\r\n")}$`), script + stdout);
  }
});
