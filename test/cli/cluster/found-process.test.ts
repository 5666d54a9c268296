// How `gofka cluster status` sees a node on a system without `ps`, such as Windows.

import assert from "node:assert/strict";
import { it } from "node:test";
import { findProcess } from "../../../src/cli/cluster/node-process.ts";
import { dataOf } from "../../../src/cli/cluster/plan.ts";
import { lockDirectory } from "../../../src/storage/directory-lock/directory-lock.ts";
import { scratchDirectory } from "../../support/scratch.ts";

it("reports a node as running if the system has no ps", async (t) => {
  const folder = scratchDirectory(t);
  const lock = await lockDirectory(dataOf(folder, 1));
  assert.ok(lock.ok);
  t.after(async () => await lock.value.release());
  const { platform } = process;
  const { PATH: path = "" } = process.env;
  t.after(() => {
    Object.defineProperty(process, "platform", { value: platform });
    process.env["PATH"] = path;
  });
  Object.defineProperty(process, "platform", { value: "win32" });
  process.env["PATH"] = folder;
  assert.deepEqual(findProcess(folder, 1), { state: "running", pid: process.pid });
  assert.deepEqual(findProcess(folder, 2), { state: "stopped", pid: undefined });
});
